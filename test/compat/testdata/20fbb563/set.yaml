apiVersion: lockstep.dev/v1alpha1
kind: LockstepShardSet
metadata:
  creationTimestamp: "2027-01-09T02:50:41Z"
  generation: 1
  name: demo
  namespace: set-20fbb563
  uid: 15b52066-6054-453a-a974-4ffbbfa877f7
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
  - lastTransitionTime: "2027-01-09T02:50:49Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:50:49Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "False"
    type: Reconciling
  - lastTransitionTime: "2027-01-09T02:50:41Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:50:49Z"
    message: every slot has a primary
    observedGeneration: 1
    reason: AllSlotsServed
    status: "True"
    type: SlotsServed
  - lastTransitionTime: "2027-01-09T02:50:41Z"
    message: no shard has lost slots or gone back to its backup in the last 24 hours
    observedGeneration: 1
    reason: NoLoss
    status: "True"
    type: SlotsIntact
  - lastTransitionTime: "2027-01-09T02:50:41Z"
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
    uid: 2ee83113-8487-486d-938c-7fb72a39d3eb
    usage:
      keys: 0
      usedBytes: 1048576
  - name: demo-1
    position: 10
    settledEpoch: 1
    slots: 8192-16383
    uid: f76d83ed-b9c4-4d49-82f9-c74550718ddf
    usage:
      keys: 0
      usedBytes: 1048576
---
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/template: 264673d9ce
  creationTimestamp: "2027-01-09T02:50:42Z"
  finalizers:
  - lockstep.dev/slots
  generation: 1
  labels:
    lockstep.dev/shard-set: demo
  name: demo-0
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 15b52066-6054-453a-a974-4ffbbfa877f7
  uid: 2ee83113-8487-486d-938c-7fb72a39d3eb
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
  - id: 7724843487c91bf31c20d0c0e4fdc99b0e9c9d0d
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:50:48Z"
    message: demo-0-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:50:48Z"
    message: the cluster has one instance
    observedGeneration: 1
    reason: NoReplicas
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:50:48Z"
    message: the backlog (64Mi) covers 600h of writes at 31 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:50:48Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:50:45Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: clients need a password; Secret demo-0-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:50:48Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: the cluster has one instance, so there is nothing to compare
    observedGeneration: 1
    reason: SingleInstance
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:50:48Z"
    message: 1 of 1 instances are ready, and demo-0-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:50:48Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 4s
  diskWindowBytes: 118
  epoch: 1
  instances: 1
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:50:48.164723Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:50:46.634948Z"
    steps:
      committedMillis: 582
      electedMillis: 0
      fencedMillis: 581
      leaseEndedMillis: 582
      promotedMillis: 1529
      routedMillis: 1265
    to: demo-0-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: daeb1708d86b7df1796c1096dcad7d4b330c84b9
    name: demo-0-1
    node: simulated-3
    offset: 118
    replicationID: 4ee44321478d4ee6e98c6cd413d00529a2f79930
    role: Primary
    state: Ready
    window: 600h
  memory:
    usage: 1Mi
    usedBytes: 1048576
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: 7724843487c91bf31c20d0c0e4fdc99b0e9c9d0d
  previousValidThrough: 0
  primary: demo-0-1
  primaryBootID: c3311a8fda6e1a0b7f01d4e1816e1900364ab59a
  primaryInstanceID: daeb1708d86b7df1796c1096dcad7d4b330c84b9
  readyInstances: 1
  replicationID: 4ee44321478d4ee6e98c6cd413d00529a2f79930
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo-0
  slotFloor: 10
  version: dev
  voters:
  - demo-0-1
  window: 600h
  windowBytes: 67108864
