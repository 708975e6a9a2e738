#!/usr/bin/env bash
# Half a minute after FAILOVER, Sentinel moves the primary's role once more, to a server of its
# own choice, and writes are lost.
#
# Software  Valkey 8.1.1 (Debian 13). Redis 7.0.15 and 8.8.0 and Valkey 9.1.2 did the same.
# Expected  FAILOVER hands over to a replica without any loss, and Sentinel, which reads the
#           roles of all servers, tells clients the new primary.
# Seen      Sentinel goes on naming the old one, which refuses writes. After 30 seconds it takes
#           it for failed, and promotes the other replica. For a second there are two primaries;
#           then the one that FAILOVER chose drops what it has acknowledged meanwhile.
#
# Where Sentinels watch, they have to be told to forget the primary before (SENTINEL REMOVE).
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install valkey81 8.1.1
readonly primary=27393 chosen=27394 other=27395
start primary --bind 127.0.0.1 --port "$primary"
start chosen --bind 127.0.0.1 --port "$chosen" --replicaof 127.0.0.1 "$primary"
start other --bind 127.0.0.1 --port "$other" --replicaof 127.0.0.1 "$primary"
until_it_is master_link_status:up ask chosen INFO replication
until_it_is master_link_status:up ask other INFO replication

mkdir "$work/sentinel"
printf '%s\n' 'port 0' "unixsocket $work/sentinel/socket" "dir $work/sentinel" \
	"sentinel monitor shop 127.0.0.1 $primary 1" 'sentinel down-after-milliseconds shop 2000' >"$work/sentinel/configuration"
"$programs/$kind-server" "$work/sentinel/configuration" --sentinel >"$work/sentinel/log" &
servers+=($!)
until_it_is num-other-sentinels ask sentinel SENTINEL MASTER shop
until_it_is "$other" ask sentinel SENTINEL REPLICAS shop
until_it_is "$chosen" ask sentinel SENTINEL REPLICAS shop

named() { ask sentinel SENTINEL GET-MASTER-ADDR-BY-NAME shop | tail -n 1; }
ask primary FAILOVER TO 127.0.0.1 "$chosen" >/dev/null
until_it_is master ask chosen ROLE
begin=$SECONDS
acknowledged=0
while [[ $(ask chosen SET "order$acknowledged" paid 2>&1) == OK ]]; do
	((acknowledged += 1))
	((SECONDS - begin < 90)) || changed "Sentinel has left the role where it was"
done
seconds=$((SECONDS - begin))
until_it_is "$other" named
until_it_is master_link_status:up ask chosen INFO replication
kept=$(ask other DBSIZE)
echo "after $seconds s Sentinel promoted the other replica; of $acknowledged acknowledged writes it has $kept"
((kept < acknowledged)) || changed
