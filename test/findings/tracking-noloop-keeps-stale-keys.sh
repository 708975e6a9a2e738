#!/usr/bin/env bash
# A client that caches keys with CLIENT TRACKING ON NOLOOP is not told of keys that
# the server forgets, and so keeps their old values for as long as it runs.
#
# Software  Valkey 8.1.1 (Debian 13). Redis 7.0.15 and 8.6.3 and Valkey 9.1.2 did the same.
# Expected  NOLOOP leaves out the client's own writes. When the table of tracked keys
#           is full (tracking-table-max-keys), the server forgets a key, and tells
#           every client that may have it, since nobody will be told of its changes.
# Seen      The table has room for two keys, and a client reads six. Without NOLOOP it
#           is told of the four that were forgotten; with NOLOOP of one or none.
#
# A cache that uses NOLOOP needs a table that never fills, or times to live of its own.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey81 8.1.1
start server --tracking-table-max-keys 2

# told_of OPTION... reads six keys on one connection that tracks them, and prints of how
# many the server says afterwards that they are no longer valid.
told_of() {
	{
		echo "CLIENT TRACKING ON $*"
		printf 'GET key%s\n' 1 2 3 4 5 6
		echo PING
	} | ask server -3 --show-pushes yes | grep -c invalidate || true
}

plain=$(told_of)
noloop=$(told_of NOLOOP)
echo "keys forgotten: 4; told of without NOLOOP: $plain, with NOLOOP: $noloop"
((plain == 4 && noloop < 4)) || changed
