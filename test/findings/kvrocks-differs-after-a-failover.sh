#!/usr/bin/env bash
# After a failover, kvrocks servers have different data for good, at the same offset and with the link up.
#
# Software  kvrocks 2.14.0 (conda-forge).
# Expected  The old primary comes back with a last write that the new one never got. As in Redis since
#           4.0, the new one sees that their histories differ, and sends a full copy.
# Seen      By default it only looks at how many writes there were. If it has had more than the old primary
#           since, it sends those behind that number: the old one keeps its own write, and never gets the
#           new primary's first one.
#
# With use-rsid-psync yes on both servers, the old primary gets a full copy.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/kvrocks.sh

install_kvrocks 2.14.0
readonly old=27404 new=27405
start_kvrocks old "$old"
start_kvrocks new "$new"
ask new REPLICAOF 127.0.0.1 "$old" >/dev/null
ask old SET stock 1 >/dev/null
until_it_is 1 ask new GET stock

ask new REPLICAOF NO ONE >/dev/null # the old primary is cut off, and takes one more write
ask old SET lost yes >/dev/null
ask new SET stock 2 >/dev/null
ask new SET order yes >/dev/null
until_it_is OK ask old REPLICAOF 127.0.0.1 "$new" # refused until it has noticed that its replica is gone
ask new SET afterwards yes >/dev/null
until_it_is yes ask old GET afterwards

seen() { ask "$1" MGET stock order lost | xargs; }
offset() { ask "$1" INFO replication | tr -d '\r' | sed -n 's/^master_repl_offset://p'; }
until_it_is master_link_status:up ask old INFO replication
echo "stock, order and the lost write, on the new primary: $(seen new); on the old one, which follows it: $(seen old)"
[[ $(offset old) == "$(offset new)" && $(seen new) == '2 yes' && $(seen old) == '1 yes yes' ]] || changed
