apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  generation: 1
  name: demo
  namespace: cluster-104309af
  uid: 7cf9f8a3-a21e-4a06-98ce-fc9954318816
spec:
  durability:
    mode: Async
  failover:
    automatic: true
    busyTimeout: 30s
    detectionTimeout: 1s
    leaseDuration: 1.2s
  imagePullPolicy: IfNotPresent
  instances: 2
  monitoring:
    scrapeAnnotations: true
  passwordOverlap: 1h
  replication:
    backlog:
      minWindow: 60s
    maxConcurrentFullResyncs: 1
  resources:
    limits:
      memory: 1Gi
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
  - id: 89146b362bb1d6120968d727dcdd027ba0052d21
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:48:24Z"
    message: demo-1 takes writes in epoch 1
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:48:24Z"
    message: 1 of 1 replicas follow demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:48:23Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:48:25Z"
    message: 64Mi last 9h at 2Ki a second
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:48:24Z"
    message: no change of primary is under way
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:48:23Z"
    message: every pod is what the spec asks for
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:48:23Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:48:23Z"
    message: everybody needs a password; Secret demo-app has one for your programs
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:48:24Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:48:23Z"
    message: nothing waits for anybody's help
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:48:23Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:48:23Z"
    message: the servers keep below the memory limit of 1Gi
    observedGeneration: 1
    reason: WithinLimit
    status: "True"
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:48:24Z"
    message: 2 of 2 instances are ready, and demo-1 takes writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:48:24Z"
    message: the cluster is what the spec asks for
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 9h
  diskWindowBytes: 67108864
  epoch: 1
  instances: 2
  lagBytes: 2322
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:48:24.162684Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:48:23.983438Z"
    steps:
      committedMillis: 108
      electedMillis: 0
      fencedMillis: 108
      leaseEndedMillis: 108
      promotedMillis: 160
      routedMillis: 179
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: f3d5cee670d89d3dc3c29d9b68b6f092bbb29fc5
    name: demo-1
    node: simulated-3
    offset: 2356
    replicationID: 924aebee2ac164c910695bbf18ba57f90f38c73c
    role: Primary
    state: Ready
    window: 1h7m
  - epoch: 1
    instanceID: 821826d8ab504aa9349423af72c718a5a572c787
    lagBytes: 2322
    name: demo-2
    node: simulated-1
    offset: 34
    replicationID: 924aebee2ac164c910695bbf18ba57f90f38c73c
    role: Replica
    state: Ready
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: 89146b362bb1d6120968d727dcdd027ba0052d21
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: d298a0f6272e7dd9e17cdf4a8dcc3094c85e1888
  primaryInstanceID: f3d5cee670d89d3dc3c29d9b68b6f092bbb29fc5
  readyInstances: 2
  replicationID: 924aebee2ac164c910695bbf18ba57f90f38c73c
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: 1h7m
  windowBytes: 8388608
