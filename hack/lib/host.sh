# shellcheck shell=bash
# The one way in which scripts change the machine outside the clone and the user's cache. Needs fail.

# Where the system's files are: a test points this at a folder of its own.
readonly HOST_ROOT=${LOCKSTEP_HOST_ROOT:-}

# consent TEXT announces a change, and on a terminal asks for it. ASSUME_YES=1 answers in advance.
consent() {
	local answer
	printf '%s\n' "$*" >&2
	[[ -t 0 && ${ASSUME_YES:-} != 1 ]] || return 0
	read -r -p "Go on? [y/N] " answer && [[ $answer == [yY]* ]]
}

# install_with_apt PACKAGE... removes no package, and leaves no service started or enabled.
install_with_apt() (
	if ! command -v apt-get >/dev/null || [[ $(id -u) != 0 ]]; then
		fail "please install what Debian calls: $* (as root with apt-get, this script does it)"
	fi
	consent "apt-get will install $*. It removes nothing, and no service is started or left enabled." ||
		fail "nothing was installed; these are needed: $*"
	log=$(mktemp) enabled=$(enabled_services) policy=
	trap 'rm -f "$log" "$policy"; disable_services_but "$enabled"' EXIT
	# Debian's packages ask this program before they start a service. An administrator's own stays in force.
	if [[ ! -e $HOST_ROOT/usr/sbin/policy-rc.d ]]; then
		policy=$HOST_ROOT/usr/sbin/policy-rc.d
		printf '#!/bin/sh\nexit 101\n' >"$policy"
		chmod +x "$policy"
	fi
	# Ubuntu's needrestart would restart the user's services.
	export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
	install=(apt-get install --yes --no-remove --no-upgrade --no-install-recommends "$@")
	# An old package list may name files that are gone.
	if ! { "${install[@]}" || { apt-get update && "${install[@]}"; }; } >"$log" 2>&1 </dev/null; then
		tail -n 15 "$log" >&2
		fail "apt-get could not install $*, or only by removing another package"
	fi
)

# enabled_services prints the links by which systemd and System V start something at boot.
enabled_services() {
	find "$HOST_ROOT"/etc/systemd/system/*.{wants,requires} "$HOST_ROOT"/etc/rc?.d/S* -type l 2>/dev/null | sort || true
}

disable_services_but() {
	local link
	comm -13 <(echo "$1") <(enabled_services) | while read -r link; do
		case $link in
		*/rc?.d/S*) mv "$link" "${link%/*}/K${link##*/S}" ;;
		*) rm "$link" ;;
		esac
	done
}
