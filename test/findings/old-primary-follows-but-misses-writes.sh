#!/usr/bin/env bash
# After a move to another server by FAILOVER, the old one follows, as the way back, but misses
# writes, among them those of commands that it knows well.
#
# Software  Valkey 8.1.1 (Debian 13) and Redis 8.8.0 (conda-forge). Redis 7.0.15 as the old
#           server did the same.
# Expected  The old server cannot load snapshots of the new one, and says so when it is to follow it.
#           So it should after FAILOVER; or if it does follow, it should get all writes.
# Seen      FAILOVER makes it go on from the same offset, without a snapshot. The new server replicates
#           HINCRBYFLOAT as HSETEX, which the old one has never heard of. It logs an error and goes on:
#           the link is up, the offsets are equal, and its value is the old one.
#
# Whoever wants to return has to compare the data first, or to use no command that arrives as HSETEX.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey81 8.1.1
readonly old=27399 new=27400
start old --bind 127.0.0.1 --port "$old"
install redis88 8.8.0
start new --bind 127.0.0.1 --port "$new" --replicaof 127.0.0.1 "$old"
until_it_is master_link_status:up ask new INFO replication

ask old HSET account balance 10 >/dev/null
until_it_is 10 ask new HGET account balance
ask old FAILOVER >/dev/null
until_it_is master ask new ROLE
until_it_is master_link_status:up ask old INFO replication

ask new HINCRBYFLOAT account balance 2.5 >/dev/null
ask new SET afterwards yes >/dev/null
until_it_is yes ask old GET afterwards
balances="$(ask new HGET account balance) $(ask old HGET account balance)"
until_it_is master_link_status:up ask old INFO replication

# The same server, when it has to begin with a snapshot:
ask old REPLICAOF NO ONE >/dev/null
ask old SET of-its-own yes >/dev/null
ask old REPLICAOF 127.0.0.1 "$new" >/dev/null
until_it_is "Can't handle RDB format" cat "$work/old/log"
echo "the new server and the old one, which follows it, have a balance of: $balances"
[[ $balances == '12.5 10' ]] || changed
