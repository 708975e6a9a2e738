#!/usr/bin/env bash
# A planned failover ends the idle workers of Celery and rq, which survive the loss of all connections.
#
# Software  Celery 5.6.3, rq 2.4.1, redis-py 7.4.0 and Redis 8.8.0 (conda-forge).
# Expected  An idle worker waits for a job, in BRPOP or BLPOP, and connects again when it is cut off.
#           FAILOVER moves the primary's role without a loss, so it does no more harm than that.
# Seen      FAILOVER cuts nobody off. It answers those who wait with the error UNBLOCKED, and whoever writes
#           later gets READONLY. To the workers an error is no lost connection, and they end: all that are
#           idle, at the same moment.
#
# Something has to start them again, such as systemd or Kubernetes.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/servers.sh

install redis88 8.8.0
readonly port=27408 replica_port=27409
start primary --bind 127.0.0.1 --port "$port"
start replica --bind 127.0.0.1 --port "$replica_port" --replicaof 127.0.0.1 "$port"
until_it_is master_link_status:up ask replica INFO replication

micromamba create --yes --root-prefix "$work/root" --prefix "$work/python" --channel conda-forge python=3.12 celery=5.6.3 rq=2.4.1 redis-py=7.4.0 >"$work/installation" 2>&1 ||
	changed "$(tail "$work/installation")"
readonly url=redis://127.0.0.1:$port
timeout 60 "$work/python/bin/celery" --broker "$url" worker --pool solo >"$work/celery" 2>&1 &
celery=$!
timeout 60 "$work/python/bin/rq" worker --url "$url" >"$work/rq" 2>&1 &
rq=$!
servers+=("$celery" "$rq")

until_both_wait() { until_it_is blocked_clients:2 ask primary INFO clients; }
until_both_wait
ask primary CLIENT KILL TYPE normal >/dev/null
until_both_wait
ask primary FAILOVER >/dev/null
until_it_is master ask replica ROLE

celery_ended=0 rq_ended=0 # 124: it still ran after a minute
wait "$celery" || celery_ended=$?
wait "$rq" || rq_ended=$?
echo "both connected again when they were cut off; after FAILOVER, Celery ended with status $celery_ended, rq with $rq_ended"
[[ $celery_ended$rq_ended == 11 ]] || changed
