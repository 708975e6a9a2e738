# shellcheck shell=bash
# What the scripts beside this file share. Needs say.sh, and the repository's root as the working directory.

export GOFLAGS="-trimpath -buildvcs=false" CGO_ENABLED=0

# The chart has the version; tests hold config/ to it.
RELEASE_VERSION=$(awk '$1 == "version:" { print $2 }' charts/lockstep/Chart.yaml)
readonly OUT=$PWD/dist/release
readonly DEFAULT_REGISTRY=ghcr.io/lockstep-db
REGISTRY=${REGISTRY:-}
REGISTRY=${REGISTRY%/}
readonly REPOSITORY=${REGISTRY:-$DEFAULT_REGISTRY}/lockstep

# Without a dot or a port, the first word would be taken for an account at Docker Hub.
[[ $REPOSITORY =~ ^[a-z0-9-]+((\.[a-z0-9-]+)+(:[0-9]+)?|:[0-9]+)(/[a-z0-9][a-z0-9._-]*)+$ ]] ||
	fail "REGISTRY=$REGISTRY: give a host and a path in lower case, without scheme or tag, such as registry.example.com/team"

# tool NAME ARGUMENT... runs a program of this module. Paths have to be absolute.
tool() { go -C hack/release run "./$1" "${@:2}"; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
