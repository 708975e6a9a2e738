# A cache: when the memory is full, the least recently used keys are evicted.
# It has no volumes. The replicas keep the cache warm through failovers and updates.
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  name: cache
spec:
  instances: 3
  durability:
    mode: Async # no write waits for a replica; a failover can lose the last ones, also a DEL
  storage:
    ephemeral: true
  resources:
    requests: {cpu: 250m}
  autoscaling: {maxMemoryLimit: 1Gi} # memory grows up to this limit, and only then are keys evicted
  config:
    maxmemory-policy: allkeys-lru
    save: "" # no snapshots
