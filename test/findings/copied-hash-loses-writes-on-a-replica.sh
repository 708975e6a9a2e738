#!/usr/bin/env bash
# A replica loses writes to the copy of a hash in which a field had just expired.
#
# Software  Valkey 9.1.2.
# Expected  The copy of a hash is the same on a primary and its replica, and so are later writes to it.
# Seen      COPY leaves out a field that has expired and is not yet removed, but only on the primary.
#           HINCRBY then makes a counter there that stays. On the replica that field has no value.
#
# The script turns the removal of expired fields off, to widen a moment that otherwise lasts until the
# server's next cycle.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey91 9.1.2
readonly port=27402 # of the primary, for the replica; clients use sockets
start primary --bind 127.0.0.1 --port "$port" --repl-diskless-sync-delay 0 --enable-debug-command local
start replica --replicaof 127.0.0.1 "$port"
until_it_is master_link_status:up ask replica INFO replication

ask primary DEBUG SET-ACTIVE-EXPIRE 0 >/dev/null
ask primary HSET quota plan basic used 7 >/dev/null
ask primary HPEXPIRE quota 500 FIELDS 1 used >/dev/null
until_it_is 0 ask primary HEXISTS quota used
ask primary COPY quota renewed >/dev/null
ask primary DEBUG SET-ACTIVE-EXPIRE 1 >/dev/null
ask primary HINCRBY renewed used 1 >/dev/null
ask primary SET last written >/dev/null
until_it_is written ask replica GET last

seen() { ask "$1" HGET renewed used; }
echo "the counter on the primary: '$(seen primary)'; on the replica: '$(seen replica)'"
[[ $(seen primary) == 1 && $(seen replica) == '' ]] || changed
