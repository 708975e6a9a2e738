apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/verify: now
  creationTimestamp: "2027-01-09T02:50:50Z"
  generation: 1
  name: demo
  namespace: difference-20fbb563
  uid: ac402302-57ab-42b1-b786-d087d071a935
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
  - id: dab09357bdb56133d71ddb3251e531e91a3a8a6b
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:50:52Z"
    message: demo-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:50:54Z"
    message: 1 of 1 replicas are connected to demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:50:51Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:50:54Z"
    message: the backlog (64Mi) covers 8h20m of writes at 2.2Ki/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:50:52Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:50:51Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:50:51Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:50:51Z"
    message: clients need a password; Secret demo-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:50:54Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:50:55Z"
    message: 'demo-2 had other data than the primary demo-1 in the check of 2027-01-09T02:50:55Z
      at offset 8724, and no majority has shown which is right. Nothing is replaced.
      To see keys that differ: kubectl lockstep verify -n difference-20fbb563 demo.
      If the primary is right, resync each replica that differs, first: kubectl lockstep
      resync -n difference-20fbb563 demo demo-2. If demo-2 is right: kubectl lockstep
      switchover -n difference-20fbb563 demo demo-2, and then resync demo-1'
    observedGeneration: 1
    reason: NoMajorityAgrees
    status: "True"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:50:51Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:50:51Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:50:55Z"
    message: 'demo-2 had other data than the primary demo-1 in the check of 2027-01-09T02:50:55Z
      at offset 8724, and no majority has shown which is right. Nothing is replaced.
      To see keys that differ: kubectl lockstep verify -n difference-20fbb563 demo.
      If the primary is right, resync each replica that differs, first: kubectl lockstep
      resync -n difference-20fbb563 demo demo-2. If demo-2 is right: kubectl lockstep
      switchover -n difference-20fbb563 demo demo-2, and then resync demo-1'
    observedGeneration: 1
    reason: NoMajorityAgrees
    status: "False"
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:50:54Z"
    message: 2 of 2 instances are ready, and demo-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:50:54Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  consistency:
    dispute:
      check: 579593d179f335e2
      parties:
      - instanceID: 033f98bc6dfa8504ecec573c68d53545b51157fe
        name: demo-1
        side: 1
      - instanceID: a8550e394c2f17e765de91e46588aecb60a68bc2
        name: demo-2
        side: 2
      since: "2027-01-09T02:50:55Z"
    last:
      endedAt: "2027-01-09T02:50:55Z"
      epoch: 1
      id: 579593d179f335e2
      image: lockstep:test
      instances:
      - instanceID: 033f98bc6dfa8504ecec573c68d53545b51157fe
        name: demo-1
        result: Same
      - instanceID: a8550e394c2f17e765de91e46588aecb60a68bc2
        name: demo-2
        result: Different
      keys: 0
      offset: 8724
      primary: demo-1
      time: "2027-01-09T02:50:55Z"
    request:
      phase: Done
      value: now
  diskWindow: 8s
  diskWindowBytes: 17127
  epoch: 1
  instances: 2
  lagBytes: 0
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:50:52.098226Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:50:51.611081Z"
    steps:
      committedMillis: 312
      electedMillis: 0
      fencedMillis: 312
      leaseEndedMillis: 312
      promotedMillis: 487
      routedMillis: 371
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 033f98bc6dfa8504ecec573c68d53545b51157fe
    name: demo-1
    node: simulated-3
    offset: 17127
    replicationID: c6e9e46cb96e035d613a772cb7b8bf6c08f5fdf0
    role: Primary
    state: Ready
    window: 8h20m
  - epoch: 1
    instanceID: a8550e394c2f17e765de91e46588aecb60a68bc2
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 17127
    replicationID: c6e9e46cb96e035d613a772cb7b8bf6c08f5fdf0
    role: Replica
    state: Ready
    window: 4h8m
  memory:
    usage: 1Mi
    usedBytes: 1049276
  memoryPlan: Dense
  observedGeneration: 1
  phase: Stalled
  previousReplicationID: dab09357bdb56133d71ddb3251e531e91a3a8a6b
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: 9ad76603d37c13e088c78d9975031c6dbe027e63
  primaryInstanceID: 033f98bc6dfa8504ecec573c68d53545b51157fe
  readyInstances: 2
  replicationID: c6e9e46cb96e035d613a772cb7b8bf6c08f5fdf0
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: 8h20m
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby1ydy5kaWZmZXJlbmNlLTIwZmJiNTYzLnN2Yw==
  password: TkNJNUtLV1BKVDVXMkY3QUVMUzdRTkRXV0o=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0Ok5DSTVLS1dQSlQ1VzJGN0FFTFM3UU5EV1dKQGRlbW8tcncuZGlmZmVyZW5jZS0yMGZiYjU2My5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:50Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: difference-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: ac402302-57ab-42b1-b786-d087d071a935
  uid: 2259f816-f264-435d-a2cf-98176cfb8354
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRTHZuVFMxOE1LUjljU3JCTWZWbCtPREFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHlNR1ppWWpVMgpNeTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTUZvWERUTTNNREV3TmpBeU5UQTFNRm93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdE1qQm1ZbUkxTmpNdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkxjZzZWR290eDBaa1NHUFJIcTQyTjdwb3c2cQptN1JIdjNMM3FZSmdseGRYOERLaVZJZ2xNSHVZRWV4YlJPR0pZUjlRdGwzL0Fzcks3RHlWelVqYktoV2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUVgKM0g2bDNnVjFSZENyeXF2blYxQXQ4ajFON3pBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlBbVlUcHMzNzJDbGVWbQoxRDdpVFlYTVFnTWJHNGg0SGhiMFAvRHN0MHhvWkFJaEFPWUNqYmxOY1B6WGxyMGhlMFU5elZUM0NQYXVOTS9SClV3bGNQdkVvSUk0egotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRTHZuVFMxOE1LUjljU3JCTWZWbCtPREFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHlNR1ppWWpVMgpNeTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTUZvWERUTTNNREV3TmpBeU5UQTFNRm93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdE1qQm1ZbUkxTmpNdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkxjZzZWR290eDBaa1NHUFJIcTQyTjdwb3c2cQptN1JIdjNMM3FZSmdseGRYOERLaVZJZ2xNSHVZRWV4YlJPR0pZUjlRdGwzL0Fzcks3RHlWelVqYktoV2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUVgKM0g2bDNnVjFSZENyeXF2blYxQXQ4ajFON3pBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlBbVlUcHMzNzJDbGVWbQoxRDdpVFlYTVFnTWJHNGg0SGhiMFAvRHN0MHhvWkFJaEFPWUNqYmxOY1B6WGxyMGhlMFU5elZUM0NQYXVOTS9SClV3bGNQdkVvSUk0egotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2RTc3lkcnJaVDR6eEpqU1IKT1p6ZktZUDdqOHN0ZE4zTGxOSXJqMlpKeDFDaFJBTkNBQVMzSU9sUnFMY2RHWkVoajBSNnVOamU2YU1PcXB1MApSNzl5OTZtQ1lKY1hWL0F5b2xTSUpUQjdtQkhzVzBUaGlXRWZVTFpkL3dMS3l1dzhsYzFJMnlvVgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:50Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: difference-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: ac402302-57ab-42b1-b786-d087d071a935
  uid: 259bf29a-275b-4cf9-a149-b4307bc4dab4
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiNGMyMDc0MWE1Yzg0ZTJjOGQ5NDA2Y2E3NDk2Y2YwZWI4ZmNhOTVhMDA5OTA3MjE3M2Q5MzM3YjQ4NzIxMGEyOSJ9XX0=
  replication-password: WDVYU09ERDVVUVk0Q1FSR0wyS1NKU1NKSUI=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:50Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: difference-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: ac402302-57ab-42b1-b786-d087d071a935
  uid: 3b31b6a0-db88-4682-8d7e-84244b7531d6
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRTHZuVFMxOE1LUjljU3JCTWZWbCtPREFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHlNR1ppWWpVMgpNeTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTUZvWERUTTNNREV3TmpBeU5UQTFNRm93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdE1qQm1ZbUkxTmpNdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkxjZzZWR290eDBaa1NHUFJIcTQyTjdwb3c2cQptN1JIdjNMM3FZSmdseGRYOERLaVZJZ2xNSHVZRWV4YlJPR0pZUjlRdGwzL0Fzcks3RHlWelVqYktoV2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUVgKM0g2bDNnVjFSZENyeXF2blYxQXQ4ajFON3pBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlBbVlUcHMzNzJDbGVWbQoxRDdpVFlYTVFnTWJHNGg0SGhiMFAvRHN0MHhvWkFJaEFPWUNqYmxOY1B6WGxyMGhlMFU5elZUM0NQYXVOTS9SClV3bGNQdkVvSUk0egotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJvVENDQVVhZ0F3SUJBZ0lRUmsrZTRyVmg1OGxkaUdheHhtNkpvREFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHlNR1ppWWpVMgpNeTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTUZvWERUSTNNRFF3T1RBeU5UQTFNRm93RXpFUk1BOEdBMVVFCkF4TUliM0JsY21GMGIzSXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBU0I2aWJiRUJ3b2FPU0MKVDhNMncrZkZRa1ZsVnJyQWo2ZjU0Q0FmTVpaRWVvVjlMR0xJb2JCakRjU3hMeWJtcXV3VGtZYkg0cmZrYjM0Qwp5cFgwRFg1em8xWXdWREFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0l3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JRWDNINmwzZ1YxUmRDcnlxdm5WMUF0OGoxTjd6QUsKQmdncWhrak9QUVFEQWdOSkFEQkdBaUVBc2xIL043aTFNTzZvUHZYVEJXZWpXcksrbGtGZ3dneXhkY3BtVFo2bgo3OHdDSVFESjdYSm5vK1ppekFrUzd6eGo2bWVmanlhOXpBd1BsRVVmZmVZbW5EVHkrZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3hqNURwOTNlbGlwQ2gxU3cKb1ZSVHQrSEVzZWxGeG4wMTB6ai93NjRGWW02aFJBTkNBQVNCNmliYkVCd29hT1NDVDhNMncrZkZRa1ZsVnJyQQpqNmY1NENBZk1aWkVlb1Y5TEdMSW9iQmpEY1N4THlibXF1d1RrWWJINHJma2IzNEN5cFgwRFg1egotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:50Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: difference-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: ac402302-57ab-42b1-b786-d087d071a935
  uid: f62d51a5-6ed7-483c-aa54-884c1767ec9a
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRTHZuVFMxOE1LUjljU3JCTWZWbCtPREFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHlNR1ppWWpVMgpNeTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTUZvWERUTTNNREV3TmpBeU5UQTFNRm93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdE1qQm1ZbUkxTmpNdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkxjZzZWR290eDBaa1NHUFJIcTQyTjdwb3c2cQptN1JIdjNMM3FZSmdseGRYOERLaVZJZ2xNSHVZRWV4YlJPR0pZUjlRdGwzL0Fzcks3RHlWelVqYktoV2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUVgKM0g2bDNnVjFSZENyeXF2blYxQXQ4ajFON3pBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlBbVlUcHMzNzJDbGVWbQoxRDdpVFlYTVFnTWJHNGg0SGhiMFAvRHN0MHhvWkFJaEFPWUNqYmxOY1B6WGxyMGhlMFU5elZUM0NQYXVOTS9SClV3bGNQdkVvSUk0egotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIzekNDQVlXZ0F3SUJBZ0lRVDJlVGc4YnlwSWJmTk1tNWEvZG1xakFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHlNR1ppWWpVMgpNeTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTUZvWERUSTNNRFF3T1RBeU5UQTFNRm93RkRFU01CQUdBMVVFCkF4TUphVzV6ZEdGdVkyVnpNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBEQVFjRFFnQUVWUWV0TnhJTnF3aGIKR215dHRRYTdUd1FyMWpNOHNhYzB0aEs2YU8vNi8vb2lldFhtajhBdUJJSnFSMXVVVG90MkMvRFkyVnA2WE5xZwpxcVp2NHZEZGU2T0JrekNCa0RBT0JnTlZIUThCQWY4RUJBTUNCNEF3RXdZRFZSMGxCQXd3Q2dZSUt3WUJCUVVICkF3RXdEQVlEVlIwVEFRSC9CQUl3QURBZkJnTlZIU01FR0RBV2dCUVgzSDZsM2dWMVJkQ3J5cXZuVjFBdDhqMU4KN3pBNkJnTlZIUkVFTXpBeGdpOXBibk4wWVc1alpYTXVaR1Z0Ynk1a2FXWm1aWEpsYm1ObExUSXdabUppTlRZegpMbXh2WTJ0emRHVndMbVJsZGpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlFQXovQ2UydHdyd1JEd21OUVZzenVtCjZsQnZOck1ha3VUc2VMRHRaNWVzdTU0Q0lGV3kwbFJvUTcvWks5VThEQ3JVaEdVSk9kTmpUMVJSWVZwL1dDYXoKM2x3WAotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzdQTTh6OEJQc3k1VzhiSVQKUWVHS2MvOTZyeTZubEFEVzc1U1Z4Q2RxcGQ2aFJBTkNBQVJWQjYwM0VnMnJDRnNhYksyMUJydFBCQ3ZXTXp5eApwelMyRXJwbzcvci8raUo2MWVhUHdDNEVnbXBIVzVST2kzWUw4TmpaV25wYzJxQ3FwbS9pOE4xNwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:50Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: difference-20fbb563
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: ac402302-57ab-42b1-b786-d087d071a935
  uid: 5eb6b8df-1cd2-4faf-89b7-3d6409623e49
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: ac402302-57ab-42b1-b786-d087d071a935
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:50:51Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: difference-20fbb563
  uid: 95579450-0a72-49a2-8f6c-e01fbe29156c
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
    lockstep.dev/made-for: ac402302-57ab-42b1-b786-d087d071a935
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:50:51Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: difference-20fbb563
  uid: adcebada-6005-4921-b297-603e29b8ab5d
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
