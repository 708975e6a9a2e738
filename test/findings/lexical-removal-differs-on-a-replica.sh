#!/usr/bin/env bash
# ZREMRANGEBYLEX removes other members on a replica than on its primary when the scores are not all equal.
#
# Software  Valkey 8.1.1 (Debian 13).
# Expected  Which members a lexical range covers is unspecified then, but a replica with the same
#           configuration ends up with what its primary has.
# Seen      The command is replicated as it was sent. Of 20 sorted sets of 500 members, 12 had
#           other members on the replica, which had applied everything. The number varies.
#
# Lockstep replicates the ranks that it has removed.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey81 8.1.1
readonly port=27397 # of the primary, for the replica; clients use sockets
start primary --bind 127.0.0.1 --port "$port" --repl-diskless-sync-delay 0
start replica --replicaof 127.0.0.1 "$port"
until_it_is master_link_status:up ask replica INFO replication

members=()
for n in {100..599}; do members+=("$((n % 3))" "word$n"); done
for set in {1..20}; do
	ask primary ZADD "words$set" "${members[@]}" >/dev/null
	ask primary ZREMRANGEBYLEX "words$set" '[word300' '[word400' >/dev/null
done
ask primary SET last written >/dev/null
until_it_is written ask replica GET last

different=0
for set in {1..20}; do
	[[ $(ask primary ZRANGE "words$set" 0 -1) == "$(ask replica ZRANGE "words$set" 0 -1)" ]] || ((++different))
done
echo "sorted sets that differ on the replica: $different of 20"
((different > 0)) || changed
