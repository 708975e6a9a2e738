# What a production cluster usually says: resources, a storage class, a backlog
# for a busy stream, spread over zones, TLS and a network policy.
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  name: orders
spec:
  instances: 5
  resources:
    requests: {cpu: "2", memory: 8Gi}
    limits: {memory: 8Gi}
  storage:
    size: 20Gi
    className: fast # one that kubectl get storageclass lists
  durability:
    fsync: EverySecond # what a loss of power costs; Always: nothing, and writes wait for the disk
  replication:
    backlog:
      memory: 512Mi
      disk: 4Gi
      minWindow: 5m
    maxConcurrentFullResyncs: 1
  failover:
    detectionTimeout: 1s
    leaseDuration: 1.2s
    busyTimeout: 30s
  config:
    maxmemory-policy: noeviction
    timeout: "300"
  scheduling:
    tolerations:
      - {key: dedicated, operator: Equal, value: storage, effect: NoSchedule}
    topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        maxSkew: 1
        whenUnsatisfiable: DoNotSchedule
  # The Services have cluster IPs only. docs/production.md says how to expose one safely.
  tls: {}
  networkPolicy: {} # clients of this namespace only
