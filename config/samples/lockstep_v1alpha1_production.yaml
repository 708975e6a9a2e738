# What a production cluster usually says: resources, a storage class, backups, a spread
# over zones, TLS and a network policy. It begins with space for about 4.5 GiB of data,
# and grows up to a memory limit of 32Gi.
# The Secret s3 has AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  name: orders
spec:
  instances: 5
  resources:
    requests: {cpu: "2", memory: 8Gi}
    limits: {memory: 8Gi} # the minimum
  autoscaling: {maxMemoryLimit: 32Gi}
  storage:
    size: 20Gi
    className: fast # one that kubectl get storageclass lists
  durability:
    mode: Auto # a failover loses no acknowledged write; Async saves the round trip to a replica, and can lose some
    fsync: EverySecond # Always: a power loss loses no write, and each write waits for the disk
  backup:
    destination: s3://backups/prod?region=eu-west-1
    credentialsSecret: {name: s3}
  replication:
    backlog:
      minWindow: 5m # the operator grows the backlog to cover this much time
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
  networkPolicy:
    clients:
      - podSelector: {} # this namespace
    metrics:
      - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}} # where Prometheus runs
