apiVersion: lockstep.dev/v1alpha1
kind: LockstepShardSet
metadata:
  creationTimestamp: "2027-01-09T02:48:17Z"
  generation: 1
  name: demo
  namespace: set-d3c02946
  uid: 45d5cb65-666e-46e0-b27a-121dd4af132b
spec:
  crossSlot: Refuse
  shards: 2
  template:
    durability:
      mode: Async
    failover:
      automatic: true
      busyTimeout: 30s
      detectionTimeout: 1s
      leaseDuration: 1.2s
    imagePullPolicy: IfNotPresent
    instances: 1
    monitoring:
      scrapeAnnotations: true
    passwordOverlap: 1h
    replication:
      backlog:
        minWindow: 60s
      maxConcurrentFullResyncs: 1
    services:
      readOnly:
        type: ClusterIP
      readWrite:
        type: ClusterIP
    storage:
      ephemeral: false
      whenDeleted: Retain
status:
  conditions:
  - lastTransitionTime: "2027-01-09T02:48:23Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:48:23Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "False"
    type: Reconciling
  - lastTransitionTime: "2027-01-09T02:48:17Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:48:23Z"
    message: every slot has a primary
    observedGeneration: 1
    reason: AllSlotsServed
    status: "True"
    type: SlotsServed
  - lastTransitionTime: "2027-01-09T02:48:17Z"
    message: no shard has lost slots or gone back to its backup in the last 24 hours
    observedGeneration: 1
    reason: NoLoss
    status: "True"
    type: SlotsIntact
  - lastTransitionTime: "2027-01-09T02:48:17Z"
    message: 'shard demo-0: the cluster has one instance, so there is nothing to compare'
    observedGeneration: 1
    reason: SingleInstance
    status: Unknown
    type: ReplicasConsistent
  currentShards: 2
  lastMove: 1
  nextOrdinal: 2
  observedGeneration: 1
  phase: Healthy
  readyShards: 2
  selector: app.kubernetes.io/component=server,lockstep.dev/role=primary,lockstep.dev/shard-set=demo
  shards:
  - name: demo-0
    position: 10
    settledEpoch: 1
    slots: 0-8191
    uid: f80a91da-50a8-47dd-8172-c040f977db52
    usage:
      keys: 0
      usedBytes: 1048576
  - name: demo-1
    position: 10
    settledEpoch: 1
    slots: 8192-16383
    uid: a33afed8-ff66-4e3d-aaf0-beba9d0d2648
    usage:
      keys: 0
      usedBytes: 1048576
---
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/template: 264673d9ce
  creationTimestamp: "2027-01-09T02:48:18Z"
  finalizers:
  - lockstep.dev/slots
  generation: 1
  labels:
    lockstep.dev/shard-set: demo
  name: demo-0
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 45d5cb65-666e-46e0-b27a-121dd4af132b
  uid: f80a91da-50a8-47dd-8172-c040f977db52
spec:
  durability:
    mode: Async
  failover:
    automatic: true
    busyTimeout: 30s
    detectionTimeout: 1s
    leaseDuration: 1.2s
  imagePullPolicy: IfNotPresent
  instances: 1
  monitoring:
    scrapeAnnotations: true
  passwordOverlap: 1h0m0s
  passwordSecret:
    key: password
    name: demo-app
  replication:
    backlog:
      minWindow: 1m0s
    maxConcurrentFullResyncs: 1
  services:
    readOnly:
      type: ClusterIP
    readWrite:
      type: ClusterIP
  storage:
    ephemeral: false
    whenDeleted: Retain
