# shellcheck shell=bash
# What the cluster needs of the machine, and what it must give back.

# Each command with the Debian package that has it.
readonly COMMANDS=(ip:iproute2 bridge:iproute2 iptables:iptables nft:nftables runc:runc jq:jq openssl:openssl
	pgrep:procps modprobe:kmod nsenter:util-linux unshare:util-linux flock:util-linux)
readonly CNI_PLUGINS=/usr/lib/cni

readonly ALTERNATIVES="CLUSTER=embedded needs no privileges, CLUSTER=current uses the cluster of your kubeconfig, CLUSTER=kind a kind cluster where Docker runs"

# A node mounts its own folders over these, so they must exist on the machine.
# (The last one ip makes by itself, but then nobody would remove it.)
readonly MOUNT_POINTS=(/var/lib/kubelet /var/lib/containerd /var/lib/cni
	/var/log/pods /var/log/containers /etc/cni/net.d /mnt/disk /run/netns)

cannot() { fail "a local cluster can't run here: $*; $ALTERNATIVES"; }

require_root() {
	[[ $(uname -s) == Linux ]] || cannot "this is $(uname -s), and its nodes are Linux namespaces"
	((EUID == 0)) || cannot "it takes root (try sudo)"
}

# require_machine ends the command unless namespaces and cgroups can be made.
require_machine() {
	require_root
	cgroup_layout >/dev/null || cannot "no cgroup hierarchy is mounted under /sys/fs/cgroup"
	# In a script of its own, so that the trial leaves nothing behind.
	local reason
	reason=$(unshare --mount --propagation private --pid --fork --net --uts --ipc --cgroup \
		bash -c 'mount -t proc proc /proc && mount -t tmpfs tmpfs /mnt' 2>&1) ||
		cannot "namespaces can't be made (${reason:-no reason given})"
	cgroup_trial || cannot "cgroups can't be made or mounted (read-only in this container?)"
	grep -qw overlay /proc/filesystems || modprobe --dry-run overlay 2>/dev/null ||
		cannot "the kernel has no overlay file system"
}

# missing_packages names no package whose commands are there: Docker, for one, brings a runc of its
# own, and conflicts with Debian's.
missing_packages() {
	local entry
	for entry in "${COMMANDS[@]}"; do
		command -v "${entry%:*}" >/dev/null || echo "${entry#*:}"
	done | uniq
	[[ -x $CNI_PLUGINS/ptp && -x $CNI_PLUGINS/host-local ]] || echo containernetworking-plugins
	# Without these Go fetches no module. Elsewhere than on Debian they have other names.
	[[ -e /etc/ssl/certs/ca-certificates.crt || ! -e /etc/debian_version ]] || echo ca-certificates
}

install_packages() {
	local missing
	mapfile -t missing < <(missing_packages)
	((${#missing[@]} == 0)) || install_with_apt "${missing[@]}"
}

# prepare_machine ends the command unless a cluster can run here, and may.
prepare_machine() {
	require_machine
	[[ -d $STATE ]] || consent "The local Kubernetes adds network namespaces and cgroups named $NAMESPACE_PREFIX*, the folder $STATE, and
empty mount points such as ${MOUNT_POINTS[0]}. 'hack/cluster/cluster down' removes them. The kernel loads its
modules for overlays, bridges and nftables. The machine's firewall and sysctls stay as they are." || cannot "it was declined"
	install_packages
}

borrow_machine() {
	local point
	grep -qw overlay /proc/filesystems || modprobe overlay
	for point in "${MOUNT_POINTS[@]}"; do
		make_mount_point "$point"
	done
}

# make_mount_point FOLDER makes it and notes each folder that was not there.
make_mount_point() {
	[[ -d $1 ]] && return
	make_mount_point "$(dirname "$1")"
	echo "$1" >>"$STATE/made-folders"
	mkdir "$1"
}

# return_machine undoes borrow_machine.
return_machine() {
	local line folder
	# A cluster that an earlier release started has changed sysctls.
	if [[ -f $STATE/sysctls ]]; then
		while read -r line; do
			sysctl -q -w "$line" || true
		done <"$STATE/sysctls"
	fi
	if [[ -f $STATE/made-folders ]]; then
		# Removing a mount point would unmount it in another cluster's nodes, so the last cluster removes them.
		for folder in /var/lib/lockstep*-cluster; do
			[[ $folder != "$STATE" ]] || continue
			cat "$STATE/made-folders" >>"$folder/made-folders"
			return
		done
		# Deepest first. One that is not empty belongs to somebody else by now.
		while read -r folder; do
			[[ -z $(ls -A "$folder" 2>/dev/null) ]] || continue
			umount "$folder" 2>/dev/null || true
			rmdir "$folder" 2>/dev/null || true
		done < <(sort -r "$STATE/made-folders")
	fi
}
