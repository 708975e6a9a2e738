# shellcheck shell=bash
# The options of a cluster, which hold from its first `up` until `down`. settings.sh reads them.

# It is not in go.mod, so that a cluster without enforcement neither downloads nor compiles it. v1.2.0 needs Go 1.27.
readonly ENFORCER_PACKAGE=sigs.k8s.io/kube-network-policies/cmd/kube-network-policies/standard
readonly ENFORCER_VERSION=v1.1.0

# check_options ends the command if a variable has an unknown value, or another than the cluster that is up.
check_options() {
	check_option IP_FAMILY IPv4 IPv6
	check_option NETWORK_POLICIES ignored enforced
	check_option TIMERS short real
}

# check_option NAME VALUE OTHER-VALUE
check_option() {
	local variable=CLUSTER_$1 present=${!1}
	local wanted=${!variable:-}
	[[ -n $wanted ]] || return 0
	[[ $wanted == "$2" || $wanted == "$3" ]] || fail "$variable=$wanted: it is $2 or $3"
	[[ $wanted == "$present" ]] || fail "$variable=$wanted: the cluster on this machine has $present; 'hack/cluster/cluster down' removes it"
}

keep_options() {
	mkdir -p "$STATE/options"
	echo "$IP_FAMILY" >"$STATE/options/IP_FAMILY"
	echo "$NETWORK_POLICIES" >"$STATE/options/NETWORK_POLICIES"
	echo "$TIMERS" >"$STATE/options/TIMERS"
}

# provide_enforcer puts kube-network-policies where the workers look for it.
provide_enforcer() {
	local place=$CACHE/kube-network-policies-$ENFORCER_VERSION
	if [[ ! -x $place/standard ]]; then
		say "compiling kube-network-policies $ENFORCER_VERSION into $place (some minutes)"
		GOBIN=$place GOFLAGS=-trimpath CGO_ENABLED=0 GOWORK=off go install "$ENFORCER_PACKAGE@$ENFORCER_VERSION" ||
			fail "kube-network-policies could not be compiled; Go's output is above"
	fi
	ln -sfn "$place/standard" "$STATE/kube-network-policies"
}
