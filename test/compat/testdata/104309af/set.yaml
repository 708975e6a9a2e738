apiVersion: lockstep.dev/v1alpha1
kind: LockstepShardSet
metadata:
  creationTimestamp: "2027-01-09T02:48:25Z"
  generation: 1
  name: demo
  namespace: set-104309af
  uid: 70dccbaa-d660-46f6-a67d-55a344d925c0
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
  - lastTransitionTime: "2027-01-09T02:48:30Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:48:30Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "False"
    type: Reconciling
  - lastTransitionTime: "2027-01-09T02:48:26Z"
    message: nothing needs a person
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:48:30Z"
    message: every slot has a primary
    observedGeneration: 1
    reason: AllSlotsServed
    status: "True"
    type: SlotsServed
  - lastTransitionTime: "2027-01-09T02:48:26Z"
    message: no shard has lost slots lately
    observedGeneration: 1
    reason: NoLoss
    status: "True"
    type: SlotsIntact
  currentShards: 2
  lastMove: 1
  nextOrdinal: 2
  observedGeneration: 1
  phase: Healthy
  readyShards: 2
  selector: app.kubernetes.io/component=server,lockstep.dev/shard-set=demo
  shards:
  - name: demo-0
    position: 10
    settledEpoch: 1
    slots: 0-8191
    uid: 40c6b600-fb14-4914-9897-71bcb523d95b
    usage:
      keys: 0
      usedBytes: 0
  - name: demo-1
    position: 10
    settledEpoch: 1
    slots: 8192-16383
    uid: 9dbddd75-1e2c-4952-b3a7-1dc9f66a1d6f
    usage:
      keys: 0
      usedBytes: 0
---
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/template: 264673d9ce
  creationTimestamp: "2027-01-09T02:48:26Z"
  finalizers:
  - lockstep.dev/slots
  generation: 1
  labels:
    lockstep.dev/shard-set: demo
  name: demo-0
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 70dccbaa-d660-46f6-a67d-55a344d925c0
  uid: 40c6b600-fb14-4914-9897-71bcb523d95b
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
  - id: 264a2a386ffc000ed036824303c0b0a820bf7155
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: demo-0-1 takes writes in epoch 1
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: the cluster has one instance
    observedGeneration: 1
    reason: NoReplicas
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:48:30Z"
    message: 64Mi last 174h at 107 bytes a second
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: no change of primary is under way
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: every pod is what the spec asks for
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: everybody needs a password; Secret demo-0-app has one for your programs
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: nothing waits for anybody's help
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: 'no running pod has a memory limit: with spec.resources.limits.memory
      the data cannot outgrow its node'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: 1 of 1 instances are ready, and demo-0-1 takes writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: the cluster is what the spec asks for
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 1s
  diskWindowBytes: 118
  epoch: 1
  instances: 1
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:48:29.442097Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:48:29.097343Z"
    steps:
      committedMillis: 133
      electedMillis: 0
      fencedMillis: 133
      leaseEndedMillis: 133
      promotedMillis: 344
      routedMillis: 301
    to: demo-0-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 219e576d68d3b53286dbe645a1e365411b41f7b8
    name: demo-0-1
    node: simulated-3
    offset: 118
    replicationID: 0b3082bea384137210d6c958d3399e894a10e06b
    role: Primary
    state: Ready
    window: 174h
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: 264a2a386ffc000ed036824303c0b0a820bf7155
  previousValidThrough: 0
  primary: demo-0-1
  primaryBootID: e58df66985e5ae5396b4a46653bbc066007ec90a
  primaryInstanceID: 219e576d68d3b53286dbe645a1e365411b41f7b8
  readyInstances: 1
  replicationID: 0b3082bea384137210d6c958d3399e894a10e06b
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo-0
  slotFloor: 10
  version: dev
  voters:
  - demo-0-1
  window: 174h
  windowBytes: 67108864