---
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/template: 264673d9ce
  creationTimestamp: "2027-01-09T02:50:42Z"
  finalizers:
  - lockstep.dev/slots
  generation: 1
  labels:
    lockstep.dev/shard-set: demo
  name: demo-1
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 15b52066-6054-453a-a974-4ffbbfa877f7
  uid: f76d83ed-b9c4-4d49-82f9-c74550718ddf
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
  - id: f045c4c32c5272c6ccbdc53cc5f4e1721af0d88c
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: demo-1-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: the cluster has one instance
    observedGeneration: 1
    reason: NoReplicas
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: the backlog (64Mi) covers 562h of writes at 33 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:50:45Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: clients need a password; Secret demo-1-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:50:44Z"
    message: the cluster has one instance, so there is nothing to compare
    observedGeneration: 1
    reason: SingleInstance
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: 1 of 1 instances are ready, and demo-1-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 4s
  diskWindowBytes: 126
  epoch: 1
  instances: 1
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:50:47.946126Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:50:46.507008Z"
    steps:
      committedMillis: 631
      electedMillis: 0
      fencedMillis: 600
      leaseEndedMillis: 631
      promotedMillis: 1439
      routedMillis: 1226
    to: demo-1-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 4034482530bad0e39686c90f316968b16d878148
    name: demo-1-1
    node: simulated-1
    offset: 126
    replicationID: 39a9fc7d2a22e737f96d2a05e2ca9b27720e093c
    role: Primary
    state: Ready
    window: 562h
  memory:
    usage: 1Mi
    usedBytes: 1048576
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: f045c4c32c5272c6ccbdc53cc5f4e1721af0d88c
  previousValidThrough: 0
  primary: demo-1-1
  primaryBootID: 7335de1c4fa7e27ce1e8d92c9bdfaf269ac78a90
  primaryInstanceID: 4034482530bad0e39686c90f316968b16d878148
  readyInstances: 1
  replicationID: 39a9fc7d2a22e737f96d2a05e2ca9b27720e093c
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo-1
  slotFloor: 10
  version: dev
  voters:
  - demo-1-1
  window: 562h
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby0wLXJ3LnNldC0yMGZiYjU2My5zdmM=
  password: WlJPUEJHNDI1VkJNTTRVWk1BMkRMVkhXSVc=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OlpST1BCRzQyNVZCTU00VVpNQTJETFZIV0lXQGRlbW8tMC1ydy5zZXQtMjBmYmI1NjMuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:43Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-app
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 2ee83113-8487-486d-938c-7fb72a39d3eb
  uid: 0f845919-f3f1-4f4f-b7f4-5021029e655e
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRY1h1dGZPOVduOEZEMW9CK2JwOW5WakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU1VjZ3ArZ2ExOUJEYjBqeHZQbnYvK3ZWalVnTVdZeHh3eWh6bm5UWTNBUWVyWApnZGpxSGZ0Zkc5NTFmSDFMdktlekJOWGlYN25CcHEwbTNYOVFrdk9mbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVT2lOUWRVMlJHRGlIWG9ZM3NibFAKcVQxdTdlRXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBTFBpMTBaSXVzbmFJdjZVVUpvNzZwZDJJWU1GdEo4VgorT2FQV3EwWmEwVmZBaUFqZlk4YmxiUzlhMWF1TG9vUjNsUndJaHZrVDZmMThvZUR3cjlrSHU5aG93PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRY1h1dGZPOVduOEZEMW9CK2JwOW5WakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU1VjZ3ArZ2ExOUJEYjBqeHZQbnYvK3ZWalVnTVdZeHh3eWh6bm5UWTNBUWVyWApnZGpxSGZ0Zkc5NTFmSDFMdktlekJOWGlYN25CcHEwbTNYOVFrdk9mbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVT2lOUWRVMlJHRGlIWG9ZM3NibFAKcVQxdTdlRXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBTFBpMTBaSXVzbmFJdjZVVUpvNzZwZDJJWU1GdEo4VgorT2FQV3EwWmEwVmZBaUFqZlk4YmxiUzlhMWF1TG9vUjNsUndJaHZrVDZmMThvZUR3cjlrSHU5aG93PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1JXY2lwMEQzUGMzaTBTdjEKQ0Zsb1Fsc00yNDU3dUs1V0h5UWticE9oWXppaFJBTkNBQVNVY2dwK2dhMTlCRGIwanh2UG52Lyt2VmpVZ01XWQp4eHd5aHpublRZM0FRZXJYZ2RqcUhmdGZHOTUxZkgxTHZLZXpCTlhpWDduQnBxMG0zWDlRa3ZPZgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:43Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-ca
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 2ee83113-8487-486d-938c-7fb72a39d3eb
  uid: 4f2607ee-3fe9-4020-a895-6b93f918ab37
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiMGExZjUxOGQ4NTAxNjBkNThkNzIxZjY0OWZkYmNkODhmMmNlMTFmYjFiNzBmNzU0OWJhZWYyZTcwNjY1YWRiMCJ9XX0=
  replication-password: RUVSWjRaTTdJWElXUkdHNDU2Tk1JMlBENk4=
  shard-password: RFc1TFVEWEtGQ1BYS0JCSjNTVUI1TTZDMlQ=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:43Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-credentials
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 2ee83113-8487-486d-938c-7fb72a39d3eb
  uid: e6eb298a-59f0-4857-979a-c9f8eb674a6a
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRY1h1dGZPOVduOEZEMW9CK2JwOW5WakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU1VjZ3ArZ2ExOUJEYjBqeHZQbnYvK3ZWalVnTVdZeHh3eWh6bm5UWTNBUWVyWApnZGpxSGZ0Zkc5NTFmSDFMdktlekJOWGlYN25CcHEwbTNYOVFrdk9mbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVT2lOUWRVMlJHRGlIWG9ZM3NibFAKcVQxdTdlRXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBTFBpMTBaSXVzbmFJdjZVVUpvNzZwZDJJWU1GdEo4VgorT2FQV3EwWmEwVmZBaUFqZlk4YmxiUzlhMWF1TG9vUjNsUndJaHZrVDZmMThvZUR3cjlrSHU5aG93PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtVENDQVQrZ0F3SUJBZ0lRTitJaUxPNVZ5RkF4WWw1VEVnRXJzakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NamN3TkRBNU1ESTFNRFF5V2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCSjI0SEdhcGNxMHdhOEhoaEIvSEJ6K1MKdEtneTR4R2VOYkdLeWsxWHk1MXJpNXUyVnNCeWtPUXlDQStvbm8zT2J1RS9jM01RQlh2UG1tMHg0dVpDQlJhagpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZEb2pVSFZOa1JnNGgxNkdON0c1VDZrOWJ1M2hNQW9HQ0NxR1NNNDkKQkFNQ0EwZ0FNRVVDSVFDdnRBcGVaQU9YMUNCZUhsWElLc05taEoxcHhoeVI0WnA3S2RkRVA4KzZjUUlnVDJIUgpSYU4xYWZ1bktRTmVRTW5ucVhkSmRaWHIvOE1ReHJRYkhyZkNRMzQ9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0JBMThOUm5xWWFIa1pGQlAKMUphZ1EwbnFjdnNyK3VVWnZEK0JhV1ZvZjMyaFJBTkNBQVNkdUJ4bXFYS3RNR3ZCNFlRZnh3Yy9rclNvTXVNUgpuald4aXNwTlY4dWRhNHVidGxiQWNwRGtNZ2dQcUo2TnptN2hQM056RUFWN3o1cHRNZUxtUWdVVwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:43Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-operator-tls
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 2ee83113-8487-486d-938c-7fb72a39d3eb
  uid: 8c9c26b6-6c2a-4fe9-be15-e024a6ad3be2
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRY1h1dGZPOVduOEZEMW9CK2JwOW5WakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU1VjZ3ArZ2ExOUJEYjBqeHZQbnYvK3ZWalVnTVdZeHh3eWh6bm5UWTNBUWVyWApnZGpxSGZ0Zkc5NTFmSDFMdktlekJOWGlYN25CcHEwbTNYOVFrdk9mbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVT2lOUWRVMlJHRGlIWG9ZM3NibFAKcVQxdTdlRXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBTFBpMTBaSXVzbmFJdjZVVUpvNzZwZDJJWU1GdEo4VgorT2FQV3EwWmEwVmZBaUFqZlk4YmxiUzlhMWF1TG9vUjNsUndJaHZrVDZmMThvZUR3cjlrSHU5aG93PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIwakNDQVhtZ0F3SUJBZ0lRZGJMUUhCWkpwUFNTUWJKYm1waHVMakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NamN3TkRBNU1ESTFNRFF5V2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVJpUVFPbGM3dXJvMit2c211TWN2amMKQzJKRC8yanF1Tm5SK1ZsSGQ4eVJUQTRZbDBqVG01bFkyek1pUDAyWm5rbnBXTXZuVnc2NnZSUDJJYUJGZjArNApvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGRG9qVUhWTmtSZzRoMTZHTjdHNVQ2azlidTNoTURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxUQXVjMlYwTFRJd1ptSmlOVFl6TG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSEFEQkVBaUFlOWRSSTE1TXUrb1c5ZXJqSWEyaUlzVDNBMmpsdWpYVGNNMUpkCk5IcktQQUlnRVNUbUlubXN1dm5HT001ZDA3eVI0L2J1bFI1bFNlZzZMNklsMWVXOXlKZz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1dJMHVrdUFGV1phS0ZrakYKdk1WUVBFbkJpbmhjbTBTYU1WcTNpNlk3eUd5aFJBTkNBQVJpUVFPbGM3dXJvMit2c211TWN2amNDMkpELzJqcQp1Tm5SK1ZsSGQ4eVJUQTRZbDBqVG01bFkyek1pUDAyWm5rbnBXTXZuVnc2NnZSUDJJYUJGZjArNAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:43Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-server-tls
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 2ee83113-8487-486d-938c-7fb72a39d3eb
  uid: 3b8b3bb7-0001-404f-aede-94985779595d
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby0xLXJ3LnNldC0yMGZiYjU2My5zdmM=
  password: WlJPUEJHNDI1VkJNTTRVWk1BMkRMVkhXSVc=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OlpST1BCRzQyNVZCTU00VVpNQTJETFZIV0lXQGRlbW8tMS1ydy5zZXQtMjBmYmI1NjMuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:43Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-app
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: f76d83ed-b9c4-4d49-82f9-c74550718ddf
  uid: 6ba61aef-c056-4a2e-b639-bc4485fc12b5
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRY1h1dGZPOVduOEZEMW9CK2JwOW5WakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU1VjZ3ArZ2ExOUJEYjBqeHZQbnYvK3ZWalVnTVdZeHh3eWh6bm5UWTNBUWVyWApnZGpxSGZ0Zkc5NTFmSDFMdktlekJOWGlYN25CcHEwbTNYOVFrdk9mbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVT2lOUWRVMlJHRGlIWG9ZM3NibFAKcVQxdTdlRXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBTFBpMTBaSXVzbmFJdjZVVUpvNzZwZDJJWU1GdEo4VgorT2FQV3EwWmEwVmZBaUFqZlk4YmxiUzlhMWF1TG9vUjNsUndJaHZrVDZmMThvZUR3cjlrSHU5aG93PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRY1h1dGZPOVduOEZEMW9CK2JwOW5WakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU1VjZ3ArZ2ExOUJEYjBqeHZQbnYvK3ZWalVnTVdZeHh3eWh6bm5UWTNBUWVyWApnZGpxSGZ0Zkc5NTFmSDFMdktlekJOWGlYN25CcHEwbTNYOVFrdk9mbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVT2lOUWRVMlJHRGlIWG9ZM3NibFAKcVQxdTdlRXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBTFBpMTBaSXVzbmFJdjZVVUpvNzZwZDJJWU1GdEo4VgorT2FQV3EwWmEwVmZBaUFqZlk4YmxiUzlhMWF1TG9vUjNsUndJaHZrVDZmMThvZUR3cjlrSHU5aG93PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1JXY2lwMEQzUGMzaTBTdjEKQ0Zsb1Fsc00yNDU3dUs1V0h5UWticE9oWXppaFJBTkNBQVNVY2dwK2dhMTlCRGIwanh2UG52Lyt2VmpVZ01XWQp4eHd5aHpublRZM0FRZXJYZ2RqcUhmdGZHOTUxZkgxTHZLZXpCTlhpWDduQnBxMG0zWDlRa3ZPZgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:43Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-ca
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: f76d83ed-b9c4-4d49-82f9-c74550718ddf
  uid: e60ab389-0d31-4a45-bbdf-867cc07b2094
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiMGExZjUxOGQ4NTAxNjBkNThkNzIxZjY0OWZkYmNkODhmMmNlMTFmYjFiNzBmNzU0OWJhZWYyZTcwNjY1YWRiMCJ9XX0=
  replication-password: RlQzUlVUUFFUNktLV1RNSVdZQUhNRFRSSFM=
  shard-password: RFc1TFVEWEtGQ1BYS0JCSjNTVUI1TTZDMlQ=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:43Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-credentials
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: f76d83ed-b9c4-4d49-82f9-c74550718ddf
  uid: 4bb719e1-2b62-47f8-94f2-9107ada3cc2a
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRY1h1dGZPOVduOEZEMW9CK2JwOW5WakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU1VjZ3ArZ2ExOUJEYjBqeHZQbnYvK3ZWalVnTVdZeHh3eWh6bm5UWTNBUWVyWApnZGpxSGZ0Zkc5NTFmSDFMdktlekJOWGlYN25CcHEwbTNYOVFrdk9mbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVT2lOUWRVMlJHRGlIWG9ZM3NibFAKcVQxdTdlRXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBTFBpMTBaSXVzbmFJdjZVVUpvNzZwZDJJWU1GdEo4VgorT2FQV3EwWmEwVmZBaUFqZlk4YmxiUzlhMWF1TG9vUjNsUndJaHZrVDZmMThvZUR3cjlrSHU5aG93PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtVENDQVQrZ0F3SUJBZ0lRWDlGUXNlcUg5OEJzTlhodWNXTVBYekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NamN3TkRBNU1ESTFNRFF5V2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCQmgyWkE0OERRQ085RTNIK1dGVjNMOGEKRzNrNXN6UmpKb0NoWDdSWVlwWHlmVi9WQWU2UzFFNmdXSzNldE5LVldCSmhwUDFwTTd1cFdjVlBGQlRCUXpxagpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZEb2pVSFZOa1JnNGgxNkdON0c1VDZrOWJ1M2hNQW9HQ0NxR1NNNDkKQkFNQ0EwZ0FNRVVDSVFEN3pHdm5JQ3lZQkZWK1BBYi9oRU9yWVBsa1RYY2orSFNRYzJSWmdOb2NBQUlnV1ZpdAoydkhQbUJnNVREVlBHU2pYM3JHQytPaURzK1MzMVpScjNEOEU5RVU9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ21SS0Rla0VXWEw5UUhCUnoKbHpLMEpFMmNvcnFBUDNuSVZHRUZrWUJETW5DaFJBTkNBQVFZZG1RT1BBMEFqdlJOeC9saFZkeS9HaHQ1T2JNMApZeWFBb1YrMFdHS1Y4bjFmMVFIdWt0Uk9vRml0M3JUU2xWZ1NZYVQ5YVRPN3FWbkZUeFFVd1VNNgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:43Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-operator-tls
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: f76d83ed-b9c4-4d49-82f9-c74550718ddf
  uid: 904c3f16-61df-4647-94e7-4fd64d14e1ab
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRY1h1dGZPOVduOEZEMW9CK2JwOW5WakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU1VjZ3ArZ2ExOUJEYjBqeHZQbnYvK3ZWalVnTVdZeHh3eWh6bm5UWTNBUWVyWApnZGpxSGZ0Zkc5NTFmSDFMdktlekJOWGlYN25CcHEwbTNYOVFrdk9mbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVT2lOUWRVMlJHRGlIWG9ZM3NibFAKcVQxdTdlRXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBTFBpMTBaSXVzbmFJdjZVVUpvNzZwZDJJWU1GdEo4VgorT2FQV3EwWmEwVmZBaUFqZlk4YmxiUzlhMWF1TG9vUjNsUndJaHZrVDZmMThvZUR3cjlrSHU5aG93PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIxRENDQVhtZ0F3SUJBZ0lRYkpOWVArcjZDY0R4MC9rcTJTWk9sVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NamN3TkRBNU1ESTFNRFF5V2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVFuZGYxd05VTDNRazk4TVpmcyt2Mk4Kd3lTdWpBUUNKT01tTDk2em9PT1lISFBmMEpIdlVrYnRYelJDemdCR3dXNkhjY2o4UUFxbk80aHFGSlZUOGw4NQpvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGRG9qVUhWTmtSZzRoMTZHTjdHNVQ2azlidTNoTURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxURXVjMlYwTFRJd1ptSmlOVFl6TG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSkFEQkdBaUVBdjNLaDdYYUE1cS9obVhVelRvNjRUREtaRjV2YVVkQkg1WGlaClEzRTA4L2NDSVFDbWd6QTY2ajZvRDlZUHNBNzNqWk9FNjA1NUMva2lHU1FsRVpDdC9kL2tkZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1pvZHhmbCtDSHNkSUVocVYKbVJQdVJlNitHb0JlTmkzN21LWEVYN3g5bUVpaFJBTkNBQVFuZGYxd05VTDNRazk4TVpmcyt2Mk53eVN1akFRQwpKT01tTDk2em9PT1lISFBmMEpIdlVrYnRYelJDemdCR3dXNkhjY2o4UUFxbk80aHFGSlZUOGw4NQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:43Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-server-tls
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: f76d83ed-b9c4-4d49-82f9-c74550718ddf
  uid: 1667a8ae-56e7-480f-a6c9-1d009d70d2ba
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby1ydy5zZXQtMjBmYmI1NjMuc3Zj
  password: WlJPUEJHNDI1VkJNTTRVWk1BMkRMVkhXSVc=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OlpST1BCRzQyNVZCTU00VVpNQTJETFZIV0lXQGRlbW8tcncuc2V0LTIwZmJiNTYzLnN2Yzo2Mzc5
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:42Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-app
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 15b52066-6054-453a-a974-4ffbbfa877f7
  uid: edd1a3f4-d78c-427d-9676-84b167c16926
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRY1h1dGZPOVduOEZEMW9CK2JwOW5WakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU1VjZ3ArZ2ExOUJEYjBqeHZQbnYvK3ZWalVnTVdZeHh3eWh6bm5UWTNBUWVyWApnZGpxSGZ0Zkc5NTFmSDFMdktlekJOWGlYN25CcHEwbTNYOVFrdk9mbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVT2lOUWRVMlJHRGlIWG9ZM3NibFAKcVQxdTdlRXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBTFBpMTBaSXVzbmFJdjZVVUpvNzZwZDJJWU1GdEo4VgorT2FQV3EwWmEwVmZBaUFqZlk4YmxiUzlhMWF1TG9vUjNsUndJaHZrVDZmMThvZUR3cjlrSHU5aG93PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRY1h1dGZPOVduOEZEMW9CK2JwOW5WakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEl3Wm1KaU5UWXpMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU1VjZ3ArZ2ExOUJEYjBqeHZQbnYvK3ZWalVnTVdZeHh3eWh6bm5UWTNBUWVyWApnZGpxSGZ0Zkc5NTFmSDFMdktlekJOWGlYN25CcHEwbTNYOVFrdk9mbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVT2lOUWRVMlJHRGlIWG9ZM3NibFAKcVQxdTdlRXdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBTFBpMTBaSXVzbmFJdjZVVUpvNzZwZDJJWU1GdEo4VgorT2FQV3EwWmEwVmZBaUFqZlk4YmxiUzlhMWF1TG9vUjNsUndJaHZrVDZmMThvZUR3cjlrSHU5aG93PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1JXY2lwMEQzUGMzaTBTdjEKQ0Zsb1Fsc00yNDU3dUs1V0h5UWticE9oWXppaFJBTkNBQVNVY2dwK2dhMTlCRGIwanh2UG52Lyt2VmpVZ01XWQp4eHd5aHpublRZM0FRZXJYZ2RqcUhmdGZHOTUxZkgxTHZLZXpCTlhpWDduQnBxMG0zWDlRa3ZPZgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:42Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-ca
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 15b52066-6054-453a-a974-4ffbbfa877f7
  uid: f1ef4ba7-8066-42c9-b315-d2d7f072500b
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: ""
  passwords.json: ""
  shard-password: RFc1TFVEWEtGQ1BYS0JCSjNTVUI1TTZDMlQ=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:42Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-credentials
  namespace: set-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 15b52066-6054-453a-a974-4ffbbfa877f7
  uid: 208b34d2-3826-46c9-a7f2-af483d9db95d
type: Opaque
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 2ee83113-8487-486d-938c-7fb72a39d3eb
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:50:44Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
    lockstep.dev/instance: demo-0-1
    lockstep.dev/shard-set: demo
  name: demo-0-1-data
  namespace: set-20fbb563
  uid: 8e12b953-9176-422c-93c9-3277fa8cf800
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
    lockstep.dev/made-for: f76d83ed-b9c4-4d49-82f9-c74550718ddf
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:50:44Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
    lockstep.dev/instance: demo-1-1
    lockstep.dev/shard-set: demo
  name: demo-1-1-data
  namespace: set-20fbb563
  uid: dcd3fbe9-c4d6-4192-8dc1-5d57e1963e0d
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
