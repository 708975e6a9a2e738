#!/usr/bin/env bash
# In kvrocks, BITFIELD finds a bit that SETBIT has set at another place.
#
# Software  kvrocks 2.14.0 and, to compare, Redis 8.8.0 (conda-forge).
# Expected  SETBIT and BITFIELD count bits in the same way, so flags that were set one by one can be read
#           together: BITFIELD with GET u1 for each, or GET u8 for eight of them.
# Seen      Within each byte, they count from opposite ends. What SETBIT sets at 3, BITFIELD reads at 4,
#           and eight flags as one number are the mirrored number. Each by itself is consistent.
#
# Keys that begin with SET or APPEND are not affected, so an empty string has to be there first.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/kvrocks.sh

install_kvrocks 2.14.0
start_kvrocks kvrocks 27406
start redis

# flags prints what BITFIELD reads at 3 and at 4, and all eight flags as a number.
flags() {
	ask "$1" SETBIT flags 3 1 >/dev/null
	ask "$1" BITFIELD flags GET u1 3 GET u1 4 GET u8 0 | xargs
}
kvrocks=$(flags kvrocks)
redis=$(flags redis)
ask kvrocks SET flags '' >/dev/null
after_set=$(flags kvrocks)
echo "bit 3, bit 4 and the byte: $redis in Redis, $kvrocks in kvrocks, $after_set there after SET"
[[ $redis == '1 0 16' && $kvrocks == '0 1 8' && $after_set == '1 0 16' ]] || changed
