apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  generation: 1
  name: demo
  namespace: reschedule-d3c02946
  uid: cd59b694-14d7-49f2-9196-02ec5805a4c1
spec:
  autoscaling:
    maxMemoryLimit: 1Gi
  durability:
    mode: Async
  failover:
    automatic: true
    busyTimeout: 30s
    detectionTimeout: 1s
    leaseDuration: 1.2s
  imagePullPolicy: IfNotPresent
  instances: 3
  monitoring:
    scrapeAnnotations: true
  passwordOverlap: 1h
  replication:
    backlog:
      minWindow: 60s
    maxConcurrentFullResyncs: 1
  resources:
    limits:
      memory: 256Mi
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
  - id: cb2c5c356af37ed0c84ebb07d3edc89610f90281
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: demo-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: 2 of 2 replicas are connected to demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:48:27Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: the backlog (16Mi) covers 1h52m of writes at 2.4Ki/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:48:28Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:48:27Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:48:27Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:48:27Z"
    message: clients need a password; Secret demo-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:48:27Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:48:27Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:48:27Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:48:27Z"
    message: maxmemory keeps the servers below the memory limit of 256Mi
    observedGeneration: 1
    reason: WithinLimit
    status: "True"
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:48:27Z"
    message: 'no check has ended yet; to check now: kubectl lockstep verify -n reschedule-d3c02946
      demo'
    observedGeneration: 1
    reason: NotChecked
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: 3 of 3 instances are ready, and demo-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:48:29Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  - lastTransitionTime: "2027-01-09T02:48:27Z"
    message: the memory limit grows to 384Mi; the ceiling is 1Gi
    observedGeneration: 1
    reason: Growing
    status: "True"
    type: CanGrow
  diskWindow: 3s
  diskWindowBytes: 7753
  epoch: 1
  instances: 3
  lagBytes: 1990
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:48:28.162697Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:48:27.999048Z"
    steps:
      committedMillis: 70
      electedMillis: 0
      fencedMillis: 64
      leaseEndedMillis: 70
      promotedMillis: 163
      routedMillis: 139
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: d7dceda077bb1d633e0b4dd07b852ceee1094ae2
    name: demo-1
    node: simulated-3
    offset: 7753
    replicationID: b3976d577e3a817a9e086b93da0f1d11220988e2
    role: Primary
    state: Ready
    window: 1h52m
  - epoch: 1
    instanceID: 9b7e1be6489fba857c8866cca59790cfb3ee3a4c
    lagBytes: 1990
    name: demo-2
    node: simulated-1
    offset: 5763
    replicationID: b3976d577e3a817a9e086b93da0f1d11220988e2
    role: Replica
    state: Ready
    window: 2h13m
  - epoch: 1
    instanceID: 3de22cc600877d3d678a11647d2607a394b6c258
    lagBytes: 1169
    name: demo-3
    node: simulated-2
    offset: 6584
    replicationID: b3976d577e3a817a9e086b93da0f1d11220988e2
    role: Replica
    state: Ready
    window: 1h56m
  memory:
    limitBytes: 268435456
    maxBytes: 115605504
    usage: 97Mi/110.2Mi
    usedBytes: 101714748
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: cb2c5c356af37ed0c84ebb07d3edc89610f90281
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: d3c2890c6bd990683ec8740c90918e00ac680eb3
  primaryInstanceID: d7dceda077bb1d633e0b4dd07b852ceee1094ae2
  readyInstances: 3
  replicationID: b3976d577e3a817a9e086b93da0f1d11220988e2
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  size:
    outage:
      instance: demo-2
      reason: Reschedule
      since: "2027-01-09T02:48:31Z"
    reachedBytes: 268435456
    targetBytes: 402653184
  version: dev
  voters:
  - demo-1
  - demo-2
  - demo-3
  window: 1h52m
  windowBytes: 16777216
