# shellcheck shell=bash
# What the demonstration prints.

# tell_state TITLE shows the cluster as kubectl does, with its conditions.
tell_state() {
	printf '\n%s\n\n' "$1"
	kube get lockstepcluster "$NAME" --output wide | sed 's/^/  /'
	echo
	kube get lockstepcluster "$NAME" --output 'go-template={{range .status.members}}{{printf "  %-10s %-11s %-12s on %v" .name .role .state .node}}{{"\n"}}{{end}}'
	echo
	kube get lockstepcluster "$NAME" --output 'go-template={{range .status.conditions}}{{printf "  %-20s %-8s %-22s %v" .type .status .reason .message}}{{"\n"}}{{end}}'
	echo
}

print_report() {
	local failover
	failover=$(kube get lockstepcluster "$NAME" --output 'go-template={{with .status.lastFailover}}started {{.startedAt}}
epoch {{.epoch}}
to {{.to}}
reason {{.reason}}
{{if or (eq (print .bytesLost) "0") .bytesLost}}lost {{.bytesLost}}
{{end}}explanation {{.bytesLostExplanation}}
{{range $name, $millis := .steps}}{{$name}} {{$millis}}
{{end}}{{end}}')
	printf '\nWhat happened\n\n'
	{
		row 0 "$KILLED_HOW"
		print_steps "$failover"
		row "$(gap_begin)" "last write acknowledged before the gap, as the client saw it"
		row "$(gap_end)" "first accepted write, by the client through $NAME-rw"
	} | sort --stable --key 1,1n | awk '{ $1 = sprintf("  %+8.3f s  ", $1 / 1000000); print }'
	printf '\n  killed at            %s\n' "$(date --date "@$((KILLED_AT / 1000000))" '+%H:%M:%S').$(printf %06d $((KILLED_AT % 1000000)))"
	printf '  without a write      %s s, as the client saw it\n' "$(seconds "$(gap_length)")"
	printf '  bytes lost           %s\n' "$(loss "$failover")"
	printf '  acknowledged writes  %d; missing now: %d\n' "$ACKNOWLEDGED" "$MISSING"
	printf '  loaded keys          %d; missing now: %d\n' "$KEYS" "$MISSING_LOADED"
	on_this_machine || printf '  (the times of the kill, of the operator and of the client are of the clocks of their nodes)\n'
}

# row MICROSECONDS TEXT: a line of the report, by the time since the kill.
row() { printf '%d %s\n' "$1" "$2"; }

# print_steps FAILOVER prints its steps as rows.
print_steps() {
	local from to epoch started
	from=$PRIMARY_BEFORE to=$(field to "$1") epoch=$(field epoch "$1")
	started=$(($(date --date "$(field started "$1")" +%s%6N) - KILLED_AT))
	row "$started" "detection: the operator sees that the primary is lost ($(field reason "$1"))"
	step confirmedMillis "the loss is confirmed"
	step electedMillis "election: epoch $epoch is stored"
	step fencedMillis "the others are fenced: none replicates from $from any more"
	step leaseEndedMillis "$from can accept no more writes: it has exited, or its lease has expired"
	step committedMillis "$to is stored as the primary of epoch $epoch"
	step promotedMillis "promotion: $to accepts writes"
	step routedMillis "the service $NAME-rw leads to $to"
}

# step NAME TEXT: a row by the time since the detection, unless there was no such
# step. It uses print_steps' failover and time.
step() {
	local millis
	millis=$(field "$1" "$failover")
	[[ -z $millis ]] || row "$((started + millis * 1000))" "$2"
}

# field NAME FAILOVER prints one of its values.
field() { sed -n "s/^$1 //p" <<<"$2"; }

loss() {
	local bytes explanation
	bytes=$(field lost "$1")
	explanation=$(field explanation "$1")
	printf '%s (%s)' "${bytes:-not known}" "$explanation"
}

# gap prints the two ends of the time without an acknowledged write, in
# microseconds since 1970: the longest time between two acknowledgements that ends
# after the kill. The search ends with a write that was surely begun after the kill,
# since somebody else has accepted it; the one before it may come from either primary.
# A pod that is deleted goes on for a moment, so there the search does not end.
gap() {
	awk -v ended="$KILLED_AT" -v at_once="$KILLED_AT_ONCE" '
		$3 == "ok" && $1 > ended && !found {
			if (last && $1 - last > longest) { longest = $1 - last; from = last; to = $1 }
			if (at_once == "yes" && tried > ended) found = 1
		}
		$3 == "ok" { last = $1 }
		{ tried = $1 }
		END { print from, to }' "$work/writes"
}

# gap_begin may be after the kill: a write that had been accepted before, of which the
# client heard a moment later.
gap_begin() {
	local from to
	read -r from to < <(gap)
	echo $((from - KILLED_AT))
}

gap_end() {
	local from to
	read -r from to < <(gap)
	echo $((to - KILLED_AT))
}

gap_length() {
	local from to
	read -r from to < <(gap)
	echo $((to - from))
}

seconds() { awk -v micros="$1" 'BEGIN { printf "%.3f", micros / 1000000 }'; }

print_usage() {
	# kubectl takes no options in front of a plugin's name.
	local plugin="kubectl lockstep top $NAME -n $NAMESPACE"
	local kubectl="kubectl" redis="kubectl --namespace $NAMESPACE exec -it client -- redis-cli"
	local password="-n $NAMESPACE get secret $NAME-app -o go-template='{{.data.password | base64decode}}'" note=
	case $CLUSTER in
	embedded)
		kubectl="dist/demo/kubectl --kubeconfig dist/embedded/kubeconfig"
		plugin="dist/demo/$plugin --kubeconfig dist/embedded/kubeconfig"
		redis="REDISCLI_AUTH=\$($kubectl $password) dist/demo/demo-client"
		note=" Any Redis client reaches its primary at $SERVICE:6379."$'\n'"The nodes are simulated: the pods' logs are in dist/embedded, and kubectl exec does not work."
		;;
	local)
		kubectl="hack/cluster/cluster kubectl"
		plugin="hack/cluster/cluster $plugin"
		redis="hack/cluster/cluster run env REDISCLI_AUTH=\$($kubectl $password) dist/demo/demo-client"
		;;
	kind)
		kubectl="kubectl --kubeconfig $KIND_KUBECONFIG"
		plugin+=" --kubeconfig $KIND_KUBECONFIG"
		redis=${redis/kubectl/$kubectl}
		;;
	esac
	local with=" CLUSTER=$CLUSTER"
	cat <<-TEXT

		The cluster is left running.$note

		  $kubectl --namespace $NAMESPACE get lsc $NAME --output wide
		  $kubectl --namespace $NAMESPACE describe lsc $NAME
		  $redis -h $SERVICE DBSIZE
		  PATH=\$PWD/dist/demo:\$PATH $plugin

		Next:       docs/quickstart.md
		Again:      make demo$with$([[ $CLUSTER != current || -z ${IMAGE:-} ]] || echo " IMAGE=$IMAGE")
		Remove it:  make demo-down$with
	TEXT
}
