# shellcheck shell=bash
# Real servers for the findings: installed in a temporary folder, which goes with them when the script
# ends. To be sourced from the repository's root.

work=$(mktemp -d)
servers=()
finish() {
	((${#servers[@]} == 0)) || { kill "${servers[@]}" && wait "${servers[@]}"; } 2>/dev/null || true
	rm -rf "$work"
}
trap finish EXIT

# install PEER VERSION gets a server by the name that hack/get-peer has for it, and makes sure that it
# is that version.
install() {
	programs=$(XDG_CACHE_HOME=$work hack/get-peer "$1")
	kind=${1%%[0-9]*} # redis or valkey
	version=$("$programs/$kind-server" --version)
	[[ $version == *v="$2 "* ]] || changed "this is not version $2: $version"
	echo "$version"
}

# start NAME OPTION... starts a server, for the first time or again, and returns when it answers. It has no
# port unless it is given one, and a file for its configuration.
start() {
	mkdir -p "$work/$1"
	touch "$work/$1/configuration"
	"$programs/$kind-server" "$work/$1/configuration" --port 0 --unixsocket "$work/$1/socket" --save '' --dir "$work/$1" "${@:2}" >"$work/$1/log" &
	servers+=($!)
	until_it_is PONG ask "$1" PING
}

# ask NAME WORD... is a client of its own each time.
ask() { "$programs/$kind-cli" -s "$work/$1/socket" "${@:2}"; }

# until_it_is TEXT COMMAND... waits until the output of a command has the text.
until_it_is() {
	for _ in {1..100}; do
		[[ $("${@:2}" 2>/dev/null) != *"$1"* ]] || return 0
		sleep 0.1
	done
	changed "${*:2} does not answer $1"
}

changed() {
	echo "${1:-this has changed}" >&2
	exit 1
}
