#!/usr/bin/env bash
# A stream whose newest entry was deleted, and which was then trimmed, makes a snapshot that cannot be loaded.
#
# Software  Redis 8.8.0. Redis 7.0.15 and 8.6.3 and Valkey 9.1.2 load theirs.
# Expected  What SAVE has written loads again.
# Seen      XTRIM with MINID keeps a node whose last entry was deleted before, although no entry is left in it.
#           The node is saved, and the loader refuses a node without entries, and with it the whole file.
#
# Lockstep leaves such a node out of what it writes, so that Redis 8.8 can follow it.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install redis88 8.8.0
start server

printf '%s\n' 'XADD jobs 5-0 name first' 'XADD jobs 6-0 name second' 'XDEL jobs 6-0' 'XTRIM jobs MINID 6-0' | ask server >/dev/null
saved=$(ask server SAVE)
checked=$("$programs/redis-check-rdb" "$work/server/dump.rdb" 2>&1 || true)
echo "SAVE: $saved"
grep -m 1 -i 'stream.*\(entr\|listpack\)' <<<"$checked" || changed "redis-check-rdb says: $checked"
[[ $saved == OK && $checked == *'RDB ERROR DETECTED'* ]] || changed
