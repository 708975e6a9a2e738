#!/usr/bin/env bash
# A cache that may evict any key refuses a few small writes for lack of memory.
#
# Software  Redis 8.6.3.
# Expected  With allkeys-lru a write of 32 bytes always finds room, as long as there are keys to evict.
# Seen      Of a million pipelined SETs into 64 MB, a few get "OOM command not allowed", with more
#           than half a million keys in the cache. Five runs had 5 to 11 of them. With 32, 60
#           or 68 MB no write was refused, in one run each.
#
# The benchmark of caches therefore takes refusals.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install redis86 8.6.3
start cache --maxmemory 64mb --maxmemory-policy allkeys-lru
seq -f 'SET key:%012.0f 32-bytes-of-a-value-in-the-cache' 1000000 | ask cache --pipe >"$work/replies" 2>&1 || true
refused=$(grep -c '^OOM' "$work/replies" || true)
echo "$refused writes are refused, and $(ask cache DBSIZE) keys are there"
((refused > 0)) || changed
