#!/usr/bin/env bash
# A restart ends the events about new keys, if CONFIG REWRITE has written the configuration.
#
# Software  Valkey 8.1.1 (Debian 13). Redis 7.0.15 and 8.8.0 and Valkey 9.1.2 did the same.
# Expected  notify-keyspace-events KEAn asks for all events (A), and for those about new keys (n),
#           which A does not include. CONFIG GET and CONFIG REWRITE give a value that means the same.
# Seen      Both give AKE. The events about new keys go on until the next start, which reads AKE.
#
# Whoever needs them has to name all classes one by one instead of A, or not to use CONFIG REWRITE.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey81 8.1.1
start server

# events counts those about a new key that a client hears when it makes one.
events() {
	printf '%s\n' 'SUBSCRIBE __keyevent@0__:new' "SET $1 value" PING | ask server -3 --show-pushes yes | grep -c '^message$' || true
}

ask server CONFIG SET notify-keyspace-events KEAn >/dev/null
before=$(events first)
ask server CONFIG REWRITE >/dev/null
rewritten=$(ask server CONFIG GET notify-keyspace-events | tail -n 1)
still=$(events second)
ask server SHUTDOWN NOSAVE
start server
after=$(events third)
echo "events of a new key: $before; after CONFIG REWRITE, which gives $rewritten: $still; after a restart: $after"
[[ $before$still$after == 110 && $rewritten == AKE ]] || changed
