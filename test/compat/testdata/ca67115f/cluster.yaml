apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  creationTimestamp: "2027-01-09T02:49:09Z"
  generation: 1
  name: demo
  namespace: cluster-ca67115f
  uid: 52a08778-c7be-4b15-8661-dc1b2ad02bfc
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
  - id: c8f3074c381ee1f225794950528002ddcefb047a
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:49:16Z"
    message: demo-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:49:17Z"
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
  - lastTransitionTime: "2027-01-09T02:49:16Z"
    message: the backlog (64Mi) covers 161h of writes at 115 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:49:16Z"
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
  - lastTransitionTime: "2027-01-09T02:49:14Z"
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
  - lastTransitionTime: "2027-01-09T02:49:17Z"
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
  - lastTransitionTime: "2027-01-09T02:49:15Z"
    message: maxmemory keeps the servers below the memory limit of 1Gi
    observedGeneration: 1
    reason: WithinLimit
    status: "True"
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:49:13Z"
    message: 'no check has ended yet; to check now: kubectl lockstep verify -n cluster-ca67115f
      demo'
    observedGeneration: 1
    reason: NotChecked
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:49:17Z"
    message: 2 of 2 instances are ready, and demo-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:49:17Z"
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
    completedAt: "2027-01-09T02:49:16.200822Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:49:15.491697Z"
    steps:
      committedMillis: 293
      electedMillis: 0
      fencedMillis: 293
      leaseEndedMillis: 293
      promotedMillis: 612
      routedMillis: 709
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: ca1f3f1c64e48998b56867a0bd876d782490e92e
    name: demo-1
    node: simulated-3
    offset: 11944
    replicationID: c54c7300f5fa3bb48e8ebf564ab9309da0ee3eeb
    role: Primary
    state: Ready
    window: 20h
  - epoch: 1
    instanceID: ea652b9d12cb198b8bdbcfbfb2cd3e507daae9dd
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 11944
    replicationID: c54c7300f5fa3bb48e8ebf564ab9309da0ee3eeb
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
  previousReplicationID: c8f3074c381ee1f225794950528002ddcefb047a
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: 9aac1667f7cf029cdc94b672bbee97a6ec7d7470
  primaryInstanceID: ca1f3f1c64e48998b56867a0bd876d782490e92e
  readyInstances: 2
  replicationID: c54c7300f5fa3bb48e8ebf564ab9309da0ee3eeb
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
  host: ZGVtby1ydy5jbHVzdGVyLWNhNjcxMTVmLnN2Yw==
  password: QVQ1SUQ3RUE0UDJVUUhaWUVRNVRUWDQ1RjI=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OkFUNUlEN0VBNFAyVVFIWllFUTVUVFg0NUYyQGRlbW8tcncuY2x1c3Rlci1jYTY3MTE1Zi5zdmM6NjM3OQ==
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
  namespace: cluster-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 52a08778-c7be-4b15-8661-dc1b2ad02bfc
  uid: 848cee58-d497-4923-945a-a49b543f0aba
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRQldxZXJZMnNNYWYzZXRUTllWdTQyREFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxallUWTNNVEUxWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNVm9YRFRNM01ERXdOakF5TkRreE1Wb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRZMkUyTnpFeE5XWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJNT3RrVXhmNGFvbzZaeStIT2ZHNitZSG53RjZyMnJjVTNJSQpNK3RkckRtSVhkWXQ1WW5OaDQyZzhrSkphZzhHVVdDcXJLdTNTNkhQZng1YitsSWcxamlqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlFOUndDR3hjQ08KQ2p0ZVUyOUdyRzhyZUFGZTN6QUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFsS3NIeWMyY05TSlNoMnp4UEEweAoxS3J1RVp0SG95cStyNWdqZTJpelNua0NJUUNmMVU2aTJETUc1WVpiZG9lTGpUcVYvLzNPRGZpdHplMkJzdEQ5CkdpNXVlUT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRQldxZXJZMnNNYWYzZXRUTllWdTQyREFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxallUWTNNVEUxWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNVm9YRFRNM01ERXdOakF5TkRreE1Wb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRZMkUyTnpFeE5XWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJNT3RrVXhmNGFvbzZaeStIT2ZHNitZSG53RjZyMnJjVTNJSQpNK3RkckRtSVhkWXQ1WW5OaDQyZzhrSkphZzhHVVdDcXJLdTNTNkhQZng1YitsSWcxamlqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlFOUndDR3hjQ08KQ2p0ZVUyOUdyRzhyZUFGZTN6QUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFsS3NIeWMyY05TSlNoMnp4UEEweAoxS3J1RVp0SG95cStyNWdqZTJpelNua0NJUUNmMVU2aTJETUc1WVpiZG9lTGpUcVYvLzNPRGZpdHplMkJzdEQ5CkdpNXVlUT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2dPWXpFdHNVOTFTS1hNYTYKQWRkcnBkZmY0b1I4dmpiN1VCMXR0ZkVnMjBpaFJBTkNBQVREclpGTVgrR3FLT21jdmh6bnh1dm1CNThCZXE5cQozRk55Q0RQclhhdzVpRjNXTGVXSnpZZU5vUEpDU1dvUEJsRmdxcXlydDB1aHozOGVXL3BTSU5ZNAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
  namespace: cluster-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 52a08778-c7be-4b15-8661-dc1b2ad02bfc
  uid: 3aa786a8-686c-46b9-bde8-354d3fd37f02
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiM2NlNGY1ZmI5YzM3ZDY1ZWM3Y2RhNTRiYjhkNDVmMTI5OTc1OTUyNjk0NmIzNDMwODZiYjQwMWZhZDg2ZmFkMyJ9XX0=
  replication-password: UFVFUE9QNTQ2NlA1NFk3R1MzRlpaMlU2V0Q=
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
  namespace: cluster-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 52a08778-c7be-4b15-8661-dc1b2ad02bfc
  uid: f0c1155e-13c3-4fad-86bb-492fbe351bea
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRQldxZXJZMnNNYWYzZXRUTllWdTQyREFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxallUWTNNVEUxWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNVm9YRFRNM01ERXdOakF5TkRreE1Wb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRZMkUyTnpFeE5XWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJNT3RrVXhmNGFvbzZaeStIT2ZHNitZSG53RjZyMnJjVTNJSQpNK3RkckRtSVhkWXQ1WW5OaDQyZzhrSkphZzhHVVdDcXJLdTNTNkhQZng1YitsSWcxamlqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlFOUndDR3hjQ08KQ2p0ZVUyOUdyRzhyZUFGZTN6QUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFsS3NIeWMyY05TSlNoMnp4UEEweAoxS3J1RVp0SG95cStyNWdqZTJpelNua0NJUUNmMVU2aTJETUc1WVpiZG9lTGpUcVYvLzNPRGZpdHplMkJzdEQ5CkdpNXVlUT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJuakNDQVVPZ0F3SUJBZ0lRTFVudEtkZEt6N2tsQVJQeGFYU0E2akFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxallUWTNNVEUxWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNVm9YRFRJM01EUXdPVEF5TkRreE1Wb3dFekVSTUE4R0ExVUVBeE1JCmIzQmxjbUYwYjNJd1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFTMlVsTU5uRTArNVcrWkZlVmMKS05sbUlQbll5bHd1ZVBnUEVMSUcvU2pTUHdtSUVkS3BQUklMMFJkVXdkNjJyWEhoMHhaNE9KQ2xwNUFVWlB3Lwp2dlo0bzFZd1ZEQU9CZ05WSFE4QkFmOEVCQU1DQjRBd0V3WURWUjBsQkF3d0NnWUlLd1lCQlFVSEF3SXdEQVlEClZSMFRBUUgvQkFJd0FEQWZCZ05WSFNNRUdEQVdnQlFOUndDR3hjQ09DanRlVTI5R3JHOHJlQUZlM3pBS0JnZ3EKaGtqT1BRUURBZ05KQURCR0FpRUFndjJ6dkJhcWovVEM0QUlJQURQa3JLTHhFcnNUVlljaGhBWVozeHdSNFUwQwpJUURHREdDMkg3THozSDR5SkZXZEFFSkFWS2FRbzgrRlRqVW5uRUhwc1ZqcDV3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3NFbDM0dDJxRk1vakorV00KcGdXUGJzcUxQdGxRaG9FNDI3QjNqdHBsNlBtaFJBTkNBQVMyVWxNTm5FMCs1VytaRmVWY0tObG1JUG5ZeWx3dQplUGdQRUxJRy9TalNQd21JRWRLcFBSSUwwUmRVd2Q2MnJYSGgweFo0T0pDbHA1QVVaUHcvdnZaNAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
  namespace: cluster-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 52a08778-c7be-4b15-8661-dc1b2ad02bfc
  uid: 670e588a-2e65-4abd-b60f-8d5507cc9337
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRQldxZXJZMnNNYWYzZXRUTllWdTQyREFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxallUWTNNVEUxWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNVm9YRFRNM01ERXdOakF5TkRreE1Wb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRZMkUyTnpFeE5XWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJNT3RrVXhmNGFvbzZaeStIT2ZHNitZSG53RjZyMnJjVTNJSQpNK3RkckRtSVhkWXQ1WW5OaDQyZzhrSkphZzhHVVdDcXJLdTNTNkhQZng1YitsSWcxamlqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlFOUndDR3hjQ08KQ2p0ZVUyOUdyRzhyZUFGZTN6QUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFsS3NIeWMyY05TSlNoMnp4UEEweAoxS3J1RVp0SG95cStyNWdqZTJpelNua0NJUUNmMVU2aTJETUc1WVpiZG9lTGpUcVYvLzNPRGZpdHplMkJzdEQ5CkdpNXVlUT09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIyVENDQVgrZ0F3SUJBZ0lRVGhQamc2YTVKYURUU1RZazZaUmxIREFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxallUWTNNVEUxWmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5Ea3hNVm9YRFRJM01EUXdPVEF5TkRreE1Wb3dGREVTTUJBR0ExVUVBeE1KCmFXNXpkR0Z1WTJWek1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRWlhQWR0U1RETU4zQVVIVzcKc2dnVXpVb1ZzcExXTmYxU0d3eGpqNWNhcDM1a0ZmOE40WFpuSFBucWR5QzRUY1poQnZQZzYxQzltV3F1ZlRRbgoyNXFvZDZPQmtEQ0JqVEFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0V3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JRTlJ3Q0d4Y0NPQ2p0ZVUyOUdyRzhyZUFGZTN6QTMKQmdOVkhSRUVNREF1Z2l4cGJuTjBZVzVqWlhNdVpHVnRieTVqYkhWemRHVnlMV05oTmpjeE1UVm1MbXh2WTJ0egpkR1Z3TG1SbGRqQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUF4SWlocWdJUmhFc1orNTZvNHVzS1JVeWlMMUtRCmEwdjBNUzdvZlFxcXduY0NJQlUwYWVNTlFpOE9ab1REWTdGb2FmQjNmcDBVZkhsd1ZGQWRDTHNwQ0VmTwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0JLVCtHRXg5UWUvSUNmb1AKM2FoY3FoU2U2N01FR0w5cFRRTVhIWjZQOUcyaFJBTkNBQVNKb0IyMUpNTXczY0JRZGJ1eUNCVE5TaFd5a3RZMQovVkliREdPUGx4cW5mbVFWL3czaGRtY2MrZXAzSUxoTnhtRUc4K0RyVUwyWmFxNTlOQ2ZibXFoMwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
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
  namespace: cluster-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 52a08778-c7be-4b15-8661-dc1b2ad02bfc
  uid: a441bc88-813d-4951-87df-7a6bdb1ff7b7
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 52a08778-c7be-4b15-8661-dc1b2ad02bfc
    lockstep.dev/memory-limit: 256Mi
    lockstep.dev/preferred-size: 3Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:49:12Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: cluster-ca67115f
  uid: 159c6c55-a1f8-4b37-b631-66b2513aca96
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
    lockstep.dev/made-for: 52a08778-c7be-4b15-8661-dc1b2ad02bfc
    lockstep.dev/memory-limit: 256Mi
    lockstep.dev/preferred-size: 3Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:49:12Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: cluster-ca67115f
  uid: 97891339-3a94-47c9-a400-a48acafc5df6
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
