#!/usr/bin/env bash
# A server that FAILOVER has promoted follows the old primary again after a restart, and gives up
# everything that was written since.
#
# Software  Valkey 8.1.1 (Debian 13). Redis 8.8.0 did the same.
# Expected  FAILOVER moves the role for good. Whoever replaces a server starts a new one with replicaof in
#           its configuration, hands over by FAILOVER, and stops the old one. The new one is the primary.
# Seen      FAILOVER changes the role, but not the configuration. At its next start the new server is a
#           replica and refuses writes. As soon as the old one runs, the new one copies its old data.
#
# The new server needs CONFIG REWRITE after FAILOVER, or REPLICAOF as a command in place of the directive.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey81 8.1.1
readonly old=27401 new=27402
mkdir "$work/new"
echo "replicaof 127.0.0.1 $old" >"$work/new/configuration"
start old --bind 127.0.0.1 --port "$old"
start new --bind 127.0.0.1 --port "$new"
until_it_is master_link_status:up ask new INFO replication
ask old SET order 1 >/dev/null
until_it_is 1 ask new GET order

ask old FAILOVER >/dev/null
until_it_is master ask new ROLE
until_it_is master_link_status:up ask old INFO replication
ask old SHUTDOWN SAVE
ask new SET order 2 >/dev/null

ask new SHUTDOWN SAVE
start new --bind 127.0.0.1 --port "$new"
write=$(ask new SET order 3 2>&1 | cut -d ' ' -f 1)
loaded=$(ask new GET order)
start old --bind 127.0.0.1 --port "$old"
until_it_is master_link_status:up ask new INFO replication
echo "the restarted server has order $loaded, and answers a write with $write; when the old one runs, it has order $(ask new GET order)"
[[ $write == READONLY && $loaded == 2 && $(ask new GET order) == 1 ]] || changed