---
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/template: 264673d9ce
  creationTimestamp: "2027-01-09T02:48:26Z"
  finalizers:
  - lockstep.dev/slots
  generation: 1
  labels:
    lockstep.dev/shard-set: demo
  name: demo-1
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 70dccbaa-d660-46f6-a67d-55a344d925c0
  uid: 9dbddd75-1e2c-4952-b3a7-1dc9f66a1d6f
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
  - id: adaccd8a90770384a6beff48daae29d963057a22
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: demo-1-1 takes writes in epoch 1
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: the cluster has one instance
    observedGeneration: 1
    reason: NoReplicas
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:48:30Z"
    message: 64Mi last 206h at 90 bytes a second
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: no change of primary is under way
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: every pod is what the spec asks for
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: everybody needs a password; Secret demo-1-app has one for your programs
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: nothing waits for anybody's help
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: 'no running pod has a memory limit: with spec.resources.limits.memory
      the data cannot outgrow its node'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: 1 of 1 instances are ready, and demo-1-1 takes writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: the cluster is what the spec asks for
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 1s
  diskWindowBytes: 126
  epoch: 1
  instances: 1
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:48:29.410571Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:48:29.137829Z"
    steps:
      committedMillis: 141
      electedMillis: 2
      fencedMillis: 138
      leaseEndedMillis: 141
      promotedMillis: 272
      routedMillis: 272
    to: demo-1-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: a726289eba62d187a29dc6347abb21d05ba4e626
    name: demo-1-1
    node: simulated-1
    offset: 126
    replicationID: 765b11ecab88a18f9c8958a7be3b876796b48e34
    role: Primary
    state: Ready
    window: 206h
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: adaccd8a90770384a6beff48daae29d963057a22
  previousValidThrough: 0
  primary: demo-1-1
  primaryBootID: 5dca24b2ee6df26c0838c93b509aa6392d9cb4eb
  primaryInstanceID: a726289eba62d187a29dc6347abb21d05ba4e626
  readyInstances: 1
  replicationID: 765b11ecab88a18f9c8958a7be3b876796b48e34
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo-1
  slotFloor: 10
  version: dev
  voters:
  - demo-1-1
  window: 206h
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby0wLXJ3LnNldC0xMDQzMDlhZi5zdmM=
  password: Q0U3U1JJTUI3V1NCWVJYS0JERURERU5YSlc=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OkNFN1NSSU1CN1dTQllSWEtCREVEREVOWEpXQGRlbW8tMC1ydy5zZXQtMTA0MzA5YWYuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-app
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 40c6b600-fb14-4914-9897-71bcb523d95b
  uid: 4211d1e2-cc58-40be-9de4-126942818d53
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRQVd4R3M4anVFdHZycGRJUncyeHlUekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NemN3TVRBMk1ESTBPREkyV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU2Y0SzhqVUxFZEFGRWg3YVE2eS9kdXNPeDJRZ1hFT2ljc3BzVXl4V3JzZVVWQQp4a3NSaFBUeUZtMDlZWXhDMGVxSTF4dzVyZ3RBYTFib2xZb3A2ak51bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVVHQ4MEl0b2VQK3NSZUdTcHI5eTkKNzVldzc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdTK2FoL3JaT0dKWGdaU3ZmTStWWHNPZnlrSmhsUWFHago5TnlRb1NMUldJa0NJUUN1cDdET2daaisvWGFmU0hYRklpbUUxdlJzTWpFalNGdzFldktDdGpjeGF3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRQVd4R3M4anVFdHZycGRJUncyeHlUekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NemN3TVRBMk1ESTBPREkyV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU2Y0SzhqVUxFZEFGRWg3YVE2eS9kdXNPeDJRZ1hFT2ljc3BzVXl4V3JzZVVWQQp4a3NSaFBUeUZtMDlZWXhDMGVxSTF4dzVyZ3RBYTFib2xZb3A2ak51bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVVHQ4MEl0b2VQK3NSZUdTcHI5eTkKNzVldzc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdTK2FoL3JaT0dKWGdaU3ZmTStWWHNPZnlrSmhsUWFHago5TnlRb1NMUldJa0NJUUN1cDdET2daaisvWGFmU0hYRklpbUUxdlJzTWpFalNGdzFldktDdGpjeGF3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3RJcmNkMzVmdndmODJyY2YKaU93UmZPTVJqc2huQTN4elRmT2p4QzROdHl5aFJBTkNBQVNmNEs4alVMRWRBRkVoN2FRNnkvZHVzT3gyUWdYRQpPaWNzcHNVeXhXcnNlVVZBeGtzUmhQVHlGbTA5WVl4QzBlcUkxeHc1cmd0QWExYm9sWW9wNmpOdQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-ca
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 40c6b600-fb14-4914-9897-71bcb523d95b
  uid: f2be6bac-3e10-44d6-a2c0-02f3c5723f08
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiZjllZDM0NGQzMjMxNjAwOTBkZTg0NWQzNDkyZmNmZThhZTM2OTM0MTViY2Y1YjJjNTdjYjI3YWU0NGRmYzAwMiJ9XX0=
  replication-password: TUI2Q0xZQ0pHU0pQNUtMRUs3WDdJQjNLUjM=
  shard-password: UzdKWVJFRDRaSFpSRFNNQllDWUwyVDNaRFU=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-credentials
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 40c6b600-fb14-4914-9897-71bcb523d95b
  uid: 423d132d-6e49-4c59-a6af-7184fa835216
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRQVd4R3M4anVFdHZycGRJUncyeHlUekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NemN3TVRBMk1ESTBPREkyV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU2Y0SzhqVUxFZEFGRWg3YVE2eS9kdXNPeDJRZ1hFT2ljc3BzVXl4V3JzZVVWQQp4a3NSaFBUeUZtMDlZWXhDMGVxSTF4dzVyZ3RBYTFib2xZb3A2ak51bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVVHQ4MEl0b2VQK3NSZUdTcHI5eTkKNzVldzc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdTK2FoL3JaT0dKWGdaU3ZmTStWWHNPZnlrSmhsUWFHago5TnlRb1NMUldJa0NJUUN1cDdET2daaisvWGFmU0hYRklpbUUxdlJzTWpFalNGdzFldktDdGpjeGF3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtVENDQVQrZ0F3SUJBZ0lRV0c3QWN5alBjVHIvSi9OeXo4T3VzVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NamN3TkRBNU1ESTBPREkyV2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCSDVCY3owVVZuM2txNEZIZjQwTkwwUWwKd01CbDV0WkFIK1N2WGdOQmRDWEU2RUhCcTUyM2ZTTHlVUmZydnV4K2VXT3pvN0ErSVlCQXlxRlY1MUkyR1BHagpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZFN2ZOQ0xhSGovckVYaGtxYS9jdmUrWHNPKzdNQW9HQ0NxR1NNNDkKQkFNQ0EwZ0FNRVVDSVFEbzV4bVNzRmMwQytxeXJkNkRXbzFxbFFYQVQ5K0VHaFJiRXhQN3RmMDdTUUlnZmVzNgpYMG1IZWJ0ampPbFJ1bk5zU3BvVWNkSlRPYkZZVC9PbTlSSjNKMDQ9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2F2cGlHT2N4WDBEcXEzTGMKTExMSHYxYkhLLzhGYTlkOENhcHBDblN1ejRPaFJBTkNBQVIrUVhNOUZGWjk1S3VCUjMrTkRTOUVKY0RBWmViVwpRQi9rcjE0RFFYUWx4T2hCd2F1ZHQzMGk4bEVYNjc3c2ZubGpzNk93UGlHQVFNcWhWZWRTTmhqeAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-operator-tls
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 40c6b600-fb14-4914-9897-71bcb523d95b
  uid: 5bc30292-0a54-453f-893c-4846819674d9
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRQVd4R3M4anVFdHZycGRJUncyeHlUekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NemN3TVRBMk1ESTBPREkyV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU2Y0SzhqVUxFZEFGRWg3YVE2eS9kdXNPeDJRZ1hFT2ljc3BzVXl4V3JzZVVWQQp4a3NSaFBUeUZtMDlZWXhDMGVxSTF4dzVyZ3RBYTFib2xZb3A2ak51bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVVHQ4MEl0b2VQK3NSZUdTcHI5eTkKNzVldzc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdTK2FoL3JaT0dKWGdaU3ZmTStWWHNPZnlrSmhsUWFHago5TnlRb1NMUldJa0NJUUN1cDdET2daaisvWGFmU0hYRklpbUUxdlJzTWpFalNGdzFldktDdGpjeGF3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIxRENDQVhtZ0F3SUJBZ0lRRHVXVTRzaDNVU2NLOGpSbEwrc2ltREFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NamN3TkRBNU1ESTBPREkyV2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVNIWXhpbkY0VTI4dmtDL3h6bEIyNjcKYks1aWc4T1loVWs4VHNsSEdYT0owd2dxK3IvV3dpRkszWGYzcHBJMTUyN2d5WFpJL3BKcnhKS05POWd1Nk03ZQpvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGRTdmTkNMYUhqL3JFWGhrcWEvY3ZlK1hzTys3TURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxUQXVjMlYwTFRFd05ETXdPV0ZtTG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSkFEQkdBaUVBL2VSMWdsZVNCNGJLUkU2Zm1LdzR4OGRpZVZvUEZiMVFmR29CCndLTVpRVHdDSVFDZXJOQmRmcXUvM0p5SFNpK2FnNzZSbzdhNE5tejZnbytJNkIxcEsrZ3ZiUT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0c0K0ZCY21PcmluZ1BHOFoKbGRBbm52a3ZkRFljbGNvb0g4MXRpYjMxRXBLaFJBTkNBQVNIWXhpbkY0VTI4dmtDL3h6bEIyNjdiSzVpZzhPWQpoVWs4VHNsSEdYT0owd2dxK3IvV3dpRkszWGYzcHBJMTUyN2d5WFpJL3BKcnhKS05POWd1Nk03ZQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-server-tls
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 40c6b600-fb14-4914-9897-71bcb523d95b
  uid: 8e2ffdc4-2885-4011-9e31-cfd85c8c53ac
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby0xLXJ3LnNldC0xMDQzMDlhZi5zdmM=
  password: Q0U3U1JJTUI3V1NCWVJYS0JERURERU5YSlc=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OkNFN1NSSU1CN1dTQllSWEtCREVEREVOWEpXQGRlbW8tMS1ydy5zZXQtMTA0MzA5YWYuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-app
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 9dbddd75-1e2c-4952-b3a7-1dc9f66a1d6f
  uid: 6f20264f-4fea-4a9d-85bc-a85fa1f3b6de
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRQVd4R3M4anVFdHZycGRJUncyeHlUekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NemN3TVRBMk1ESTBPREkyV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU2Y0SzhqVUxFZEFGRWg3YVE2eS9kdXNPeDJRZ1hFT2ljc3BzVXl4V3JzZVVWQQp4a3NSaFBUeUZtMDlZWXhDMGVxSTF4dzVyZ3RBYTFib2xZb3A2ak51bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVVHQ4MEl0b2VQK3NSZUdTcHI5eTkKNzVldzc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdTK2FoL3JaT0dKWGdaU3ZmTStWWHNPZnlrSmhsUWFHago5TnlRb1NMUldJa0NJUUN1cDdET2daaisvWGFmU0hYRklpbUUxdlJzTWpFalNGdzFldktDdGpjeGF3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRQVd4R3M4anVFdHZycGRJUncyeHlUekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NemN3TVRBMk1ESTBPREkyV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU2Y0SzhqVUxFZEFGRWg3YVE2eS9kdXNPeDJRZ1hFT2ljc3BzVXl4V3JzZVVWQQp4a3NSaFBUeUZtMDlZWXhDMGVxSTF4dzVyZ3RBYTFib2xZb3A2ak51bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVVHQ4MEl0b2VQK3NSZUdTcHI5eTkKNzVldzc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdTK2FoL3JaT0dKWGdaU3ZmTStWWHNPZnlrSmhsUWFHago5TnlRb1NMUldJa0NJUUN1cDdET2daaisvWGFmU0hYRklpbUUxdlJzTWpFalNGdzFldktDdGpjeGF3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3RJcmNkMzVmdndmODJyY2YKaU93UmZPTVJqc2huQTN4elRmT2p4QzROdHl5aFJBTkNBQVNmNEs4alVMRWRBRkVoN2FRNnkvZHVzT3gyUWdYRQpPaWNzcHNVeXhXcnNlVVZBeGtzUmhQVHlGbTA5WVl4QzBlcUkxeHc1cmd0QWExYm9sWW9wNmpOdQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-ca
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 9dbddd75-1e2c-4952-b3a7-1dc9f66a1d6f
  uid: dcb076ed-cd82-4130-b532-5be4f180bed5
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiZjllZDM0NGQzMjMxNjAwOTBkZTg0NWQzNDkyZmNmZThhZTM2OTM0MTViY2Y1YjJjNTdjYjI3YWU0NGRmYzAwMiJ9XX0=
  replication-password: WEdaQkxPWTNPWU5LNlZTVTMyRkQ0R0lLVlE=
  shard-password: UzdKWVJFRDRaSFpSRFNNQllDWUwyVDNaRFU=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-credentials
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 9dbddd75-1e2c-4952-b3a7-1dc9f66a1d6f
  uid: cdfd1be7-3157-4e0c-aa68-e8ef00ffe73e
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRQVd4R3M4anVFdHZycGRJUncyeHlUekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NemN3TVRBMk1ESTBPREkyV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU2Y0SzhqVUxFZEFGRWg3YVE2eS9kdXNPeDJRZ1hFT2ljc3BzVXl4V3JzZVVWQQp4a3NSaFBUeUZtMDlZWXhDMGVxSTF4dzVyZ3RBYTFib2xZb3A2ak51bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVVHQ4MEl0b2VQK3NSZUdTcHI5eTkKNzVldzc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdTK2FoL3JaT0dKWGdaU3ZmTStWWHNPZnlrSmhsUWFHago5TnlRb1NMUldJa0NJUUN1cDdET2daaisvWGFmU0hYRklpbUUxdlJzTWpFalNGdzFldktDdGpjeGF3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtakNDQVQrZ0F3SUJBZ0lRSWZaRGJUcHFFS2JUclNoU3J0NDJsVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NamN3TkRBNU1ESTBPREkyV2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTjRYWEkwZndEQytKWG8yVjlZbmFqWlMKWDBoMTQzKzgrQk9kMGRwS28vYnZOdjhuYXBhT3E0cHQyWFlCT0R6L2h6dGdqd3pKcm5lNEdmc1BsKzJHUUhxagpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZFN2ZOQ0xhSGovckVYaGtxYS9jdmUrWHNPKzdNQW9HQ0NxR1NNNDkKQkFNQ0Ewa0FNRVlDSVFDL0ZOM3o5aUJOQ1Vxa2JWeHV1aC9jSHRGME1NZXh0cFduMlJEak5sWGU1d0loQUtkbgpRUWxGVHB4dEtGSlZnMEdLZVpXMk5aMG90UEhBOFliWEJkME5xUEQ2Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1lNRTYrS3BBeGhKNi9XZ0EKYy96UkdUMlk0M0xrRE9JNEttTXgzK08rVVRxaFJBTkNBQVRlRjF5Tkg4QXd2aVY2TmxmV0oybzJVbDlJZGVOLwp2UGdUbmRIYVNxUDI3emIvSjJxV2pxdUtiZGwyQVRnOC80YzdZSThNeWE1M3VCbjdENWZ0aGtCNgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-operator-tls
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 9dbddd75-1e2c-4952-b3a7-1dc9f66a1d6f
  uid: 4f310a89-4f4c-4309-81b0-bd679f68c14b
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRQVd4R3M4anVFdHZycGRJUncyeHlUekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NemN3TVRBMk1ESTBPREkyV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU2Y0SzhqVUxFZEFGRWg3YVE2eS9kdXNPeDJRZ1hFT2ljc3BzVXl4V3JzZVVWQQp4a3NSaFBUeUZtMDlZWXhDMGVxSTF4dzVyZ3RBYTFib2xZb3A2ak51bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVVHQ4MEl0b2VQK3NSZUdTcHI5eTkKNzVldzc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdTK2FoL3JaT0dKWGdaU3ZmTStWWHNPZnlrSmhsUWFHago5TnlRb1NMUldJa0NJUUN1cDdET2daaisvWGFmU0hYRklpbUUxdlJzTWpFalNGdzFldktDdGpjeGF3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIwakNDQVhtZ0F3SUJBZ0lRTDNNdmt3cmpFNm1tQ2dxK1FjcmowVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NamN3TkRBNU1ESTBPREkyV2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVNtQ1lIMEtZVDFIUGY4dE5Ob3RUWkMKWnAreUc5SUtkelRBRWlscGVqTW1ESHBrK2FQZGRFS05iVEg0R0V0OXIrUDEyYmxPRHlsSDJlRU5Gd0NHR3pJRQpvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGRTdmTkNMYUhqL3JFWGhrcWEvY3ZlK1hzTys3TURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxURXVjMlYwTFRFd05ETXdPV0ZtTG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSEFEQkVBaUJuRlRJOHRtTm02cW9FTFR0K1IvcWc0NmhOQjVqZDZhcnBPQlYxCmlORlo3UUlnSU8rYzlnQUxLcjFMUlFCL2k3azlDQi8rYmxwa1hqMkhrMStIaGsyRENIcz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0FBWGs5MTRSanBUVlExaEgKMlIzU0k3d3ZkbUFKY2hTTVNJSVpqczYvazlPaFJBTkNBQVNtQ1lIMEtZVDFIUGY4dE5Ob3RUWkNacCt5RzlJSwpkelRBRWlscGVqTW1ESHBrK2FQZGRFS05iVEg0R0V0OXIrUDEyYmxPRHlsSDJlRU5Gd0NHR3pJRQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-server-tls
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 9dbddd75-1e2c-4952-b3a7-1dc9f66a1d6f
  uid: db4d5607-011a-4b88-95ff-16bf10351ce9
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby1ydy5zZXQtMTA0MzA5YWYuc3Zj
  password: Q0U3U1JJTUI3V1NCWVJYS0JERURERU5YSlc=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OkNFN1NSSU1CN1dTQllSWEtCREVEREVOWEpXQGRlbW8tcncuc2V0LTEwNDMwOWFmLnN2Yzo2Mzc5
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-app
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 70dccbaa-d660-46f6-a67d-55a344d925c0
  uid: 56fd37ec-ac59-43da-a67d-0d0db77d9254
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRQVd4R3M4anVFdHZycGRJUncyeHlUekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NemN3TVRBMk1ESTBPREkyV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU2Y0SzhqVUxFZEFGRWg3YVE2eS9kdXNPeDJRZ1hFT2ljc3BzVXl4V3JzZVVWQQp4a3NSaFBUeUZtMDlZWXhDMGVxSTF4dzVyZ3RBYTFib2xZb3A2ak51bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVVHQ4MEl0b2VQK3NSZUdTcHI5eTkKNzVldzc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdTK2FoL3JaT0dKWGdaU3ZmTStWWHNPZnlrSmhsUWFHago5TnlRb1NMUldJa0NJUUN1cDdET2daaisvWGFmU0hYRklpbUUxdlJzTWpFalNGdzFldktDdGpjeGF3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRQVd4R3M4anVFdHZycGRJUncyeHlUekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT0RJMldoY05NemN3TVRBMk1ESTBPREkyV2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEV3TkRNd09XRm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBU2Y0SzhqVUxFZEFGRWg3YVE2eS9kdXNPeDJRZ1hFT2ljc3BzVXl4V3JzZVVWQQp4a3NSaFBUeUZtMDlZWXhDMGVxSTF4dzVyZ3RBYTFib2xZb3A2ak51bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVVHQ4MEl0b2VQK3NSZUdTcHI5eTkKNzVldzc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWdTK2FoL3JaT0dKWGdaU3ZmTStWWHNPZnlrSmhsUWFHago5TnlRb1NMUldJa0NJUUN1cDdET2daaisvWGFmU0hYRklpbUUxdlJzTWpFalNGdzFldktDdGpjeGF3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3RJcmNkMzVmdndmODJyY2YKaU93UmZPTVJqc2huQTN4elRmT2p4QzROdHl5aFJBTkNBQVNmNEs4alVMRWRBRkVoN2FRNnkvZHVzT3gyUWdYRQpPaWNzcHNVeXhXcnNlVVZBeGtzUmhQVHlGbTA5WVl4QzBlcUkxeHc1cmd0QWExYm9sWW9wNmpOdQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-ca
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 70dccbaa-d660-46f6-a67d-55a344d925c0
  uid: f0f8bc7b-c815-4753-82f1-933f02ee7504
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: ""
  passwords.json: ""
  shard-password: UzdKWVJFRDRaSFpSRFNNQllDWUwyVDNaRFU=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-credentials
  namespace: set-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 70dccbaa-d660-46f6-a67d-55a344d925c0
  uid: 7905917a-03f5-4f9c-b3f4-1ad553893af2
type: Opaque
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 40c6b600-fb14-4914-9897-71bcb523d95b
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:28Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
    lockstep.dev/instance: demo-0-1
    lockstep.dev/shard-set: demo
  name: demo-0-1-data
  namespace: set-104309af
  uid: f1c4d298-4b06-4000-89a6-5b7e841573df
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
    lockstep.dev/made-for: 9dbddd75-1e2c-4952-b3a7-1dc9f66a1d6f
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:28Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
    lockstep.dev/instance: demo-1-1
    lockstep.dev/shard-set: demo
  name: demo-1-1-data
  namespace: set-104309af
  uid: bbcc1e73-3380-401b-8652-45bf115dd321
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
