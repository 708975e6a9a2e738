# shellcheck shell=bash
# Provides what the cluster runs, once for each version of the module beside this
# file: released programs (download.sh), conda-forge's (conda.sh), or compiled from
# that module. Sets BUILD, the folder of the finished build.

# CLUSTER_PROGRAMS=download, =conda or =compile insists on one source; without it,
# the first of them that can be reached is used.
readonly CLUSTER_PROGRAMS=${CLUSTER_PROGRAMS:-any}

# CLUSTER_KUBERNETES is the folder of another Kubernetes, whose programs are used
# instead of the built ones.
readonly CLUSTER_KUBERNETES=${CLUSTER_KUBERNETES:-}

readonly BUILD_TAGS=no_btrfs,no_devmapper,no_zfs
readonly PROGRAMS_BUILT=(./cmd/kubernetes ./cmd/coredns ./cmd/provisioner ./cmd/pause tool)
readonly KUBERNETES_LINKS=(etcd kubectl kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy)

# build_hash prints what the result depends on, in short.
build_hash() {
	(
		cd "$HERE" || exit
		{
			uname -m
			declare -f link_flags make_programs make_images
			echo "$BUILD_TAGS ${PROGRAMS_BUILT[*]}"
			find go.mod go.sum cmd ../image -type f \( -name '*.go' -o -name 'go.*' \) ! -name '*_test.go' | LC_ALL=C sort | xargs sha256sum
		} | sha256sum | cut -c 1-16
	)
}

# find_build sets BUILD, and succeeds if it is finished. conda-forge has other versions
# than go.mod, so its build has a folder of its own, which the other sources never take.
find_build() {
	BUILD=$CACHE/$(build_hash)
	case $CLUSTER_PROGRAMS in
	download | compile) ;;
	conda) BUILD=$(conda_build) ;;
	any) [[ -d $BUILD || ! -d $(conda_build) ]] || BUILD=$(conda_build) ;;
	*) fail "CLUSTER_PROGRAMS=$CLUSTER_PROGRAMS: it is download, conda or compile" ;;
	esac
	[[ -d $BUILD ]]
}

# build makes BUILD unless it is there. Of several at once, one builds.
build() {
	if ! find_build; then
		command -v go >/dev/null || fail "building the cluster takes Go, and there is no go on the PATH"
		mkdir -p "$CACHE"
		(
			flock --nonblock 8 || {
				say "another build is running, waiting for it"
				flock 8
			}
			find_build || build_anew
		) 8>"$CACHE/lock"
		find_build || fail "the cluster's programs could not be provided"
	fi
	touch "$BUILD" # the date of its last use
	[[ -z $CLUSTER_KUBERNETES ]] || replace_kubernetes
}

