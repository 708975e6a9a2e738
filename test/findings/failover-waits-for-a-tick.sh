#!/usr/bin/env bash
# FAILOVER holds all writes back for up to a second, although the replica has everything.
#
# Software  Valkey 9.1.2 and Redis 8.6.3.
# Expected  FAILOVER pauses writes until the replica has caught up: on one machine, a few milliseconds.
# Seen      The primary does not ask the replica how far it is, as it does for WAIT. It waits for the
#           acknowledgement that a replica sends once a second. After a write right behind one of these,
#           the pause is nearly a second. REPLCONF GETACK, sent to the replica by any client, ends it at once.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

# acknowledged NAME: its replica has told it that it has everything.
acknowledged() {
	ask "$1" INFO replication | tr -d '\r' |
		awk -F '[:,=]' '/^slave0/ { has = $9 } /^master_repl_offset/ { exit has != $2 }'
}

# pause FROM TO [asked] prints for how many milliseconds nobody accepts writes.
pause() {
	ask "$1" INCR n >/dev/null
	for _ in {1..1000}; do acknowledged "$1" && break; done
	ask "$1" INCR n >/dev/null
	local began=${EPOCHREALTIME//[.,]/}
	ask "$1" FAILOVER >/dev/null
	# GETACK has no reply, so the client is ended.
	[[ -z ${3:-} ]] || timeout 1 "$programs/$kind-cli" -s "$work/$2/socket" REPLCONF GETACK '*' >/dev/null 2>&1 &
	for _ in {1..1000}; do [[ $(ask "$2" ROLE) != master* ]] || break; done
	echo $(((${EPOCHREALTIME//[.,]/} - began) / 1000))
	wait
	until_it_is master_link_status:up ask "$1" INFO replication
}

port=27440
for peer in "valkey91 9.1.2" "redis86 8.6.3"; do
	install "${peer% *}" "${peer#* }"
	start "$kind-a" --bind 127.0.0.1 --port $((port += 2)) --repl-diskless-sync-delay 0
	start "$kind-b" --bind 127.0.0.1 --port $((port + 1)) --replicaof 127.0.0.1 "$port"
	until_it_is master_link_status:up ask "$kind-b" INFO replication
	alone=$(pause "$kind-a" "$kind-b")
	asked=$(pause "$kind-b" "$kind-a" asked)
	echo "writes paused for $alone ms; with REPLCONF GETACK on the replica for $asked ms"
	((alone > 600 && asked < 400)) || changed
done
