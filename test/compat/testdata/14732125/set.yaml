apiVersion: lockstep.dev/v1alpha1
kind: LockstepShardSet
metadata:
  creationTimestamp: "2027-01-09T02:49:49Z"
  generation: 1
  name: demo
  namespace: set-14732125
  uid: d6a51e41-ac6b-4396-b712-e6b8d172ab3e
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
  - lastTransitionTime: "2027-01-09T02:49:55Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:49:55Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "False"
    type: Reconciling
  - lastTransitionTime: "2027-01-09T02:49:49Z"
    message: the operator can apply the spec without your help
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:49:55Z"
    message: every slot has a primary
    observedGeneration: 1
    reason: AllSlotsServed
    status: "True"
    type: SlotsServed
  - lastTransitionTime: "2027-01-09T02:49:49Z"
    message: no shard has lost slots or gone back to its backup in the last 24 hours
    observedGeneration: 1
    reason: NoLoss
    status: "True"
    type: SlotsIntact
  - lastTransitionTime: "2027-01-09T02:49:49Z"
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
    uid: a64e2102-fddc-47a1-acae-63b7a5810bcb
    usage:
      keys: 0
      usedBytes: 1048576
  - name: demo-1
    position: 10
    settledEpoch: 1
    slots: 8192-16383
    uid: 69d34d58-4f27-4097-be4c-261ce7e9b522
    usage:
      keys: 0
      usedBytes: 1048576
---
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/template: 264673d9ce
  creationTimestamp: "2027-01-09T02:49:49Z"
  finalizers:
  - lockstep.dev/slots
  generation: 1
  labels:
    lockstep.dev/shard-set: demo
  name: demo-0
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: d6a51e41-ac6b-4396-b712-e6b8d172ab3e
  uid: a64e2102-fddc-47a1-acae-63b7a5810bcb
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
  - id: 9ac5edaf3938a27d8aa63f2c228328949f3000ef
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:49:54Z"
    message: demo-0-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:49:54Z"
    message: the cluster has one instance
    observedGeneration: 1
    reason: NoReplicas
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:49:55Z"
    message: the backlog (64Mi) covers 205h of writes at 90 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:49:54Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:49:53Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: clients need a password; Secret demo-0-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:49:54Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: the operator can apply the spec without your help
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: the cluster has one instance, so there is nothing to compare
    observedGeneration: 1
    reason: SingleInstance
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:49:54Z"
    message: 1 of 1 instances are ready, and demo-0-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:49:54Z"
    message: the cluster matches the spec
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
    completedAt: "2027-01-09T02:49:54.151490Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:49:53.828039Z"
    steps:
      committedMillis: 140
      electedMillis: 0
      fencedMillis: 140
      leaseEndedMillis: 140
      promotedMillis: 323
      routedMillis: 253
    to: demo-0-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 17deb38d6a8b5acf8a57da85a2b1b1964da5e640
    name: demo-0-1
    node: simulated-3
    offset: 118
    replicationID: 66ccc8e633e771c2e1f177269510116bcad8e8db
    role: Primary
    state: Ready
    window: 205h
  memory:
    usage: 1Mi
    usedBytes: 1048576
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: 9ac5edaf3938a27d8aa63f2c228328949f3000ef
  previousValidThrough: 0
  primary: demo-0-1
  primaryBootID: 44118d2a37fe9e1f7d9d4337335bea0cc468d79e
  primaryInstanceID: 17deb38d6a8b5acf8a57da85a2b1b1964da5e640
  readyInstances: 1
  replicationID: 66ccc8e633e771c2e1f177269510116bcad8e8db
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo-0
  slotFloor: 10
  version: dev
  voters:
  - demo-0-1
  window: 205h
  windowBytes: 67108864