# replace_kubernetes makes BUILD a folder of links, with CLUSTER_KUBERNETES' programs
# among the built ones.
replace_kubernetes() {
	local name version build=$BUILD
	for name in "${KUBERNETES_PROGRAMS[@]}"; do
		[[ -x $CLUSTER_KUBERNETES/$name ]] ||
			fail "CLUSTER_KUBERNETES=$CLUSTER_KUBERNETES: there is no program $name in that folder; it takes ${KUBERNETES_PROGRAMS[*]}"
	done
	version=$("$CLUSTER_KUBERNETES/kube-apiserver" --version)
	BUILD=$build-${version##* }
	mkdir -p "$BUILD/programs"
	ln -sfn "$build/images" "$BUILD/images"
	ln -sfn "$build"/programs/* "$BUILD/programs/"
	for name in "${KUBERNETES_PROGRAMS[@]}"; do
		ln -sfn "$(readlink -f "$CLUSTER_KUBERNETES/$name")" "$BUILD/programs/$name"
	done
}

# build_anew runs in a shell of its own, so what it exports ends with it.
build_anew() {
	# With -trimpath everywhere the same packages are compiled once for everything
	# in the repository; without cgo nothing depends on the machine's libraries.
	export GOFLAGS=-trimpath CGO_ENABLED=0 GOWORK=off
	local new=$BUILD.new log=$CACHE/build.log
	rm -rf "$new"
	mkdir -p "$new"
	find "$CACHE" -mindepth 1 -maxdepth 1 -type d -mtime +30 -exec rm -rf {} +
	local make=make_missing
	if wants_download; then
		say "downloading the released Kubernetes, etcd, containerd, CoreDNS and Helm into $BUILD (some 500 MB)"
		mkdir "$new/programs"
		download_programs "$new/programs"
	elif install_from_conda "$new"; then
		BUILD=$(conda_build)
		say "compiling containerd and CoreDNS into $BUILD"
	else
		say "compiling Kubernetes, etcd, containerd, CoreDNS and Helm into $BUILD (the first time takes 10 to 20 minutes on two cores)"
		make=make_all
	fi
	with_progress "$log" "$make" "$new" || {
		show_tail "$log"
		fail "the build failed; all of its output is in $log"
	}
	mv "$new" "$BUILD"
	say "built"
}

# wants_download succeeds when the release sites are the source.
wants_download() {
	[[ $CLUSTER_PROGRAMS != download ]] || return 0
	[[ $CLUSTER_PROGRAMS == any ]] || return 1
	releases_are_reachable && return
	say "the release sites cannot be reached from here"
	return 1
}

# with_progress LOG COMMAND... runs it with its output in the log, and says every
# ten seconds how far it is.
with_progress() {
	local log=$1 job began=$SECONDS
	shift
	: >"$log"
	"$@" >"$log" 2>&1 &
	job=$!
	while sleep 1; kill -0 "$job" 2>/dev/null; do
		(((SECONDS - began) % 10)) || say "$(awk -f "$HERE/../lib/progress.awk" "$log")"
	done
	wait "$job"
}

# announce PACKAGE... tells with_progress how many packages Go's cache lacks.
announce() {
	echo "to compile: $(go list -C "$HERE" -buildvcs=false -tags "$BUILD_TAGS" -deps -f '{{if .Stale}}.{{end}}' "$@" | wc -l)"
}

module_version() { go list -C "$HERE" -m -f '{{.Version}}' "$1"; }

# link_flags prints the linker's: a plain build leaves the programs without
# their versions, and kubelet and Helm compare those.
link_flags() {
	local kubernetes minor
	kubernetes=$(module_version k8s.io/kubernetes)
	minor=${kubernetes#v1.}
	printf -- '-s -w'
	printf -- ' -X k8s.io/component-base/version.%s' \
		"gitVersion=$kubernetes" gitMajor=1 "gitMinor=${minor%%.*}" gitTreeState=clean
	printf -- ' -X github.com/containerd/containerd/v2/version.Version=%s' "$(module_version github.com/containerd/containerd/v2)"
	printf -- ' -X helm.sh/helm/v4/internal/version.version=%s' "$(module_version helm.sh/helm/v4)"
}

# Bash ignores -e in functions whose result is looked at, so that these
# have to name every step that can fail.
make_all() { announce "${PROGRAMS_BUILT[@]}" && make_programs "$1" && make_images "$1"; }

# make_missing compiles the programs that no quicker source has brought.
make_missing() {
	local package missing=()
	for package in ./cmd/{provisioner,pause,coredns} github.com/containerd/containerd/v2/cmd/{containerd,containerd-shim-runc-v2,ctr}; do
		[[ -x $1/programs/${package##*/} ]] || missing+=("$package")
	done
	announce "${missing[@]}" &&
		go build -C "$HERE" -v -buildvcs=false -tags "$BUILD_TAGS" -ldflags "$(link_flags)" -o "$1/programs/" "${missing[@]}" &&
		make_images "$1"
}

make_programs() {
	local programs=$1/programs name
	mkdir "$programs"
	cd "$HERE" || return
	go build -v -buildvcs=false -tags "$BUILD_TAGS" -ldflags "$(link_flags)" -o "$programs/" "${PROGRAMS_BUILT[@]}" || return
	for name in "${KUBERNETES_LINKS[@]}"; do
		ln -s kubernetes "$programs/$name"
	done
}

# make_images packs the two images that the cluster itself starts pods from.
make_images() {
	local programs=$1/programs images=$1/images
	mkdir "$images"
	pack_program pause "$programs" "$images" && pack_program coredns "$programs" "$images"
}

# pack_program NAME PROGRAMS IMAGES makes the image localhost/NAME:1.
pack_program() {
	"$HERE/../image/pack" --name "localhost/$1:1" --out "$3/$1.tar" --entrypoint "/$1" "$2/$1=/$1"
}
