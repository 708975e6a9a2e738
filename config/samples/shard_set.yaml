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
        memory: 256Mi # of each of the nine pods, so that they fit a laptop
    autoscaling: {maxMemoryLimit: 4Gi} # each shard grows by itself
