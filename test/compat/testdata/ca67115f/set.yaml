apiVersion: lockstep.dev/v1alpha1
kind: LockstepShardSet
metadata:
  creationTimestamp: "2027-01-09T02:50:42Z"
  generation: 1
  name: demo
  namespace: set-ca67115f
  uid: 18ac563f-0154-4f37-98e0-48955bf61699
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
  - lastTransitionTime: "2027-01-09T02:50:51Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:50:51Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "False"
    type: Reconciling
  - lastTransitionTime: "2027-01-09T02:50:42Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:50:50Z"
    message: every slot has a primary
    observedGeneration: 1
    reason: AllSlotsServed
    status: "True"
    type: SlotsServed
  - lastTransitionTime: "2027-01-09T02:50:42Z"
    message: no shard has lost slots or gone back to its backup in the last 24 hours
    observedGeneration: 1
    reason: NoLoss
    status: "True"
    type: SlotsIntact
  - lastTransitionTime: "2027-01-09T02:50:42Z"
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
    uid: 68a079ef-4a53-4a6b-be7d-a10172237788
    usage:
      keys: 0
      usedBytes: 1048576
  - name: demo-1
    position: 10
    settledEpoch: 1
    slots: 8192-16383
    uid: 99b44f9a-43a1-4496-a1fd-0340f48dca46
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
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 18ac563f-0154-4f37-98e0-48955bf61699
  uid: 68a079ef-4a53-4a6b-be7d-a10172237788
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
  - id: a43b16b085e2bfce11185e2f86edaeafc2129f57
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:50:49Z"
    message: demo-0-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:50:49Z"
    message: the cluster has one instance
    observedGeneration: 1
    reason: NoReplicas
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:50:50Z"
    message: the backlog (64Mi) covers 284h of writes at 65 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:50:49Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: clients need a password; Secret demo-0-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:50:49Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: the cluster has one instance, so there is nothing to compare
    observedGeneration: 1
    reason: SingleInstance
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:50:49Z"
    message: 1 of 1 instances are ready, and demo-0-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:50:49Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 2s
  diskWindowBytes: 118
  epoch: 1
  instances: 1
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:50:49.162144Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:50:48.565401Z"
    steps:
      committedMillis: 233
      electedMillis: 0
      fencedMillis: 233
      leaseEndedMillis: 233
      promotedMillis: 596
      routedMillis: 491
    to: demo-0-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: e35115140c56a26888368570f78a86f02644e6a6
    name: demo-0-1
    node: simulated-3
    offset: 118
    replicationID: 9f81b8c352d9ae374fb8693d3dc400e871e11f18
    role: Primary
    state: Ready
    window: 284h
  memory:
    usage: 1Mi
    usedBytes: 1048576
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: a43b16b085e2bfce11185e2f86edaeafc2129f57
  previousValidThrough: 0
  primary: demo-0-1
  primaryBootID: 37fa4abbef3e1294581e5f5461f1fc8a076f2d0d
  primaryInstanceID: e35115140c56a26888368570f78a86f02644e6a6
  readyInstances: 1
  replicationID: 9f81b8c352d9ae374fb8693d3dc400e871e11f18
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo-0
  slotFloor: 10
  version: dev
  voters:
  - demo-0-1
  window: 284h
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
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 18ac563f-0154-4f37-98e0-48955bf61699
  uid: 99b44f9a-43a1-4496-a1fd-0340f48dca46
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
  - id: d1f56e1f935daebc75d788a0e37f5aef861a37d7
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:50:48Z"
    message: demo-1-1 is the primary of epoch 1, and accepts writes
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
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:50:49Z"
    message: the backlog (64Mi) covers 207h of writes at 89 bytes/s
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
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:50:47Z"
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
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:50:47Z"
    message: the cluster has one instance, so there is nothing to compare
    observedGeneration: 1
    reason: SingleInstance
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:50:48Z"
    message: 1 of 1 instances are ready, and demo-1-1 accepts writes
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
  diskWindow: 1s
  diskWindowBytes: 126
  epoch: 1
  instances: 1
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:50:48.789533Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:50:48.463986Z"
    steps:
      committedMillis: 66
      electedMillis: 0
      fencedMillis: 66
      leaseEndedMillis: 66
      promotedMillis: 325
      routedMillis: 267
    to: demo-1-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 981053a53e1ce9cf114bf5ca62f38594385a65af
    name: demo-1-1
    node: simulated-1
    offset: 126
    replicationID: f865b78e2511f7ad8b29ca282e6a717a9cd3b7f6
    role: Primary
    state: Ready
    window: 207h
  memory:
    usage: 1Mi
    usedBytes: 1048576
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: d1f56e1f935daebc75d788a0e37f5aef861a37d7
  previousValidThrough: 0
  primary: demo-1-1
  primaryBootID: c1c29b8a2895c037893a48e186b8453007077abf
  primaryInstanceID: 981053a53e1ce9cf114bf5ca62f38594385a65af
  readyInstances: 1
  replicationID: f865b78e2511f7ad8b29ca282e6a717a9cd3b7f6
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo-1
  slotFloor: 10
  version: dev
  voters:
  - demo-1-1
  window: 207h
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby0wLXJ3LnNldC1jYTY3MTE1Zi5zdmM=
  password: RVk3UVNCS1IzNVZaWk1BWVRaTUJGNVk0RUQ=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OkVZN1FTQktSMzVWWlpNQVlUWk1CRjVZNEVEQGRlbW8tMC1ydy5zZXQtY2E2NzExNWYuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:44Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-app
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 68a079ef-4a53-4a6b-be7d-a10172237788
  uid: 08bdf638-a77f-43bb-a024-a4718ab1172d
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwakNDQVUyZ0F3SUJBZ0lRVUZETE9KYk0xNjF0NU4wSVM2eGJLakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUlhKK3I3RHJLMkRmOEhjRktTQms3YnBIT0h0V20zYytUamtFaGZsR2diWUNWTgpRUkN0TnhNbnloQi9zSWpibVRkelJ4NDV6RGJHS0FBOGZVR1dKcXR2bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVSXRlTldpbGIrOUpGUi9KNnJsN0gKcnFFM1FDZ3dDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdlaHdSbmRjMmd1L2ZSZXpUaE9OaGJJT1FpanBQekJ6egp4WkdTcStoQ1pkUUNJRjRZL1BnWXptMG9CY2lMVGZLSTYyd3pGVCtFR0oycEZqaGpCZDdvMlhXUwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwakNDQVUyZ0F3SUJBZ0lRVUZETE9KYk0xNjF0NU4wSVM2eGJLakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUlhKK3I3RHJLMkRmOEhjRktTQms3YnBIT0h0V20zYytUamtFaGZsR2diWUNWTgpRUkN0TnhNbnloQi9zSWpibVRkelJ4NDV6RGJHS0FBOGZVR1dKcXR2bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVSXRlTldpbGIrOUpGUi9KNnJsN0gKcnFFM1FDZ3dDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdlaHdSbmRjMmd1L2ZSZXpUaE9OaGJJT1FpanBQekJ6egp4WkdTcStoQ1pkUUNJRjRZL1BnWXptMG9CY2lMVGZLSTYyd3pGVCtFR0oycEZqaGpCZDdvMlhXUwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1ZkZHcranZHdFR5cFRRYm0KK2xvemcwcWVHNFIxUU9FWU9yRWY2bzJSRklLaFJBTkNBQVJYSityN0RySzJEZjhIY0ZLU0JrN2JwSE9IdFdtMwpjK1Rqa0VoZmxHZ2JZQ1ZOUVJDdE54TW55aEIvc0lqYm1UZHpSeDQ1ekRiR0tBQThmVUdXSnF0dgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 68a079ef-4a53-4a6b-be7d-a10172237788
  uid: b9c0508e-0a44-460c-bcb9-063cb947c99a
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiMDlkYWY0NjA0ODQ2NGY4OGQzZjc4ODkyOTU1ZTU2MDY3ZTk3YjQxNTJjNTY0MWZkNTU5Yjk4NjIyNzMzYzJlYyJ9XX0=
  replication-password: WjJTSFFFTkNBQU1ERVhXVEVGQ1hRTVlIRVg=
  shard-password: V1hWN0E2NkQ3SllLUktVSlFZVU5TVTdLQUs=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:44Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-credentials
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 68a079ef-4a53-4a6b-be7d-a10172237788
  uid: a06f69db-b04b-4e1d-a7dc-534396eaff04
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwakNDQVUyZ0F3SUJBZ0lRVUZETE9KYk0xNjF0NU4wSVM2eGJLakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUlhKK3I3RHJLMkRmOEhjRktTQms3YnBIT0h0V20zYytUamtFaGZsR2diWUNWTgpRUkN0TnhNbnloQi9zSWpibVRkelJ4NDV6RGJHS0FBOGZVR1dKcXR2bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVSXRlTldpbGIrOUpGUi9KNnJsN0gKcnFFM1FDZ3dDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdlaHdSbmRjMmd1L2ZSZXpUaE9OaGJJT1FpanBQekJ6egp4WkdTcStoQ1pkUUNJRjRZL1BnWXptMG9CY2lMVGZLSTYyd3pGVCtFR0oycEZqaGpCZDdvMlhXUwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtVENDQVQrZ0F3SUJBZ0lRY3IvdThIb2NmYkdaSHR5cXZqL2tuVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReldoY05NamN3TkRBNU1ESTFNRFF6V2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCSnpaYm1CeWlVa1hrTmZWcXhweUw4b3EKZUhQZFBidXcwOG1OMmFYUzRSWmdhVnRVa2Z4N1NIanVMYjgyZ0k3RUgwdEdHTjJaRDJlbEtib2NGZXBjYnlhagpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZDTFhqVm9wVy92U1JVZnllcTVleDY2aE4wQW9NQW9HQ0NxR1NNNDkKQkFNQ0EwZ0FNRVVDSVFDcVFTQlN3R2RqRGNqVjNYWUgydnpUMmtuOHpTc05RVXBHa2N1MjlHNUFqZ0lnY1RYRgpMRml5ZHdPMEYyWVc1VXlEbks5bW9xSThodnUwTkUxR2JjK2RyL3c9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2tQNEl0U3h2R3FIQjg1dkEKL3UwMXhzVHRZc0lPeVl5NDVrZDdxVzdwZmNpaFJBTkNBQVNjMlc1Z2NvbEpGNURYMWFzYWNpL0tLbmh6M1QyNwpzTlBKamRtbDB1RVdZR2xiVkpIOGUwaDQ3aTIvTm9DT3hCOUxSaGpkbVE5bnBTbTZIQlhxWEc4bQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:44Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-operator-tls
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 68a079ef-4a53-4a6b-be7d-a10172237788
  uid: 342e1bed-5851-480d-9c02-c42997830039
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwakNDQVUyZ0F3SUJBZ0lRVUZETE9KYk0xNjF0NU4wSVM2eGJLakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUlhKK3I3RHJLMkRmOEhjRktTQms3YnBIT0h0V20zYytUamtFaGZsR2diWUNWTgpRUkN0TnhNbnloQi9zSWpibVRkelJ4NDV6RGJHS0FBOGZVR1dKcXR2bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVSXRlTldpbGIrOUpGUi9KNnJsN0gKcnFFM1FDZ3dDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdlaHdSbmRjMmd1L2ZSZXpUaE9OaGJJT1FpanBQekJ6egp4WkdTcStoQ1pkUUNJRjRZL1BnWXptMG9CY2lMVGZLSTYyd3pGVCtFR0oycEZqaGpCZDdvMlhXUwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIxRENDQVhtZ0F3SUJBZ0lRWmR0M01uak56VnlrR09ieEdyM1UrakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReldoY05NamN3TkRBNU1ESTFNRFF6V2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVJDRzcxclFlRTVTc0FvRUJGMXhQc0sKRFJEam0wMU5kR2Q4YUhOcUVBVTJTRHo1c1FQMGhqK094NGVUbzZxMk9uWFRwQTNnb1dhYjVrVXRDS3VtOVk1dQpvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGQ0xYalZvcFcvdlNSVWZ5ZXE1ZXg2NmhOMEFvTURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxUQXVjMlYwTFdOaE5qY3hNVFZtTG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSkFEQkdBaUVBMlhSbENXQ292clJRQ3ZKTXJKNmVBa05ZSSt5VktIUmp2MmpiCnlXVk1oVEVDSVFEQ1RVcUl6Sm94UEw0aUxpd2FFQkdQUTVpUjk3Z0k0czRRK1BXQTV2TW9PQT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ25ZR3EwZytaR3lVaVlSVmEKaFliQ21QZDFUM0lhZHFrYXNrUU95WGJwSDFpaFJBTkNBQVJDRzcxclFlRTVTc0FvRUJGMXhQc0tEUkRqbTAxTgpkR2Q4YUhOcUVBVTJTRHo1c1FQMGhqK094NGVUbzZxMk9uWFRwQTNnb1dhYjVrVXRDS3VtOVk1dQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:44Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-server-tls
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 68a079ef-4a53-4a6b-be7d-a10172237788
  uid: 57e90fd8-b0b8-48fb-83b5-6292a83f8bd7
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby0xLXJ3LnNldC1jYTY3MTE1Zi5zdmM=
  password: RVk3UVNCS1IzNVZaWk1BWVRaTUJGNVk0RUQ=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OkVZN1FTQktSMzVWWlpNQVlUWk1CRjVZNEVEQGRlbW8tMS1ydy5zZXQtY2E2NzExNWYuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:44Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-app
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 99b44f9a-43a1-4496-a1fd-0340f48dca46
  uid: 6f7333c4-3240-42b2-976d-208eb820bf1c
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwakNDQVUyZ0F3SUJBZ0lRVUZETE9KYk0xNjF0NU4wSVM2eGJLakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUlhKK3I3RHJLMkRmOEhjRktTQms3YnBIT0h0V20zYytUamtFaGZsR2diWUNWTgpRUkN0TnhNbnloQi9zSWpibVRkelJ4NDV6RGJHS0FBOGZVR1dKcXR2bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVSXRlTldpbGIrOUpGUi9KNnJsN0gKcnFFM1FDZ3dDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdlaHdSbmRjMmd1L2ZSZXpUaE9OaGJJT1FpanBQekJ6egp4WkdTcStoQ1pkUUNJRjRZL1BnWXptMG9CY2lMVGZLSTYyd3pGVCtFR0oycEZqaGpCZDdvMlhXUwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwakNDQVUyZ0F3SUJBZ0lRVUZETE9KYk0xNjF0NU4wSVM2eGJLakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUlhKK3I3RHJLMkRmOEhjRktTQms3YnBIT0h0V20zYytUamtFaGZsR2diWUNWTgpRUkN0TnhNbnloQi9zSWpibVRkelJ4NDV6RGJHS0FBOGZVR1dKcXR2bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVSXRlTldpbGIrOUpGUi9KNnJsN0gKcnFFM1FDZ3dDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdlaHdSbmRjMmd1L2ZSZXpUaE9OaGJJT1FpanBQekJ6egp4WkdTcStoQ1pkUUNJRjRZL1BnWXptMG9CY2lMVGZLSTYyd3pGVCtFR0oycEZqaGpCZDdvMlhXUwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1ZkZHcranZHdFR5cFRRYm0KK2xvemcwcWVHNFIxUU9FWU9yRWY2bzJSRklLaFJBTkNBQVJYSityN0RySzJEZjhIY0ZLU0JrN2JwSE9IdFdtMwpjK1Rqa0VoZmxHZ2JZQ1ZOUVJDdE54TW55aEIvc0lqYm1UZHpSeDQ1ekRiR0tBQThmVUdXSnF0dgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 99b44f9a-43a1-4496-a1fd-0340f48dca46
  uid: 19648dc2-5ed6-4ac1-893e-72071f75bcbd
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiMDlkYWY0NjA0ODQ2NGY4OGQzZjc4ODkyOTU1ZTU2MDY3ZTk3YjQxNTJjNTY0MWZkNTU5Yjk4NjIyNzMzYzJlYyJ9XX0=
  replication-password: SFVGUlZCRllSSkRTUk5MM0NRTU9KNVc2Rkc=
  shard-password: V1hWN0E2NkQ3SllLUktVSlFZVU5TVTdLQUs=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:44Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-credentials
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 99b44f9a-43a1-4496-a1fd-0340f48dca46
  uid: dffe13f7-8859-44ab-8b83-d3236c41d9c9
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwakNDQVUyZ0F3SUJBZ0lRVUZETE9KYk0xNjF0NU4wSVM2eGJLakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUlhKK3I3RHJLMkRmOEhjRktTQms3YnBIT0h0V20zYytUamtFaGZsR2diWUNWTgpRUkN0TnhNbnloQi9zSWpibVRkelJ4NDV6RGJHS0FBOGZVR1dKcXR2bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVSXRlTldpbGIrOUpGUi9KNnJsN0gKcnFFM1FDZ3dDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdlaHdSbmRjMmd1L2ZSZXpUaE9OaGJJT1FpanBQekJ6egp4WkdTcStoQ1pkUUNJRjRZL1BnWXptMG9CY2lMVGZLSTYyd3pGVCtFR0oycEZqaGpCZDdvMlhXUwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtVENDQVQrZ0F3SUJBZ0lRWi9jbmZVMHVoQUZGMTVGNUk1L0JDVEFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReldoY05NamN3TkRBNU1ESTFNRFF6V2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCQ25ySVZJY3Y1WmxFbDVWaktNUXNhajMKRkpiQ3U1N3k1QmttclZWQTFFVkFCczN3RWQ1TnZaUUtrb2doRnRCVTZWWFdzNm5kVExIRnZZOEhZemNKL09XagpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZDTFhqVm9wVy92U1JVZnllcTVleDY2aE4wQW9NQW9HQ0NxR1NNNDkKQkFNQ0EwZ0FNRVVDSUh4N25CNkJQRnVBV1pSWFdPZmV4N1hUbFFycnd0ckJESmtoRERyM3p0VUpBaUVBLzIxYQpvTXRXbk9ndm9UdWY5SHMvam16V2kvbXFXMmJZeHJ0QXIxbzFOQzg9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1pzOTBWNlp2emFCSXlTUHMKOW5oV2ZVTnZCYjVFL3A4OVc3eXVWSzRiQ2Y2aFJBTkNBQVFwNnlGU0hMK1daUkplVll5akVMR285eFNXd3J1ZQo4dVFaSnExVlFOUkZRQWJOOEJIZVRiMlVDcEtJSVJiUVZPbFYxck9wM1V5eHhiMlBCMk0zQ2Z6bAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:44Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-operator-tls
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 99b44f9a-43a1-4496-a1fd-0340f48dca46
  uid: e628b65a-6a6d-401b-a9ae-61117ba804ed
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwakNDQVUyZ0F3SUJBZ0lRVUZETE9KYk0xNjF0NU4wSVM2eGJLakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUlhKK3I3RHJLMkRmOEhjRktTQms3YnBIT0h0V20zYytUamtFaGZsR2diWUNWTgpRUkN0TnhNbnloQi9zSWpibVRkelJ4NDV6RGJHS0FBOGZVR1dKcXR2bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVSXRlTldpbGIrOUpGUi9KNnJsN0gKcnFFM1FDZ3dDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdlaHdSbmRjMmd1L2ZSZXpUaE9OaGJJT1FpanBQekJ6egp4WkdTcStoQ1pkUUNJRjRZL1BnWXptMG9CY2lMVGZLSTYyd3pGVCtFR0oycEZqaGpCZDdvMlhXUwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIxRENDQVhtZ0F3SUJBZ0lRYVpyeVVZUkhiWmJST3pGVCtSR3duakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReldoY05NamN3TkRBNU1ESTFNRFF6V2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVJucXlnY08xaWY1YnRESTFVRHJ6ckQKdndzOFAxL1ZrSmVIUnAwUG5BenI0NG1EeThHd3dNQ2s1SFVFdmgvNXVmT0FmaCtTRTRNWmliZlFlQ05jMGViTgpvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGQ0xYalZvcFcvdlNSVWZ5ZXE1ZXg2NmhOMEFvTURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxURXVjMlYwTFdOaE5qY3hNVFZtTG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSkFEQkdBaUVBN2xkVC9OYkl3NDJyWWtSR3ppclM5bTlBeEw4Mlc2WFE4ZmczCmVJMEdNdVlDSVFDMXFMYTg5NithWlhZVFJ4QUZTOHR2NW5XNTdNQXU0VFBLRnlNemlhRDhVdz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1Z5VnRGUHRYUFJuNldSamYKS1lqMUxwRE00V0lXT0lVS0pmdGU4VUthSmhpaFJBTkNBQVJucXlnY08xaWY1YnRESTFVRHJ6ckR2d3M4UDEvVgprSmVIUnAwUG5BenI0NG1EeThHd3dNQ2s1SFVFdmgvNXVmT0FmaCtTRTRNWmliZlFlQ05jMGViTgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:44Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-server-tls
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 99b44f9a-43a1-4496-a1fd-0340f48dca46
  uid: 24963e5d-4062-4f85-95c0-8feaf76bbf22
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby1ydy5zZXQtY2E2NzExNWYuc3Zj
  password: RVk3UVNCS1IzNVZaWk1BWVRaTUJGNVk0RUQ=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OkVZN1FTQktSMzVWWlpNQVlUWk1CRjVZNEVEQGRlbW8tcncuc2V0LWNhNjcxMTVmLnN2Yzo2Mzc5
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
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 18ac563f-0154-4f37-98e0-48955bf61699
  uid: 22cd3912-868b-49d2-91a6-78c3183b989a
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwakNDQVUyZ0F3SUJBZ0lRVUZETE9KYk0xNjF0NU4wSVM2eGJLakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUlhKK3I3RHJLMkRmOEhjRktTQms3YnBIT0h0V20zYytUamtFaGZsR2diWUNWTgpRUkN0TnhNbnloQi9zSWpibVRkelJ4NDV6RGJHS0FBOGZVR1dKcXR2bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVSXRlTldpbGIrOUpGUi9KNnJsN0gKcnFFM1FDZ3dDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdlaHdSbmRjMmd1L2ZSZXpUaE9OaGJJT1FpanBQekJ6egp4WkdTcStoQ1pkUUNJRjRZL1BnWXptMG9CY2lMVGZLSTYyd3pGVCtFR0oycEZqaGpCZDdvMlhXUwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwakNDQVUyZ0F3SUJBZ0lRVUZETE9KYk0xNjF0NU4wSVM2eGJLakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4dwpIaGNOTWpjd01UQTVNREUxTURReVdoY05NemN3TVRBMk1ESTFNRFF5V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV05oTmpjeE1UVm1MMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUlhKK3I3RHJLMkRmOEhjRktTQms3YnBIT0h0V20zYytUamtFaGZsR2diWUNWTgpRUkN0TnhNbnloQi9zSWpibVRkelJ4NDV6RGJHS0FBOGZVR1dKcXR2bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVSXRlTldpbGIrOUpGUi9KNnJsN0gKcnFFM1FDZ3dDZ1lJS29aSXpqMEVBd0lEUndBd1JBSWdlaHdSbmRjMmd1L2ZSZXpUaE9OaGJJT1FpanBQekJ6egp4WkdTcStoQ1pkUUNJRjRZL1BnWXptMG9CY2lMVGZLSTYyd3pGVCtFR0oycEZqaGpCZDdvMlhXUwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1ZkZHcranZHdFR5cFRRYm0KK2xvemcwcWVHNFIxUU9FWU9yRWY2bzJSRklLaFJBTkNBQVJYSityN0RySzJEZjhIY0ZLU0JrN2JwSE9IdFdtMwpjK1Rqa0VoZmxHZ2JZQ1ZOUVJDdE54TW55aEIvc0lqYm1UZHpSeDQ1ekRiR0tBQThmVUdXSnF0dgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 18ac563f-0154-4f37-98e0-48955bf61699
  uid: db2af6e7-0fe2-49ef-a0cf-2d87f7365768
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: ""
  passwords.json: ""
  shard-password: V1hWN0E2NkQ3SllLUktVSlFZVU5TVTdLQUs=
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
  namespace: set-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 18ac563f-0154-4f37-98e0-48955bf61699
  uid: f5af815b-97f8-4cd8-8011-fd195b59ade1
type: Opaque
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 68a079ef-4a53-4a6b-be7d-a10172237788
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:50:46Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
    lockstep.dev/instance: demo-0-1
    lockstep.dev/shard-set: demo
  name: demo-0-1-data
  namespace: set-ca67115f
  uid: 5150a041-a7cc-4140-8eff-006f1240be19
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
    lockstep.dev/made-for: 99b44f9a-43a1-4496-a1fd-0340f48dca46
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:50:46Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
    lockstep.dev/instance: demo-1-1
    lockstep.dev/shard-set: demo
  name: demo-1-1-data
  namespace: set-ca67115f
  uid: 58a8d601-1ada-4855-87fa-756e30f07171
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
