apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  creationTimestamp: "2027-01-09T02:49:06Z"
  generation: 1
  name: demo
  namespace: cluster-20fbb563
  uid: 2926fe5c-c965-4459-9a14-61f939151047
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
  - id: b2da725b7b7067a4142e37a209bbc800e36c86dd
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:49:15Z"
    message: demo-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:49:16Z"
    message: 1 of 1 replicas are connected to demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:49:13Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:49:15Z"
    message: the backlog (64Mi) covers 161h of writes at 115 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:49:15Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:49:13Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:49:13Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:49:13Z"
    message: clients need a password; Secret demo-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:49:15Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:49:13Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:49:13Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:49:14Z"
    message: maxmemory keeps the servers below the memory limit of 1Gi
    observedGeneration: 1
    reason: WithinLimit
    status: "True"
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:49:13Z"
    message: 'no check has ended yet; to check now: kubectl lockstep verify -n cluster-20fbb563
      demo'
    observedGeneration: 1
    reason: NotChecked
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:49:16Z"
    message: 2 of 2 instances are ready, and demo-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:49:16Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 161h
  diskWindowBytes: 67108864
  epoch: 1
  instances: 2
  lagBytes: 0
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:49:15.644608Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:49:14.902622Z"
    steps:
      committedMillis: 464
      electedMillis: 0
      fencedMillis: 455
      leaseEndedMillis: 464
      promotedMillis: 727
      routedMillis: 741
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 38e8b3a459f4487dc917751917a4c0795d120484
    name: demo-1
    node: simulated-3
    offset: 11944
    replicationID: d855d32f5ea4a48ae9e03ed785d8644709f8a90d
    role: Primary
    state: Ready
    window: 20h
  - epoch: 1
    instanceID: 0e3d8e3fe7d2179a28499ee7b0b6e0b815303c1a
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 11944
    replicationID: d855d32f5ea4a48ae9e03ed785d8644709f8a90d
    role: Replica
    state: Ready
    window: 21h
  memory:
    limitBytes: 1073741824
    maxBytes: 740425728
    usage: 21.1Mi/706.1Mi
    usedBytes: 22079026
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: b2da725b7b7067a4142e37a209bbc800e36c86dd
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: 82308c33320e8b4ebb0950b5b35173df22beec62
  primaryInstanceID: 38e8b3a459f4487dc917751917a4c0795d120484
  readyInstances: 2
  replicationID: d855d32f5ea4a48ae9e03ed785d8644709f8a90d
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: 20h
  windowBytes: 8388608
