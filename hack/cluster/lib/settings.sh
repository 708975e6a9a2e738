# shellcheck shell=bash
# Names, addresses and places. Everything that the cluster makes on the machine
# carries the prefix "lockstep", so that nothing else is ever taken for ours.

readonly CONTROL_PLANE=cp
readonly WORKERS=(w1 w2 w3)
readonly NODES=("$CONTROL_PLANE" "${WORKERS[@]}")

# Network namespaces and, below every cgroup controller, the cluster's folder.
# Clusters with different numbers run side by side.
[[ ${CLUSTER_NUMBER:-} =~ ^[0-9]*$ ]] || {
	echo "CLUSTER_NUMBER=$CLUSTER_NUMBER is not a number; use one such as 2, or leave it unset" >&2
	exit 2
}
readonly NAMESPACE_PREFIX=lockstep${CLUSTER_NUMBER:-}
readonly SWITCH=$NAMESPACE_PREFIX-switch
readonly CGROUP=$NAMESPACE_PREFIX

# What the running cluster has on disk; `down` removes all of it.
readonly STATE=/var/lib/$NAMESPACE_PREFIX-cluster
readonly CERTIFICATES=$STATE/certificates
readonly ADMIN_KUBECONFIG=$CERTIFICATES/admin.kubeconfig
# The programs that the running cluster uses: a link into the cache of builds.
readonly PROGRAMS=$STATE/programs
# Held while the cluster is being changed. It outlives the state folder.
readonly LOCK=/run/$NAMESPACE_PREFIX-cluster.lock

# Built programs. They outlive the cluster and the clone that built them.
readonly CACHE=${XDG_CACHE_HOME:-${HOME:-/root}/.cache}/lockstep/cluster

# option NAME DEFAULT prints what the cluster was started with. Without a cluster, that is the variable CLUSTER_NAME.
option() {
	local variable=CLUSTER_$1
	if [[ -d $STATE ]]; then
		cat "$STATE/options/$1" 2>/dev/null || echo "$2" # an earlier release kept no options
	else
		echo "${!variable:-$2}"
	fi
}

IP_FAMILY=$(option IP_FAMILY IPv4)
NETWORK_POLICIES=$(option NETWORK_POLICIES ignored)
TIMERS=$(option TIMERS short)
readonly IP_FAMILY NETWORK_POLICIES TIMERS

# The shortest time between two updates of the services' routes. Nodes read it when they
# start, so it is to be given to `up` of a cluster that is down.
PROXY_SYNC=100ms
[[ $TIMERS == short ]] || PROXY_SYNC=1s
readonly PROXY_SYNC=${CLUSTER_PROXY_SYNC:-$PROXY_SYNC}

# The nodes' own network, the pods' (a part of it for each worker) and the services'.
if [[ $IP_FAMILY == IPv6 ]]; then
	readonly NODE_PREFIX=fd00:99:: NODE_PREFIX_LENGTH=64
	readonly POD_SUBNET=fd00:244::/32 WORKER_POD_SUBNET=fd00:244:N::/64
	readonly SERVICE_PREFIX=fd00:96:: SERVICE_SUBNET=fd00:96::/112
	readonly ANY_ADDRESS=::
else
	readonly NODE_PREFIX=10.99.0. NODE_PREFIX_LENGTH=24
	readonly POD_SUBNET=10.244.0.0/16 WORKER_POD_SUBNET=10.244.N.0/24
	readonly SERVICE_PREFIX=10.96.0. SERVICE_SUBNET=10.96.0.0/16
	readonly ANY_ADDRESS=0.0.0.0
fi
readonly API_SERVICE_ADDRESS=${SERVICE_PREFIX}1 # the first of the subnet: Kubernetes picks it
readonly DNS_SERVICE_ADDRESS=${SERVICE_PREFIX}10
readonly API_ADDRESS=${NODE_PREFIX}10

# with_port ADDRESS PORT joins them, with brackets around an IPv6 address.
with_port() {
	if [[ $1 == *:* ]]; then
		echo "[$1]:$2"
	else
		echo "$1:$2"
	fi
}

# node_address NODE prints its address on the nodes' network.
node_address() {
	case $1 in
	"$CONTROL_PLANE") echo "$API_ADDRESS" ;;
	w[1-9]) echo "${NODE_PREFIX}1${1#w}" ;;
	esac
}

# pod_subnet WORKER prints the subnet from which its pods get their addresses.
pod_subnet() { echo "${WORKER_POD_SUBNET/N/${1#w}}"; }

network_of() { echo "$NAMESPACE_PREFIX-$1"; }

node_folder() { echo "$STATE/nodes/$1"; }

is_node() {
	local node
	for node in "${NODES[@]}"; do
		[[ $node == "$1" ]] && return 0
	done
	return 1
}
