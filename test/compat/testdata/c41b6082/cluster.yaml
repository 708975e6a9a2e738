apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  creationTimestamp: "2027-01-09T02:46:44Z"
  generation: 1
  name: demo
  namespace: cluster-c41b6082
  uid: 140e171e-4f63-45fe-b013-e8bf2482393c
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
  - id: c7cfb9d5a886bfe0a7cd9b6e4f6d631aba0ced88
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:46:54Z"
    message: demo-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:46:55Z"
    message: 1 of 1 replicas are connected to demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:46:50Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:46:54Z"
    message: the backlog (64Mi) covers 707h of writes at 26 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:46:54Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:46:50Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:46:51Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:46:50Z"
    message: clients need a password; Secret demo-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:46:55Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:46:50Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:46:50Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:46:53Z"
    message: maxmemory keeps the servers below the memory limit of 1Gi
    observedGeneration: 1
    reason: WithinLimit
    status: "True"
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:46:50Z"
    message: 'no check has ended yet; to check now: kubectl lockstep verify -n cluster-c41b6082
      demo'
    observedGeneration: 1
    reason: NotChecked
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:46:55Z"
    message: 2 of 2 instances are ready, and demo-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:46:55Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 707h
  diskWindowBytes: 67108864
  epoch: 1
  instances: 2
  lagBytes: 0
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:46:54.068086Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:46:53.106170Z"
    steps:
      committedMillis: 377
      electedMillis: 0
      fencedMillis: 376
      leaseEndedMillis: 377
      promotedMillis: 961
      routedMillis: 886
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 9cd8bd9c53557c6ab179b8454579bddfc31eb4d3
    name: demo-1
    node: simulated-3
    offset: 68
    replicationID: 31c7fec3d62f59866490c6bb02ab640b6219cdbf
    role: Primary
    state: Ready
    window: 88h
  - epoch: 1
    instanceID: d8ff5ed6d09c70111cbc339eef40566e042789e5
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 68
    replicationID: 31c7fec3d62f59866490c6bb02ab640b6219cdbf
    role: Replica
    state: Ready
    window: 88h
  memoryPlan: Dense
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: c7cfb9d5a886bfe0a7cd9b6e4f6d631aba0ced88
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: 3fd02198dc99d0286a9239b97586b3e68992d743
  primaryInstanceID: 9cd8bd9c53557c6ab179b8454579bddfc31eb4d3
  readyInstances: 2
  replicationID: 31c7fec3d62f59866490c6bb02ab640b6219cdbf
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: 88h
  windowBytes: 8388608
