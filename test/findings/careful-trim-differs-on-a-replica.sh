#!/usr/bin/env bash
# An approximate XTRIM by MINID with DELREF removes entries on the primary that its replica keeps.
#
# Software  Redis 8.8.0 (conda-forge).
# Expected  A primary tells its replicas exactly what an approximate trim has removed, as it does
#           without DELREF.
# Seen      Of four entries the primary keeps two, and the replica all four, at the same offset. So
#           entries that were trimmed are back after a promotion. Without DELREF both keep four.
#
# Lockstep tells its replicas the length that is left.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install redis88 8.8.0
readonly port=27401 # of the primary, for the replica; clients use sockets
start primary --bind 127.0.0.1 --port "$port" --repl-diskless-sync-delay 0
start replica --replicaof 127.0.0.1 "$port"
until_it_is master_link_status:up ask replica INFO replication

for stream in plain careful; do
	for n in 1 2 3 4; do ask primary XADD "$stream" "$n-1" job "$n" >/dev/null; done
done
ask primary XTRIM plain MINID '~' 3-1 >/dev/null
ask primary XTRIM careful DELREF MINID '~' 3-1 >/dev/null
ask primary SET last written >/dev/null
until_it_is written ask replica GET last

seen() { echo "$(ask "$1" XLEN plain) $(ask "$1" XLEN careful)"; }
echo "entries without and with DELREF on the primary: $(seen primary); on the replica: $(seen replica)"
[[ $(seen primary) == '4 2' && $(seen replica) == '4 4' ]] || changed
