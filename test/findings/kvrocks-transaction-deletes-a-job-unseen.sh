#!/usr/bin/env bash
# In kvrocks, a transaction that watches an empty list deletes a job that has arrived there meanwhile.
#
# Software  kvrocks 2.14.0 and, to compare, Redis 8.8.0 (conda-forge).
# Expected  Workers move jobs by BLMOVE from a queue into a list of what they work on. Whoever cleans
#           that list up watches it, looks, and deletes it in a transaction, which fails if a job has come.
# Seen      So it does if the worker finds a job at once. If the worker has to wait for one, the job gets
#           into the list with somebody else's RPUSH to the queue, and WATCH does not notice: the
#           transaction runs, and the job is in neither list.
#
# A script that looks and deletes in one step is safe.
set -euo pipefail
cd "$(dirname "$0")/../.."
source test/findings/lib/kvrocks.sh

install_kvrocks 2.14.0
start_kvrocks kvrocks 27407
start redis

# left_after_cleaning SERVER prints the jobs that are left when one came after the cleaner had looked.
left_after_cleaning() {
	mkfifo "$work/$1/cleaner"
	ask "$1" <"$work/$1/cleaner" >"$work/$1/answers" &
	exec 3>"$work/$1/cleaner"
	printf '%s\n' 'WATCH working' 'LLEN working' >&3
	until_it_is 0 cat "$work/$1/answers"

	ask "$1" BLMOVE queue working LEFT RIGHT 10 >"$work/$1/job" &
	until_it_is blocked_clients:1 ask "$1" INFO clients
	ask "$1" RPUSH queue job >/dev/null
	until_it_is job cat "$work/$1/job"

	printf '%s\n' MULTI 'DEL working' EXEC 'ECHO finished' >&3
	until_it_is finished cat "$work/$1/answers"
	exec 3>&-
	ask "$1" LRANGE working 0 -1
}
kvrocks=$(left_after_cleaning kvrocks)
redis=$(left_after_cleaning redis)
echo "jobs that are left: in Redis '$redis', in kvrocks '$kvrocks'"
[[ $redis == job && -z $kvrocks ]] || changed
