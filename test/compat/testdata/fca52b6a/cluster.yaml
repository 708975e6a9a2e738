apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  creationTimestamp: "2027-01-09T02:46:29Z"
  generation: 1
  name: demo
  namespace: cluster-fca52b6a
  uid: fccfa1f4-677f-4ab0-8fad-d40d2255d217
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
    size: 1Gi
    whenDeleted: Retain
status:
  access: Closed
  conditions:
  - lastTransitionTime: "2027-01-09T02:46:35Z"
    message: demo-1 takes writes in epoch 1
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:46:37Z"
    message: 1 of 1 replicas follow demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:46:33Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:46:36Z"
    message: 67108864 bytes last 1392h28m6s at 13 bytes a second
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:46:35Z"
    message: no change of primary is under way
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:46:33Z"
    message: every pod is what the spec asks for
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:46:34Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:46:33Z"
    message: everybody needs a password; Secret demo-app has one for your programs
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:46:37Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:46:33Z"
    message: nothing waits for anybody's help
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:46:37Z"
    message: 2 of 2 instances are ready, and demo-1 takes writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:46:37Z"
    message: the cluster is what the spec asks for
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 2s
  diskWindowBytes: 28
  epoch: 1
  instances: 2
  lagBytes: 0
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:46:35.876235Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:46:35.056813Z"
    steps:
      committedMillis: 218
      electedMillis: 0
      fencedMillis: 217
      leaseEndedMillis: 218
      promotedMillis: 819
      routedMillis: 704
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 18d08a265570810107dc71c11492aeae0f3ffd0c
    name: demo-1
    node: simulated-3
    offset: 28
    replicationID: eaa794a441fabcf9c3760a0e1451dbbcc50275f5
    role: Primary
    state: Ready
    window: 1392h28m6s
  - epoch: 1
    instanceID: a5b39f2666ff7e4fe89305016b735c0959bbf7c3
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 42
    replicationID: eaa794a441fabcf9c3760a0e1451dbbcc50275f5
    role: Replica
    state: Ready
    window: 983h35m58s
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: fb886b0f20146860d74ec0148efd10deb649796e
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: 1e163a317cf42117274d1c69c1867be6f0161b10
  primaryInstanceID: 18d08a265570810107dc71c11492aeae0f3ffd0c
  readyInstances: 2
  replicationID: eaa794a441fabcf9c3760a0e1451dbbcc50275f5
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: 1392h28m6s
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby1ydy5jbHVzdGVyLWZjYTUyYjZhLnN2Yw==
  password: SFRFSEhJM1dGUzZDRFJGSVpFM01BQ0RTSkQ=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OkhURUhISTNXRlM2Q0RSRklaRTNNQUNEU0pEQGRlbW8tcncuY2x1c3Rlci1mY2E1MmI2YS5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:30Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: cluster-fca52b6a
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: fccfa1f4-677f-4ab0-8fad-d40d2255d217
  uid: 62956c75-f69c-492a-b0a1-bb3d93055966
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRZHgwK29QcUFpSWpqaXpPV3ZLYVBBekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxbVkyRTFNbUkyWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWXpNRm9YRFRNM01ERXdOakF5TkRZek1Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRabU5oTlRKaU5tRXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJKS2gvTVlrY1V4aDE4ZEJMVm51aEYyVDVKQ0luT0VKZW1YQQplcUZXdFhKc1ozS2xXblZwLy9KZTRaakdiejlSTUk5bitnYnIrTWtsMkNrSFVKbTZ6NnFqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlIvZXV1LzFjRG4KbUYrNWxJemVDZjJXbjJkRmREQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUF6T2JCQ2dQMUxFMWdMS3BZVVJZSQordkhRbVpzVGxpRnE2OEJpMnRLVUZuQUNJR25nUmEvcGJ5SHBCRWNVNlhHeU1xMDlKRjFGQzZia0t4S0JjRHBoCnRvK1MKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRZHgwK29QcUFpSWpqaXpPV3ZLYVBBekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxbVkyRTFNbUkyWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWXpNRm9YRFRNM01ERXdOakF5TkRZek1Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRabU5oTlRKaU5tRXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJKS2gvTVlrY1V4aDE4ZEJMVm51aEYyVDVKQ0luT0VKZW1YQQplcUZXdFhKc1ozS2xXblZwLy9KZTRaakdiejlSTUk5bitnYnIrTWtsMkNrSFVKbTZ6NnFqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlIvZXV1LzFjRG4KbUYrNWxJemVDZjJXbjJkRmREQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUF6T2JCQ2dQMUxFMWdMS3BZVVJZSQordkhRbVpzVGxpRnE2OEJpMnRLVUZuQUNJR25nUmEvcGJ5SHBCRWNVNlhHeU1xMDlKRjFGQzZia0t4S0JjRHBoCnRvK1MKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0V0Y1NGRWtrU2E0RDRPKzIKYnhNOXpuQ1E5OWxIS3J5ZndBU1djL1lZdUdhaFJBTkNBQVNTb2Z6R0pIRk1ZZGZIUVMxWjdvUmRrK1NRaUp6aApDWHBsd0hxaFZyVnliR2R5cFZwMWFmL3lYdUdZeG04L1VUQ1BaL29HNi9qSkpkZ3BCMUNadXMrcQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:30Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: cluster-fca52b6a
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: fccfa1f4-677f-4ab0-8fad-d40d2255d217
  uid: 3c931dd3-8297-40c5-8dd6-a0ca750addc5
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiMTJhNmU2ZmE1MzUyNGEyY2U0Y2Q3Njk1MmM1ZjliOTBhNzQ4ZDFiNGYzNDQ1MjM2ZjExMmQzOWEyZGUyNTBkMiJ9XX0=
  replication-password: WDdZVVVUQkc3S0RGQlZFQU5PNFhQSFVKUUY=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:31Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: cluster-fca52b6a
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: fccfa1f4-677f-4ab0-8fad-d40d2255d217
  uid: eaa37b49-7cce-4120-8137-2077f4cc39c0
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRZHgwK29QcUFpSWpqaXpPV3ZLYVBBekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxbVkyRTFNbUkyWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWXpNRm9YRFRNM01ERXdOakF5TkRZek1Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRabU5oTlRKaU5tRXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJKS2gvTVlrY1V4aDE4ZEJMVm51aEYyVDVKQ0luT0VKZW1YQQplcUZXdFhKc1ozS2xXblZwLy9KZTRaakdiejlSTUk5bitnYnIrTWtsMkNrSFVKbTZ6NnFqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlIvZXV1LzFjRG4KbUYrNWxJemVDZjJXbjJkRmREQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUF6T2JCQ2dQMUxFMWdMS3BZVVJZSQordkhRbVpzVGxpRnE2OEJpMnRLVUZuQUNJR25nUmEvcGJ5SHBCRWNVNlhHeU1xMDlKRjFGQzZia0t4S0JjRHBoCnRvK1MKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJuVENDQVVPZ0F3SUJBZ0lRT0lrcFpKMG52dGoybFlWeXg0d0NmekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxbVkyRTFNbUkyWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWXpNRm9YRFRJM01EUXdPVEF5TkRZek1Gb3dFekVSTUE4R0ExVUVBeE1JCmIzQmxjbUYwYjNJd1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFScC8xRTkzMFkzWjlFNSt0YzUKaGxhQ1dMVEhQS05HNW9IT05ueEJGcTZWcXlmOWYvZEh2emdTd2dHYTJyVWM2Q0U4STZhZTVWVEllUHlETlNXbApqL202bzFZd1ZEQU9CZ05WSFE4QkFmOEVCQU1DQjRBd0V3WURWUjBsQkF3d0NnWUlLd1lCQlFVSEF3SXdEQVlEClZSMFRBUUgvQkFJd0FEQWZCZ05WSFNNRUdEQVdnQlIvZXV1LzFjRG5tRis1bEl6ZUNmMlduMmRGZERBS0JnZ3EKaGtqT1BRUURBZ05JQURCRkFpQjNSRFg4Z0diK2l4aGxlWUw5VGlEL3FzWTVnb0VYMEZaVE90VkkyMkp4ZEFJaApBUDZGOUNEUU4zVGNhbVE0R2h6UkpIY2JoV2w3WkFPMldHbzY4Q0JOQW1RaQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1hIMm1OTytnSlEzTTlXcHgKRVB2OGZpTmN3UHFYZDZkVEJpdm1MMnJxdTlLaFJBTkNBQVJwLzFFOTMwWTNaOUU1K3RjNWhsYUNXTFRIUEtORwo1b0hPTm54QkZxNlZxeWY5Zi9kSHZ6Z1N3Z0dhMnJVYzZDRThJNmFlNVZUSWVQeUROU1dsai9tNgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:30Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: cluster-fca52b6a
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: fccfa1f4-677f-4ab0-8fad-d40d2255d217
  uid: bc016e73-ba7d-49b8-a6ce-7382337c2b81
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRZHgwK29QcUFpSWpqaXpPV3ZLYVBBekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxbVkyRTFNbUkyWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWXpNRm9YRFRNM01ERXdOakF5TkRZek1Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRabU5oTlRKaU5tRXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJKS2gvTVlrY1V4aDE4ZEJMVm51aEYyVDVKQ0luT0VKZW1YQQplcUZXdFhKc1ozS2xXblZwLy9KZTRaakdiejlSTUk5bitnYnIrTWtsMkNrSFVKbTZ6NnFqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlIvZXV1LzFjRG4KbUYrNWxJemVDZjJXbjJkRmREQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUF6T2JCQ2dQMUxFMWdMS3BZVVJZSQordkhRbVpzVGxpRnE2OEJpMnRLVUZuQUNJR25nUmEvcGJ5SHBCRWNVNlhHeU1xMDlKRjFGQzZia0t4S0JjRHBoCnRvK1MKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIyVENDQVgrZ0F3SUJBZ0lRWGVnWWd6SmNqZlg5RTNlcmVwaDBEakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxbVkyRTFNbUkyWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWXpNRm9YRFRJM01EUXdPVEF5TkRZek1Gb3dGREVTTUJBR0ExVUVBeE1KCmFXNXpkR0Z1WTJWek1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRUZ4QXMxZVFSZVlzdzFSZmMKNjQrdzJEeSs2QXJ4QlpoNmk0aE9vYUw0cnEyajkwRDJDZkE4REw1TUNtS1RaV01yWHhwRUdYOE5vUlJJQ3VBUwpUcTlXZTZPQmtEQ0JqVEFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0V3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JSL2V1dS8xY0RubUYrNWxJemVDZjJXbjJkRmREQTMKQmdOVkhSRUVNREF1Z2l4cGJuTjBZVzVqWlhNdVpHVnRieTVqYkhWemRHVnlMV1pqWVRVeVlqWmhMbXh2WTJ0egpkR1Z3TG1SbGRqQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUFoVHUyTm9KQTNyQUdXY2dIZ2JPS2lqWk9RUEQ2CkROUEFCdmFYdDZRaFpuSUNJR1VQeFhuUzF3U2txRVdUaEsyY2lhdWU2Q3pRUzErVXpic0NtWFNFZGp1RQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1hrRGRMR0t3RXpkM082b0sKdlNPSHlzWVN2c2dhNnVibEg2Q25rTmpHREpLaFJBTkNBQVFYRUN6VjVCRjVpekRWRjl6cmo3RFlQTDdvQ3ZFRgptSHFMaUU2aG92aXVyYVAzUVBZSjhEd012a3dLWXBObFl5dGZHa1FaZncyaEZFZ0s0QkpPcjFaNwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:30Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: cluster-fca52b6a
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: fccfa1f4-677f-4ab0-8fad-d40d2255d217
  uid: 7dbb3722-b143-42da-8b93-1ff48e7742e8
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: fccfa1f4-677f-4ab0-8fad-d40d2255d217
  creationTimestamp: "2027-01-09T02:46:32Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: cluster-fca52b6a
  uid: 587f26cb-91e2-4f0f-aa30-4f03c530f7e1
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
    lockstep.dev/made-for: fccfa1f4-677f-4ab0-8fad-d40d2255d217
  creationTimestamp: "2027-01-09T02:46:32Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: cluster-fca52b6a
  uid: 16030a29-31f2-4c03-8fc3-c05630de7b0d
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