---
apiVersion: v1
data:
  host: ZGVtby1ydy5yZXNjaGVkdWxlLWQzYzAyOTQ2LnN2Yw==
  password: T1oyVFpLS0k2QklORDVHSE5DN1VBR0szVlQ=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0Ok9aMlRaS0tJNkJJTkQ1R0hOQzdVQUdLM1ZUQGRlbW8tcncucmVzY2hlZHVsZS1kM2MwMjk0Ni5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: reschedule-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: cd59b694-14d7-49f2-9196-02ec5805a4c1
  uid: 9364b606-f959-4fd6-8b1b-686b39acd4b9
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0RENDQVZ1Z0F3SUJBZ0lRSVpPakNwcHBGejY5RXoybXZ6WUNIakFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2NtVnpZMmhsWkhWc1pTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TmxvWERUTTNNREV3TmpBeU5EZ3lObG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUhKbGMyTm9aV1IxYkdVdFpETmpNREk1TkRZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkVvTjQ0ZG9YTyszcmpIRjVycFJwckljKzkrMApqOE82aVlQRTZiL1J4V3pqNDQ2aWh6dnRLTTZiZGVsSmMzZUE0cWVUU3RHSWtTT2haamJxTVpwazdIR2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUk0KV2FDQktnWFRKbGFrak53eW4xd2pQTXppd1RBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlCRlE2cHgwN09Lb3o5SQp3b1ZkWnFxTko4bjBEN0M5ZnRPTk8zdjFORTFydHdJZ1BQaFk2aHVBWmd3aitHVHhxQ1NmTXNvOTlXb05oZGg4Cmg1Q3NmaHN0eGdvPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0RENDQVZ1Z0F3SUJBZ0lRSVpPakNwcHBGejY5RXoybXZ6WUNIakFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2NtVnpZMmhsWkhWc1pTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TmxvWERUTTNNREV3TmpBeU5EZ3lObG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUhKbGMyTm9aV1IxYkdVdFpETmpNREk1TkRZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkVvTjQ0ZG9YTyszcmpIRjVycFJwckljKzkrMApqOE82aVlQRTZiL1J4V3pqNDQ2aWh6dnRLTTZiZGVsSmMzZUE0cWVUU3RHSWtTT2haamJxTVpwazdIR2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUk0KV2FDQktnWFRKbGFrak53eW4xd2pQTXppd1RBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlCRlE2cHgwN09Lb3o5SQp3b1ZkWnFxTko4bjBEN0M5ZnRPTk8zdjFORTFydHdJZ1BQaFk2aHVBWmd3aitHVHhxQ1NmTXNvOTlXb05oZGg4Cmg1Q3NmaHN0eGdvPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1p3aEtndFByalgwTTF4bmgKZVYzdWhUcGZ3REdsNUgzYVFVVkdadXpRTUNlaFJBTkNBQVJLRGVPSGFGenZ0NjR4eGVhNlVhYXlIUHZmdEkvRAp1b21EeE9tLzBjVnM0K09Pb29jNzdTak9tM1hwU1hOM2dPS25rMHJSaUpFam9XWTI2akdhWk94eAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: reschedule-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: cd59b694-14d7-49f2-9196-02ec5805a4c1
  uid: 153c43c9-6ff7-4f83-9436-12a9be21bdc1
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiMWJhMmRlMTdiZDRmNWUwZTBlMGZlNDAyYWY1OWI4ZDcyZDg0ZmZkNTc1OGMzNmE0ODkwYjExNjNiNDY0ZTE5ZCJ9XX0=
  replication-password: WlFWQVlDWTc2WkNKSVdKUTVZQjU3V0E1R04=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: reschedule-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: cd59b694-14d7-49f2-9196-02ec5805a4c1
  uid: 1864dcc5-c388-4adf-af51-0cb4078fdfb5
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0RENDQVZ1Z0F3SUJBZ0lRSVpPakNwcHBGejY5RXoybXZ6WUNIakFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2NtVnpZMmhsWkhWc1pTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TmxvWERUTTNNREV3TmpBeU5EZ3lObG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUhKbGMyTm9aV1IxYkdVdFpETmpNREk1TkRZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkVvTjQ0ZG9YTyszcmpIRjVycFJwckljKzkrMApqOE82aVlQRTZiL1J4V3pqNDQ2aWh6dnRLTTZiZGVsSmMzZUE0cWVUU3RHSWtTT2haamJxTVpwazdIR2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUk0KV2FDQktnWFRKbGFrak53eW4xd2pQTXppd1RBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlCRlE2cHgwN09Lb3o5SQp3b1ZkWnFxTko4bjBEN0M5ZnRPTk8zdjFORTFydHdJZ1BQaFk2aHVBWmd3aitHVHhxQ1NmTXNvOTlXb05oZGg4Cmg1Q3NmaHN0eGdvPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJuekNDQVVhZ0F3SUJBZ0lRTW9XenFzNlRCLzBYcEw5Wjhra3VQVEFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2NtVnpZMmhsWkhWc1pTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TmxvWERUSTNNRFF3T1RBeU5EZ3lObG93RXpFUk1BOEdBMVVFCkF4TUliM0JsY21GMGIzSXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUXZQVzUxMlZ3V1djaWoKSzUyZ3VWaDlQY1FhTXBtdEZrUGUxTjVodlU5TmRZcnNXOHlVZUhWWG9hR0Z4NURFb2pKYUFPQWN0d3VmT0lRUwp0TVVJcWY3RW8xWXdWREFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0l3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JSTVdhQ0JLZ1hUSmxha2pOd3luMXdqUE16aXdUQUsKQmdncWhrak9QUVFEQWdOSEFEQkVBaUFWMU0wTEhjQVVYWjc5V2d6elRiMVVNa2podm1xWVVEb3JJRmo2Um41RwpvQUlnYXovY1NBNlhhZlZXTkdXTStUMWV0M2xhSlJ0Vkx5cVJBeFB2QUtibXJIMD0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1hXUnJJdGlXM3JlVHhVaDYKbFRPNVErU0w3OEliV0NibmRGOGd6U2ZQaHRhaFJBTkNBQVF2UFc1MTJWd1dXY2lqSzUyZ3VWaDlQY1FhTXBtdApGa1BlMU41aHZVOU5kWXJzVzh5VWVIVlhvYUdGeDVERW9qSmFBT0FjdHd1Zk9JUVN0TVVJcWY3RQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: reschedule-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: cd59b694-14d7-49f2-9196-02ec5805a4c1
  uid: 7525026f-6738-49a7-bf07-7adfbd303771
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0RENDQVZ1Z0F3SUJBZ0lRSVpPakNwcHBGejY5RXoybXZ6WUNIakFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2NtVnpZMmhsWkhWc1pTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TmxvWERUTTNNREV3TmpBeU5EZ3lObG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUhKbGMyTm9aV1IxYkdVdFpETmpNREk1TkRZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkVvTjQ0ZG9YTyszcmpIRjVycFJwckljKzkrMApqOE82aVlQRTZiL1J4V3pqNDQ2aWh6dnRLTTZiZGVsSmMzZUE0cWVUU3RHSWtTT2haamJxTVpwazdIR2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUk0KV2FDQktnWFRKbGFrak53eW4xd2pQTXppd1RBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlCRlE2cHgwN09Lb3o5SQp3b1ZkWnFxTko4bjBEN0M5ZnRPTk8zdjFORTFydHdJZ1BQaFk2aHVBWmd3aitHVHhxQ1NmTXNvOTlXb05oZGg4Cmg1Q3NmaHN0eGdvPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIzakNDQVlXZ0F3SUJBZ0lRYmNTZmJPOFFkMC9nV0NIbHVFUlo5akFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ2NtVnpZMmhsWkhWc1pTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TmxvWERUSTNNRFF3T1RBeU5EZ3lObG93RkRFU01CQUdBMVVFCkF4TUphVzV6ZEdGdVkyVnpNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBEQVFjRFFnQUV6YmZTZms4RXIza2YKRWNVamxEeStINWNtYUsrMXhCQnhTNTU5YzFETGttcFV6TzJKanNzcUx6VkRhaFVnajVJQ3FoMmZYOEU0d2cxZAo0OTZZK3k2SXU2T0JrekNCa0RBT0JnTlZIUThCQWY4RUJBTUNCNEF3RXdZRFZSMGxCQXd3Q2dZSUt3WUJCUVVICkF3RXdEQVlEVlIwVEFRSC9CQUl3QURBZkJnTlZIU01FR0RBV2dCUk1XYUNCS2dYVEpsYWtqTnd5bjF3alBNemkKd1RBNkJnTlZIUkVFTXpBeGdpOXBibk4wWVc1alpYTXVaR1Z0Ynk1eVpYTmphR1ZrZFd4bExXUXpZekF5T1RRMgpMbXh2WTJ0emRHVndMbVJsZGpBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlBM2E2emNkS3BlbG9CdlEyU0tYQXV5CmFiNy8wc1M5R2pGSHdwcnk4UmNnR3dJZ0J5Zi9OMUt6Sm9mOWRVVGRxNzEyb3hyUG0xOVk2NjQvR1NrM3F6b2IKcjNjPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1JtSjRLZCtPWVhqNWRNRDMKN2k3b0RzVkx3S2pZZ0NrSW5wSnZmbHEydUNDaFJBTkNBQVROdDlKK1R3U3ZlUjhSeFNPVVBMNGZseVpvcjdYRQpFSEZMbm4xelVNdVNhbFRNN1ltT3l5b3ZOVU5xRlNDUGtnS3FIWjlmd1RqQ0RWM2ozcGo3TG9pNwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:26Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: reschedule-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: cd59b694-14d7-49f2-9196-02ec5805a4c1
  uid: db1cd19c-cece-450e-a986-c0576e82ee4e
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: cd59b694-14d7-49f2-9196-02ec5805a4c1
    lockstep.dev/memory-limit: 256Mi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:27Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: reschedule-d3c02946
  uid: de6505c8-84f1-4ff8-bda3-95c261c5e3ce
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
    lockstep.dev/made-for: cd59b694-14d7-49f2-9196-02ec5805a4c1
    lockstep.dev/memory-limit: 256Mi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:27Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: reschedule-d3c02946
  uid: 5171cf81-a4de-4753-9b44-1679d061e37c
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
    lockstep.dev/made-for: cd59b694-14d7-49f2-9196-02ec5805a4c1
    lockstep.dev/memory-limit: 256Mi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:27Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-3
  name: demo-3-data
  namespace: reschedule-d3c02946
  uid: 63cfa44a-6390-481b-80f1-7a6390ca5b52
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
