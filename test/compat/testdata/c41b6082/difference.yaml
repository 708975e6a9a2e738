apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/verify: now
  creationTimestamp: "2027-01-09T02:47:14Z"
  generation: 1
  name: demo
  namespace: difference-c41b6082
  uid: 6973b2ad-3602-4aaa-99b6-ddd9ee114f1c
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
  - id: ae8d40a737871a8c4ad293e9104657d179c10652
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:47:20Z"
    message: demo-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:47:22Z"
    message: 1 of 1 replicas are connected to demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:47:18Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:47:21Z"
    message: the backlog (64Mi) covers 5h45m of writes at 3.2Ki/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:47:20Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:47:18Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:47:18Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:47:18Z"
    message: clients need a password; Secret demo-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:47:22Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:47:18Z"
    message: no action is needed
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:47:18Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:47:18Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:47:25Z"
    message: 'demo-2 had other data than the primary demo-1 in the check of 2027-01-09T02:47:23Z
      at offset 8690, and no majority has shown which is right. Nothing is replaced.
      To see keys that differ: kubectl lockstep verify -n difference-c41b6082 demo.
      If the primary is right, resync each replica that differs, first: kubectl lockstep
      resync -n difference-c41b6082 demo demo-2. If demo-2 is right: kubectl lockstep
      switchover -n difference-c41b6082 demo demo-2, and then resync demo-1'
    observedGeneration: 1
    reason: NoMajorityAgrees
    status: "False"
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:47:22Z"
    message: 2 of 2 instances are ready, and demo-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:47:22Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  consistency:
    last:
      endedAt: "2027-01-09T02:47:24Z"
      epoch: 1
      id: 57469501ad494063
      image: lockstep:test
      instances:
      - instanceID: 8b9f582acbccd8d17683757d713386fec999e7c7
        name: demo-1
        result: Same
      - instanceID: 8ce6b2f76820ee883de4a169cd84254621344a96
        name: demo-2
        result: Different
      keys: 0
      offset: 8690
      primary: demo-1
      time: "2027-01-09T02:47:23Z"
    request:
      phase: Done
      value: now
  diskWindow: 5s
  diskWindowBytes: 17161
  epoch: 1
  instances: 2
  lagBytes: 0
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:47:20.321934Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:47:19.843401Z"
    steps:
      committedMillis: 221
      electedMillis: 0
      fencedMillis: 221
      leaseEndedMillis: 221
      promotedMillis: 478
      routedMillis: 381
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 8b9f582acbccd8d17683757d713386fec999e7c7
    name: demo-1
    node: simulated-3
    offset: 17161
    replicationID: b70c834eb762dbe87092d172d912ae789a9d0c39
    role: Primary
    state: Ready
    window: 5h45m
  - epoch: 1
    instanceID: 8ce6b2f76820ee883de4a169cd84254621344a96
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 17195
    replicationID: b70c834eb762dbe87092d172d912ae789a9d0c39
    role: Replica
    state: Ready
    window: 5h38m
  memoryPlan: Dense
  observedGeneration: 1
  phase: Degraded
  previousReplicationID: ae8d40a737871a8c4ad293e9104657d179c10652
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: 1dae48721ca60056e1360ecef43ec46e8c59cbff
  primaryInstanceID: 8b9f582acbccd8d17683757d713386fec999e7c7
  readyInstances: 2
  replicationID: b70c834eb762dbe87092d172d912ae789a9d0c39
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: 5h45m
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby1ydy5kaWZmZXJlbmNlLWM0MWI2MDgyLnN2Yw==
  password: NDZUNVYzSldHWlI3SzczUUdXTjNCSjVVWEg=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OjQ2VDVWM0pXR1pSN0s3M1FHV04zQko1VVhIQGRlbW8tcncuZGlmZmVyZW5jZS1jNDFiNjA4Mi5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:16Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: difference-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 6973b2ad-3602-4aaa-99b6-ddd9ee114f1c
  uid: d5ff6607-c8c8-4326-923b-9bae40c410ec
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRQVFjL3V0RDBhSmtJWU4xM3FnNGdoakFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpOREZpTmpBNApNaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGN4TlZvWERUTTNNREV3TmpBeU5EY3hOVm93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFl6UXhZall3T0RJdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkM0ZjNHb0JNUmsva3AxTExEM0ozeGljVEVMTwpJZlJxWjdnZGlNMVJtaXo1OTBCSkNmMmZzRHJqQlhRS0NBdWVRemdaVFdCaVBveFU1ekdnOWtzcnpGS2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUTEKUWdXR3ZEQ2cyMjFHdDUyS2o1WXVVMFRsNWpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlCNE85MHl4STJRNmVQRwptdmlWbkh1Szd0U3pjNmRjY1RucWIyV2F5c2lKcWdJaEFJbEM4MjB3SmZTRmJidG9FQytBUE1IejRCUE5QTERvCnpLeTJqL205aWc1QwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRQVFjL3V0RDBhSmtJWU4xM3FnNGdoakFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpOREZpTmpBNApNaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGN4TlZvWERUTTNNREV3TmpBeU5EY3hOVm93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFl6UXhZall3T0RJdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkM0ZjNHb0JNUmsva3AxTExEM0ozeGljVEVMTwpJZlJxWjdnZGlNMVJtaXo1OTBCSkNmMmZzRHJqQlhRS0NBdWVRemdaVFdCaVBveFU1ekdnOWtzcnpGS2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUTEKUWdXR3ZEQ2cyMjFHdDUyS2o1WXVVMFRsNWpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlCNE85MHl4STJRNmVQRwptdmlWbkh1Szd0U3pjNmRjY1RucWIyV2F5c2lKcWdJaEFJbEM4MjB3SmZTRmJidG9FQytBUE1IejRCUE5QTERvCnpLeTJqL205aWc1QwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0VOemh5elhOOFpQMitVNm4KN1dycHhpSDZwdVpzeE9TZkNoaFJOamxYUUJ1aFJBTkNBQVF1SDl4cUFURVpQNUtkU3l3OXlkOFluRXhDemlIMAphbWU0SFlqTlVab3MrZmRBU1FuOW43QTY0d1YwQ2dnTG5rTTRHVTFnWWo2TVZPY3hvUFpMSzh4UwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:15Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: difference-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 6973b2ad-3602-4aaa-99b6-ddd9ee114f1c
  uid: 2ed17d62-857e-4dad-a6d5-dced066481f0
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiNTZmZTNjOTc4NmFiZDNlODAzMGRhOTc3NDU0Nzc1MDQ2YzQyMzJhODA1NGVhZTNlMWY1MDIwNmNhM2IwNTYzZCJ9XX0=
  replication-password: TTRUTDc3NklCNTdYUkZETDNEUElPTE41WE4=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:16Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: difference-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 6973b2ad-3602-4aaa-99b6-ddd9ee114f1c
  uid: 95abe739-142f-4d7e-9cd8-bad8699797c3
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRQVFjL3V0RDBhSmtJWU4xM3FnNGdoakFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpOREZpTmpBNApNaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGN4TlZvWERUTTNNREV3TmpBeU5EY3hOVm93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFl6UXhZall3T0RJdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkM0ZjNHb0JNUmsva3AxTExEM0ozeGljVEVMTwpJZlJxWjdnZGlNMVJtaXo1OTBCSkNmMmZzRHJqQlhRS0NBdWVRemdaVFdCaVBveFU1ekdnOWtzcnpGS2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUTEKUWdXR3ZEQ2cyMjFHdDUyS2o1WXVVMFRsNWpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlCNE85MHl4STJRNmVQRwptdmlWbkh1Szd0U3pjNmRjY1RucWIyV2F5c2lKcWdJaEFJbEM4MjB3SmZTRmJidG9FQytBUE1IejRCUE5QTERvCnpLeTJqL205aWc1QwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJuekNDQVVhZ0F3SUJBZ0lRUzBUQXdaOFlsbUNUVGlMQ082NXJGVEFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpOREZpTmpBNApNaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGN4TlZvWERUSTNNRFF3T1RBeU5EY3hOVm93RXpFUk1BOEdBMVVFCkF4TUliM0JsY21GMGIzSXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBVFpDY05haWJmWXBzcU0KZnlacDA0WFFWRGZhUExnU2c3K3MwbmxkZEF5K1hKY1ZFck53QjY0VVRKeGJ0cVArRVF1Wlp2WGN2SkV1Z3RwQwpyQXJsQ3lDaG8xWXdWREFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0l3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JRMVFnV0d2RENnMjIxR3Q1MktqNVl1VTBUbDVqQUsKQmdncWhrak9QUVFEQWdOSEFEQkVBaUEvU25sT1FPb2p3OTAvdkRTVXVUMmdQQWg5OU5hUlVTTkw3bHgrclJTaApZUUlnS2M4SUNWN01pcTF6OGJmYVpFaWhWZi8waEMvc25US3E1OGEwcUdrQ3V6cz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzVBODdlMjdsUG1BaGFndkQKemFtemhHWjNFak9kaHFMeHZyZ3pkblA3SWY2aFJBTkNBQVRaQ2NOYWliZllwc3FNZnlacDA0WFFWRGZhUExnUwpnNytzMG5sZGRBeStYSmNWRXJOd0I2NFVUSnhidHFQK0VRdVpadlhjdkpFdWd0cENyQXJsQ3lDaAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:15Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: difference-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 6973b2ad-3602-4aaa-99b6-ddd9ee114f1c
  uid: dd1f5447-c1db-49f2-b247-7f0f5f5726a7
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRQVFjL3V0RDBhSmtJWU4xM3FnNGdoakFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpOREZpTmpBNApNaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGN4TlZvWERUTTNNREV3TmpBeU5EY3hOVm93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFl6UXhZall3T0RJdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkM0ZjNHb0JNUmsva3AxTExEM0ozeGljVEVMTwpJZlJxWjdnZGlNMVJtaXo1OTBCSkNmMmZzRHJqQlhRS0NBdWVRemdaVFdCaVBveFU1ekdnOWtzcnpGS2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUTEKUWdXR3ZEQ2cyMjFHdDUyS2o1WXVVMFRsNWpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlCNE85MHl4STJRNmVQRwptdmlWbkh1Szd0U3pjNmRjY1RucWIyV2F5c2lKcWdJaEFJbEM4MjB3SmZTRmJidG9FQytBUE1IejRCUE5QTERvCnpLeTJqL205aWc1QwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIzakNDQVlXZ0F3SUJBZ0lRUmVyaHN1LzQ4SHQxYWRBZzVTWXhqREFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpOREZpTmpBNApNaTlrWlcxdk1CNFhEVEkzTURFd09UQXhORGN4TlZvWERUSTNNRFF3T1RBeU5EY3hOVm93RkRFU01CQUdBMVVFCkF4TUphVzV6ZEdGdVkyVnpNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBEQVFjRFFnQUVIcnZXcmlUeGhmQmoKSmQweTZ5WGVQc0lMUkEzRlIzeVZiWkFEWUhwTlJqWkR2M0tTODNlYUtTcnpwVHR0bVV1UEc3SUpLRWZQdU9ULwpGcktRbkU2Szk2T0JrekNCa0RBT0JnTlZIUThCQWY4RUJBTUNCNEF3RXdZRFZSMGxCQXd3Q2dZSUt3WUJCUVVICkF3RXdEQVlEVlIwVEFRSC9CQUl3QURBZkJnTlZIU01FR0RBV2dCUTFRZ1dHdkRDZzIyMUd0NTJLajVZdVUwVGwKNWpBNkJnTlZIUkVFTXpBeGdpOXBibk4wWVc1alpYTXVaR1Z0Ynk1a2FXWm1aWEpsYm1ObExXTTBNV0kyTURneQpMbXh2WTJ0emRHVndMbVJsZGpBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlBQTlXSlRaNkpKTFZ4TnpvQkwwUmJWClY3eWVPUlhmcWg0aGxBWVl4QlpESWdJZ1hzUVpvSDl6bWgxSVdkUG5EeUl4K2dpTmhvbTllQy9MQUZocHh0d0oKWEM0PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2g5bXNoQTBrdUlhYXNPVnkKN0RqVjJIMVYyczZHZ2sxZlJvdThXT2tlOENLaFJBTkNBQVFldTlhdUpQR0Y4R01sM1RMckpkNCt3Z3RFRGNWSApmSlZ0a0FOZ2VrMUdOa08vY3BMemQ1b3BLdk9sTzIyWlM0OGJzZ2tvUjgrNDVQOFdzcENjVG9yMwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:47:15Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: difference-c41b6082
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 6973b2ad-3602-4aaa-99b6-ddd9ee114f1c
  uid: bd1f9892-46a6-4076-ace1-dcb4c1663f8e
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 6973b2ad-3602-4aaa-99b6-ddd9ee114f1c
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:47:17Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: difference-c41b6082
  uid: 43a04553-8f13-45bf-8c1c-0c37c1c6c9e7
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
    lockstep.dev/made-for: 6973b2ad-3602-4aaa-99b6-ddd9ee114f1c
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:47:17Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: difference-c41b6082
  uid: 20a537d4-0a57-4ca5-b8fb-9c35c61700bf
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
