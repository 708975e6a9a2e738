#!/usr/bin/env bash
# SWAPDB gives every key another value, but clients that cache keys are not told of any.
#
# Software  Valkey 8.1.1 (Debian 13). Redis 7.0.15 and 8.8.0 and Valkey 9.1.2 did the same.
# Expected  CLIENT TRACKING tells a client of each key that it has read and that may have
#           changed: one by one, or of all at once, as after FLUSHDB. A transaction that
#           watches such a key is indeed aborted by SWAPDB.
# Seen      No message, neither by default nor in broadcast mode. Who loads new data into
#           another database, and then swaps, leaves the old values in all client caches,
#           until each key is written the next time.
#
# A FLUSHDB of any database behind SWAPDB, even of an empty one, empties the caches.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey81 8.1.1
start server

ask server SET price 10 >/dev/null
ask server -n 1 SET price 20 >/dev/null

# answers MODE COMMAND has a client that caches keys read the price before and after a command, and
# prints both prices, with "invalidate" between them if the client is told to forget the first.
answers() {
	printf '%s\n' "CLIENT TRACKING ON $1" 'GET price' "$2" 'GET price' |
		ask server -3 --show-pushes yes | grep -xE '[0-9]+|invalidate' | paste -sd ' '
}

written=$(answers '' 'SET price 10')
swapped=$(answers '' 'SWAPDB 0 1')
swapped_back=$(answers BCAST 'SWAPDB 0 1')
echo "SET: $written; SWAPDB: $swapped; SWAPDB in broadcast mode: $swapped_back"
[[ $written == '10 invalidate 10' && $swapped == '10 20' && $swapped_back == '20 10' ]] || changed