status:
  accepted: {}
  access: Closed
  ancestors:
  - id: f03927088026a16ee69a935dcef52a62d1a27ab5
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: demo-0-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: the cluster has one instance
    observedGeneration: 1
    reason: NoReplicas
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: there are no writes, so the backlog covers a disconnection of any length
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: clients need a password; Secret demo-0-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: the cluster has one instance, so there is nothing to compare
    observedGeneration: 1
    reason: SingleInstance
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: 1 of 1 instances are ready, and demo-0-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: unlimited
  diskWindowBytes: 0
  epoch: 1
  instances: 1
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:48:21.401398Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:48:20.419112Z"
    steps:
      committedMillis: 448
      electedMillis: 0
      fencedMillis: 447
      leaseEndedMillis: 448
      promotedMillis: 982
      routedMillis: 691
    to: demo-0-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 052e1757d7935356fabf9ac9e102b854cd0f063e
    name: demo-0-1
    node: simulated-3
    offset: 0
    replicationID: 9ca9aced028c946d0780b4341ff3c9f0ae9a6951
    role: Primary
    state: Ready
    window: unlimited
  memory:
    usage: 1Mi
    usedBytes: 1048576
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: f03927088026a16ee69a935dcef52a62d1a27ab5
  previousValidThrough: 0
  primary: demo-0-1
  primaryBootID: 3f1b366216d01a99aa8e08dd0e9edb726ff586d7
  primaryInstanceID: 052e1757d7935356fabf9ac9e102b854cd0f063e
  readyInstances: 1
  replicationID: 9ca9aced028c946d0780b4341ff3c9f0ae9a6951
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo-0
  slotFloor: 10
  version: dev
  voters:
  - demo-0-1
  window: unlimited
  windowBytes: 67108864
---
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/template: 264673d9ce
  creationTimestamp: "2027-01-09T02:48:18Z"
  finalizers:
  - lockstep.dev/slots
  generation: 1
  labels:
    lockstep.dev/shard-set: demo
  name: demo-1
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 45d5cb65-666e-46e0-b27a-121dd4af132b
  uid: a33afed8-ff66-4e3d-aaf0-beba9d0d2648
spec:
  durability:
    mode: Async
  failover:
    automatic: true
    busyTimeout: 30s
    detectionTimeout: 1s
    leaseDuration: 1.2s
  imagePullPolicy: IfNotPresent
  instances: 1
  monitoring:
    scrapeAnnotations: true
  passwordOverlap: 1h0m0s
  passwordSecret:
    key: password
    name: demo-app
  replication:
    backlog:
      minWindow: 1m0s
    maxConcurrentFullResyncs: 1
  services:
    readOnly:
      type: ClusterIP
    readWrite:
      type: ClusterIP
  storage:
    ephemeral: false
    whenDeleted: Retain
