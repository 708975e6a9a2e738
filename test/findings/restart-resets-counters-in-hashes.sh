#!/usr/bin/env bash
# After a restart, counters in hash fields have other values, and fields are missing: the
# append-only file is replayed as if all that had expired meanwhile had been gone from the start.
#
# Software  Redis 8.8.0 (conda-forge). Redis 8.0.2 and 8.6.3 did the same, Valkey 9.1.2 does not.
# Expected  A log that is synchronized with every write gives the data that was there at the end. So it
#           does for keys: they expire only when the whole file has been read.
# Seen      A counter gets a new time with every increment. When HINCRBY is replayed, the time before it
#           is over, so it begins with nothing: 42 is 1 after the restart. A field that HPERSIST has
#           made to stay is gone.
#
# A rewrite of the log (BGREWRITEAOF) right before a planned restart keeps the values.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install redis88 8.8.0
start server --appendonly yes --appendfsync always

ask server HSET requests alice 41 plan free >/dev/null
ask server HEXPIRE requests 5 FIELDS 2 alice plan >/dev/null
ask server SET key 41 EX 5 >/dev/null
ask server HINCRBY requests alice 1 >/dev/null
ask server HEXPIRE requests 1000 FIELDS 1 alice >/dev/null
ask server HPERSIST requests FIELDS 1 plan >/dev/null
ask server INCR key >/dev/null
ask server EXPIRE key 1000 >/dev/null
sleep 6 # until the first times are over

values() { echo "$(ask server GET key) $(ask server HMGET requests alice plan | paste -sd ' ')"; }
before=$(values)
ask server SHUTDOWN
start server --appendonly yes
after=$(values)
echo "counter in a key, counter in a field, other field: $before; after a restart: $after"
[[ $before == '42 42 free' && $after == '42 1 ' ]] || changed