---
apiVersion: v1
data:
  host: ZGVtby1ydy5jbHVzdGVyLTIwZmJiNTYzLnN2Yw==
  password: MkNET0lWTVVFN1BFQlVBM1pXSElYVFFJM1c=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OjJDRE9JVk1VRTdQRUJVQTNaV0hJWFRRSTNXQGRlbW8tcncuY2x1c3Rlci0yMGZiYjU2My5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:11Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: cluster-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 2926fe5c-c965-4459-9a14-61f939151047
  uid: 67f023bd-ea62-4d5d-8915-ceb7f3754113
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRQWFBaUp5Wkw0RG0xUFpSQ2NtMnYzakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweU1HWmlZalUyTXk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNRm9YRFRNM01ERXdOakF5TkRreE1Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNakJtWW1JMU5qTXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJMZFo0RzNZMVNJVjFQTE00ZmV4Q2R0cEg0ek5qZEU5UFdCUwpPYnFDVUpzWm9iZFhmc09CMTlBVFdESnJ2clFyb1pKWURhQUlGa1FHbk9pZXVvcmcyZUtqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlNFU241OXNuTUEKNG0zUDhKYllIU1Erc0g0enBqQUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFwQStKbHlFRnk1VXdQeHhuLzRBSwpNMU5PbVZXc0VLODhFbVIzYUFaR2Y3WUNJUURpNTRmQlVibnVONTRBdUJYZXdlNnBSWjkyZGUwS0JsUHNWUGV6CkZWOUFJQT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRQWFBaUp5Wkw0RG0xUFpSQ2NtMnYzakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweU1HWmlZalUyTXk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNRm9YRFRNM01ERXdOakF5TkRreE1Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNakJtWW1JMU5qTXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJMZFo0RzNZMVNJVjFQTE00ZmV4Q2R0cEg0ek5qZEU5UFdCUwpPYnFDVUpzWm9iZFhmc09CMTlBVFdESnJ2clFyb1pKWURhQUlGa1FHbk9pZXVvcmcyZUtqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlNFU241OXNuTUEKNG0zUDhKYllIU1Erc0g0enBqQUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFwQStKbHlFRnk1VXdQeHhuLzRBSwpNMU5PbVZXc0VLODhFbVIzYUFaR2Y3WUNJUURpNTRmQlVibnVONTRBdUJYZXdlNnBSWjkyZGUwS0JsUHNWUGV6CkZWOUFJQT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ05vOFQwZGhOUVNJOStyQ0EKNU91bTlQdlZXMnoxT0tJbmYzYlc5aGtLNG5PaFJBTkNBQVMzV2VCdDJOVWlGZFR5ek9IM3NRbmJhUitNelkzUgpQVDFnVWptNmdsQ2JHYUczVjM3RGdkZlFFMWd5YTc2MEs2R1NXQTJnQ0JaRUJwem9ucnFLNE5uaQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:11Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: cluster-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 2926fe5c-c965-4459-9a14-61f939151047
  uid: cd1e9a69-6157-4017-be4e-245a0b2e5e8c
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiYzA2NjM4YmRhY2E4ZDZhNzViM2IxNTdlYjQxMzY4OWYzNWIzYTY3MjliNGIzMDI2ZDg4OWRhNWMxMTkxNjI1NSJ9XX0=
  replication-password: RjZPRzdBMkhNUzJVS01TSldLUUJUSkVTT0Y=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:11Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: cluster-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 2926fe5c-c965-4459-9a14-61f939151047
  uid: d7a300af-6bb2-4f2e-9d3c-82eeea0286a3
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRQWFBaUp5Wkw0RG0xUFpSQ2NtMnYzakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweU1HWmlZalUyTXk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNRm9YRFRNM01ERXdOakF5TkRreE1Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNakJtWW1JMU5qTXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJMZFo0RzNZMVNJVjFQTE00ZmV4Q2R0cEg0ek5qZEU5UFdCUwpPYnFDVUpzWm9iZFhmc09CMTlBVFdESnJ2clFyb1pKWURhQUlGa1FHbk9pZXVvcmcyZUtqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlNFU241OXNuTUEKNG0zUDhKYllIU1Erc0g0enBqQUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFwQStKbHlFRnk1VXdQeHhuLzRBSwpNMU5PbVZXc0VLODhFbVIzYUFaR2Y3WUNJUURpNTRmQlVibnVONTRBdUJYZXdlNnBSWjkyZGUwS0JsUHNWUGV6CkZWOUFJQT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJuakNDQVVPZ0F3SUJBZ0lRWGVhSFA1Z0V6aDNjZ0l0Q2FoRE1qVEFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweU1HWmlZalUyTXk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNRm9YRFRJM01EUXdPVEF5TkRreE1Gb3dFekVSTUE4R0ExVUVBeE1JCmIzQmxjbUYwYjNJd1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFSY2pRUm5yS0lUU2N1dTJiSDAKNzJ1RHl0b3NnMWhsRXVia21nRHI0d3hSRkpVUlVjaHR0ZWlIUytvMEV2SUdlS1RqYzY1dlJyTGxpNVZRbDFkTgpxYVNMbzFZd1ZEQU9CZ05WSFE4QkFmOEVCQU1DQjRBd0V3WURWUjBsQkF3d0NnWUlLd1lCQlFVSEF3SXdEQVlEClZSMFRBUUgvQkFJd0FEQWZCZ05WSFNNRUdEQVdnQlNFU241OXNuTUE0bTNQOEpiWUhTUStzSDR6cGpBS0JnZ3EKaGtqT1BRUURBZ05KQURCR0FpRUEycm1IODFRd0NoUnFGY1IwMUtCUm04OFJVTDM1Tk0ySDlwTzJWV1VOeFhZQwpJUURXMHVaa2NXM1FFUk1FaVJLREM3d25NRzJ1T2s0ZjNEVXY3bTJFR1R3VDNRPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ21FMGxHR2ZRUDhqWHRXZm0KS2MvVU5wWUd6WXMzV1liSUE0MFdCS2ZMNHVDaFJBTkNBQVJjalFSbnJLSVRTY3V1MmJIMDcydUR5dG9zZzFobApFdWJrbWdEcjR3eFJGSlVSVWNodHRlaUhTK28wRXZJR2VLVGpjNjV2UnJMbGk1VlFsMWROcWFTTAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:11Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: cluster-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 2926fe5c-c965-4459-9a14-61f939151047
  uid: 09db1f54-0e82-4f37-89e8-48694d674995
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRQWFBaUp5Wkw0RG0xUFpSQ2NtMnYzakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweU1HWmlZalUyTXk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNRm9YRFRNM01ERXdOakF5TkRreE1Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNakJtWW1JMU5qTXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJMZFo0RzNZMVNJVjFQTE00ZmV4Q2R0cEg0ek5qZEU5UFdCUwpPYnFDVUpzWm9iZFhmc09CMTlBVFdESnJ2clFyb1pKWURhQUlGa1FHbk9pZXVvcmcyZUtqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlNFU241OXNuTUEKNG0zUDhKYllIU1Erc0g0enBqQUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFwQStKbHlFRnk1VXdQeHhuLzRBSwpNMU5PbVZXc0VLODhFbVIzYUFaR2Y3WUNJUURpNTRmQlVibnVONTRBdUJYZXdlNnBSWjkyZGUwS0JsUHNWUGV6CkZWOUFJQT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIyRENDQVgrZ0F3SUJBZ0lRUC9GL2VVc3lpSUYrRll4K0J3Q2N1ekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweU1HWmlZalUyTXk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNRm9YRFRJM01EUXdPVEF5TkRreE1Gb3dGREVTTUJBR0ExVUVBeE1KCmFXNXpkR0Z1WTJWek1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRVlIbWhEZnVIcHNya0M3S0MKczZFR1JBMHVlcld2VHZ2cnVEMG9MMG0xeklPUlRXOHhSREQrM0E5cTdmdWpJVnRDbFNrQS9xNUswd09QNkVTUgp1MGhIcXFPQmtEQ0JqVEFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0V3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JTRVNuNTlzbk1BNG0zUDhKYllIU1Erc0g0enBqQTMKQmdOVkhSRUVNREF1Z2l4cGJuTjBZVzVqWlhNdVpHVnRieTVqYkhWemRHVnlMVEl3Wm1KaU5UWXpMbXh2WTJ0egpkR1Z3TG1SbGRqQUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQVl5azhLZWh5VFpQTHppU28waWRYS3JFMGorbUxWCjJJTEYvaFNtbUE3V3Z3SWdmV0JrSUl3aVB4VEJDU1ord0NXRFU0QjFqUFhHVlNRM0UweU9EWG5Nd2Q4PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0RSdzJ2WHBnT3FGb3NoekcKczArVURRbjF5Qmc1aC9lT1hpWTAwY2psRzZhaFJBTkNBQVJnZWFFTis0ZW15dVFMc29Lem9RWkVEUzU2dGE5TworK3U0UFNndlNiWE1nNUZOYnpGRU1QN2NEMnJ0KzZNaFcwS1ZLUUQrcmtyVEE0L29SSkc3U0VlcQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:11Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: cluster-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 2926fe5c-c965-4459-9a14-61f939151047
  uid: f9a1b3b2-530f-48d8-a838-359d013c2409
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 2926fe5c-c965-4459-9a14-61f939151047
    lockstep.dev/memory-limit: 256Mi
    lockstep.dev/preferred-size: 3Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:49:13Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: cluster-20fbb563
  uid: e3e0c6ae-7ecc-4fcd-9a8c-b628da6f4ea0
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
    lockstep.dev/made-for: 2926fe5c-c965-4459-9a14-61f939151047
    lockstep.dev/memory-limit: 256Mi
    lockstep.dev/preferred-size: 3Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:49:13Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: cluster-20fbb563
  uid: 067ec263-2d99-4a17-b72d-c7ddaa827299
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