status:
  accepted: {}
  access: Closed
  ancestors:
  - id: 13a1f2bfb48698e7679db177417f73220b19298e
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: demo-1-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: the cluster has one instance
    observedGeneration: 1
    reason: NoReplicas
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: the backlog (64Mi) covers 340h of writes at 54 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: clients need a password; Secret demo-1-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:48:19Z"
    message: the cluster has one instance, so there is nothing to compare
    observedGeneration: 1
    reason: SingleInstance
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: 1 of 1 instances are ready, and demo-1-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 2s
  diskWindowBytes: 126
  epoch: 1
  instances: 1
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:48:21.814356Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:48:21.036926Z"
    steps:
      committedMillis: 388
      electedMillis: 0
      fencedMillis: 388
      leaseEndedMillis: 388
      promotedMillis: 777
      routedMillis: 697
    to: demo-1-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 828b88608f839106dfeda856433c4fd5f765db1e
    name: demo-1-1
    node: simulated-1
    offset: 126
    replicationID: 138ac931dac6f914be9842d542c44c064d8966b4
    role: Primary
    state: Ready
    window: 340h
  memory:
    usage: 1Mi
    usedBytes: 1048576
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: 13a1f2bfb48698e7679db177417f73220b19298e
  previousValidThrough: 0
  primary: demo-1-1
  primaryBootID: 2e95513fe0043d49afbe5bb138152bfed7e3be67
  primaryInstanceID: 828b88608f839106dfeda856433c4fd5f765db1e
  readyInstances: 1
  replicationID: 138ac931dac6f914be9842d542c44c064d8966b4
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo-1
  slotFloor: 10
  version: dev
  voters:
  - demo-1-1
  window: 340h
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby0wLXJ3LnNldC1kM2MwMjk0Ni5zdmM=
  password: NlNYVVREUkk2SUFKVktGRkk0S1JSQVRBV1g=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OjZTWFVURFJJNklBSlZLRkZJNEtSUkFUQVdYQGRlbW8tMC1ydy5zZXQtZDNjMDI5NDYuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-app
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: f80a91da-50a8-47dd-8172-c040f977db52
  uid: 3d9e4285-6ea2-4c5e-9fae-c76196b920ad
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJxRENDQVUyZ0F3SUJBZ0lRT0oxY0dGc1VGL2Z1d2VlcVAzZDRKVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFM1doY05NemN3TVRBMk1ESTBPREUzV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUWJVVDZ3VVlpTXBCWXVVTTBVMVN1bU5aVEZwbXoveFpqQk1WbGwrekZ6eFJScgpMVXFMcS8vNndCejU4NjNjaEh4Qld3MnFtTlUzV2c4Q2FldTRQZmlXbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVOHBYQ09VK0FyTTJYamQwaGJQdE4KbXYrelNqc3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSlBENERTSWNmU3BxNlhTNGFNcWIzU1ptWnF2a09zUQpHYkgyeFZLdG5hdnNBaUVBbGtYb3hMU2JQejJ6enNZWldaeUV6REpEU2FHUmZlRDFPcjUyM3hxeDk5bz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJxRENDQVUyZ0F3SUJBZ0lRT0oxY0dGc1VGL2Z1d2VlcVAzZDRKVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFM1doY05NemN3TVRBMk1ESTBPREUzV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUWJVVDZ3VVlpTXBCWXVVTTBVMVN1bU5aVEZwbXoveFpqQk1WbGwrekZ6eFJScgpMVXFMcS8vNndCejU4NjNjaEh4Qld3MnFtTlUzV2c4Q2FldTRQZmlXbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVOHBYQ09VK0FyTTJYamQwaGJQdE4KbXYrelNqc3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSlBENERTSWNmU3BxNlhTNGFNcWIzU1ptWnF2a09zUQpHYkgyeFZLdG5hdnNBaUVBbGtYb3hMU2JQejJ6enNZWldaeUV6REpEU2FHUmZlRDFPcjUyM3hxeDk5bz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0pCQWR6OUpld1loTHZORmQKd1FKWWwvdUZEV0hMWXF4UnEvclRtYWxTTi9DaFJBTkNBQVFiVVQ2d1VZaU1wQll1VU0wVTFTdW1OWlRGcG16Lwp4WmpCTVZsbCt6Rnp4UlJyTFVxTHEvLzZ3Qno1ODYzY2hIeEJXdzJxbU5VM1dnOENhZXU0UGZpVwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-ca
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: f80a91da-50a8-47dd-8172-c040f977db52
  uid: 090ffb22-ad63-4742-9fb2-92a03b00a839
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiZmEzY2Y0NzVmNzg5OGExM2FlMmFiOTc4NmZhNTU0OTY3MDIzMTQ4ZWU3ZjJjMDZmMGE1Yzk5MWRkM2NjNDg2NyJ9XX0=
  replication-password: UVVKQkVNWUM1Q1lJUkgzV1pHRjVFT0dSTTU=
  shard-password: SExIQzJKNlZKWU1OSTdNRVVMVFZTWlRNUUs=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-credentials
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: f80a91da-50a8-47dd-8172-c040f977db52
  uid: 2c2d6d9a-df29-4b3e-937e-419057c7ad52
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJxRENDQVUyZ0F3SUJBZ0lRT0oxY0dGc1VGL2Z1d2VlcVAzZDRKVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFM1doY05NemN3TVRBMk1ESTBPREUzV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUWJVVDZ3VVlpTXBCWXVVTTBVMVN1bU5aVEZwbXoveFpqQk1WbGwrekZ6eFJScgpMVXFMcS8vNndCejU4NjNjaEh4Qld3MnFtTlUzV2c4Q2FldTRQZmlXbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVOHBYQ09VK0FyTTJYamQwaGJQdE4KbXYrelNqc3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSlBENERTSWNmU3BxNlhTNGFNcWIzU1ptWnF2a09zUQpHYkgyeFZLdG5hdnNBaUVBbGtYb3hMU2JQejJ6enNZWldaeUV6REpEU2FHUmZlRDFPcjUyM3hxeDk5bz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtakNDQVQrZ0F3SUJBZ0lRUmt2aWtqbHBJTUt6TFBPb0pHMlhpVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFNFdoY05NamN3TkRBNU1ESTBPREU0V2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCQTc0eldnUkorYzJyNThGMWJmZ2FGV2gKSzZyTU9MZkQyU3kxV2dIck0wVEZWdE5CQnJNN1lDZ3NhMHNFVUs3cFhRd2hNSEVUY09tdFJlaWVtR2lwTU9LagpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZQS1Z3amxQZ0t6Tmw0M2RJV3o3VFpyL3MwbzdNQW9HQ0NxR1NNNDkKQkFNQ0Ewa0FNRVlDSVFDSmpNeDd6YUlYT1pHMlBrcDZMVFpqSmRZYTRNQ25wTkNwNHZZblIxcUowd0loQU9RbQoyVzhnRkZoMzFqY3pmcXR5QXRDNm5LSktZUWswcGRCTTVJeHN5WjFqCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1FkVGtnRTJuN3VCMkxxN2UKUXNHNk9NSkRhc1V3MEo5VG1YbFpVYS9SYko2aFJBTkNBQVFPK00xb0VTZm5OcStmQmRXMzRHaFZvU3VxekRpMwp3OWtzdFZvQjZ6TkV4VmJUUVFhek8yQW9MR3RMQkZDdTZWME1JVEJ4RTNEcHJVWG9ucGhvcVREaQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-operator-tls
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: f80a91da-50a8-47dd-8172-c040f977db52
  uid: 3f69f747-f362-451d-a1f6-b387b9049bca
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJxRENDQVUyZ0F3SUJBZ0lRT0oxY0dGc1VGL2Z1d2VlcVAzZDRKVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFM1doY05NemN3TVRBMk1ESTBPREUzV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUWJVVDZ3VVlpTXBCWXVVTTBVMVN1bU5aVEZwbXoveFpqQk1WbGwrekZ6eFJScgpMVXFMcS8vNndCejU4NjNjaEh4Qld3MnFtTlUzV2c4Q2FldTRQZmlXbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVOHBYQ09VK0FyTTJYamQwaGJQdE4KbXYrelNqc3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSlBENERTSWNmU3BxNlhTNGFNcWIzU1ptWnF2a09zUQpHYkgyeFZLdG5hdnNBaUVBbGtYb3hMU2JQejJ6enNZWldaeUV6REpEU2FHUmZlRDFPcjUyM3hxeDk5bz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIwekNDQVhtZ0F3SUJBZ0lRUklRVUdtMjhTMkNHM0hURE01NjZ6VEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFNFdoY05NamN3TkRBNU1ESTBPREU0V2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVFFRXFvc3h5OThYTXlvdFdLT3dCUEYKM3ZraWV0M3FhcjVyYVBLK0orZ2Rud2wyMnZlbGRTQUYrempwSUYwaU10WGlGalMxUVE5Y0pBSFpzTWsxL3V6VwpvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGUEtWd2psUGdLek5sNDNkSVd6N1Raci9zMG83TURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxUQXVjMlYwTFdRell6QXlPVFEyTG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSUFEQkZBaUJPV0dQMVVYeEhJNHIrUklqWXYrNTdWVmNsQVZLWU1ha2FLSU1LCmZSMlZid0loQVBLM1dqRTZ0d0psUVg0azd3eFNvaDN1SzY4YjU1bE5oQ1ZyL3l2L3JJdzMKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3BiOU9xUTU1MnBQRTZQNXUKWVVFN0JnTHkzOG1FSGovOUdENjYxazFOdWFPaFJBTkNBQVFFRXFvc3h5OThYTXlvdFdLT3dCUEYzdmtpZXQzcQphcjVyYVBLK0orZ2Rud2wyMnZlbGRTQUYrempwSUYwaU10WGlGalMxUVE5Y0pBSFpzTWsxL3V6VwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-server-tls
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: f80a91da-50a8-47dd-8172-c040f977db52
  uid: e07f2d05-ec8b-427c-86ee-ac2f8a3ed576
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby0xLXJ3LnNldC1kM2MwMjk0Ni5zdmM=
  password: NlNYVVREUkk2SUFKVktGRkk0S1JSQVRBV1g=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OjZTWFVURFJJNklBSlZLRkZJNEtSUkFUQVdYQGRlbW8tMS1ydy5zZXQtZDNjMDI5NDYuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-app
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: a33afed8-ff66-4e3d-aaf0-beba9d0d2648
  uid: 982f6554-5968-4270-935a-fdf117412a8e
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJxRENDQVUyZ0F3SUJBZ0lRT0oxY0dGc1VGL2Z1d2VlcVAzZDRKVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFM1doY05NemN3TVRBMk1ESTBPREUzV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUWJVVDZ3VVlpTXBCWXVVTTBVMVN1bU5aVEZwbXoveFpqQk1WbGwrekZ6eFJScgpMVXFMcS8vNndCejU4NjNjaEh4Qld3MnFtTlUzV2c4Q2FldTRQZmlXbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVOHBYQ09VK0FyTTJYamQwaGJQdE4KbXYrelNqc3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSlBENERTSWNmU3BxNlhTNGFNcWIzU1ptWnF2a09zUQpHYkgyeFZLdG5hdnNBaUVBbGtYb3hMU2JQejJ6enNZWldaeUV6REpEU2FHUmZlRDFPcjUyM3hxeDk5bz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJxRENDQVUyZ0F3SUJBZ0lRT0oxY0dGc1VGL2Z1d2VlcVAzZDRKVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFM1doY05NemN3TVRBMk1ESTBPREUzV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUWJVVDZ3VVlpTXBCWXVVTTBVMVN1bU5aVEZwbXoveFpqQk1WbGwrekZ6eFJScgpMVXFMcS8vNndCejU4NjNjaEh4Qld3MnFtTlUzV2c4Q2FldTRQZmlXbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVOHBYQ09VK0FyTTJYamQwaGJQdE4KbXYrelNqc3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSlBENERTSWNmU3BxNlhTNGFNcWIzU1ptWnF2a09zUQpHYkgyeFZLdG5hdnNBaUVBbGtYb3hMU2JQejJ6enNZWldaeUV6REpEU2FHUmZlRDFPcjUyM3hxeDk5bz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0pCQWR6OUpld1loTHZORmQKd1FKWWwvdUZEV0hMWXF4UnEvclRtYWxTTi9DaFJBTkNBQVFiVVQ2d1VZaU1wQll1VU0wVTFTdW1OWlRGcG16Lwp4WmpCTVZsbCt6Rnp4UlJyTFVxTHEvLzZ3Qno1ODYzY2hIeEJXdzJxbU5VM1dnOENhZXU0UGZpVwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-ca
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: a33afed8-ff66-4e3d-aaf0-beba9d0d2648
  uid: 5ddceb7b-6298-4363-94da-b1d470a3c0ed
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiZmEzY2Y0NzVmNzg5OGExM2FlMmFiOTc4NmZhNTU0OTY3MDIzMTQ4ZWU3ZjJjMDZmMGE1Yzk5MWRkM2NjNDg2NyJ9XX0=
  replication-password: VDI2M1NJWUlQUkZFTVZOS0hCM1BLWUhMNVY=
  shard-password: SExIQzJKNlZKWU1OSTdNRVVMVFZTWlRNUUs=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-credentials
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: a33afed8-ff66-4e3d-aaf0-beba9d0d2648
  uid: 18edf25f-239f-4df6-9be9-bb9d9cc1f63a
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJxRENDQVUyZ0F3SUJBZ0lRT0oxY0dGc1VGL2Z1d2VlcVAzZDRKVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFM1doY05NemN3TVRBMk1ESTBPREUzV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUWJVVDZ3VVlpTXBCWXVVTTBVMVN1bU5aVEZwbXoveFpqQk1WbGwrekZ6eFJScgpMVXFMcS8vNndCejU4NjNjaEh4Qld3MnFtTlUzV2c4Q2FldTRQZmlXbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVOHBYQ09VK0FyTTJYamQwaGJQdE4KbXYrelNqc3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSlBENERTSWNmU3BxNlhTNGFNcWIzU1ptWnF2a09zUQpHYkgyeFZLdG5hdnNBaUVBbGtYb3hMU2JQejJ6enNZWldaeUV6REpEU2FHUmZlRDFPcjUyM3hxeDk5bz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtakNDQVQrZ0F3SUJBZ0lRVG5OMzhPS2J0Z3U5ZW5QZWZpOHdYekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFNFdoY05NamN3TkRBNU1ESTBPREU0V2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCR0liV3ZNamkvMkpuVjQvcUNxU1E3TmsKeGhFMXNleUtXSUM4SGI4ZDJ0cTVrVll3VGozTnQ3TkMvbzBOcm5wN3lVQU5rWlRhUjg4MEZlRm4vSytiSm5LagpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZQS1Z3amxQZ0t6Tmw0M2RJV3o3VFpyL3MwbzdNQW9HQ0NxR1NNNDkKQkFNQ0Ewa0FNRVlDSVFEOFBrRU9ZMXVUVlVERHpSc3dQS3BVVnN6VHNESHVMRGY5SzJueVkwNi94QUloQU0wZApqL0p2SE5vTFpDRlNNeHNkSVMxYmxyRW1pejQ5UDJpSloyM21PMUcxCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2xGOE1GNkF1bmVvRGRLaHgKRFlJSkNHNjVmQUkzM2cxbHdYeFlrYzdlUXRTaFJBTkNBQVJpRzFyekk0djlpWjFlUDZncWtrT3paTVlSTmJIcwppbGlBdkIyL0hkcmF1WkZXTUU0OXpiZXpRdjZORGE1NmU4bEFEWkdVMmtmUE5CWGhaL3l2bXlaeQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-operator-tls
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: a33afed8-ff66-4e3d-aaf0-beba9d0d2648
  uid: 6da21f93-ed64-4ea7-9772-ad7f5550f91d
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJxRENDQVUyZ0F3SUJBZ0lRT0oxY0dGc1VGL2Z1d2VlcVAzZDRKVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFM1doY05NemN3TVRBMk1ESTBPREUzV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUWJVVDZ3VVlpTXBCWXVVTTBVMVN1bU5aVEZwbXoveFpqQk1WbGwrekZ6eFJScgpMVXFMcS8vNndCejU4NjNjaEh4Qld3MnFtTlUzV2c4Q2FldTRQZmlXbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVOHBYQ09VK0FyTTJYamQwaGJQdE4KbXYrelNqc3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSlBENERTSWNmU3BxNlhTNGFNcWIzU1ptWnF2a09zUQpHYkgyeFZLdG5hdnNBaUVBbGtYb3hMU2JQejJ6enNZWldaeUV6REpEU2FHUmZlRDFPcjUyM3hxeDk5bz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIxRENDQVhtZ0F3SUJBZ0lRTVo3cTVhVFZmSUhmUGp0YnhLdVNEREFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFNFdoY05NamN3TkRBNU1ESTBPREU0V2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVRVeklZanRTZVBjOGpZQnJrVytSM1kKSDdaZm5heGcvV1cxZkZINTRERllvaGozdWRiaFhPcTAza2hyakRVd0FRalJ4TTRmRUQ1NHlWVGxWeG5GcjVOOApvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGUEtWd2psUGdLek5sNDNkSVd6N1Raci9zMG83TURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxURXVjMlYwTFdRell6QXlPVFEyTG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSkFEQkdBaUVBMkpVS2h1djVHbCtxRm5Qd3k1OTBDL2ZHLzFGNHc1Wk1OdlpTCnpkTWhSVEVDSVFDSHZVU3lacTl6NSsyb0dYYStxdjBMYWh4VEZrdHJTSTBoZzBVNTZlOE16dz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ24xbjQ5SDdHMUFpNnNxNGgKSnEwUzJWUTN2Q2xreEM2aVV2TkJ5UGhvMFhtaFJBTkNBQVRVeklZanRTZVBjOGpZQnJrVytSM1lIN1pmbmF4ZwovV1cxZkZINTRERllvaGozdWRiaFhPcTAza2hyakRVd0FRalJ4TTRmRUQ1NHlWVGxWeG5GcjVOOAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-server-tls
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: a33afed8-ff66-4e3d-aaf0-beba9d0d2648
  uid: d6697448-facb-4c31-a717-73124229b71b
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby1ydy5zZXQtZDNjMDI5NDYuc3Zj
  password: NlNYVVREUkk2SUFKVktGRkk0S1JSQVRBV1g=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OjZTWFVURFJJNklBSlZLRkZJNEtSUkFUQVdYQGRlbW8tcncuc2V0LWQzYzAyOTQ2LnN2Yzo2Mzc5
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-app
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 45d5cb65-666e-46e0-b27a-121dd4af132b
  uid: fe126bbd-95ca-44a6-8a8a-f2586782a0d9
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJxRENDQVUyZ0F3SUJBZ0lRT0oxY0dGc1VGL2Z1d2VlcVAzZDRKVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFM1doY05NemN3TVRBMk1ESTBPREUzV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUWJVVDZ3VVlpTXBCWXVVTTBVMVN1bU5aVEZwbXoveFpqQk1WbGwrekZ6eFJScgpMVXFMcS8vNndCejU4NjNjaEh4Qld3MnFtTlUzV2c4Q2FldTRQZmlXbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVOHBYQ09VK0FyTTJYamQwaGJQdE4KbXYrelNqc3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSlBENERTSWNmU3BxNlhTNGFNcWIzU1ptWnF2a09zUQpHYkgyeFZLdG5hdnNBaUVBbGtYb3hMU2JQejJ6enNZWldaeUV6REpEU2FHUmZlRDFPcjUyM3hxeDk5bz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJxRENDQVUyZ0F3SUJBZ0lRT0oxY0dGc1VGL2Z1d2VlcVAzZDRKVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RFM1doY05NemN3TVRBMk1ESTBPREUzV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV1F6WXpBeU9UUTJMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUWJVVDZ3VVlpTXBCWXVVTTBVMVN1bU5aVEZwbXoveFpqQk1WbGwrekZ6eFJScgpMVXFMcS8vNndCejU4NjNjaEh4Qld3MnFtTlUzV2c4Q2FldTRQZmlXbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVOHBYQ09VK0FyTTJYamQwaGJQdE4KbXYrelNqc3dDZ1lJS29aSXpqMEVBd0lEU1FBd1JnSWhBSlBENERTSWNmU3BxNlhTNGFNcWIzU1ptWnF2a09zUQpHYkgyeFZLdG5hdnNBaUVBbGtYb3hMU2JQejJ6enNZWldaeUV6REpEU2FHUmZlRDFPcjUyM3hxeDk5bz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0pCQWR6OUpld1loTHZORmQKd1FKWWwvdUZEV0hMWXF4UnEvclRtYWxTTi9DaFJBTkNBQVFiVVQ2d1VZaU1wQll1VU0wVTFTdW1OWlRGcG16Lwp4WmpCTVZsbCt6Rnp4UlJyTFVxTHEvLzZ3Qno1ODYzY2hIeEJXdzJxbU5VM1dnOENhZXU0UGZpVwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:17Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-ca
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 45d5cb65-666e-46e0-b27a-121dd4af132b
  uid: 65d267d3-dfa1-4c41-80ac-e00a2fb6997a
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: ""
  passwords.json: ""
  shard-password: SExIQzJKNlZKWU1OSTdNRVVMVFZTWlRNUUs=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:17Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-credentials
  namespace: set-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 45d5cb65-666e-46e0-b27a-121dd4af132b
  uid: 328c3560-e6b8-4519-878c-4aba9869cd62
type: Opaque
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: f80a91da-50a8-47dd-8172-c040f977db52
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:19Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
    lockstep.dev/instance: demo-0-1
    lockstep.dev/shard-set: demo
  name: demo-0-1-data
  namespace: set-d3c02946
  uid: 8454999a-1e10-47f6-b3f3-d1f8dbf207c2
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
  volumeMode: Filesystem
status:
  accessModes:
  - ReadWriteOnce
  capacity:
    storage: 1Gi
  phase: Bound
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: a33afed8-ff66-4e3d-aaf0-beba9d0d2648
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:19Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
    lockstep.dev/instance: demo-1-1
    lockstep.dev/shard-set: demo
  name: demo-1-1-data
  namespace: set-d3c02946
  uid: acaec1ef-9e30-46da-8414-a505428444b2
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
  volumeMode: Filesystem
status:
  accessModes:
  - ReadWriteOnce
  capacity:
    storage: 1Gi
  phase: Bound
