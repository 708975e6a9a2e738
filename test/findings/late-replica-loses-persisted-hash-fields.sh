#!/usr/bin/env bash
# A replica that is behind for a moment loses hash fields that were given no end any more.
#
# Software  Redis 8.8.0 (conda-forge). Redis 8.0.2 and 8.6.3 did the same, Valkey 9.1.2 does not.
# Expected  Only the primary decides what has expired. When PERSIST reaches a replica after the time at
#           which the key would have expired, the key stays there, as on the primary.
# Seen      So it is with keys. But when HPERSIST comes late, the replica takes the field for expired,
#           ignores the command and drops the field, while the primary keeps it. Both are at the same
#           offset, and nobody notices until the replica is promoted. HGETEX with PERSIST does the same.
#
# HEXPIRE with a time far away reaches a late replica as it should.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install redis88 8.8.0
readonly port=27398 # of the primary, for the replica; clients use sockets
start primary --bind 127.0.0.1 --port "$port"
start replica --replicaof 127.0.0.1 "$port"
until_it_is master_link_status:up ask replica INFO replication

ask primary HSET order item book state reserved >/dev/null
ask primary HEXPIRE order 5 FIELDS 1 state >/dev/null
ask primary SET key value EX 5 >/dev/null
until_it_is value ask replica GET key

ask replica CLIENT PAUSE 6000 >/dev/null # until the time is over that it knows
ask primary HPERSIST order FIELDS 1 state >/dev/null
ask primary PERSIST key >/dev/null
ask primary SET afterwards yes >/dev/null
until_it_is yes ask replica GET afterwards

seen() { echo "$(ask "$1" GET key) $(ask "$1" HGET order state)"; }
full=$(ask primary INFO stats | tr -d '\r' | sed -n 's/^sync_full://p')
echo "key and field on the primary: $(seen primary); on the replica: $(seen replica)"
[[ $full == 1 && $(seen primary) == 'value reserved' && $(seen replica) == 'value ' ]] || changed
