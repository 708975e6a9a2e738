# shellcheck shell=bash
# Go's standard library is compiled into the programs, so an old Go ships its known vulnerabilities.

# For each minor version of Go, the first patch with which `make vulncheck` finds nothing. Raise these before a release.
readonly FIRST_CLEAN_GO="1.26.10 1.27.3"

# warn_of_old_go VERSION warns if that Go is known to be too old. It needs no network.
warn_of_old_go() {
	local version=$1 clean
	[[ $version =~ ^go([0-9]+\.[0-9]+)(\.([0-9]+))? ]] || return 0
	local minor=${BASH_REMATCH[1]} patch=${BASH_REMATCH[3]:-0}
	for clean in $FIRST_CLEAN_GO; do
		if [[ ${clean%.*} == "$minor" ]] && ((patch < ${clean##*.})); then
			printf 'warning: programs built with %s have known vulnerabilities in the standard library; "make vulncheck" lists them.\n' "${version%% *}" >&2
			printf 'Install Go %s or later, or repeat this command with GOTOOLCHAIN=go%s in front, which downloads that Go.\n' "$clean" "$clean" >&2
		fi
	done
}
