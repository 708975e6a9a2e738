# The words between @ are filled in when a node starts.
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  anonymous: {enabled: false}
  webhook: {enabled: true}
  x509: {clientCAFile: "@CERTIFICATES@/ca.crt"}
authorization: {mode: Webhook}
tlsCertFile: "@CERTIFICATES@/@NODE@.crt"
tlsPrivateKeyFile: "@CERTIFICATES@/@NODE@.key"
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
failCgroupV1: false
failSwapOn: false
clusterDNS: ["@DNS@"]
clusterDomain: cluster.local
resolvConf: "@STATE@/no-resolver.conf"
volumePluginDir: /var/lib/kubelet/volume-plugins
# The nodes share one disk and one memory; only a machine that is really full evicts.
evictionHard: {nodefs.available: "1%", imagefs.available: "1%", memory.available: 100Mi}
imageGCHighThresholdPercent: 100
# Short timers. With CLUSTER_TIMERS=real, the file ends before this line.
# A silent node is found out after 8 s instead of 50 s, so it must speak more often.
nodeStatusUpdateFrequency: 2s
nodeLeaseDurationSeconds: 8
# A killed container is back within 2 s each time, instead of after up to 5 min.
crashLoopBackOff: {maxContainerRestartPeriod: 1s}
# Since 1.35 it is on by itself.
featureGates: {KubeletCrashLoopBackOffMax: true}
