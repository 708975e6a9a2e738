apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/verify: now
  creationTimestamp: "2027-01-09T02:48:23Z"
  generation: 1
  name: demo
  namespace: difference-d3c02946
  uid: 64136b63-d6cf-4756-be6b-92d5ae451990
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
  - id: 43e87b2ae1286550ad9d08c4dfd68fef3f7c8de2
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:48:25Z"
    message: demo-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:48:25Z"
    message: 1 of 1 replicas are connected to demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:48:24Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:48:26Z"
    message: the backlog (64Mi) covers 1h6m of writes at 16.5Ki/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:48:25Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:48:24Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:48:25Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:48:24Z"
    message: clients need a password; Secret demo-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:48:25Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:48:26Z"
    message: 'demo-2 had other data than the primary demo-1 in the check of 2027-01-09T02:48:26Z
      at offset 8450, and no majority has shown which is right. Nothing is replaced.
      To see keys that differ: kubectl lockstep verify -n difference-d3c02946 demo.
      If the primary is right, resync each replica that differs, first: kubectl lockstep
      resync -n difference-d3c02946 demo demo-2. If demo-2 is right: kubectl lockstep
      switchover -n difference-d3c02946 demo demo-2, and then resync demo-1'
    observedGeneration: 1
    reason: NoMajorityAgrees
    status: "True"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:48:24Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:48:24Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:48:26Z"
    message: 'demo-2 had other data than the primary demo-1 in the check of 2027-01-09T02:48:26Z
      at offset 8450, and no majority has shown which is right. Nothing is replaced.
      To see keys that differ: kubectl lockstep verify -n difference-d3c02946 demo.
      If the primary is right, resync each replica that differs, first: kubectl lockstep
      resync -n difference-d3c02946 demo demo-2. If demo-2 is right: kubectl lockstep
      switchover -n difference-d3c02946 demo demo-2, and then resync demo-1'
    observedGeneration: 1
    reason: NoMajorityAgrees
    status: "False"
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:48:25Z"
    message: 2 of 2 instances are ready, and demo-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:48:25Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  consistency:
    dispute:
      check: bc6acb18c90c6ac0
      parties:
      - instanceID: 89e2569a677ec80a495c5fef8f1818422ab33897
        name: demo-1
        side: 1
      - instanceID: 7a7d457586641125c420b1e80d46488a438682fa
        name: demo-2
        side: 2
      since: "2027-01-09T02:48:26Z"
    last:
      endedAt: "2027-01-09T02:48:26Z"
      epoch: 1
      id: bc6acb18c90c6ac0
      image: lockstep:test
      instances:
      - instanceID: 89e2569a677ec80a495c5fef8f1818422ab33897
        name: demo-1
        result: Same
      - instanceID: 7a7d457586641125c420b1e80d46488a438682fa
        name: demo-2
        result: Different
      keys: 0
      offset: 8450
      primary: demo-1
      time: "2027-01-09T02:48:26Z"
    request:
      phase: Done
      value: now
  diskWindow: 1s
  diskWindowBytes: 16887
  epoch: 1
  instances: 2
  lagBytes: 0
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:48:25.417159Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:48:25.319165Z"
    steps:
      committedMillis: 49
      electedMillis: 0
      fencedMillis: 49
      leaseEndedMillis: 49
      promotedMillis: 90
      routedMillis: 97
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 89e2569a677ec80a495c5fef8f1818422ab33897
    name: demo-1
    node: simulated-3
    offset: 16887
    replicationID: 3324a000e1121a25014a2805fbc40d0627d62e7a
    role: Primary
    state: Ready
    window: 1h6m
  - epoch: 1
    instanceID: 7a7d457586641125c420b1e80d46488a438682fa
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 16887
    replicationID: 3324a000e1121a25014a2805fbc40d0627d62e7a
    role: Replica
    state: Ready
    window: 1h11m
  memory:
    usage: 1Mi
    usedBytes: 1048576
  memoryPlan: Dense
  observedGeneration: 1
  phase: Stalled
  previousReplicationID: 43e87b2ae1286550ad9d08c4dfd68fef3f7c8de2
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: b4682f410e6c567611604a075ec6938ade0ef210
  primaryInstanceID: 89e2569a677ec80a495c5fef8f1818422ab33897
  readyInstances: 2
  replicationID: 3324a000e1121a25014a2805fbc40d0627d62e7a
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: 1h6m
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby1ydy5kaWZmZXJlbmNlLWQzYzAyOTQ2LnN2Yw==
  password: T0hRWlhBRkRYTUNQUFFaTlhFTDZLRkRIRUg=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0Ok9IUVpYQUZEWE1DUFBRWk5YRUw2S0ZESEVIQGRlbW8tcncuZGlmZmVyZW5jZS1kM2MwMjk0Ni5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:24Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: difference-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 64136b63-d6cf-4756-be6b-92d5ae451990
  uid: fd14b774-99b4-4f03-855c-f889eaeaf6d3
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0akNDQVZ1Z0F3SUJBZ0lRZTA5VFRHRkc3YzJpS3dvaC9Yb1N0akFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TTFvWERUTTNNREV3TmpBeU5EZ3lNMW93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFpETmpNREk1TkRZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkltaE1Mc2lmSHR6MXEyOE83U2VLQ0FFSkswdQpPcHpsU1g2Tkx0V2ovSy9tOXhtZ0ZuSWZjTjhsek9WNkpyZmZyOGZSOGo2RkJzcFZXSit2ZmIvN0VSK2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCVG0KdEhLaVNrTXRkSk9aLzFZdUpXZWNXMFphNURBS0JnZ3Foa2pPUFFRREFnTkpBREJHQWlFQW5OUEVMM3lCcDRHagpCY2FhQkNwdVVHZGZ5OGFFU3hGUUJGOU1NWVJlcFQ4Q0lRQ1Z4U3NTWVV6a3NNdm1aWWgrQkZGakFFbnU1RjU4CjlLZFV2cUlxb2x3Qjl3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0akNDQVZ1Z0F3SUJBZ0lRZTA5VFRHRkc3YzJpS3dvaC9Yb1N0akFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TTFvWERUTTNNREV3TmpBeU5EZ3lNMW93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFpETmpNREk1TkRZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkltaE1Mc2lmSHR6MXEyOE83U2VLQ0FFSkswdQpPcHpsU1g2Tkx0V2ovSy9tOXhtZ0ZuSWZjTjhsek9WNkpyZmZyOGZSOGo2RkJzcFZXSit2ZmIvN0VSK2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCVG0KdEhLaVNrTXRkSk9aLzFZdUpXZWNXMFphNURBS0JnZ3Foa2pPUFFRREFnTkpBREJHQWlFQW5OUEVMM3lCcDRHagpCY2FhQkNwdVVHZGZ5OGFFU3hGUUJGOU1NWVJlcFQ4Q0lRQ1Z4U3NTWVV6a3NNdm1aWWgrQkZGakFFbnU1RjU4CjlLZFV2cUlxb2x3Qjl3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1dnTzFDeE8wUkgxbm5lZEIKeFF4Y1IvRHpxenZEVmJDR3drUFlpQWllaEhPaFJBTkNBQVNKb1RDN0lueDdjOWF0dkR1MG5pZ2dCQ1N0TGpxYwo1VWwralM3Vm8veXY1dmNab0JaeUgzRGZKY3psZWlhMzM2L0gwZkkraFFiS1ZWaWZyMzIvK3hFZgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:23Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: difference-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 64136b63-d6cf-4756-be6b-92d5ae451990
  uid: f67d78b1-2ef2-4f38-9a22-139d7b104a76
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiOGY5ZmVjNDAyYWQzOTExNWUyOThiMTM0YzJmNzU2ODc3YTVjY2ZiNDAzNzI4NmI5NTc0NDBlNDNiZTI5NzdiOCJ9XX0=
  replication-password: SFVQQVdaTTZPWFQ2RTNKSUIzUVpNNVhWVlA=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:24Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: difference-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 64136b63-d6cf-4756-be6b-92d5ae451990
  uid: cf84b802-3d33-4238-9168-f89af507adec
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0akNDQVZ1Z0F3SUJBZ0lRZTA5VFRHRkc3YzJpS3dvaC9Yb1N0akFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TTFvWERUTTNNREV3TmpBeU5EZ3lNMW93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFpETmpNREk1TkRZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkltaE1Mc2lmSHR6MXEyOE83U2VLQ0FFSkswdQpPcHpsU1g2Tkx0V2ovSy9tOXhtZ0ZuSWZjTjhsek9WNkpyZmZyOGZSOGo2RkJzcFZXSit2ZmIvN0VSK2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCVG0KdEhLaVNrTXRkSk9aLzFZdUpXZWNXMFphNURBS0JnZ3Foa2pPUFFRREFnTkpBREJHQWlFQW5OUEVMM3lCcDRHagpCY2FhQkNwdVVHZGZ5OGFFU3hGUUJGOU1NWVJlcFQ4Q0lRQ1Z4U3NTWVV6a3NNdm1aWWgrQkZGakFFbnU1RjU4CjlLZFV2cUlxb2x3Qjl3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJvRENDQVVhZ0F3SUJBZ0lRTzhxWEVTMXFsdlFWd2h0b3RuMnpYakFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TTFvWERUSTNNRFF3T1RBeU5EZ3lNMW93RXpFUk1BOEdBMVVFCkF4TUliM0JsY21GMGIzSXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBUTNyc3lkR2hDTnNzUlcKYTQzcWRtWmlLNGVaUEtWbVFHQUJVR3Ruam1KYkpxZUI5TGFMZU5mdUlsc2x1a3drNC9jRElvZHZlbFo5WG9LMwpwZDVTL3l3RG8xWXdWREFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0l3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JUbXRIS2lTa010ZEpPWi8xWXVKV2VjVzBaYTVEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBbkxoNVJBMkJWUTBxdHM2cmk2T3N0Vi83SFBnVkRqNnUvdG91RTNvNQpXWUVDSUZpclBySThGaHVLQU1oK2pQS1lmdjNYQkUvUFhrQ3J6UUZsSE5KK09TUkEKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzI1Y0Q0OEdqSVYvVjl2ODIKQUNCaDdTTjhsUENEOGZLS1NMSU11Qm1lcHRLaFJBTkNBQVEzcnN5ZEdoQ05zc1JXYTQzcWRtWmlLNGVaUEtWbQpRR0FCVUd0bmptSmJKcWVCOUxhTGVOZnVJbHNsdWt3azQvY0RJb2R2ZWxaOVhvSzNwZDVTL3l3RAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:24Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: difference-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 64136b63-d6cf-4756-be6b-92d5ae451990
  uid: 67d7794c-79f1-4b00-84de-c14c701803a6
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0akNDQVZ1Z0F3SUJBZ0lRZTA5VFRHRkc3YzJpS3dvaC9Yb1N0akFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TTFvWERUTTNNREV3TmpBeU5EZ3lNMW93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFpETmpNREk1TkRZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkltaE1Mc2lmSHR6MXEyOE83U2VLQ0FFSkswdQpPcHpsU1g2Tkx0V2ovSy9tOXhtZ0ZuSWZjTjhsek9WNkpyZmZyOGZSOGo2RkJzcFZXSit2ZmIvN0VSK2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCVG0KdEhLaVNrTXRkSk9aLzFZdUpXZWNXMFphNURBS0JnZ3Foa2pPUFFRREFnTkpBREJHQWlFQW5OUEVMM3lCcDRHagpCY2FhQkNwdVVHZGZ5OGFFU3hGUUJGOU1NWVJlcFQ4Q0lRQ1Z4U3NTWVV6a3NNdm1aWWgrQkZGakFFbnU1RjU4CjlLZFV2cUlxb2x3Qjl3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIzekNDQVlXZ0F3SUJBZ0lRTVZTMUo5Y0x6b2pXUmtnV3pNOHRkREFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWtNMk13TWprMApOaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGd5TTFvWERUSTNNRFF3T1RBeU5EZ3lNMW93RkRFU01CQUdBMVVFCkF4TUphVzV6ZEdGdVkyVnpNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBEQVFjRFFnQUVOR3gzb2djV3hSVkEKSHU3KzRRNzIyZHRQcFhUOHVMSTl3VW15eHNvVFB6NEVpb3A0cWRJMjZzYWZyRi9kMnlkRTNRWkxRYUh6dytpZwp3Q21TVzdabW5xT0JrekNCa0RBT0JnTlZIUThCQWY4RUJBTUNCNEF3RXdZRFZSMGxCQXd3Q2dZSUt3WUJCUVVICkF3RXdEQVlEVlIwVEFRSC9CQUl3QURBZkJnTlZIU01FR0RBV2dCVG10SEtpU2tNdGRKT1ovMVl1SldlY1cwWmEKNURBNkJnTlZIUkVFTXpBeGdpOXBibk4wWVc1alpYTXVaR1Z0Ynk1a2FXWm1aWEpsYm1ObExXUXpZekF5T1RRMgpMbXh2WTJ0emRHVndMbVJsZGpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlFQStrOXgvclpFRDlGM2FaUks5Y3J1CnQ3aDNUSWlXRTA3YzQyVVpCU2szakV3Q0lHZ0hhUUo0aVkrL2dkbzJBOGtIZnRvclJwcVJDN2pydmV2anlXMncKRWdyMAotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ29SMHdmNElPNFZ1aHU1WXkKRzBUWDVWQVUwN2xzWXJRNjNlVjkvQUVZUnRTaFJBTkNBQVEwYkhlaUJ4YkZGVUFlN3Y3aER2YloyMCtsZFB5NApzajNCU2JMR3loTS9QZ1NLaW5pcDBqYnF4cCtzWDkzYkowVGRCa3RCb2ZQRDZLREFLWkpidG1hZQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:24Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: difference-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 64136b63-d6cf-4756-be6b-92d5ae451990
  uid: fcab5c80-050c-4b14-b23a-775e223f588c
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 64136b63-d6cf-4756-be6b-92d5ae451990
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:24Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: difference-d3c02946
  uid: 836a3390-47e6-4dd0-b2aa-9e2f274b206d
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
    lockstep.dev/made-for: 64136b63-d6cf-4756-be6b-92d5ae451990
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:24Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: difference-d3c02946
  uid: 2a45891f-8a4f-4675-b6b4-99e088b03caa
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
