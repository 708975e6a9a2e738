# shellcheck shell=bash
# Whether the demonstration can run on this machine, and if not, which way can. It asks
# no daemon and no network, so that the answer comes at once, and keeps to macOS's bash 3.

readonly SHELL_TOOLS="bash 5 and GNU coreutils first on the PATH (on macOS: brew install bash coreutils)"

check_machine() {
	if [[ $CLUSTER == local ]]; then
		[[ $(uname -s) == Linux ]] || fail "the local Kubernetes needs Linux, and this is $(uname -s). $(other_ways)"
		((EUID == 0)) || fail "the local Kubernetes needs root. $(other_ways)"
	fi
	has_shell_tools || fail "this needs $SHELL_TOOLS"
}

has_shell_tools() { [[ -n ${EPOCHREALTIME:-} ]] && date --date @0 >/dev/null 2>&1; }

other_ways() {
	printf 'Use one of these:\n\n'
	[[ $(uname -s) != Linux ]] || way "sudo env \"PATH=\$PATH\" make demo" "the local Kubernetes" sudo go
	way "make demo CLUSTER=kind" "a new kind cluster" docker kind kubectl go
	way "make demo CLUSTER=current IMAGE=NAME:TAG" "your kubeconfig's cluster, after 'make push'" kubectl go
	has_shell_tools || printf '\nEach needs %s.\n' "$SHELL_TOOLS"
}

# way COMMAND WHERE PROGRAM... prints one way, with the programs that it lacks here.
way() {
	local program missing=
	for program in "${@:3}"; do
		command -v "$program" >/dev/null || missing="$missing $program"
	done
	printf '  %-42s %s%s\n' "$1" "$2" "${missing:+ (first install:$missing)}"
}
