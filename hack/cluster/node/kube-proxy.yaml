# The words between @ are filled in when a node starts.
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: {kubeconfig: "@CERTIFICATES@/proxy.kubeconfig"}
hostnameOverride: "@NODE@"
bindAddress: "@ADDRESS@"
mode: nftables
clusterCIDR: "@PODS@"
# A change of a service's endpoints is in force after 0.1 s instead of 1 s: with
# a handful of services that costs nothing, and whoever measures a fail-over
# measures less of kube-proxy. CLUSTER_PROXY_SYNC=1s measures what users have who
# have set nothing.
nftables: {minSyncPeriod: @PROXY_SYNC@}
# The size of the connection table is the machine's, not ours to change.
conntrack: {maxPerCore: 0}
healthzBindAddress: "@HEALTH@"
