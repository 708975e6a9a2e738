apiVersion: lockstep.dev/v1alpha1
kind: LockstepShardSet
metadata:
  creationTimestamp: "2027-01-09T02:47:00Z"
  generation: 1
  name: demo
  namespace: set-c41b6082
  uid: 5414fbbd-9627-4049-a90a-603b5beb4e0c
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
  - lastTransitionTime: "2027-01-09T02:47:13Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:47:13Z"
    message: the shards have even shares of the slots
    observedGeneration: 1
    reason: Balanced
    status: "False"
    type: Reconciling
  - lastTransitionTime: "2027-01-09T02:47:00Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:47:13Z"
    message: every slot has a primary
    observedGeneration: 1
    reason: AllSlotsServed
    status: "True"
    type: SlotsServed
  - lastTransitionTime: "2027-01-09T02:47:00Z"
    message: no shard has lost slots or gone back to its backup in the last 24 hours
    observedGeneration: 1
    reason: NoLoss
    status: "True"
    type: SlotsIntact
  - lastTransitionTime: "2027-01-09T02:47:00Z"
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
    uid: 179096c3-0133-4e35-b012-01fd1070bc40
    usage:
      keys: 0
      usedBytes: 0
  - name: demo-1
    position: 10
    settledEpoch: 1
    slots: 8192-16383
    uid: bef7ba6f-d44e-496a-9a74-298663b6c185
    usage:
      keys: 0
      usedBytes: 0
