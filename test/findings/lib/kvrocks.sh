# shellcheck shell=bash
# A kvrocks for the findings, beside the servers that they have already. To be sourced from the repository's root.

source test/findings/lib/servers.sh

# install_kvrocks VERSION gets that kvrocks from conda-forge, and Redis 8.8.0 beside it.
install_kvrocks() {
	command -v micromamba >/dev/null || changed "kvrocks comes from conda-forge; please install micromamba, which is one program and needs no root"
	micromamba create --yes --root-prefix "$work/root" --prefix "$work/environment" --channel conda-forge "kvrocks=$1" redis-server=8.8.0 >"$work/installation" 2>&1 ||
		changed "$(tail "$work/installation")"
	programs=$work/environment/bin
	kind=redis
	"$programs/kvrocks" --version | head -n 1
}

# start_kvrocks NAME PORT OPTION... starts a kvrocks, which is asked as the other servers are.
start_kvrocks() {
	mkdir -p "$work/$1"
	"$programs/kvrocks" --bind 127.0.0.1 --port "$2" --unixsocket "$work/$1/socket" --dir "$work/$1" --log-dir stdout --workers 1 "${@:3}" >"$work/$1/log" 2>&1 &
	servers+=($!)
	until_it_is PONG ask "$1" PING
}
