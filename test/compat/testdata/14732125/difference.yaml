apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/verify: now
  creationTimestamp: "2027-01-09T02:49:56Z"
  generation: 1
  name: demo
  namespace: difference-14732125
  uid: 93c46279-1189-4a54-b6af-28835812dcf7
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
  - id: 1e5f949269a27fec6614fd73cad878b3075e6fa4
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:49:58Z"
    message: demo-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:50:00Z"
    message: 1 of 1 replicas are connected to demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:49:57Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:50:00Z"
    message: the backlog (64Mi) covers 8h11m of writes at 2.2Ki/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:49:58Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:49:57Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:49:57Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:49:57Z"
    message: clients need a password; Secret demo-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:50:00Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:50:02Z"
    message: 'demo-2 differed from the primary demo-1 in the check of 2027-01-09T02:50:01Z
      at offset 8656, and there is no majority to show which data is right. Nothing
      is replaced. To see keys that differ: kubectl lockstep verify -n difference-14732125
      demo. If the primary is right, resync each replica that differs, starting with
      this one: kubectl lockstep resync -n difference-14732125 demo demo-2. If demo-2
      is right: kubectl lockstep switchover -n difference-14732125 demo demo-2, and
      then resync demo-1'
    observedGeneration: 1
    reason: NoMajorityAgrees
    status: "True"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:49:57Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:49:57Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:50:02Z"
    message: 'demo-2 differed from the primary demo-1 in the check of 2027-01-09T02:50:01Z
      at offset 8656, and there is no majority to show which data is right. Nothing
      is replaced. To see keys that differ: kubectl lockstep verify -n difference-14732125
      demo. If the primary is right, resync each replica that differs, starting with
      this one: kubectl lockstep resync -n difference-14732125 demo demo-2. If demo-2
      is right: kubectl lockstep switchover -n difference-14732125 demo demo-2, and
      then resync demo-1'
    observedGeneration: 1
    reason: NoMajorityAgrees
    status: "False"
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:50:00Z"
    message: 2 of 2 instances are ready, and demo-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:50:00Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  consistency:
    dispute:
      check: 721c764c45b7229f
      parties:
      - instanceID: 49aa67428b3116c030ae4db13621013cbc997ff7
        name: demo-1
        side: 1
      - instanceID: 4c86e9f6a683bed4f2c346ac252e5a8818259958
        name: demo-2
        side: 2
      since: "2027-01-09T02:50:02Z"
    last:
      endedAt: "2027-01-09T02:50:02Z"
      epoch: 1
      id: 721c764c45b7229f
      image: lockstep:test
      instances:
      - instanceID: 49aa67428b3116c030ae4db13621013cbc997ff7
        name: demo-1
        result: Same
      - instanceID: 4c86e9f6a683bed4f2c346ac252e5a8818259958
        name: demo-2
        result: Different
      keys: 0
      offset: 8656
      primary: demo-1
      time: "2027-01-09T02:50:01Z"
    request:
      phase: Done
      value: now
  diskWindow: 7s
  diskWindowBytes: 17093
  epoch: 1
  instances: 2
  lagBytes: 0
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:49:58.636663Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:49:58.361416Z"
    steps:
      committedMillis: 117
      electedMillis: 0
      fencedMillis: 117
      leaseEndedMillis: 117
      promotedMillis: 275
      routedMillis: 167
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 49aa67428b3116c030ae4db13621013cbc997ff7
    name: demo-1
    node: simulated-3
    offset: 17093
    replicationID: 42a78b382d4119e047b90fbbb8c0250c5278c389
    role: Primary
    state: Ready
    window: 8h11m
  - epoch: 1
    instanceID: 4c86e9f6a683bed4f2c346ac252e5a8818259958
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 17093
    replicationID: 42a78b382d4119e047b90fbbb8c0250c5278c389
    role: Replica
    state: Ready
    window: 7h41m
  memory:
    usage: 1Mi
    usedBytes: 1049276
  memoryPlan: Dense
  observedGeneration: 1
  phase: Stalled
  previousReplicationID: 1e5f949269a27fec6614fd73cad878b3075e6fa4
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: 4e33831a7bddb2762f5cb1854883c27b9bd1b7d1
  primaryInstanceID: 49aa67428b3116c030ae4db13621013cbc997ff7
  readyInstances: 2
  replicationID: 42a78b382d4119e047b90fbbb8c0250c5278c389
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: 8h11m
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby1ydy5kaWZmZXJlbmNlLTE0NzMyMTI1LnN2Yw==
  password: RFBXU01GQVRYUlpGNFFFSFRGR1k0RDRXV1o=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OkRQV1NNRkFUWFJaRjRRRUhURkdZNEQ0V1daQGRlbW8tcncuZGlmZmVyZW5jZS0xNDczMjEyNS5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:56Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: difference-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 93c46279-1189-4a54-b6af-28835812dcf7
  uid: 0b9c7fe2-0e73-4d7d-83d0-d462ee8c5fa9
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0RENDQVZ1Z0F3SUJBZ0lRS2NIK1ZtNUJIS1lKSTI3RlBVZ2VFREFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHhORGN6TWpFeQpOUzlrWlcxdk1CNFhEVEkzTURFd09UQXhORGsxTmxvWERUTTNNREV3TmpBeU5EazFObG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdE1UUTNNekl4TWpVdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkdHa25HM0tSMVRZZFpyaEFZZFB2NEpQWXNHTgpRMXloaU9EWVM3VUZYdzg2MkV6VFFzd3cwLzZwNHhnTkVXQVNCODdlSmxndk1vMm84bXhOdVF3Z2xlR2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUmIKQlBTTklZWG4yUS95SG00MFljdDBUbGlJYURBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlBbXd3OEVhb2hFM0JSOAozcjhLZGExZjhJaEhXNUVTVjIzTlVvc3dIQTlIdkFJZ0QvUlZicGYxcWlTZGxmWWxJV0pkWjdQSm1COC9CQWU3ClBvalB2ZURDSExzPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0RENDQVZ1Z0F3SUJBZ0lRS2NIK1ZtNUJIS1lKSTI3RlBVZ2VFREFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHhORGN6TWpFeQpOUzlrWlcxdk1CNFhEVEkzTURFd09UQXhORGsxTmxvWERUTTNNREV3TmpBeU5EazFObG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdE1UUTNNekl4TWpVdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkdHa25HM0tSMVRZZFpyaEFZZFB2NEpQWXNHTgpRMXloaU9EWVM3VUZYdzg2MkV6VFFzd3cwLzZwNHhnTkVXQVNCODdlSmxndk1vMm84bXhOdVF3Z2xlR2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUmIKQlBTTklZWG4yUS95SG00MFljdDBUbGlJYURBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlBbXd3OEVhb2hFM0JSOAozcjhLZGExZjhJaEhXNUVTVjIzTlVvc3dIQTlIdkFJZ0QvUlZicGYxcWlTZGxmWWxJV0pkWjdQSm1COC9CQWU3ClBvalB2ZURDSExzPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzNxdGpsMVB6UkJFNDh0TDAKVUluSkt1eE5CTjlUUUx0UWRtQnFJaXcvMmtXaFJBTkNBQVJocEp4dHlrZFUySFdhNFFHSFQ3K0NUMkxCalVOYwpvWWpnMkV1MUJWOFBPdGhNMDBMTU1OUCtxZU1ZRFJGZ0VnZk8zaVpZTHpLTnFQSnNUYmtNSUpYaAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:56Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: difference-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 93c46279-1189-4a54-b6af-28835812dcf7
  uid: 6ee114d2-73d5-4d90-86a8-4186763d5544
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiZTI1NjI3OGY5MWU1MTIwZDliZDcyMmZkZjc2Y2M5YWI3Y2VlY2RiZmYxZWEzYWE1YTQ2YjQwZTcyYzhiNWNiNyJ9XX0=
  replication-password: RU5QS0cyV1M2Nk1ERFhQSjJWTkdCVURTRlU=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:56Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: difference-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 93c46279-1189-4a54-b6af-28835812dcf7
  uid: 4df7103e-5495-4175-a342-3ac77acdd6c1
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0RENDQVZ1Z0F3SUJBZ0lRS2NIK1ZtNUJIS1lKSTI3RlBVZ2VFREFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHhORGN6TWpFeQpOUzlrWlcxdk1CNFhEVEkzTURFd09UQXhORGsxTmxvWERUTTNNREV3TmpBeU5EazFObG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdE1UUTNNekl4TWpVdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkdHa25HM0tSMVRZZFpyaEFZZFB2NEpQWXNHTgpRMXloaU9EWVM3VUZYdzg2MkV6VFFzd3cwLzZwNHhnTkVXQVNCODdlSmxndk1vMm84bXhOdVF3Z2xlR2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUmIKQlBTTklZWG4yUS95SG00MFljdDBUbGlJYURBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlBbXd3OEVhb2hFM0JSOAozcjhLZGExZjhJaEhXNUVTVjIzTlVvc3dIQTlIdkFJZ0QvUlZicGYxcWlTZGxmWWxJV0pkWjdQSm1COC9CQWU3ClBvalB2ZURDSExzPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJvRENDQVVhZ0F3SUJBZ0lRR2hvR3BrNjNaNDEzUTBvZ1ZuM3I2akFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHhORGN6TWpFeQpOUzlrWlcxdk1CNFhEVEkzTURFd09UQXhORGsxTmxvWERUSTNNRFF3T1RBeU5EazFObG93RXpFUk1BOEdBMVVFCkF4TUliM0JsY21GMGIzSXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBU3IwU1pFNEMzb2RMUzAKOEppUlVnT0J5cGR3MVJ2V0NaZFozVEdSdlpjTlo1WmQydVhBMk9WL3JUSThIazB1RTRUNEdGaDZBcjI5QnZjdgpMOWQrNXFIeG8xWXdWREFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0l3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JSYkJQU05JWVhuMlEveUhtNDBZY3QwVGxpSWFEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBd3NpTDZONGdCK3lOdE9UcW5BcFZ4R0JYU0N1M2RDMm1OY3l1WmFXNwowU0VDSUJrcDdtKzRnYmFtVTRiRDl2VW5sblBORStaN3ZwRjJ6d2NoLysrMGZ4cEsKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3lnR0o2emlyTlNXekc4d2oKbHdnVzVaSS8wazlMbnRpUHJjUDVJU2NZVmRDaFJBTkNBQVNyMFNaRTRDM29kTFMwOEppUlVnT0J5cGR3MVJ2VwpDWmRaM1RHUnZaY05aNVpkMnVYQTJPVi9yVEk4SGswdUU0VDRHRmg2QXIyOUJ2Y3ZMOWQrNXFIeAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:56Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: difference-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 93c46279-1189-4a54-b6af-28835812dcf7
  uid: 0c1c3571-666c-49ef-8cc7-d21f2c7f414d
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0RENDQVZ1Z0F3SUJBZ0lRS2NIK1ZtNUJIS1lKSTI3RlBVZ2VFREFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHhORGN6TWpFeQpOUzlrWlcxdk1CNFhEVEkzTURFd09UQXhORGsxTmxvWERUTTNNREV3TmpBeU5EazFObG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdE1UUTNNekl4TWpVdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkdHa25HM0tSMVRZZFpyaEFZZFB2NEpQWXNHTgpRMXloaU9EWVM3VUZYdzg2MkV6VFFzd3cwLzZwNHhnTkVXQVNCODdlSmxndk1vMm84bXhOdVF3Z2xlR2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUmIKQlBTTklZWG4yUS95SG00MFljdDBUbGlJYURBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlBbXd3OEVhb2hFM0JSOAozcjhLZGExZjhJaEhXNUVTVjIzTlVvc3dIQTlIdkFJZ0QvUlZicGYxcWlTZGxmWWxJV0pkWjdQSm1COC9CQWU3ClBvalB2ZURDSExzPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIzekNDQVlXZ0F3SUJBZ0lRQjY5VFBQZHFXQVc4R3ZubjBFQ2dDakFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMHhORGN6TWpFeQpOUzlrWlcxdk1CNFhEVEkzTURFd09UQXhORGsxTmxvWERUSTNNRFF3T1RBeU5EazFObG93RkRFU01CQUdBMVVFCkF4TUphVzV6ZEdGdVkyVnpNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBEQVFjRFFnQUVLNUpVbEFUYkRsaVQKQ0s1SzZpWmdkakt6NktuWHFzSmt0YnJmM0plazJFd0tTdjNNd0lpRTZNU0l5RVRGcTFrOEZyK1dXL0RCOUNaMgpBUENOeDlrQnk2T0JrekNCa0RBT0JnTlZIUThCQWY4RUJBTUNCNEF3RXdZRFZSMGxCQXd3Q2dZSUt3WUJCUVVICkF3RXdEQVlEVlIwVEFRSC9CQUl3QURBZkJnTlZIU01FR0RBV2dCUmJCUFNOSVlYbjJRL3lIbTQwWWN0MFRsaUkKYURBNkJnTlZIUkVFTXpBeGdpOXBibk4wWVc1alpYTXVaR1Z0Ynk1a2FXWm1aWEpsYm1ObExURTBOek15TVRJMQpMbXh2WTJ0emRHVndMbVJsZGpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlFQXZ3bkFidy9acXRMblhnbFdXb2FZCnFabTlwNVVLeXZQcjRmQ3huVmJNK0RJQ0lEWFBHYnIwdnBlV3pvWlVUTW9RaENLRTFKOXIwblpDZlVpVVA0aGsKTHFaOQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0VWVld5Y204RDZ0aFpZbzkKTHgzVlM4Q1J3dEczV1ZDUXdLVklJZ2JxbUxXaFJBTkNBQVFya2xTVUJOc09XSk1JcmtycUptQjJNclBvcWRlcQp3bVMxdXQvY2w2VFlUQXBLL2N6QWlJVG94SWpJUk1XcldUd1d2NVpiOE1IMEpuWUE4STNIMlFITAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:49:56Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: difference-14732125
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 93c46279-1189-4a54-b6af-28835812dcf7
  uid: e42c0ba5-84ac-4ca0-89d5-3db4098ba5cc
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 93c46279-1189-4a54-b6af-28835812dcf7
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:49:57Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: difference-14732125
  uid: bd82241d-d041-4d61-9987-7e4e57a10dc4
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
    lockstep.dev/made-for: 93c46279-1189-4a54-b6af-28835812dcf7
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:49:57Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: difference-14732125
  uid: fe0fff7e-47d0-482a-be73-fa8322cfe8cc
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