---
apiVersion: v1
data:
  host: ZGVtby1ydy5jbHVzdGVyLTEwNDMwOWFmLnN2Yw==
  password: NkhCWFlLUDI0TDZST0JQUjJZNUlVMkJSUFA=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OjZIQlhZS1AyNEw2Uk9CUFIyWTVJVTJCUlBQQGRlbW8tcncuY2x1c3Rlci0xMDQzMDlhZi5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:22Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: cluster-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 7cf9f8a3-a21e-4a06-98ce-fc9954318816
  uid: abcca369-bdb8-4a93-b7dd-4810a7cba668
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZXZ0F3SUJBZ0lRVG9VUWFORTRVMEtLbHVwMDM2d0s2ekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE1EUXpNRGxoWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3lNbG9YRFRNM01ERXdOakF5TkRneU1sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNVEEwTXpBNVlXWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJMK1BsSlFUOGYrbXFxL1dHMHE0YW1nbG1CcXgydXg3U2gweAoybHNmOVRqQ0RwTXNMbi9SWndOWi9nQ2U0VlVxcWtsMmxxMWVFYWpOVmpuQ3NuS1hXb1NqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJzdEJFWDhnaDcKRm8vWit1NlAybWcwb2szemd6QUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQWtLOURJYjh3K1dTcUlHaStYK0hyRQpaYlRWQ0ZSQ0ZsWiswMkxYM1kraXR3SWdSalptelVGN0FXbjJ4MldEN3dKYTM4T2ZsejA4dmY3V2ZhNzRGUWpkCmtEOD0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZXZ0F3SUJBZ0lRVG9VUWFORTRVMEtLbHVwMDM2d0s2ekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE1EUXpNRGxoWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3lNbG9YRFRNM01ERXdOakF5TkRneU1sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNVEEwTXpBNVlXWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJMK1BsSlFUOGYrbXFxL1dHMHE0YW1nbG1CcXgydXg3U2gweAoybHNmOVRqQ0RwTXNMbi9SWndOWi9nQ2U0VlVxcWtsMmxxMWVFYWpOVmpuQ3NuS1hXb1NqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJzdEJFWDhnaDcKRm8vWit1NlAybWcwb2szemd6QUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQWtLOURJYjh3K1dTcUlHaStYK0hyRQpaYlRWQ0ZSQ0ZsWiswMkxYM1kraXR3SWdSalptelVGN0FXbjJ4MldEN3dKYTM4T2ZsejA4dmY3V2ZhNzRGUWpkCmtEOD0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2RWK2JzL3Qrb0Q2bW1HUXoKaHpIQ3Vad3VHWXRzY09jYnhoc2RoL21KSFNDaFJBTkNBQVMvajVTVUUvSC9wcXF2MWh0S3VHcG9KWmdhc2RycwplMG9kTWRwYkgvVTR3ZzZUTEM1LzBXY0RXZjRBbnVGVktxcEpkcGF0WGhHb3pWWTV3ckp5bDFxRQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:22Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: cluster-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 7cf9f8a3-a21e-4a06-98ce-fc9954318816
  uid: 77abab37-408c-42cb-a37d-b2fff4e2530b
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiNTcyYzllMGNjYzQ2MzMxYzIzYjI5ZDg0MGE1NjYyYmZhYzkxNGEyM2FiMTFmODRhNTBmNmZmMGY0NWViMjI4YiJ9XX0=
  replication-password: UkFERVhNVlJITDNYQktZVVhSWU9ZM0tKRFg=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:22Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: cluster-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 7cf9f8a3-a21e-4a06-98ce-fc9954318816
  uid: 735ed093-e39a-4049-855b-56094d7f2297
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZXZ0F3SUJBZ0lRVG9VUWFORTRVMEtLbHVwMDM2d0s2ekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE1EUXpNRGxoWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3lNbG9YRFRNM01ERXdOakF5TkRneU1sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNVEEwTXpBNVlXWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJMK1BsSlFUOGYrbXFxL1dHMHE0YW1nbG1CcXgydXg3U2gweAoybHNmOVRqQ0RwTXNMbi9SWndOWi9nQ2U0VlVxcWtsMmxxMWVFYWpOVmpuQ3NuS1hXb1NqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJzdEJFWDhnaDcKRm8vWit1NlAybWcwb2szemd6QUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQWtLOURJYjh3K1dTcUlHaStYK0hyRQpaYlRWQ0ZSQ0ZsWiswMkxYM1kraXR3SWdSalptelVGN0FXbjJ4MldEN3dKYTM4T2ZsejA4dmY3V2ZhNzRGUWpkCmtEOD0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJuakNDQVVPZ0F3SUJBZ0lRRU5HeGVwOWNtV1c4K01oZk1QVlRJekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE1EUXpNRGxoWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3lNbG9YRFRJM01EUXdPVEF5TkRneU1sb3dFekVSTUE4R0ExVUVBeE1JCmIzQmxjbUYwYjNJd1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFTVUZGN0ZoeHJ6ZXVCRlZDMjEKWjdmVW5xazNabEh6OUZDdVNBUEYzVS9BM1NIOE5XLzdJcUN0MW1GR2VtZ1dSakRvTHhXOXhhdFJwSHh0YkhGMQpLeEFhbzFZd1ZEQU9CZ05WSFE4QkFmOEVCQU1DQjRBd0V3WURWUjBsQkF3d0NnWUlLd1lCQlFVSEF3SXdEQVlEClZSMFRBUUgvQkFJd0FEQWZCZ05WSFNNRUdEQVdnQlJzdEJFWDhnaDdGby9aK3U2UDJtZzBvazN6Z3pBS0JnZ3EKaGtqT1BRUURBZ05KQURCR0FpRUE3WXg5REJ3a3JVTU16dTBaV0hRWXR6bFpBb2hhc3N3aHFUbFlYaVFRL29zQwpJUUQvbGduRG1NQ29SNndCZXBKRUNNU3VKMk52Mm83a0xmNDZhcmsvazNqNHZRPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3M4VTU5UnVrVU5KTG1UYmkKZkZPNzZVZ0NKVXFiRG9zNGx6OUZLYlZKc0FDaFJBTkNBQVNVRkY3Rmh4cnpldUJGVkMyMVo3ZlVucWszWmxIego5RkN1U0FQRjNVL0EzU0g4TlcvN0lxQ3QxbUZHZW1nV1JqRG9MeFc5eGF0UnBIeHRiSEYxS3hBYQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:22Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: cluster-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 7cf9f8a3-a21e-4a06-98ce-fc9954318816
  uid: a4008a5e-fc32-4859-b213-ce671e64fc84
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZXZ0F3SUJBZ0lRVG9VUWFORTRVMEtLbHVwMDM2d0s2ekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE1EUXpNRGxoWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3lNbG9YRFRNM01ERXdOakF5TkRneU1sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNVEEwTXpBNVlXWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJMK1BsSlFUOGYrbXFxL1dHMHE0YW1nbG1CcXgydXg3U2gweAoybHNmOVRqQ0RwTXNMbi9SWndOWi9nQ2U0VlVxcWtsMmxxMWVFYWpOVmpuQ3NuS1hXb1NqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJzdEJFWDhnaDcKRm8vWit1NlAybWcwb2szemd6QUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQWtLOURJYjh3K1dTcUlHaStYK0hyRQpaYlRWQ0ZSQ0ZsWiswMkxYM1kraXR3SWdSalptelVGN0FXbjJ4MldEN3dKYTM4T2ZsejA4dmY3V2ZhNzRGUWpkCmtEOD0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIyakNDQVgrZ0F3SUJBZ0lRSmdUV25DVHFqSkFhZDl5MlFNVUl6ekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE1EUXpNRGxoWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3lNbG9YRFRJM01EUXdPVEF5TkRneU1sb3dGREVTTUJBR0ExVUVBeE1KCmFXNXpkR0Z1WTJWek1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRUJlNXZCMDJFUVhTWTFyaVYKaThaSmwveTRON0NsZU5ld05WcmpIMGhneXhaYXhvYm5aRk1ObUJEd0syNzc3QXB5T0hTcnNCK1RjVTlRcVVBUQpzZVg4aktPQmtEQ0JqVEFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0V3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JSc3RCRVg4Z2g3Rm8vWit1NlAybWcwb2szemd6QTMKQmdOVkhSRUVNREF1Z2l4cGJuTjBZVzVqWlhNdVpHVnRieTVqYkhWemRHVnlMVEV3TkRNd09XRm1MbXh2WTJ0egpkR1Z3TG1SbGRqQUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFqb0dETHBlQW5PSmRwTmFLV3FPNjFHWEphUDY3CmxjblZyTVlmTmJ2YitwY0NJUUNtNVhlK2d6Q01vNzd3ZHdTYm5zWWJGSHFOcU5RU1huUHQwbzlQRDdIeFpnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1VtbmN0N3pNeFR5NkloSjQKSCs0SmNsYVFTaGpHZ3dHZWdGU0NhUlRESTdxaFJBTkNBQVFGN204SFRZUkJkSmpXdUpXTHhrbVgvTGczc0tWNAoxN0ExV3VNZlNHRExGbHJHaHVka1V3MllFUEFyYnZ2c0NuSTRkS3V3SDVOeFQxQ3BRQkN4NWZ5TQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:22Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: cluster-104309af
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 7cf9f8a3-a21e-4a06-98ce-fc9954318816
  uid: f1926cbe-4df7-46bf-85d7-e23ee24b3c86
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 7cf9f8a3-a21e-4a06-98ce-fc9954318816
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:23Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: cluster-104309af
  uid: 61153225-a9f4-4edf-a14c-943d81ec442d
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 3Gi
  volumeMode: Filesystem
status:
  accessModes:
  - ReadWriteOnce
  capacity:
    storage: 3Gi
  phase: Bound
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 7cf9f8a3-a21e-4a06-98ce-fc9954318816
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:23Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: cluster-104309af
  uid: 86404dd4-4be5-4258-9a3c-ab3cd7a4f110
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 3Gi
  volumeMode: Filesystem
status:
  accessModes:
  - ReadWriteOnce
  capacity:
    storage: 3Gi
  phase: Bound