---
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/template: 264673d9ce
  creationTimestamp: "2027-01-09T02:47:01Z"
  finalizers:
  - lockstep.dev/slots
  generation: 1
  labels:
    lockstep.dev/shard-set: demo
  name: demo-0
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 5414fbbd-9627-4049-a90a-603b5beb4e0c
  uid: 179096c3-0133-4e35-b012-01fd1070bc40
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
  - id: bab5e10a23adbabf6cf5d2e1170a41eadd40c12a
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: demo-0-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: the cluster has one instance
    observedGeneration: 1
    reason: NoReplicas
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: there are no writes, so the backlog covers a disconnection of any length
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:47:05Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: clients need a password; Secret demo-0-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: the cluster has one instance, so there is nothing to compare
    observedGeneration: 1
    reason: SingleInstance
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: 1 of 1 instances are ready, and demo-0-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:47:07Z"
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
    completedAt: "2027-01-09T02:47:07.057098Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:47:06.047922Z"
    steps:
      committedMillis: 360
      electedMillis: 0
      fencedMillis: 360
      leaseEndedMillis: 360
      promotedMillis: 760
      routedMillis: 1009
    to: demo-0-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: fdb63b37543967350e98c3fefcd677ec8eb1b4da
    name: demo-0-1
    node: simulated-3
    offset: 0
    replicationID: 3d52b1a934d0344c9559242900fa68e6178034e6
    role: Primary
    state: Ready
    window: unlimited
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: bab5e10a23adbabf6cf5d2e1170a41eadd40c12a
  previousValidThrough: 0
  primary: demo-0-1
  primaryBootID: 64d6368c279f6eaa38e95da22a2e5edac4603a43
  primaryInstanceID: fdb63b37543967350e98c3fefcd677ec8eb1b4da
  readyInstances: 1
  replicationID: 3d52b1a934d0344c9559242900fa68e6178034e6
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
  creationTimestamp: "2027-01-09T02:47:01Z"
  finalizers:
  - lockstep.dev/slots
  generation: 1
  labels:
    lockstep.dev/shard-set: demo
  name: demo-1
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 5414fbbd-9627-4049-a90a-603b5beb4e0c
  uid: bef7ba6f-d44e-496a-9a74-298663b6c185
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
  - id: 1d8ef1c98d92907fe75936b46f54741f5b459867
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: demo-1-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: the cluster has one instance
    observedGeneration: 1
    reason: NoReplicas
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: the backlog (64Mi) covers 872h of writes at 21 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:47:05Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: clients need a password; Secret demo-1-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:47:04Z"
    message: the cluster has one instance, so there is nothing to compare
    observedGeneration: 1
    reason: SingleInstance
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: 1 of 1 instances are ready, and demo-1-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:47:07Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 6s
  diskWindowBytes: 126
  epoch: 1
  instances: 1
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:47:07.101371Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:47:06.133850Z"
    steps:
      committedMillis: 247
      electedMillis: 0
      fencedMillis: 247
      leaseEndedMillis: 247
      promotedMillis: 967
      routedMillis: 569
    to: demo-1-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: aa034a8d8a35d540951edafc73529e61264e2bda
    name: demo-1-1
    node: simulated-1
    offset: 126
    replicationID: 63eadfbd0c8278688e0a14dd73dae60dad9e95f7
    role: Primary
    state: Ready
    window: 872h
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: 1d8ef1c98d92907fe75936b46f54741f5b459867
  previousValidThrough: 0
  primary: demo-1-1
  primaryBootID: 8f911c29f205ce5fd3113d27fad0bffcba8d175e
  primaryInstanceID: aa034a8d8a35d540951edafc73529e61264e2bda
  readyInstances: 1
  replicationID: 63eadfbd0c8278688e0a14dd73dae60dad9e95f7
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo-1
  slotFloor: 10
  version: dev
  voters:
  - demo-1-1
  window: 872h
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby0wLXJ3LnNldC1jNDFiNjA4Mi5zdmM=
  password: WUlXM1I3TUlDTDVCRFJHSTZRNkdQQTNYVFc=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OllJVzNSN01JQ0w1QkRSR0k2UTZHUEEzWFRXQGRlbW8tMC1ydy5zZXQtYzQxYjYwODIuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:02Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-app
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 179096c3-0133-4e35-b012-01fd1070bc40
  uid: c7b2f7d1-b08b-49b5-9830-b7c57f1c46fb
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRUUhralVWdHFSR1l3N0FjMUwrZlJtekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBd1doY05NemN3TVRBMk1ESTBOekF3V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUUJsamYwbEIydmdzUU9MTTBYMTZIaFBIK0I4RFI0cGgzTzF0dzVEbEhSMUNOVApVNjJ3ZFNGSUZUcHdOa0h5NUN0QnF5Q0FkazE1bWpSaks3TExNWmpGbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVS1JxL3JORENsRzc5VEtBdllnT20KZFgwZXdhOHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSWJkZ3o2NEMwME9sUUFucmpTS2R0L2E4ajlGb3pNago3cmVVOFZnNVJja3FBaUJrN3F2bUpZajVzbXgzVnN6eGxUUWhSTDNheElqcVVrRDhpRU81QVhqc1lnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRUUhralVWdHFSR1l3N0FjMUwrZlJtekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBd1doY05NemN3TVRBMk1ESTBOekF3V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUUJsamYwbEIydmdzUU9MTTBYMTZIaFBIK0I4RFI0cGgzTzF0dzVEbEhSMUNOVApVNjJ3ZFNGSUZUcHdOa0h5NUN0QnF5Q0FkazE1bWpSaks3TExNWmpGbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVS1JxL3JORENsRzc5VEtBdllnT20KZFgwZXdhOHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSWJkZ3o2NEMwME9sUUFucmpTS2R0L2E4ajlGb3pNago3cmVVOFZnNVJja3FBaUJrN3F2bUpZajVzbXgzVnN6eGxUUWhSTDNheElqcVVrRDhpRU81QVhqc1lnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0JVL1lvWXg4OW9RVklQZ3gKTEViQVFSNlNMaDJlUCtSTTJpOFRJZVQwNVNtaFJBTkNBQVFCbGpmMGxCMnZnc1FPTE0wWDE2SGhQSCtCOERSNApwaDNPMXR3NURsSFIxQ05UVTYyd2RTRklGVHB3TmtIeTVDdEJxeUNBZGsxNW1qUmpLN0xMTVpqRgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:01Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-ca
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 179096c3-0133-4e35-b012-01fd1070bc40
  uid: 902056ff-f057-4c6b-abd2-c3262ed24c60
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiNTQ5MDg1YTk1MGVlOWRkMWI4ZmE1MjMzYTI0MTAyNDU0ZjQ0MzkyZjM0ODUyYzQxYTZiZGFjZjQzNDFlMDAwNiJ9XX0=
  replication-password: WUdPTVBEVTZWU0hNUjNIVFBXWVlQWEJUSzY=
  shard-password: VlpUQVVONENUNkJBWUJISDdKRFJGWUk0QzY=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:02Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-credentials
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 179096c3-0133-4e35-b012-01fd1070bc40
  uid: 1cde4495-372a-4924-8eb9-8452420733c9
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRUUhralVWdHFSR1l3N0FjMUwrZlJtekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBd1doY05NemN3TVRBMk1ESTBOekF3V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUUJsamYwbEIydmdzUU9MTTBYMTZIaFBIK0I4RFI0cGgzTzF0dzVEbEhSMUNOVApVNjJ3ZFNGSUZUcHdOa0h5NUN0QnF5Q0FkazE1bWpSaks3TExNWmpGbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVS1JxL3JORENsRzc5VEtBdllnT20KZFgwZXdhOHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSWJkZ3o2NEMwME9sUUFucmpTS2R0L2E4ajlGb3pNago3cmVVOFZnNVJja3FBaUJrN3F2bUpZajVzbXgzVnN6eGxUUWhSTDNheElqcVVrRDhpRU81QVhqc1lnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtakNDQVQrZ0F3SUJBZ0lRS0NXcy8zZG44dlNDSzUrN1BIVjE4REFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBeFdoY05NamN3TkRBNU1ESTBOekF4V2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCQllWV1BTUjM1UjkrZzVDd3FMdzMxVzQKUlNDcUZWdFcvTC9RMXhaT09ieXRkOHZjZWMxcDNlYlRnY3pmeVo4a3pLejdCeFZ3T0pnRUFxU1Q0MVNvWnM2agpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZDa2F2NnpRd3BSdS9VeWdMMklEcG5WOUhzR3ZNQW9HQ0NxR1NNNDkKQkFNQ0Ewa0FNRVlDSVFDWnlQUk82S0xjeFhGVDcva0xaS09IdjVMa2NZUHhWK2lhSS9kQUJBNFNZd0loQUloTgphY3lON3YrczJoQ21uV0N5UHJKajZrbDJ1ZVFnWFN1WjJFS0o4Zk9CCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2NIdWtqSExRRnh3djRKVnAKeW53bzNCMmo2VVc3YXByZVdHZnZtYndleVdDaFJBTkNBQVFXRlZqMGtkK1VmZm9PUXNLaThOOVZ1RVVncWhWYgpWdnkvME5jV1RqbThyWGZMM0huTmFkM20wNEhNMzhtZkpNeXMrd2NWY0RpWUJBS2trK05VcUdiTwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:02Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-operator-tls
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 179096c3-0133-4e35-b012-01fd1070bc40
  uid: 7aff2bab-460e-495b-a1a5-c52760dd4ff9
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRUUhralVWdHFSR1l3N0FjMUwrZlJtekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBd1doY05NemN3TVRBMk1ESTBOekF3V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUUJsamYwbEIydmdzUU9MTTBYMTZIaFBIK0I4RFI0cGgzTzF0dzVEbEhSMUNOVApVNjJ3ZFNGSUZUcHdOa0h5NUN0QnF5Q0FkazE1bWpSaks3TExNWmpGbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVS1JxL3JORENsRzc5VEtBdllnT20KZFgwZXdhOHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSWJkZ3o2NEMwME9sUUFucmpTS2R0L2E4ajlGb3pNago3cmVVOFZnNVJja3FBaUJrN3F2bUpZajVzbXgzVnN6eGxUUWhSTDNheElqcVVrRDhpRU81QVhqc1lnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIxRENDQVhtZ0F3SUJBZ0lRSURGa0pQOFJUS2JOZXpaenJQUm5LakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBeFdoY05NamN3TkRBNU1ESTBOekF4V2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVRlc0I1RWRrQlpZdFhFamNtKzZDRkUKcFlXaUJXa3Z4bTNaeklqYVFRa045R3pza2U2RU0yS20wNnZiLy9hci9PVTNIVlp2TFpUN21MSTRqelZnTU1odQpvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGQ2thdjZ6UXdwUnUvVXlnTDJJRHBuVjlIc0d2TURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxUQXVjMlYwTFdNME1XSTJNRGd5TG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSkFEQkdBaUVBeTBWZzB4d21SZ2dpdGZYcytybDAwWmVvZTJ2ek8vRzJhTklLClpMM1ZkaWNDSVFEOHhtclRPZkhBOFY1MVI3ZitvekZTRUE0Y1RaT0FUVURvcjB1c1VkdnFFdz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1BORzRuZWhBZkpFVHhERVQKOTEwMHczTUJoWDBNM21kdmM4V0Q1TExvdDNHaFJBTkNBQVRlc0I1RWRrQlpZdFhFamNtKzZDRkVwWVdpQldrdgp4bTNaeklqYVFRa045R3pza2U2RU0yS20wNnZiLy9hci9PVTNIVlp2TFpUN21MSTRqelZnTU1odQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:01Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-0
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
  name: demo-0-server-tls
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-0
    uid: 179096c3-0133-4e35-b012-01fd1070bc40
  uid: 015fad08-7c0f-4202-bbad-182ffe2deb6b
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby0xLXJ3LnNldC1jNDFiNjA4Mi5zdmM=
  password: WUlXM1I3TUlDTDVCRFJHSTZRNkdQQTNYVFc=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OllJVzNSN01JQ0w1QkRSR0k2UTZHUEEzWFRXQGRlbW8tMS1ydy5zZXQtYzQxYjYwODIuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:02Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-app
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: bef7ba6f-d44e-496a-9a74-298663b6c185
  uid: a511ff00-eeaf-4892-ba7d-cff302351871
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRUUhralVWdHFSR1l3N0FjMUwrZlJtekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBd1doY05NemN3TVRBMk1ESTBOekF3V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUUJsamYwbEIydmdzUU9MTTBYMTZIaFBIK0I4RFI0cGgzTzF0dzVEbEhSMUNOVApVNjJ3ZFNGSUZUcHdOa0h5NUN0QnF5Q0FkazE1bWpSaks3TExNWmpGbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVS1JxL3JORENsRzc5VEtBdllnT20KZFgwZXdhOHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSWJkZ3o2NEMwME9sUUFucmpTS2R0L2E4ajlGb3pNago3cmVVOFZnNVJja3FBaUJrN3F2bUpZajVzbXgzVnN6eGxUUWhSTDNheElqcVVrRDhpRU81QVhqc1lnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRUUhralVWdHFSR1l3N0FjMUwrZlJtekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBd1doY05NemN3TVRBMk1ESTBOekF3V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUUJsamYwbEIydmdzUU9MTTBYMTZIaFBIK0I4RFI0cGgzTzF0dzVEbEhSMUNOVApVNjJ3ZFNGSUZUcHdOa0h5NUN0QnF5Q0FkazE1bWpSaks3TExNWmpGbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVS1JxL3JORENsRzc5VEtBdllnT20KZFgwZXdhOHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSWJkZ3o2NEMwME9sUUFucmpTS2R0L2E4ajlGb3pNago3cmVVOFZnNVJja3FBaUJrN3F2bUpZajVzbXgzVnN6eGxUUWhSTDNheElqcVVrRDhpRU81QVhqc1lnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0JVL1lvWXg4OW9RVklQZ3gKTEViQVFSNlNMaDJlUCtSTTJpOFRJZVQwNVNtaFJBTkNBQVFCbGpmMGxCMnZnc1FPTE0wWDE2SGhQSCtCOERSNApwaDNPMXR3NURsSFIxQ05UVTYyd2RTRklGVHB3TmtIeTVDdEJxeUNBZGsxNW1qUmpLN0xMTVpqRgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:02Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-ca
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: bef7ba6f-d44e-496a-9a74-298663b6c185
  uid: dd7294ee-f19d-46e5-9408-2b594ab25490
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiNTQ5MDg1YTk1MGVlOWRkMWI4ZmE1MjMzYTI0MTAyNDU0ZjQ0MzkyZjM0ODUyYzQxYTZiZGFjZjQzNDFlMDAwNiJ9XX0=
  replication-password: SlpYNDVMSDNPRjc2MlAzU0VWUkJRM1ozNVY=
  shard-password: VlpUQVVONENUNkJBWUJISDdKRFJGWUk0QzY=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:02Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-credentials
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: bef7ba6f-d44e-496a-9a74-298663b6c185
  uid: 9b2e79a2-ed7d-4dfa-bf89-0a27647deb07
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRUUhralVWdHFSR1l3N0FjMUwrZlJtekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBd1doY05NemN3TVRBMk1ESTBOekF3V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUUJsamYwbEIydmdzUU9MTTBYMTZIaFBIK0I4RFI0cGgzTzF0dzVEbEhSMUNOVApVNjJ3ZFNGSUZUcHdOa0h5NUN0QnF5Q0FkazE1bWpSaks3TExNWmpGbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVS1JxL3JORENsRzc5VEtBdllnT20KZFgwZXdhOHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSWJkZ3o2NEMwME9sUUFucmpTS2R0L2E4ajlGb3pNago3cmVVOFZnNVJja3FBaUJrN3F2bUpZajVzbXgzVnN6eGxUUWhSTDNheElqcVVrRDhpRU81QVhqc1lnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtRENDQVQrZ0F3SUJBZ0lRRnZnTzdUYjFkMllhekR4R3pxL21WekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBeFdoY05NamN3TkRBNU1ESTBOekF4V2pBVE1SRXdEd1lEVlFRREV3aHZjR1Z5CllYUnZjakJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCRDViNkxGMklrSUtFVndlU0tUWTFSTGYKVHRlTm9LZ3V0Tkk1bEk4WnhzUmUwRlFyd3VCQ0lORUMrenRXM2gzYnU0WndxbWVvR0FWdWw0S1Nib0Z5cEJpagpWakJVTUE0R0ExVWREd0VCL3dRRUF3SUhnREFUQmdOVkhTVUVEREFLQmdnckJnRUZCUWNEQWpBTUJnTlZIUk1CCkFmOEVBakFBTUI4R0ExVWRJd1FZTUJhQUZDa2F2NnpRd3BSdS9VeWdMMklEcG5WOUhzR3ZNQW9HQ0NxR1NNNDkKQkFNQ0EwY0FNRVFDSUh0VDVBMUtsMFFJN2VhUVdrSTNHM2RVT0dSVlI0MTQrSjlGKzgvSGFWRFBBaUI0bisrbgp4eDVZczR1YWpwOUpaR0MrQkxxcWlqYUpBRmwxQWJZNHNjaHBjUT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3d4K05FeS9iaHIzK0hydWwKRkwwSUo0a3J2eWxDa1ZybFRMZks4LzJnNnJTaFJBTkNBQVErVytpeGRpSkNDaEZjSGtpazJOVVMzMDdYamFDbwpMclRTT1pTUEdjYkVYdEJVSzhMZ1FpRFJBdnM3VnQ0ZDI3dUdjS3BucUJnRmJwZUNrbTZCY3FRWQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:02Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-operator-tls
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: bef7ba6f-d44e-496a-9a74-298663b6c185
  uid: 99f6e3cc-30bf-4cb2-931b-4ae4c2b720ea
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRUUhralVWdHFSR1l3N0FjMUwrZlJtekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBd1doY05NemN3TVRBMk1ESTBOekF3V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUUJsamYwbEIydmdzUU9MTTBYMTZIaFBIK0I4RFI0cGgzTzF0dzVEbEhSMUNOVApVNjJ3ZFNGSUZUcHdOa0h5NUN0QnF5Q0FkazE1bWpSaks3TExNWmpGbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVS1JxL3JORENsRzc5VEtBdllnT20KZFgwZXdhOHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSWJkZ3o2NEMwME9sUUFucmpTS2R0L2E4ajlGb3pNago3cmVVOFZnNVJja3FBaUJrN3F2bUpZajVzbXgzVnN6eGxUUWhSTDNheElqcVVrRDhpRU81QVhqc1lnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIxRENDQVhtZ0F3SUJBZ0lRZGdsSXlhNFYxRjM0RVFSc1Y0QTlSakFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBeFdoY05NamN3TkRBNU1ESTBOekF4V2pBVU1SSXdFQVlEVlFRREV3bHBibk4wCllXNWpaWE13V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVJDRzRKNGVLSlJjQXVHYUcybjVCOTIKZDdwZFErUmN2ejBvOXI2OGhEY29wOTJTM040NDhOZTQvVlFiNEZuNG4yaytqeE5ZbzFCSlFDcDBnVDRNODlyegpvNEdPTUlHTE1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFUQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGQ2thdjZ6UXdwUnUvVXlnTDJJRHBuVjlIc0d2TURVR0ExVWQKRVFRdU1DeUNLbWx1YzNSaGJtTmxjeTVrWlcxdkxURXVjMlYwTFdNME1XSTJNRGd5TG14dlkydHpkR1Z3TG1SbApkakFLQmdncWhrak9QUVFEQWdOSkFEQkdBaUVBdURTcVd4QjQ2T1k2Tzk1UEVaWmQrK1VJSU8xVDZTd2VzS3o3ClFMNG1WVVVDSVFEQ3hhRHZPaTUvMTFZTVd3eWZsdUlFeGFWN0NlWTRjSk43VmZyVkxxZlo2UT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0tNMzl1QzNXaVAvMUtibEgKb1ZqZGx1Mm5lNGs2dUhNako5WXY1ek55a3V5aFJBTkNBQVJDRzRKNGVLSlJjQXVHYUcybjVCOTJkN3BkUStSYwp2ejBvOXI2OGhEY29wOTJTM040NDhOZTQvVlFiNEZuNG4yaytqeE5ZbzFCSlFDcDBnVDRNODlyegotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:02Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo-1
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
  name: demo-1-server-tls
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo-1
    uid: bef7ba6f-d44e-496a-9a74-298663b6c185
  uid: 2c6d41c4-3561-451c-982c-c7662081aae6