---
apiVersion: v1
data:
  host: ZGVtby1ydy5jbHVzdGVyLWM0MWI2MDgyLnN2Yw==
  password: Q01DM0RNUFhFS0xTSzNCVzJZSU00MldOSVk=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OkNNQzNETVBYRUtMU0szQlcyWUlNNDJXTklZQGRlbW8tcncuY2x1c3Rlci1jNDFiNjA4Mi5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:48Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: cluster-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 140e171e-4f63-45fe-b013-e8bf2482393c
  uid: 5b3ad126-49d2-4f92-98ad-edbcfdf18ca3
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRZW5MaUpPOGt2QnNjWUp0RnB3WXBMekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxak5ERmlOakE0TWk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBPRm9YRFRNM01ERXdOakF5TkRZME9Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRZelF4WWpZd09ESXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJCMXZiNWZwNkliWnlNOHYyZVFHZHRhWkNmN1NkU0dTR2E1OAo5amt0YzJFZWhnYVNjeFZQSnNMRkJOMDJEVDlDQVN3SVBmRkYvRzRrZitEWkkxODNMWStqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlRFdmYwL0RlRmIKMjRObFdWd0s5VDRsMHVFM1l6QUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUF4TnNVQ2VkWHQ0MVd3MXVKalZ1SQp2UjZYajc5Z0NjeTEweUpwL0tkam5ua0NJQnJSVGo4ZTl5UE5OaElVSGNnaHdWVGxLUEN5M3pGbFlUdjM4VThJCkVFQlIKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRZW5MaUpPOGt2QnNjWUp0RnB3WXBMekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxak5ERmlOakE0TWk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBPRm9YRFRNM01ERXdOakF5TkRZME9Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRZelF4WWpZd09ESXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJCMXZiNWZwNkliWnlNOHYyZVFHZHRhWkNmN1NkU0dTR2E1OAo5amt0YzJFZWhnYVNjeFZQSnNMRkJOMDJEVDlDQVN3SVBmRkYvRzRrZitEWkkxODNMWStqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlRFdmYwL0RlRmIKMjRObFdWd0s5VDRsMHVFM1l6QUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUF4TnNVQ2VkWHQ0MVd3MXVKalZ1SQp2UjZYajc5Z0NjeTEweUpwL0tkam5ua0NJQnJSVGo4ZTl5UE5OaElVSGNnaHdWVGxLUEN5M3pGbFlUdjM4VThJCkVFQlIKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3ZUN0FLbFVPMURFV0RCMUoKZUdlOW9HUzRlK3poWm53QlVQSVdaZU9wb3F5aFJBTkNBQVFkYjIrWDZlaUcyY2pQTDlua0JuYldtUW4rMG5VaApraG11ZlBZNUxYTmhIb1lHa25NVlR5YkN4UVRkTmcwL1FnRXNDRDN4UmZ4dUpIL2cyU05mTnkyUAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:48Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: cluster-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 140e171e-4f63-45fe-b013-e8bf2482393c
  uid: 32d30bf2-4510-48e4-870f-6bfb60bb2fae
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiMjY3NDFhMmM0NTFhZmE4ZWVkNGQ4ZDQ1MWExNTY0MTY1NjhjN2Q4NDE5NzkwZWRmNGJiZWVkNjAyMzRkMGQwMSJ9XX0=
  replication-password: TlFSVTY0REJJUFFTR1Y2SUZKQ0pBV09aQkM=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:48Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: cluster-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 140e171e-4f63-45fe-b013-e8bf2482393c
  uid: 9c4330cd-ec61-43b8-9361-2c720cb1d6eb
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRZW5MaUpPOGt2QnNjWUp0RnB3WXBMekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxak5ERmlOakE0TWk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBPRm9YRFRNM01ERXdOakF5TkRZME9Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRZelF4WWpZd09ESXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJCMXZiNWZwNkliWnlNOHYyZVFHZHRhWkNmN1NkU0dTR2E1OAo5amt0YzJFZWhnYVNjeFZQSnNMRkJOMDJEVDlDQVN3SVBmRkYvRzRrZitEWkkxODNMWStqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlRFdmYwL0RlRmIKMjRObFdWd0s5VDRsMHVFM1l6QUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUF4TnNVQ2VkWHQ0MVd3MXVKalZ1SQp2UjZYajc5Z0NjeTEweUpwL0tkam5ua0NJQnJSVGo4ZTl5UE5OaElVSGNnaHdWVGxLUEN5M3pGbFlUdjM4VThJCkVFQlIKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJuVENDQVVPZ0F3SUJBZ0lRYXlYcDVGcTkwNURYdnJzSHpmbDVqakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxak5ERmlOakE0TWk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBPRm9YRFRJM01EUXdPVEF5TkRZME9Gb3dFekVSTUE4R0ExVUVBeE1JCmIzQmxjbUYwYjNJd1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFTNzdlNUtBdWNreWpsWGFoTUoKTjlXOHkyQ1lmaFJkOUw4dXZmNThudXJUT2QrTHBhUGNkcW5VWHpHSnY0V2RUSG9pWGY0bXdYbTcyYUVFVHpNSAp2eW0ybzFZd1ZEQU9CZ05WSFE4QkFmOEVCQU1DQjRBd0V3WURWUjBsQkF3d0NnWUlLd1lCQlFVSEF3SXdEQVlEClZSMFRBUUgvQkFJd0FEQWZCZ05WSFNNRUdEQVdnQlRFdmYwL0RlRmIyNE5sV1Z3SzlUNGwwdUUzWXpBS0JnZ3EKaGtqT1BRUURBZ05JQURCRkFpQVBtbXpRc3JlcHp3SDJnWmVTaEdnR1JNWTErWXo0elQ3MmhtNWpFbStIMkFJaApBSXhGVlhtN2p1NTh0cmt6bC96YWtCbWdEdXZvMmJVWTdUdE8wUFVJM0ZZdAotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3JiVXFXNmlLSHdoTVB5b3UKY2s0ZkEzeU55c1kwa2paTXB5WjUyc3J2cE1HaFJBTkNBQVM3N2U1S0F1Y2t5amxYYWhNSk45Vzh5MkNZZmhSZAo5TDh1dmY1OG51clRPZCtMcGFQY2RxblVYekdKdjRXZFRIb2lYZjRtd1htNzJhRUVUek1IdnltMgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:48Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: cluster-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 140e171e-4f63-45fe-b013-e8bf2482393c
  uid: 76d968f5-8a0a-4aee-acfb-df72cdbd6463
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRZW5MaUpPOGt2QnNjWUp0RnB3WXBMekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxak5ERmlOakE0TWk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBPRm9YRFRNM01ERXdOakF5TkRZME9Gb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRZelF4WWpZd09ESXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJCMXZiNWZwNkliWnlNOHYyZVFHZHRhWkNmN1NkU0dTR2E1OAo5amt0YzJFZWhnYVNjeFZQSnNMRkJOMDJEVDlDQVN3SVBmRkYvRzRrZitEWkkxODNMWStqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlRFdmYwL0RlRmIKMjRObFdWd0s5VDRsMHVFM1l6QUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUF4TnNVQ2VkWHQ0MVd3MXVKalZ1SQp2UjZYajc5Z0NjeTEweUpwL0tkam5ua0NJQnJSVGo4ZTl5UE5OaElVSGNnaHdWVGxLUEN5M3pGbFlUdjM4VThJCkVFQlIKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIyVENDQVgrZ0F3SUJBZ0lRZmxtSXZESUJXOGRSd05GL3Y4WVVZakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxak5ERmlOakE0TWk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBPRm9YRFRJM01EUXdPVEF5TkRZME9Gb3dGREVTTUJBR0ExVUVBeE1KCmFXNXpkR0Z1WTJWek1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRW1qZk5sQXR2MlErK3l2NUIKdmhtWG1yaGgyUWdaVFY5LzdkSGs5aU1oKzdLQ3dZQ0g5WWNvUFE2U3BBZ2QwYzJNRnhDbXZLWFExWW05djhLWQprQlVtWXFPQmtEQ0JqVEFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0V3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JURXZmMC9EZUZiMjRObFdWd0s5VDRsMHVFM1l6QTMKQmdOVkhSRUVNREF1Z2l4cGJuTjBZVzVqWlhNdVpHVnRieTVqYkhWemRHVnlMV00wTVdJMk1EZ3lMbXh2WTJ0egpkR1Z3TG1SbGRqQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUF2b0NTMURYRGdCTUEzbjhSQVJnY3RYYWZ4YVVnClV4V0k4aEhzSnhWMEduSUNJQklrYUdNSkNTWldqMUxsQWJTYmZTbFVtakdVUkNGVFU2UzVsR01qMGsyTAotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3pma0hPMW5RZmNyVWJBdlIKSHI3TjJLYlZhSEtuV25ONDJrK3pZMkNjZW9HaFJBTkNBQVNhTjgyVUMyL1pENzdLL2tHK0daZWF1R0haQ0JsTgpYMy90MGVUMkl5SDdzb0xCZ0lmMWh5ZzlEcEtrQ0IzUnpZd1hFS2E4cGREVmliMi93cGlRRlNaaQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:48Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: cluster-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 140e171e-4f63-45fe-b013-e8bf2482393c
  uid: 95b431a6-5947-498b-98e4-2c51fee0f316
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 140e171e-4f63-45fe-b013-e8bf2482393c
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:46:50Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: cluster-c41b6082
  uid: f4a16831-7d9a-4f99-8db7-ef791bd51262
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
    lockstep.dev/made-for: 140e171e-4f63-45fe-b013-e8bf2482393c
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:46:50Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: cluster-c41b6082
  uid: c9e19d13-ee28-45b6-b051-1d7d91d67fa3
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
