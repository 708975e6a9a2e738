# shellcheck shell=bash
# The second half of the demonstration: a replica is stopped twice. The first time the
# primary's backlog still has what it missed; the second time it does not.

show_partial_resync() {
	REPLICA=$PRIMARY_BEFORE
	[[ $REPLICA != "$(of_status primary)" ]] || REPLICA=$(of_status 'members[?(@.role=="Replica")].name' | cut -d ' ' -f 1)
	stop_replica
	say "writing 1 MiB, which fits the backlog"
	write_mebibytes 1
	resume_replica "Partial resync" sync_partial_ok
}

show_full_resync() {
	say "shrinking the backlog to 4Mi in memory and 64Mi on disk; left alone, the operator would grow it"
	patch_spec '{"replication": {"backlog": {"memory": "4Mi", "disk": "64Mi"}}}'
	wait_for 120 "the smaller backlog" cluster_is_ready
	stop_replica
	say "writing until the backlog has lost offset $STOPPED_AT"
	wait_for 180 "the backlog to move on" overrun_backlog
	resume_replica "Full resync" sync_full
	kube get events --field-selector reason=FullResync --sort-by .metadata.creationTimestamp \
		--output 'go-template={{range .items}}  event {{.reason}}: {{.message}}{{"\n"}}{{end}}' | tail -n 1
	cli "$SERVICE" DEL demo:filler >/dev/null
	restore_spec
	wait_for 120 "the default backlog" cluster_is_ready
}

patch_spec() { kube patch lockstepcluster "$NAME" --type merge --patch "{\"spec\": $1}" >/dev/null; }

# restore_spec undoes this file's changes, also those of a run that was interrupted.
restore_spec() { patch_spec '{"fencedInstances": null, "replication": {"backlog": {"memory": null, "disk": null}}}'; }

# info HOST FIELD prints a field of that server's INFO.
info() { cli "$1" INFO everything | tr -d '\r' | sed -n "s/^$2://p"; }

replica_address() { kube get pod "$REPLICA" --output 'jsonpath={.status.podIP}'; }

# position NAME HOST prints where a server is in the replication stream.
position() { printf '    %-8s replication ID %s, offset %s\n' "$1" "$(info "$2" master_replid)" "$(info "$2" master_repl_offset)"; }

replication_conditions() {
	local type
	for type in ReplicationHealthy BacklogSufficient; do
		kube get lockstepcluster "$NAME" --output "jsonpath={range .status.conditions[?(@.type==\"$type\")]}{'    '}{.type}={.status} ({.reason}): {.message}{'\n'}{end}"
	done
}

# stop_replica sets STOPPED_AT, an offset that the replica cannot have passed.
stop_replica() {
	say "stopping the replica $REPLICA with spec.fencedInstances; it keeps its volume"
	position "$REPLICA" "$(replica_address)" >"$work/before"
	patch_spec "{\"fencedInstances\": [\"$REPLICA\"]}"
	kube wait --for=delete "pod/$REPLICA" --timeout 120s >/dev/null
	STOPPED_AT=$(info "$SERVICE" master_repl_offset)
}

# resume_replica TITLE COUNTER starts the replica and reports. The primary's counter of that kind of resync must rise.
resume_replica() {
	local primary before after
	primary=$(of_status primary)
	before=$(info "$SERVICE" "$2")
	{
		position "$primary" "$SERVICE"
		echo "    its backlog begins at offset $(backlog_start)"
		replication_conditions
	} >"$work/meanwhile"
	say "starting $REPLICA again"
	patch_spec '{"fencedInstances": null}'
	wait_for 300 "three instances to be Ready" cluster_is_ready
	after=$(info "$SERVICE" "$2")
	((after > before)) || fail "$1 was expected, but $2 of the primary went from $before to $after"
	cat <<-TEXT

		$1 of $REPLICA

		  before it stopped
		$(cat "$work/before")
		  while it was away
		$(cat "$work/meanwhile")
		  after its return: $2 of $primary went from $before to $after
		$(position "$REPLICA" "$(replica_address)")
		$(position "$primary" "$SERVICE")
		$(replication_conditions)

	TEXT
}

# write_mebibytes COUNT overwrites one key, so that the stream grows and the data set does not.
write_mebibytes() {
	# shellcheck disable=SC2046 # one line for each number
	printf 'SET demo:filler %065536d\n' $(seq $(($1 * 16))) | write_all
}

# backlog_start prints the oldest offset that the primary has, in memory or on disk.
backlog_start() {
	local memory disk
	memory=$(info "$SERVICE" repl_backlog_first_byte_offset)
	disk=$(info "$SERVICE" lockstep_disk_backlog_first_byte_offset)
	echo $((disk > 0 && disk < memory ? disk : memory))
}

# overrun_backlog is one round of writes. The backlog on disk is the AOF, whose old files go only after a rewrite.
overrun_backlog() {
	local start
	write_mebibytes 24 || return
	cli "$SERVICE" BGREWRITEAOF >/dev/null
	start=$(backlog_start)
	echo "it holds offsets $start to $(info "$SERVICE" master_repl_offset)"
	((start > STOPPED_AT + 1))
}
