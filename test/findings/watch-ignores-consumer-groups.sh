#!/usr/bin/env bash
# A transaction that watches a stream runs although others have acknowledged its entries meanwhile.
#
# Software  Valkey 8.1.1 (Debian 13). Redis 8.8.0 and Valkey 9.1.2 did the same.
# Expected  WATCH makes EXEC fail if the key has changed. What a consumer group has read and
#           acknowledged is a part of the stream: DUMP, files and replicas have it.
# Seen      Two workers find an entry that has failed too often. Each watches the stream, looks whether
#           the entry is still pending, and moves it to another stream in a transaction. Both
#           transactions run, and the entry arrives twice. XADD to the stream does abort them.
#           Valkey has changed this for versions after 9.1 (valkey-io/valkey#3459).
#
# XACK within a script tells who was first: it returns 1 to one worker only.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey81 8.1.1
start server
ask server XADD jobs 1-1 id 7 >/dev/null
ask server XGROUP CREATE jobs workers 0 >/dev/null
ask server XREADGROUP GROUP workers first STREAMS jobs '>' >/dev/null

# Bash holds the first worker's connection open while the second one does all its work.
mkfifo "$work/worker"
ask server <"$work/worker" >"$work/answers" &
first=$!
exec 3>"$work/worker"
readonly look=('WATCH jobs' 'XPENDING jobs workers - + 10')
readonly move=('MULTI' 'XADD failed * id 7' 'XACK jobs workers 1-1' 'EXEC')
printf '%s\n' "${look[@]}" >&3
until_it_is first cat "$work/answers"
printf '%s\n' "${look[@]}" "${move[@]}" | ask server >/dev/null
left=$(ask server XPENDING jobs workers | head -n 1)
printf '%s\n' "${move[@]}" >&3
exec 3>&-
wait "$first"

moved=$(ask server XLEN failed)
echo "pending when the first worker's transaction ran: $left; copies of the entry among those that have failed: $moved"
[[ $left == 0 && $moved == 2 ]] || changed