---
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/template: 264673d9ce
  creationTimestamp: "2027-01-09T02:49:49Z"
  finalizers:
  - lockstep.dev/slots
  generation: 1
  labels:
    lockstep.dev/shard-set: demo
  name: demo-1
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: d6a51e41-ac6b-4396-b712-e6b8d172ab3e
  uid: 69d34d58-4f27-4097-be4c-261ce7e9b522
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
  - id: 927cf779ecda9c5f2d6a1a91f3d6e6875b06e0a1
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:49:54Z"
    message: demo-1-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:49:54Z"
    message: the cluster has one instance
    observedGeneration: 1
    reason: NoReplicas
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:49:55Z"
    message: the backlog (64Mi) covers 221h of writes at 84 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:49:54Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: clients need a password; Secret demo-1-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:49:54Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: the operator can apply the spec without your help
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:49:52Z"
    message: the cluster has one instance, so there is nothing to compare
    observedGeneration: 1
    reason: SingleInstance
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:49:54Z"
    message: 1 of 1 instances are ready, and demo-1-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:49:54Z"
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
    completedAt: "2027-01-09T02:49:54.108203Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:49:53.759805Z"
    steps:
      committedMillis: 140
      electedMillis: 0
      fencedMillis: 139
      leaseEndedMillis: 140
      promotedMillis: 348
      routedMillis: 319
    to: demo-1-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 195c3f3e861a85a2fcd74148f1d530bc2831d953
    name: demo-1-1
    node: simulated-1
    offset: 126
    replicationID: 38e165d188bb66a5691081c0be6439b8e4dfc38a
    role: Primary
    state: Ready
    window: 221h
  memory:
    usage: 1Mi
    usedBytes: 1048576
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: 927cf779ecda9c5f2d6a1a91f3d6e6875b06e0a1
  previousValidThrough: 0
  primary: demo-1-1
  primaryBootID: 0c905b15f29fe9d7b5b958edee1fc7841b01a00f
  primaryInstanceID: 195c3f3e861a85a2fcd74148f1d530bc2831d953
  readyInstances: 1
  replicationID: 38e165d188bb66a5691081c0be6439b8e4dfc38a
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo-1
  slotFloor: 10
  version: dev
  voters:
  - demo-1-1
  window: 221h
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby0wLXJ3LnNldC0xNDczMjEyNS5zdmM=
  password: U01NS1lESU83RUxVWkdQVTYyM0VaT0RYNVY=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OlNNTUtZRElPN0VMVVpHUFU2MjNFWk9EWDVWQGRlbW8tMC1ydy5zZXQtMTQ3MzIxMjUuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:50Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-app
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: a64e2102-fddc-47a1-acae-63b7a5810bcb
  uid: 2978b76f-c402-4a94-b9c5-f71474fd0155
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRZExtRmliaEFOMU1ndWhDSlpod3VTekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NemN3TVRBMk1ESTBPVFE1V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUldtWUpxbmF0RWZrQ2huYW5Cb0JjZ1lPTnN5K0tJSU0zTS94OTJyK2Y2Qnd3ZAp1cUVydjd1QzdyckJucDB5K2p6b2NBZWpGaWpSdWpqblJTa3pybkl3bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVNk41eHk5RGg4WUg2cERic0tVVWoKbEI0cHc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS2wxZmloWTBDSWxFVkxVZEtKOUxlVHN6ejUvYmwvYwplaDNaUFFSbDRHUWRBaUJ3VHhoYmtpYWpITnRlSkpPOTRvakZGbWVzVmg0S0VxK2NLeDJmbnI1RjBBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRZExtRmliaEFOMU1ndWhDSlpod3VTekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NemN3TVRBMk1ESTBPVFE1V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUldtWUpxbmF0RWZrQ2huYW5Cb0JjZ1lPTnN5K0tJSU0zTS94OTJyK2Y2Qnd3ZAp1cUVydjd1QzdyckJucDB5K2p6b2NBZWpGaWpSdWpqblJTa3pybkl3bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVNk41eHk5RGg4WUg2cERic0tVVWoKbEI0cHc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS2wxZmloWTBDSWxFVkxVZEtKOUxlVHN6ejUvYmwvYwplaDNaUFFSbDRHUWRBaUJ3VHhoYmtpYWpITnRlSkpPOTRvakZGbWVzVmg0S0VxK2NLeDJmbnI1RjBBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0NvbEUzS0dpRWpJR1Ewc0EKWnpGVThSamNYT1BYbUV2UjdaT2tPbFZKeVo2aFJBTkNBQVJXbVlKcW5hdEVma0NobmFuQm9CY2dZT05zeStLSQpJTTNNL3g5MnIrZjZCd3dkdXFFcnY3dUM3cnJCbnAweStqem9jQWVqRmlqUnVqam5SU2t6cm5JdwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:50Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-ca
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: a64e2102-fddc-47a1-acae-63b7a5810bcb
  uid: 0ceff695-cfe4-47f3-8294-c02291a941ac
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiNzJmYWYyZWI5NjI1ZmQwOGMyM2FjZTNkZDY1NDM5YTk4OTBiYjIwMWI3Njc3MmZiNGQ0NGMxMzczMDcwODlhMCJ9XX0=
  replication-password: WjRXSzRRWTNTUFpVUlk0VEs3WE5aWURLTkU=
  shard-password: QVg2U1ZXQkpSQ1REU0U2SUVIVFZXUEUySVE=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:50Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-credentials
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: a64e2102-fddc-47a1-acae-63b7a5810bcb
  uid: d48c982d-e0e6-48c5-9f05-2c278098382b
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRZExtRmliaEFOMU1ndWhDSlpod3VTekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NemN3TVRBMk1ESTBPVFE1V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUldtWUpxbmF0RWZrQ2huYW5Cb0JjZ1lPTnN5K0tJSU0zTS94OTJyK2Y2Qnd3ZAp1cUVydjd1QzdyckJucDB5K2p6b2NBZWpGaWpSdWpqblJTa3pybkl3bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVNk41eHk5RGg4WUg2cERic0tVVWoKbEI0cHc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS2wxZmloWTBDSWxFVkxVZEtKOUxlVHN6ejUvYmwvYwplaDNaUFFSbDRHUWRBaUJ3VHhoYmtpYWpITnRlSkpPOTRvakZGbWVzVmg0S0VxK2NLeDJmbnI1RjBBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtVENDQVQrZ0F3SUJBZ0lRTGlnajV1OGI0WGFMQlVLM3pKT2hBekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NamN3TkRBNU1ESTBPVFE1V2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTmZWYzNPV0xCMUVmWkRlOW44SWpCUy8KczFHbmJpMkoyRnBkNDNuRXRMQmtlcU96dmJwQmJCZHAvN2VyL1lRZ3lWR09qNWpEeFo4TnpRZHdFWlEzTlllagpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZPamVjY3ZRNGZHQitxUTI3Q2xGSTVRZUtjTzdNQW9HQ0NxR1NNNDkKQkFNQ0EwZ0FNRVVDSVFDaG9hd2R3dHJsazZBSEVsVEg4YlBqR0doZUt4WGVyU0p2d2VEQXRjVE42d0lnWHhJaQp0TmVUL3VPT0RUMkwyajI2RFBxRDNPcW5OSm1QOC9sSTVCRE9ncGM9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0RnQjFLUHlaMFBwVjVMNUIKUWRWZUMvOVhqSHBmZXY5TjJ0Qi9hTnRNOEhLaFJBTkNBQVRYMVhOemxpd2RSSDJRM3ZaL0NJd1V2N05ScDI0dAppZGhhWGVONXhMU3daSHFqczcyNlFXd1hhZiszcS8yRUlNbFJqbytZdzhXZkRjMEhjQkdVTnpXSAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:50Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-operator-tls
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: a64e2102-fddc-47a1-acae-63b7a5810bcb
  uid: 36f185ce-f874-40be-85bf-d1ac88b0b8e5
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRZExtRmliaEFOMU1ndWhDSlpod3VTekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NemN3TVRBMk1ESTBPVFE1V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUldtWUpxbmF0RWZrQ2huYW5Cb0JjZ1lPTnN5K0tJSU0zTS94OTJyK2Y2Qnd3ZAp1cUVydjd1QzdyckJucDB5K2p6b2NBZWpGaWpSdWpqblJTa3pybkl3bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVNk41eHk5RGg4WUg2cERic0tVVWoKbEI0cHc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS2wxZmloWTBDSWxFVkxVZEtKOUxlVHN6ejUvYmwvYwplaDNaUFFSbDRHUWRBaUJ3VHhoYmtpYWpITnRlSkpPOTRvakZGbWVzVmg0S0VxK2NLeDJmbnI1RjBBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIwekNDQVhtZ0F3SUJBZ0lRQWZvQjR5NnBzdE8weS9kdDFOanFkREFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NamN3TkRBNU1ESTBPVFE1V2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVFjZ1BBVFc1UUg4LytMSlJyNWJpWUoKMUhWT1R2L09zRUluQnZGNW5ZTnEraFpiajhnWEo2NGNnbmo2MzBPcjY5UkR6KytLSmgwSE5iMW53TkZxc3g0MApvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGT2plY2N2UTRmR0IrcVEyN0NsRkk1UWVLY083TURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxUQXVjMlYwTFRFME56TXlNVEkxTG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBaWFWSWtxNFhUbTUwUnZzT25UNFcyMlJBSFkyTThOcS95VXhkCjNic0M1Um9DSUZpWDNXKzlwZ2lEZXB3VXBJQmIrbHlrVm1UaWgvVWVoanpTVkhFMjAwOUIKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1plcmNpeXR5cThJWUhMcFAKYlBrRUpmNWFGR1hlam95Y3g2OWRuYjdHbDhXaFJBTkNBQVFjZ1BBVFc1UUg4LytMSlJyNWJpWUoxSFZPVHYvTwpzRUluQnZGNW5ZTnEraFpiajhnWEo2NGNnbmo2MzBPcjY5UkR6KytLSmgwSE5iMW53TkZxc3g0MAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:50Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-server-tls
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: a64e2102-fddc-47a1-acae-63b7a5810bcb
  uid: fe050512-bc69-4774-ad35-d3ffa01cee05
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby0xLXJ3LnNldC0xNDczMjEyNS5zdmM=
  password: U01NS1lESU83RUxVWkdQVTYyM0VaT0RYNVY=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OlNNTUtZRElPN0VMVVpHUFU2MjNFWk9EWDVWQGRlbW8tMS1ydy5zZXQtMTQ3MzIxMjUuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:51Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-app
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 69d34d58-4f27-4097-be4c-261ce7e9b522
  uid: 639a3806-e067-4b7e-a48a-bb1abf59731f
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRZExtRmliaEFOMU1ndWhDSlpod3VTekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NemN3TVRBMk1ESTBPVFE1V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUldtWUpxbmF0RWZrQ2huYW5Cb0JjZ1lPTnN5K0tJSU0zTS94OTJyK2Y2Qnd3ZAp1cUVydjd1QzdyckJucDB5K2p6b2NBZWpGaWpSdWpqblJTa3pybkl3bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVNk41eHk5RGg4WUg2cERic0tVVWoKbEI0cHc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS2wxZmloWTBDSWxFVkxVZEtKOUxlVHN6ejUvYmwvYwplaDNaUFFSbDRHUWRBaUJ3VHhoYmtpYWpITnRlSkpPOTRvakZGbWVzVmg0S0VxK2NLeDJmbnI1RjBBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRZExtRmliaEFOMU1ndWhDSlpod3VTekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NemN3TVRBMk1ESTBPVFE1V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUldtWUpxbmF0RWZrQ2huYW5Cb0JjZ1lPTnN5K0tJSU0zTS94OTJyK2Y2Qnd3ZAp1cUVydjd1QzdyckJucDB5K2p6b2NBZWpGaWpSdWpqblJTa3pybkl3bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVNk41eHk5RGg4WUg2cERic0tVVWoKbEI0cHc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS2wxZmloWTBDSWxFVkxVZEtKOUxlVHN6ejUvYmwvYwplaDNaUFFSbDRHUWRBaUJ3VHhoYmtpYWpITnRlSkpPOTRvakZGbWVzVmg0S0VxK2NLeDJmbnI1RjBBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0NvbEUzS0dpRWpJR1Ewc0EKWnpGVThSamNYT1BYbUV2UjdaT2tPbFZKeVo2aFJBTkNBQVJXbVlKcW5hdEVma0NobmFuQm9CY2dZT05zeStLSQpJTTNNL3g5MnIrZjZCd3dkdXFFcnY3dUM3cnJCbnAweStqem9jQWVqRmlqUnVqam5SU2t6cm5JdwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:50Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-ca
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 69d34d58-4f27-4097-be4c-261ce7e9b522
  uid: c40a83ef-7620-457b-b33a-c544519acf9b
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiNzJmYWYyZWI5NjI1ZmQwOGMyM2FjZTNkZDY1NDM5YTk4OTBiYjIwMWI3Njc3MmZiNGQ0NGMxMzczMDcwODlhMCJ9XX0=
  replication-password: SkRVN1pYRFE1V1Y2UFlTSkFYREhGNUlMUlg=
  shard-password: QVg2U1ZXQkpSQ1REU0U2SUVIVFZXUEUySVE=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:51Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-credentials
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 69d34d58-4f27-4097-be4c-261ce7e9b522
  uid: 87f3c965-a396-4aad-adc7-5fd9578aeed5
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRZExtRmliaEFOMU1ndWhDSlpod3VTekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NemN3TVRBMk1ESTBPVFE1V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUldtWUpxbmF0RWZrQ2huYW5Cb0JjZ1lPTnN5K0tJSU0zTS94OTJyK2Y2Qnd3ZAp1cUVydjd1QzdyckJucDB5K2p6b2NBZWpGaWpSdWpqblJTa3pybkl3bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVNk41eHk5RGg4WUg2cERic0tVVWoKbEI0cHc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS2wxZmloWTBDSWxFVkxVZEtKOUxlVHN6ejUvYmwvYwplaDNaUFFSbDRHUWRBaUJ3VHhoYmtpYWpITnRlSkpPOTRvakZGbWVzVmg0S0VxK2NLeDJmbnI1RjBBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtRENDQVQrZ0F3SUJBZ0lRWU1iU3ZBcDh0Z0krZDFRZ3Q1SVRDakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RVd1doY05NamN3TkRBNU1ESTBPVFV3V2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTGxxcEQzUjBMQlBzSlQ5dzNxTStiaEIKRHRJZnN5Tk5YMGx1b1NYYkR6NmdIR29zc24ydHdjM0NqRXhXelVvWCtOazdBM3ZUSEpaUDJkS0FObEIxQzJhagpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZPamVjY3ZRNGZHQitxUTI3Q2xGSTVRZUtjTzdNQW9HQ0NxR1NNNDkKQkFNQ0EwY0FNRVFDSUYvVWdabFdrVG9PckVRSFI1VmlsN0NwT3lESloyc21xN0pNOXQxb25EbitBaUJSbHNnSQp3WDVPaVNJWXpTM25rdzR4RXJzYkZmeGlqV0gwdGk1d1F0aDM2Zz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3dmUGtHNnpGaDcvbW1jYjEKeFdtSGpFRXh5VGFDNlMrdGh6VzBoZEIydy9HaFJBTkNBQVM1YXFROTBkQ3dUN0NVL2NONmpQbTRRUTdTSDdNagpUVjlKYnFFbDJ3OCtvQnhxTExKOXJjSE53b3hNVnMxS0YvalpPd043MHh5V1Q5blNnRFpRZFF0bQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:50Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-operator-tls
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 69d34d58-4f27-4097-be4c-261ce7e9b522
  uid: 151d5aac-8fd4-4359-b51d-cffabd42432e
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRZExtRmliaEFOMU1ndWhDSlpod3VTekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NemN3TVRBMk1ESTBPVFE1V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUldtWUpxbmF0RWZrQ2huYW5Cb0JjZ1lPTnN5K0tJSU0zTS94OTJyK2Y2Qnd3ZAp1cUVydjd1QzdyckJucDB5K2p6b2NBZWpGaWpSdWpqblJTa3pybkl3bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVNk41eHk5RGg4WUg2cERic0tVVWoKbEI0cHc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS2wxZmloWTBDSWxFVkxVZEtKOUxlVHN6ejUvYmwvYwplaDNaUFFSbDRHUWRBaUJ3VHhoYmtpYWpITnRlSkpPOTRvakZGbWVzVmg0S0VxK2NLeDJmbnI1RjBBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIwakNDQVhtZ0F3SUJBZ0lRZFVjWjkyL2c1Z01wSkhaSEkzRU85REFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RVd1doY05NamN3TkRBNU1ESTBPVFV3V2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVFLRld0cFNDcHN5OVBnc0NQQmdFTkUKK1FYV3FPeUJHRDVRMnh6Q0M2d0hBbGhLL0s5ZzNISCtjc293VkFOYStKRTVHNUt0akJ6YzJKaW50UzFlNWRrYwpvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGT2plY2N2UTRmR0IrcVEyN0NsRkk1UWVLY083TURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxURXVjMlYwTFRFME56TXlNVEkxTG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSEFEQkVBaUJZaGNtREZnSTVkdHBwV0pEWGl1SW5PdDdoemVQQ1RFMUp5ektJCkJLY0NvQUlnZmlTdHpvdDNDMC9waXV6L1RxNkUzRytoRUlmMUI3WXZCcEt6bEIxSnU1RT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzV2SVZ2QUJrSlM1aFIzV1AKUkJReUJaMzhnMGxGNWNJRVlSMzNNNkJlYldxaFJBTkNBQVFLRld0cFNDcHN5OVBnc0NQQmdFTkUrUVhXcU95QgpHRDVRMnh6Q0M2d0hBbGhLL0s5ZzNISCtjc293VkFOYStKRTVHNUt0akJ6YzJKaW50UzFlNWRrYwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:50Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-server-tls
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: 69d34d58-4f27-4097-be4c-261ce7e9b522
  uid: 6023f7b4-e494-4583-953a-557bf680e087
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby1ydy5zZXQtMTQ3MzIxMjUuc3Zj
  password: U01NS1lESU83RUxVWkdQVTYyM0VaT0RYNVY=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OlNNTUtZRElPN0VMVVpHUFU2MjNFWk9EWDVWQGRlbW8tcncuc2V0LTE0NzMyMTI1LnN2Yzo2Mzc5
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:49Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-app
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: d6a51e41-ac6b-4396-b712-e6b8d172ab3e
  uid: 4902f4ab-9042-4237-a49d-0c4313059c5c
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRZExtRmliaEFOMU1ndWhDSlpod3VTekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NemN3TVRBMk1ESTBPVFE1V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUldtWUpxbmF0RWZrQ2huYW5Cb0JjZ1lPTnN5K0tJSU0zTS94OTJyK2Y2Qnd3ZAp1cUVydjd1QzdyckJucDB5K2p6b2NBZWpGaWpSdWpqblJTa3pybkl3bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVNk41eHk5RGg4WUg2cERic0tVVWoKbEI0cHc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS2wxZmloWTBDSWxFVkxVZEtKOUxlVHN6ejUvYmwvYwplaDNaUFFSbDRHUWRBaUJ3VHhoYmtpYWpITnRlSkpPOTRvakZGbWVzVmg0S0VxK2NLeDJmbnI1RjBBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRZExtRmliaEFOMU1ndWhDSlpod3VTekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwT1RRNVdoY05NemN3TVRBMk1ESTBPVFE1V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMVEUwTnpNeU1USTFMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUldtWUpxbmF0RWZrQ2huYW5Cb0JjZ1lPTnN5K0tJSU0zTS94OTJyK2Y2Qnd3ZAp1cUVydjd1QzdyckJucDB5K2p6b2NBZWpGaWpSdWpqblJTa3pybkl3bzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVNk41eHk5RGg4WUg2cERic0tVVWoKbEI0cHc3c3dDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBS2wxZmloWTBDSWxFVkxVZEtKOUxlVHN6ejUvYmwvYwplaDNaUFFSbDRHUWRBaUJ3VHhoYmtpYWpITnRlSkpPOTRvakZGbWVzVmg0S0VxK2NLeDJmbnI1RjBBPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0NvbEUzS0dpRWpJR1Ewc0EKWnpGVThSamNYT1BYbUV2UjdaT2tPbFZKeVo2aFJBTkNBQVJXbVlKcW5hdEVma0NobmFuQm9CY2dZT05zeStLSQpJTTNNL3g5MnIrZjZCd3dkdXFFcnY3dUM3cnJCbnAweStqem9jQWVqRmlqUnVqam5SU2t6cm5JdwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:49Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-ca
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: d6a51e41-ac6b-4396-b712-e6b8d172ab3e
  uid: e5bd9397-a1fb-4285-b98c-6d7a7abed022
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: ""
  passwords.json: ""
  shard-password: QVg2U1ZXQkpSQ1REU0U2SUVIVFZXUEUySVE=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:49Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-credentials
  namespace: set-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: d6a51e41-ac6b-4396-b712-e6b8d172ab3e
  uid: ea750339-f51f-4ab9-b7c8-d50555e2d26c
type: Opaque
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: a64e2102-fddc-47a1-acae-63b7a5810bcb
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:49:52Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
    lockstep.dev/instance: demo-0-1
    lockstep.dev/shard-set: demo
  name: demo-0-1-data
  namespace: set-14732125
  uid: 2b6a052c-a410-430b-9ae6-f34e4ccc0325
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
    lockstep.dev/made-for: 69d34d58-4f27-4097-be4c-261ce7e9b522
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:49:52Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
    lockstep.dev/instance: demo-1-1
    lockstep.dev/shard-set: demo
  name: demo-1-1-data
  namespace: set-14732125
  uid: 8ed4d4b3-34e5-4274-bf39-5bb06845ce4b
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
