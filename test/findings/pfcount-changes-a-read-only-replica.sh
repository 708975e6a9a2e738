#!/usr/bin/env bash
# Reading changes the data of a read-only replica: PFCOUNT stores the count in the key.
#
# Software  Valkey 8.1.1 (Debian 13). Redis 7.0.15 and 8.6.3 did the same.
# Expected  A replica that accepts no writes, and has the same offset as its primary,
#           holds the same bytes.
# Seen      After a client has asked the replica for PFCOUNT, DUMP returns another payload
#           there than on the primary, at the same offset, and this lasts until the next
#           PFADD that changes the key.
#
# Whoever compares a replica with its primary by DUMP, DEBUG DIGEST or snapshots has to
# leave bytes 8 to 15 of a HyperLogLog out.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey81 8.1.1
readonly port=27391 # of the primary, for the replica; clients use sockets
start primary --bind 127.0.0.1 --port "$port"
start replica --replicaof 127.0.0.1 "$port"
until_it_is master_link_status:up ask replica INFO replication

offset() { ask "$1" INFO replication | tr -d '\r' | sed -n 's/^master_repl_offset://p'; }
level() { [[ $(offset primary) != "$(offset replica)" ]] || echo level; }
ask primary PFADD visitors a b c >/dev/null
until_it_is level level

same() { [[ $(ask primary --no-raw DUMP visitors) == "$(ask replica --no-raw DUMP visitors)" ]] && echo yes || echo no; }
before=$(same)
ask replica PFCOUNT visitors >/dev/null
after=$(same)
[[ -n $(level) ]] || changed "the offsets differ"
echo "the replica has the primary's bytes: $before; after PFCOUNT on the replica, at the same offset: $after"
[[ $before == yes && $after == no ]] || changed
