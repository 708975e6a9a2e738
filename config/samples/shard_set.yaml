# Three shards of three instances each. Cluster clients connect to big-rw, with the password in the Secret big-app.
# kubectl scale lockstepshardset big --replicas 4
apiVersion: lockstep.dev/v1alpha1
kind: LockstepShardSet
metadata:
  name: big
spec:
  shards: 3
  template:
    resources:
      limits:
        memory: 256Mi # of each of the nine pods at first
    autoscaling: {maxMemoryLimit: 512Mi} # each shard grows automatically; its volumes are sized for this ceiling
