# shellcheck shell=bash
# The programs for a Kubernetes without nodes, as API tests and the embedded demo run it. They come from
# the same sources as those of build.sh, which takes several times as long.

readonly CONTROL_PLANE_PROGRAMS=(etcd kube-apiserver kubectl helm)

# provide_control_plane prints their folder. That of a whole build does as well.
provide_control_plane() {
	if find_build || [[ -n $CLUSTER_KUBERNETES ]]; then
		build
		echo "$BUILD/programs"
		return
	fi
	local place=$BUILD-control-plane-$CLUSTER_PROGRAMS
	mkdir -p "$CACHE"
	(
		flock 8
		[[ -d $place ]] || make_control_plane "$place"
	) 8>"$CACHE/control-plane.lock"
	touch "$place" # the date of its last use
	echo "$place/programs"
}

make_control_plane() {
	local new=$1.new log=$CACHE/control-plane.log
	rm -rf "$new"
	mkdir "$new"
	if wants_download; then
		mkdir "$new/programs"
		download_control_plane "$new/programs"
	elif ! install_from_conda "$new"; then
		say "compiling ${CONTROL_PLANE_PROGRAMS[*]}, once (5 to 10 minutes on two cores)"
		with_progress "$log" compile_control_plane "$new/programs" || {
			show_tail "$log"
			fail "the build failed; all of its output is in $log"
		}
	fi
	mv "$new" "$1"
}

compile_control_plane() {
	local packages=(go.etcd.io/etcd/server/v3 k8s.io/kubernetes/cmd/{kube-apiserver,kubectl} helm.sh/helm/v4/cmd/helm)
	export GOFLAGS=-trimpath CGO_ENABLED=0 GOWORK=off
	announce "${packages[@]}" &&
		go build -C "$HERE" -v -buildvcs=false -ldflags "$(link_flags)" -o "$1/" "${packages[@]}" &&
		mv "$1/server" "$1/etcd"
}
