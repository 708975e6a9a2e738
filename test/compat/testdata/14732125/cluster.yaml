apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  creationTimestamp: "2027-01-09T02:48:17Z"
  generation: 1
  name: demo
  namespace: cluster-14732125
  uid: e0c982e1-13ea-4cc9-8c14-b4ce6014ae70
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
  - id: 052cba95b0ba400a264bf66d4ede243afb60f4d2
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: demo-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:48:22Z"
    message: 1 of 1 replicas are connected to demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:48:20Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:48:22Z"
    message: the backlog (64Mi) covers 161h of writes at 115 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:48:20Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:48:20Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:48:20Z"
    message: clients need a password; Secret demo-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:48:22Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:48:20Z"
    message: the operator can apply the spec without your help
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:48:20Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:48:21Z"
    message: maxmemory keeps the servers below the memory limit of 1Gi
    observedGeneration: 1
    reason: WithinLimit
    status: "True"
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:48:20Z"
    message: 'no consistency check has completed yet; to check now: kubectl lockstep
      verify -n cluster-14732125 demo'
    observedGeneration: 1
    reason: NotChecked
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:48:22Z"
    message: 2 of 2 instances are ready, and demo-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:48:22Z"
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
    completedAt: "2027-01-09T02:48:21.578163Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:48:21.298309Z"
    steps:
      committedMillis: 196
      electedMillis: 0
      fencedMillis: 195
      leaseEndedMillis: 196
      promotedMillis: 260
      routedMillis: 279
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 3e12f9dd3405c58dc251953aac739eeff889f8a3
    name: demo-1
    node: simulated-3
    offset: 12216
    replicationID: 87a286405674e053d7a9183e905eaddaffd0b376
    role: Primary
    state: Ready
    window: 20h
  - epoch: 1
    instanceID: 61a542774bfdd71f4d0103452b43f10eb0497f25
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 12216
    replicationID: 87a286405674e053d7a9183e905eaddaffd0b376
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
  previousReplicationID: 052cba95b0ba400a264bf66d4ede243afb60f4d2
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: fead1292ecdb0a5ffa9a914a97bf6c1172f76591
  primaryInstanceID: 3e12f9dd3405c58dc251953aac739eeff889f8a3
  readyInstances: 2
  replicationID: 87a286405674e053d7a9183e905eaddaffd0b376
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
  host: ZGVtby1ydy5jbHVzdGVyLTE0NzMyMTI1LnN2Yw==
  password: SVVSNlRPSjNINk5UNjNRWUJaQVA3RFBWSVc=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OklVUjZUT0ozSDZOVDYzUVlCWkFQN0RQVklXQGRlbW8tcncuY2x1c3Rlci0xNDczMjEyNS5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: cluster-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: e0c982e1-13ea-4cc9-8c14-b4ce6014ae70
  uid: 17c28168-cf87-4874-a11b-b658e21be76c
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZXZ0F3SUJBZ0lRRlZJcTByVTdtMjZGd0FzWGh4ZGNqakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE5EY3pNakV5TlM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hPRm9YRFRNM01ERXdOakF5TkRneE9Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNVFEzTXpJeE1qVXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJGazREYng0WUtYTUVWMXpLeGZZeXBVdFZwaDhDNXJRZWJSSwprQ2huSmtxRzh1SmsrU2VvbzJ4TnphWi82YTNFRVZlZW5BMHZGYkpVMUE2bGtORy8zYlNqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlFrQ2lFRFJpVUYKSnh6UTBYZXFySjc1SDNpNm1UQUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQUdMSnQzbjlRbWUyejFIUGs3dUtQbwpHR2VWWG5HdTNsdy9kcGhUU09DVmR3SWdGNkFYclpSZW1KRUVvRHkrb3dYOW9pQ3N1cEt5bjVhQmR2eEF4UmFNCkZJYz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZXZ0F3SUJBZ0lRRlZJcTByVTdtMjZGd0FzWGh4ZGNqakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE5EY3pNakV5TlM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hPRm9YRFRNM01ERXdOakF5TkRneE9Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNVFEzTXpJeE1qVXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJGazREYng0WUtYTUVWMXpLeGZZeXBVdFZwaDhDNXJRZWJSSwprQ2huSmtxRzh1SmsrU2VvbzJ4TnphWi82YTNFRVZlZW5BMHZGYkpVMUE2bGtORy8zYlNqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlFrQ2lFRFJpVUYKSnh6UTBYZXFySjc1SDNpNm1UQUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQUdMSnQzbjlRbWUyejFIUGs3dUtQbwpHR2VWWG5HdTNsdy9kcGhUU09DVmR3SWdGNkFYclpSZW1KRUVvRHkrb3dYOW9pQ3N1cEt5bjVhQmR2eEF4UmFNCkZJYz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0JXcXlYelR1MUJqVTlhNFIKSXhmUTVlcWtOTmdxWXp6THZxSytwbXlKaHVDaFJBTkNBQVJaT0EyOGVHQ2x6QkZkY3lzWDJNcVZMVmFZZkF1YQowSG0wU3BBb1p5WktodkxpWlBrbnFLTnNUYzJtZittdHhCRlhucHdOTHhXeVZOUU9wWkRSdjkyMAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: cluster-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: e0c982e1-13ea-4cc9-8c14-b4ce6014ae70
  uid: 48d367e7-3dac-40d1-99f6-e304911c1788
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiZDg3NjQ3OTIwYzNhM2I2ZjE1NWNjYzlmYWE1Yjc2YzBjNDVmOTBkZmIxNTE4ODc3ZjRhNDNjZWVlMWRmMTE2ZSJ9XX0=
  replication-password: STQ1TlRYVVc3UEhZWldKR1pCSEUzRlRVTEE=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: cluster-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: e0c982e1-13ea-4cc9-8c14-b4ce6014ae70
  uid: d0c2131a-7c4c-40d8-9343-852de8497d70
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZXZ0F3SUJBZ0lRRlZJcTByVTdtMjZGd0FzWGh4ZGNqakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE5EY3pNakV5TlM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hPRm9YRFRNM01ERXdOakF5TkRneE9Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNVFEzTXpJeE1qVXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJGazREYng0WUtYTUVWMXpLeGZZeXBVdFZwaDhDNXJRZWJSSwprQ2huSmtxRzh1SmsrU2VvbzJ4TnphWi82YTNFRVZlZW5BMHZGYkpVMUE2bGtORy8zYlNqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlFrQ2lFRFJpVUYKSnh6UTBYZXFySjc1SDNpNm1UQUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQUdMSnQzbjlRbWUyejFIUGs3dUtQbwpHR2VWWG5HdTNsdy9kcGhUU09DVmR3SWdGNkFYclpSZW1KRUVvRHkrb3dYOW9pQ3N1cEt5bjVhQmR2eEF4UmFNCkZJYz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJuVENDQVVPZ0F3SUJBZ0lRY0tCN0JYZTRyODNrR2RMaDY0eWNTREFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE5EY3pNakV5TlM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hPRm9YRFRJM01EUXdPVEF5TkRneE9Gb3dFekVSTUE4R0ExVUVBeE1JCmIzQmxjbUYwYjNJd1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFTUFN6aDVPMVBiNzNqeDRVN2QKd2EwTjV1QWFlTmZLZ1I4bzBqZWRDYVBoTlIwZnZHUmthU2ZoUkdMcDlVeTFESlZNTEpocGQwd1R2aDQwM0tKWAp2ckhBbzFZd1ZEQU9CZ05WSFE4QkFmOEVCQU1DQjRBd0V3WURWUjBsQkF3d0NnWUlLd1lCQlFVSEF3SXdEQVlEClZSMFRBUUgvQkFJd0FEQWZCZ05WSFNNRUdEQVdnQlFrQ2lFRFJpVUZKeHpRMFhlcXJKNzVIM2k2bVRBS0JnZ3EKaGtqT1BRUURBZ05JQURCRkFpRUEydnJYSVFBQUFaVzczamNJSVRvSjVDcFQ5eVBSN0pYclJxVGg3S1V6dHc0QwpJRXpQeHlvclpQUEJtc3B5eFNKN0h4NDl2NWx4TFhSZTRVRDk4OHk4bllzUAotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2dGWnJsMk5aOEd4OFhSMEYKUFpFczZCQzZqMTNVVkxLU2o0T2tXcy9lNGE2aFJBTkNBQVNQU3poNU8xUGI3M2p4NFU3ZHdhME41dUFhZU5mSwpnUjhvMGplZENhUGhOUjBmdkdSa2FTZmhSR0xwOVV5MURKVk1MSmhwZDB3VHZoNDAzS0pYdnJIQQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: cluster-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: e0c982e1-13ea-4cc9-8c14-b4ce6014ae70
  uid: 47f0e060-9a40-43f4-83d5-bf66212f7393
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZXZ0F3SUJBZ0lRRlZJcTByVTdtMjZGd0FzWGh4ZGNqakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE5EY3pNakV5TlM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hPRm9YRFRNM01ERXdOakF5TkRneE9Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNVFEzTXpJeE1qVXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJGazREYng0WUtYTUVWMXpLeGZZeXBVdFZwaDhDNXJRZWJSSwprQ2huSmtxRzh1SmsrU2VvbzJ4TnphWi82YTNFRVZlZW5BMHZGYkpVMUE2bGtORy8zYlNqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlFrQ2lFRFJpVUYKSnh6UTBYZXFySjc1SDNpNm1UQUtCZ2dxaGtqT1BRUURBZ05IQURCRUFpQUdMSnQzbjlRbWUyejFIUGs3dUtQbwpHR2VWWG5HdTNsdy9kcGhUU09DVmR3SWdGNkFYclpSZW1KRUVvRHkrb3dYOW9pQ3N1cEt5bjVhQmR2eEF4UmFNCkZJYz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIyVENDQVgrZ0F3SUJBZ0lRTFNuMHVlLzIybGdOcUZnK0p3RS82ekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kweE5EY3pNakV5TlM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hPRm9YRFRJM01EUXdPVEF5TkRneE9Gb3dGREVTTUJBR0ExVUVBeE1KCmFXNXpkR0Z1WTJWek1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRU5SbndYQjZKL2s4ajVUOW4KdW01Y25oSU5TSnZaWlQzaXBoYmpwMHpmSmVGTEF6WTBmMjF6dFUwbmFRNnB1MEFyN1hjdEpMNlhOR3BoZXFJMwptb2o1WGFPQmtEQ0JqVEFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0V3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JRa0NpRURSaVVGSnh6UTBYZXFySjc1SDNpNm1UQTMKQmdOVkhSRUVNREF1Z2l4cGJuTjBZVzVqWlhNdVpHVnRieTVqYkhWemRHVnlMVEUwTnpNeU1USTFMbXh2WTJ0egpkR1Z3TG1SbGRqQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQTdTeU1EeEN0NUUyWW11eFErZDQxaHV1UmQ3dWR2CkVzZDBETkFtTUdJdk93SWhBTVNCZTVsRXZRbkpRRTR2K3ZyRjNhS2xFNEROTVNrU3JvclNuUE1aaG9PbQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3AzUkFCWHFuS1k4S0x4YmkKa01mSHZaY1I1SFJ2Mlp2RTRjcHlvMkNRVm8raFJBTkNBQVExR2ZCY0hvbitUeVBsUDJlNmJseWVFZzFJbTlsbApQZUttRnVPblROOGw0VXNETmpSL2JYTzFUU2RwRHFtN1FDdnRkeTBrdnBjMGFtRjZvamVhaVBsZAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:18Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: cluster-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: e0c982e1-13ea-4cc9-8c14-b4ce6014ae70
  uid: 03930595-3045-4fae-b2e7-93e48d0849c8
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: e0c982e1-13ea-4cc9-8c14-b4ce6014ae70
    lockstep.dev/memory-limit: 256Mi
    lockstep.dev/preferred-size: 3Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:19Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: cluster-14732125
  uid: e3ff0abf-7784-4be1-8ac1-f79ec1c4fc10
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
    lockstep.dev/made-for: e0c982e1-13ea-4cc9-8c14-b4ce6014ae70
    lockstep.dev/memory-limit: 256Mi
    lockstep.dev/preferred-size: 3Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:19Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: cluster-14732125
  uid: cfd1b829-cc82-4190-b5e3-df7a219504c8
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
