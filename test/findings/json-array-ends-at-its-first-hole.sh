#!/usr/bin/env bash
# With a setting for JSON arrays, scripts write fewer elements than they have, without an
# error; and one script changes what all later ones write.
#
# Software  Redis 8.8.0 (conda-forge). Redis 8.6.3 did the same.
# Expected  cjson.decode_array_with_array_mt(true) has an empty array written as [] instead
#           of {}. An element that was set to nil is null, as it is without the setting.
# Seen      [1,2,3] without its second element is written as [1,null,3] by default, and as
#           [1] with the setting: all behind the hole is gone. The setting stays after the
#           script, and a script of another client, which knows nothing of it, gets [1], too.
#
# A script that needs the setting has to fill holes with cjson.null, and to switch the
# setting off at its end.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install redis88 8.8.0
start server

readonly without_second="local a = cjson.decode('[1,2,3]') a[2] = nil return cjson.encode(a)"
before=$(ask server EVAL "$without_second" 0)
with=$(ask server EVAL "cjson.decode_array_with_array_mt(true) $without_second" 0)
after=$(ask server EVAL "$without_second" 0)
echo "by default $before; with the setting $with; another client's script after it $after"
[[ $before == '[1,null,3]' && $with == '[1]' && $after == '[1]' ]] || changed
