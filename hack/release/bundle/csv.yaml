# What install.yaml cannot tell of the ClusterServiceVersion.
apiVersion: operators.coreos.com/v1alpha1
kind: ClusterServiceVersion
metadata:
  annotations:
    capabilities: Full Lifecycle
    categories: Database
    description: Primary/replica clusters of a Redis-compatible in-memory store
    repository: https://github.com/lockstep-db/lockstep
    operatorframework.io/suggested-namespace: lockstep-system
    alm-examples: |
      [{"apiVersion": "lockstep.dev/v1alpha1", "kind": "LockstepCluster", "metadata": {"name": "demo"}, "spec": {"instances": 3}},
       {"apiVersion": "lockstep.dev/v1alpha1", "kind": "LockstepShardSet", "metadata": {"name": "big"}, "spec": {"shards": 2}},
       {"apiVersion": "lockstep.dev/v1alpha1", "kind": "LockstepBackup", "metadata": {"name": "before-upgrade"}, "spec": {"clusterName": "demo"}}]
  labels:
    operatorframework.io/os.linux: supported
    operatorframework.io/arch.amd64: supported
    operatorframework.io/arch.arm64: supported
spec:
  displayName: Lockstep
  description: |
    Lockstep runs primary/replica clusters of a Redis-compatible in-memory store, with fenced failover,
    rolling updates and point-in-time recovery. On OpenShift, give each cluster `podSecurityContext: {}`.
  keywords: [redis, database, replication, failover]
  maturity: alpha
  minKubeVersion: 1.30.0
  provider: {name: Lockstep}
  links: [{name: Source and manual, url: "https://github.com/lockstep-db/lockstep"}]
  icon:
  - mediatype: image/svg+xml
    base64data: PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHZpZXdCb3g9IjAgMCA5IDkiPjxwYXRoIGQ9Ik0xIDJoN00xIDQuNWg3TTEgN2g3IiBzdHJva2U9IiMyNjgiIHN0cm9rZS13aWR0aD0iMS41Ii8+PC9zdmc+
  installModes:
  - {type: AllNamespaces, supported: true}
  - {type: OwnNamespace, supported: false}
  - {type: SingleNamespace, supported: false}
  - {type: MultiNamespace, supported: false}
  install: {strategy: deployment}
  customresourcedefinitions:
    owned:
    - name: lockstepclusters.lockstep.dev
      version: v1alpha1
      kind: LockstepCluster
      displayName: Lockstep cluster
      description: A primary and its replicas.
    - name: lockstepshardsets.lockstep.dev
      version: v1alpha1
      kind: LockstepShardSet
      displayName: Lockstep shard set
      description: Several clusters that share one keyspace.
    - name: lockstepbackups.lockstep.dev
      version: v1alpha1
      kind: LockstepBackup
      displayName: Lockstep backup
      description: A named backup of a cluster.
