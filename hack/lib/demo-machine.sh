# shellcheck shell=bash
# Which Kubernetes the demonstration uses on this machine. It asks no daemon and no network, so
# that the answer comes at once, and keeps to macOS's bash 3.

check_machine() {
	[[ $(uname -s) == Linux || $CLUSTER == kind || $CLUSTER == current ]] ||
		fail "the servers need Linux, and this is $(uname -s). Use 'make demo CLUSTER=kind', or a container as docs/quickstart.md shows"
	if [[ -z ${EPOCHREALTIME:-} ]] || ! date --date @0 >/dev/null 2>&1; then
		fail "this needs bash 5 and GNU coreutils first on the PATH. On macOS: brew install bash coreutils, and export PATH=\$(brew --prefix)/opt/coreutils/libexec/gnubin:\$(brew --prefix)/bin:\$PATH"
	fi
}

# choose_cluster up|down sets CLUSTER: to the one that is there already, or else to the local one if it can and may run.
choose_cluster() {
	CLUSTER=embedded
	if [[ -d dist/embedded ]] || ((EUID != 0)); then
		return
	elif hack/cluster/cluster kubeconfig >/dev/null 2>&1; then
		CLUSTER=local
	elif [[ $1 != up ]]; then
		return
	elif [[ -e /sys/fs/cgroup/cgroup.controllers ]]; then
		say "the demo runs embedded, because the local Kubernetes is not proven on cgroup v2; CLUSTER=local tries it"
	elif hack/cluster/cluster prepare; then
		CLUSTER=local
		export LOCKSTEP_CLUSTER_PREPARED=yes
	else
		say "so the demo runs embedded"
	fi
}