type: kubernetes.io/tls
---
apiVersion: v1
data:
  host: ZGVtby1ydy5zZXQtYzQxYjYwODIuc3Zj
  password: WUlXM1I3TUlDTDVCRFJHSTZRNkdQQTNYVFc=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OllJVzNSN01JQ0w1QkRSR0k2UTZHUEEzWFRXQGRlbW8tcncuc2V0LWM0MWI2MDgyLnN2Yzo2Mzc5
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:00Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-app
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 5414fbbd-9627-4049-a90a-603b5beb4e0c
  uid: 7272851d-efe5-41e5-9b38-ea27fdda94ae
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRUUhralVWdHFSR1l3N0FjMUwrZlJtekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBd1doY05NemN3TVRBMk1ESTBOekF3V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUUJsamYwbEIydmdzUU9MTTBYMTZIaFBIK0I4RFI0cGgzTzF0dzVEbEhSMUNOVApVNjJ3ZFNGSUZUcHdOa0h5NUN0QnF5Q0FkazE1bWpSaks3TExNWmpGbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVS1JxL3JORENsRzc5VEtBdllnT20KZFgwZXdhOHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSWJkZ3o2NEMwME9sUUFucmpTS2R0L2E4ajlGb3pNago3cmVVOFZnNVJja3FBaUJrN3F2bUpZajVzbXgzVnN6eGxUUWhSTDNheElqcVVrRDhpRU81QVhqc1lnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJwekNDQVUyZ0F3SUJBZ0lRUUhralVWdHFSR1l3N0FjMUwrZlJtekFLQmdncWhrak9QUVFEQWpBeU1UQXcKTGdZRFZRUURFeWRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4dwpIaGNOTWpjd01UQTVNREUwTnpBd1doY05NemN3TVRBMk1ESTBOekF3V2pBeU1UQXdMZ1lEVlFRREV5ZE1iMk5yCmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2MyVjBMV00wTVdJMk1EZ3lMMlJsYlc4d1dUQVRCZ2NxaGtqT1BRSUIKQmdncWhrak9QUU1CQndOQ0FBUUJsamYwbEIydmdzUU9MTTBYMTZIaFBIK0I4RFI0cGgzTzF0dzVEbEhSMUNOVApVNjJ3ZFNGSUZUcHdOa0h5NUN0QnF5Q0FkazE1bWpSaks3TExNWmpGbzBVd1F6QU9CZ05WSFE4QkFmOEVCQU1DCkFvUXdFZ1lEVlIwVEFRSC9CQWd3QmdFQi93SUJBREFkQmdOVkhRNEVGZ1FVS1JxL3JORENsRzc5VEtBdllnT20KZFgwZXdhOHdDZ1lJS29aSXpqMEVBd0lEU0FBd1JRSWhBSWJkZ3o2NEMwME9sUUFucmpTS2R0L2E4ajlGb3pNago3cmVVOFZnNVJja3FBaUJrN3F2bUpZajVzbXgzVnN6eGxUUWhSTDNheElqcVVrRDhpRU81QVhqc1lnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0JVL1lvWXg4OW9RVklQZ3gKTEViQVFSNlNMaDJlUCtSTTJpOFRJZVQwNVNtaFJBTkNBQVFCbGpmMGxCMnZnc1FPTE0wWDE2SGhQSCtCOERSNApwaDNPMXR3NURsSFIxQ05UVTYyd2RTRklGVHB3TmtIeTVDdEJxeUNBZGsxNW1qUmpLN0xMTVpqRgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:00Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-ca
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 5414fbbd-9627-4049-a90a-603b5beb4e0c
  uid: e0d4330a-5d4e-499b-8449-b5d179108160
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: ""
  passwords.json: ""
  shard-password: VlpUQVVONENUNkJBWUJISDdKRFJGWUk0QzY=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:00Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: ""
    lockstep.dev/shard-set: demo
  name: demo-credentials
  namespace: set-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepShardSet
    name: demo
    uid: 5414fbbd-9627-4049-a90a-603b5beb4e0c
  uid: c9673174-36a7-461b-8f7c-b3feaeab4fe7
type: Opaque
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 179096c3-0133-4e35-b012-01fd1070bc40
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:47:04Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-0
    lockstep.dev/instance: demo-0-1
    lockstep.dev/shard-set: demo
  name: demo-0-1-data
  namespace: set-c41b6082
  uid: 6df505f1-24bb-49c4-b08e-128b9df53c4c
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
    lockstep.dev/made-for: bef7ba6f-d44e-496a-9a74-298663b6c185
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:47:04Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo-1
    lockstep.dev/instance: demo-1-1
    lockstep.dev/shard-set: demo
  name: demo-1-1-data
  namespace: set-c41b6082
  uid: 8acdd0b9-c9c4-4a3f-a93d-45a3f791f229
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
