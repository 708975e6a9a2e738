# shellcheck shell=bash
# Gets the programs of Kubernetes, etcd, containerd, CoreDNS and Helm as their
# projects release them, each checked by the checksum that its project publishes
# beside it. It needs a network that reaches the release sites; without one,
# build.sh takes another source.

# Where releases are: a test points these at a server of its own.
readonly KUBERNETES_RELEASES=${KUBERNETES_RELEASES:-https://dl.k8s.io}
readonly HELM_RELEASES=${HELM_RELEASES:-https://get.helm.sh}
readonly GITHUB_RELEASES=${GITHUB_RELEASES:-https://github.com}

readonly KUBERNETES_PROGRAMS=(kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl)

# releases_are_reachable succeeds when the first checksum can be had at once. A
# proxy that answers every request with a page of its own does not count.
releases_are_reachable() {
	command -v curl >/dev/null || return
	local sum
	sum=$(curl --silent --fail --location --connect-timeout 4 --max-time 10 \
		"$(kubernetes_release)/kubectl.sha256" 2>/dev/null) && is_checksum "$sum"
}

is_checksum() { [[ $1 =~ ^[0-9a-f]{64}$ ]]; }

# kubernetes_release prints the address of the folder of Kubernetes' programs.
kubernetes_release() { echo "$KUBERNETES_RELEASES/$(module_version k8s.io/kubernetes)/bin/linux/$(go env GOARCH)"; }

# download_kubernetes FOLDER PROGRAM...
download_kubernetes() {
	local release name
	release=$(kubernetes_release)
	for name in "${@:2}"; do
		[[ -e $1/$name ]] || download "$release/$name" "$release/$name.sha256" "$1/$name"
		chmod 755 "$1/$name"
	done
}

# download_control_plane FOLDER is download_programs without what only nodes need.
download_control_plane() {
	local programs=$1 arch work release name etcd helm
	arch=$(go env GOARCH)
	work=$(mktemp -d "$programs/download.XXXXXX")
	download_kubernetes "$programs" kube-apiserver kubectl

	etcd=$(module_version go.etcd.io/etcd/server/v3)
	release=$GITHUB_RELEASES/etcd-io/etcd/releases/download/$etcd
	name=etcd-$etcd-linux-$arch
	download "$release/$name.tar.gz" "$release/SHA256SUMS" "$work/etcd.tar.gz"
	unpack "$work/etcd.tar.gz" "$programs" "$name/etcd"

	helm=$(module_version helm.sh/helm/v4)
	name=helm-$helm-linux-$arch.tar.gz
	download "$HELM_RELEASES/$name" "$HELM_RELEASES/$name.sha256sum" "$work/helm.tar.gz"
	unpack "$work/helm.tar.gz" "$programs" "linux-$arch/helm"
	rm -rf "$work"
}

# download_programs FOLDER puts all released programs there. It ends the command
# when a file does not match its checksum: that is never a reason to go on in
# another way without a word.
download_programs() {
	local programs=$1 arch work release name containerd coredns
	arch=$(go env GOARCH)
	work=$(mktemp -d "$programs/download.XXXXXX")
	download_control_plane "$programs"
	download_kubernetes "$programs" "${KUBERNETES_PROGRAMS[@]}"

	containerd=$(module_version github.com/containerd/containerd/v2)
	release=$GITHUB_RELEASES/containerd/containerd/releases/download/$containerd
	name=containerd-static-${containerd#v}-linux-$arch.tar.gz
	download "$release/$name" "$release/$name.sha256sum" "$work/containerd.tar.gz"
	unpack "$work/containerd.tar.gz" "$programs" bin/containerd bin/containerd-shim-runc-v2 bin/ctr

	coredns=$(module_version github.com/coredns/coredns)
	release=$GITHUB_RELEASES/coredns/coredns/releases/download/$coredns
	name=coredns_${coredns#v}_linux_$arch.tgz
	download "$release/$name" "$release/$name.sha256" "$work/coredns.tgz"
	unpack "$work/coredns.tgz" "$programs" coredns
	rm -rf "$work"
}

# download URL CHECKSUMS FILE gets one file and compares it with its line in
# CHECKSUMS, the address of a file with "SUM  NAME" lines or with one sum alone.
download() {
	local url=$1 checksums=$2 file=$3 name=${1##*/} published sum
	say "downloading $name"
	published=$(fetch "$checksums") || fail "$checksums could not be downloaded; CLUSTER_PROGRAMS=compile builds the programs instead"
	sum=$(awk -v name="$name" 'NF == 1 || $2 == name || $2 == "*" name {print $1; exit}' <<<"$published")
	is_checksum "$sum" || fail "$checksums has no checksum of $name; CLUSTER_PROGRAMS=compile builds the programs instead"
	fetch "$url" --output "$file" || fail "$url could not be downloaded; CLUSTER_PROGRAMS=compile builds the programs instead"
	sha256sum --check --status <<<"$sum  $file" ||
		fail "$url is not what its project published: its SHA-256 is $(sha256sum "$file" | cut -d ' ' -f 1), and $checksums says $sum. Nothing of it was run. Try again, or use CLUSTER_PROGRAMS=compile"
}

fetch() { curl --silent --show-error --fail --location --connect-timeout 10 --retry 3 --speed-limit 1000 --speed-time 30 "$@"; }

# unpack ARCHIVE FOLDER MEMBER... puts the members there without their folders.
unpack() {
	local archive=$1 folder=$2 member
	shift 2
	for member in "$@"; do
		tar --extract --gzip --to-stdout --file "$archive" "$member" >"$folder/${member##*/}" ||
			fail "there is no $member in the release that was downloaded"
		chmod 755 "$folder/${member##*/}"
	done
}
