# shellcheck shell=bash
# The fault that costs asynchronous replication its writes: the replicas fall behind, and then the primary is cut off. A process that
# is stopped stands for both, because its peers hear nothing from it, not even the end of a connection.

readonly FILLER_MEBIBYTES=4

show_cut_off() {
	if ! on_this_machine; then
		say "this step is left out, because it stops processes on the nodes"
		return
	fi
	local name primary replicas=()
	EPOCH_BEFORE=$(of_status epoch) PRIMARY_BEFORE=$(of_status primary)
	primary=$(process_of "$PRIMARY_BEFORE")
	for name in $(of_status 'members[?(@.role=="Replica")].name'); do
		replicas+=("$(process_of "$name")")
	done
	write_filler
	wait_for 60 "two copies of each write" has_two_copies
	start_writer

	say "holding both replicas up under a burst of writes, and then cutting the primary $PRIMARY_BEFORE off"
	STOPPED_PROCESSES=("$primary" "${replicas[@]}")
	lag_behind_burst "${replicas[@]}"
	kill -STOP "$primary"
	KILLED_AT=${EPOCHREALTIME/[.,]/}
	kill -CONT "${replicas[@]}"
	wait_for 120 "another primary" failover_is_complete
	resume_processes
	wait_for_recovery
	stop_writer

	check_data
	cli "$SERVICE" DEL demo:filler demo:burst >/dev/null
	printf '\n  %s leads now. Acknowledged writes: %d; missing: %d\n\n' "$(of_status primary)" "$ACKNOWLEDGED" "$MISSING"
	((MISSING == 0)) || fail "acknowledged writes are missing"
}

process_of() {
	server_process "$1" "$(kube get pod "$1" --output 'jsonpath={.metadata.uid}')" || fail "pod $1 has no server on this machine"
}

has_two_copies() {
	local copies
	copies=$(of_status copies)
	echo "the status says ${copies:-nothing}"
	[[ $copies == 2 ]]
}

# write_filler stores a value that no compression shrinks.
write_filler() {
	cli "$SERVICE" DEL demo:filler >/dev/null
	head -c $((FILLER_MEBIBYTES * 3 << 18)) /dev/urandom | base64 --wrap 65536 | sed 's/^/APPEND demo:filler /' | cli "$SERVICE" >/dev/null
}

# lag_behind_burst PROCESS... stops the replicas, and writes more than their connections hold. It takes less than the second after which
# the primary would go on alone.
lag_behind_burst() {
	kill -STOP "$@"
	client timeout 2 "$CLI" -h "$SERVICE" EVAL "for _ = 1, 6 do redis.call('SET', KEYS[2], redis.call('GET', KEYS[1])) end" 2 \
		demo:filler demo:burst >/dev/null 2>&1 &
	sleep 0.4 # the length of the fault
}

resume_processes() {
	[[ -z ${STOPPED_PROCESSES:-} ]] || kill -CONT "${STOPPED_PROCESSES[@]}" 2>/dev/null || true
	STOPPED_PROCESSES=()
}
