# For applications that find their primary through Redis Sentinel. Give them the master name mymaster, and the addresses
# legacy-1.legacy-instances:26379, legacy-2.legacy-instances:26379 and legacy-3.legacy-instances:26379.
# The password in the Secret legacy-app is that of the Sentinels too. See docs/applications.md#sentinel-clients.
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  name: legacy
spec:
  instances: 3
  services:
    sentinel:
      masterName: mymaster
