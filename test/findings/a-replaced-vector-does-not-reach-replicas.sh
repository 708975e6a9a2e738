#!/usr/bin/env bash
# A vector that VADD replaces stays as it was on replicas, and comes back after a restart.
#
# Software  Redis 8.8.0 (conda-forge). Redis 8.0.2 and 8.6.3 did the same.
# Expected  VADD with an element that the vector set has already gives it the new vector. As
#           with every write, replicas and the append-only file get the command.
# Seen      The primary has the new vector and tells clients that cache the key, but since
#           VADD answers 0 ("not added"), it goes no further: the replica keeps the old one,
#           at the same offset, and so does the log, which brings it back after a restart.
#
# Whoever replaces vectors has to do it by VREM and VADD within one transaction.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install redis88 8.8.0
readonly port=27392 # of the primary, for the replica; clients use sockets
start primary --bind 127.0.0.1 --port "$port" --appendonly yes --appendfsync always
start replica --replicaof 127.0.0.1 "$port"
until_it_is master_link_status:up ask replica INFO replication

# put VECTOR gives the element "word" two new coordinates; north prints the second one.
put() { ask primary VADD words VALUES 2 "$@" word; }
north() { ask "$1" VEMB words word | tail -n 1; }

put 0 1 >/dev/null
until_it_is 1 north replica
put 1 0 >/dev/null
ask primary SET afterwards yes >/dev/null
until_it_is yes ask replica GET afterwards
primary=$(north primary)
replica=$(north replica)
ask primary SHUTDOWN NOSAVE
start primary --bind 127.0.0.1 --port "$port" --appendonly yes
restarted=$(north primary)
echo "replaced 1 by 0; the primary has $primary, the replica $replica, the restarted primary $restarted"
[[ $primary == 0 && $replica == 1 && $restarted == 1 ]] || changed
