# shellcheck shell=bash
# The components of a worker. Each function ends in the exec of its program.

readonly CONTAINERD_SOCKET=/run/containerd/containerd.sock

start_worker() {
	remove_old_pod_links
	write_cni_configuration >/etc/cni/net.d/10-lockstep.conflist
	supervise containerd run_containerd
	supervise kubelet run_kubelet
	supervise kube-proxy run_worker_proxy
	[[ $NETWORK_POLICIES != enforced ]] || supervise kube-network-policies run_network_policies
}

# A pod's network namespace outlives its node's power for as long as it has a socket that cannot close, as behind a cut cable.
# Its route would keep a new pod with the same address from getting one, and would vanish later.
remove_old_pod_links() {
	local link
	for link in /sys/class/net/veth*; do
		[[ ! -e $link ]] || ip link delete "${link##*/}" || true # it may have just gone
	done
}

# Pods are connected point to point and routed, also between two of one node: so
# every packet passes the node's forward chain, and a test can drop it there.
write_cni_configuration() {
	cat <<-JSON
		{
		  "cniVersion": "1.0.0",
		  "name": "lockstep",
		  "plugins": [
		    {
		      "type": "ptp",
		      "ipMasq": false,
		      "ipam": {
		        "type": "host-local",
		        "dataDir": "/var/lib/cni",
		        "ranges": [[{"subnet": "$(pod_subnet "$NODE")"}]],
		        "routes": [{"dst": "$ANY_ADDRESS/0"}]
		      }
		    },
		    {"type": "portmap", "capabilities": {"portMappings": true}}
		  ]
		}
	JSON
}

run_containerd() { exec containerd --config "$HERE/node/containerd.toml"; }

run_kubelet() {
	until [[ -S $CONTAINERD_SOCKET ]]; do sleep 0.05; done
	fill_in kubelet.yaml "$NODE"
	exec kubelet --config=/run/kubelet.yaml --kubeconfig="$CERTIFICATES/$NODE.kubeconfig" \
		--node-ip="$(node_address "$NODE")" \
		--node-labels="topology.kubernetes.io/region=local,topology.kubernetes.io/zone=zone-$NODE"
}

run_worker_proxy() { run_proxy "$NODE"; }

# run_proxy NAME: kube-proxy, under the name of a node.
run_proxy() {
	fill_in kube-proxy.yaml "$1"
	delete_emptied_chains
	exec kube-proxy --config=/run/kube-proxy.yaml
}

# When an endpoint leaves a Service, kube-proxy empties the endpoint's chain, and deletes the chain in a later sync. A kube-proxy
# that starts in between can take the empty chain for a complete one. If the endpoint returns, its connections are then refused.
delete_emptied_chains() {
	local family=ip
	[[ $IP_FAMILY != IPv6 ]] || family=ip6
	nft list table "$family" kube-proxy 2>/dev/null |
		awk -v family="$family" '
			$1 == "}" && opened ~ /^endpoint-/ { print "delete chain", family, "kube-proxy", opened }
			{ opened = $1 == "chain" ? $2 : "" }' |
		nft --file - || true # the first start finds no table
}

# kube-network-policies judges the first packet of each connection, which it reads from a queue. Its own rules for that
# need nftables' queue statement (CONFIG_NFT_QUEUE). On a kernel without it, the program logs the failure and reads the
# queue all the same, so a rule of iptables fills the queue too. While nobody reads it, new connections are dropped.
run_network_policies() {
	local queue=100 iptables=iptables
	local rule=(FORWARD --match conntrack --ctstate NEW --jump NFQUEUE --queue-num "$queue")
	[[ $IP_FAMILY != IPv6 ]] || iptables=ip6tables
	"$iptables" --check "${rule[@]}" 2>/dev/null || "$iptables" --append "${rule[@]}" || return
	until [[ -S $CONTAINERD_SOCKET ]]; do sleep 0.05; done # containerd tells it a new pod's address before the API does
	exec "$STATE/kube-network-policies" --kubeconfig="$CERTIFICATES/network-policies.kubeconfig" --hostname-override="$NODE" \
		--nfqueue-id="$queue" --fail-open=false --strict-mode=false
}

# fill_in FILE NAME makes /run/FILE for this node, or the node of that name,
# from the FILE beside this one.
fill_in() {
	local proxy_sync
	proxy_sync=$(cat "$FOLDER/proxy-sync" 2>/dev/null || echo "$PROXY_SYNC")
	sed -e "s|@CERTIFICATES@|$CERTIFICATES|; s|@NODE@|$2|; s|@STATE@|$STATE|" \
		-e "s|@DNS@|$DNS_SERVICE_ADDRESS|; s|@ADDRESS@|$(node_address "$NODE")|; s|@PODS@|$POD_SUBNET|; s|@PROXY_SYNC@|$proxy_sync|" \
		-e "s|@HEALTH@|$(with_port "$ANY_ADDRESS" 10256)|" \
		"$HERE/node/$1" >"/run/$1"
	[[ $TIMERS == short ]] || sed -i '/^# Short timers\./,$d' "/run/$1"
}
