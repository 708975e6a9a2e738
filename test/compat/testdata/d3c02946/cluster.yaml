apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  creationTimestamp: "2027-01-09T02:46:43Z"
  generation: 1
  name: demo
  namespace: cluster-d3c02946
  uid: 8181b5dc-ae84-4ea1-bf07-3473331516db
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
  - id: fe2bebb4e22d16c20170059012ea91d9c3c2451a
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:46:52Z"
    message: demo-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:46:53Z"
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
  - lastTransitionTime: "2027-01-09T02:46:53Z"
    message: the backlog (64Mi) covers 166h of writes at 112 bytes/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:46:52Z"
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
  - lastTransitionTime: "2027-01-09T02:46:53Z"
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
  - lastTransitionTime: "2027-01-09T02:46:51Z"
    message: maxmemory keeps the servers below the memory limit of 1Gi
    observedGeneration: 1
    reason: WithinLimit
    status: "True"
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:46:50Z"
    message: 'no check has ended yet; to check now: kubectl lockstep verify -n cluster-d3c02946
      demo'
    observedGeneration: 1
    reason: NotChecked
    status: Unknown
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:46:53Z"
    message: 2 of 2 instances are ready, and demo-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:46:53Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: 166h
  diskWindowBytes: 67108864
  epoch: 1
  instances: 2
  lagBytes: 0
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:46:52.427131Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:46:51.908169Z"
    steps:
      committedMillis: 198
      electedMillis: 0
      fencedMillis: 198
      leaseEndedMillis: 198
      promotedMillis: 518
      routedMillis: 477
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 4bf40127a9b4ee7aa7f7e2188e3d9ff2f31c8ba2
    name: demo-1
    node: simulated-3
    offset: 11944
    replicationID: 2bc53e581696ed5e37a16a5e1d6606e83e64f543
    role: Primary
    state: Ready
    window: 21h
  - epoch: 1
    instanceID: 77f468e56348bec7e0f0208248985d32d0c39bb1
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 11944
    replicationID: 2bc53e581696ed5e37a16a5e1d6606e83e64f543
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
  previousReplicationID: fe2bebb4e22d16c20170059012ea91d9c3c2451a
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: 26f315ebcf4ef834afe6dc9d5e15a2e055dd80b9
  primaryInstanceID: 4bf40127a9b4ee7aa7f7e2188e3d9ff2f31c8ba2
  readyInstances: 2
  replicationID: 2bc53e581696ed5e37a16a5e1d6606e83e64f543
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: 21h
  windowBytes: 8388608
---
apiVersion: v1
data:
  host: ZGVtby1ydy5jbHVzdGVyLWQzYzAyOTQ2LnN2Yw==
  password: V0dYS0EzWkpQNFQ3STdZTlpZQ0ZYVE1STFM=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OldHWEtBM1pKUDRUN0k3WU5aWUNGWFRNUkxTQGRlbW8tcncuY2x1c3Rlci1kM2MwMjk0Ni5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:47Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: cluster-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 8181b5dc-ae84-4ea1-bf07-3473331516db
  uid: 63a04b53-b5b3-4cd1-ae52-9552cf38a4fa
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRU2plWDZkVGQ4R3BUNUNZbDI5anNQREFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxa00yTXdNamswTmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBObG9YRFRNM01ERXdOakF5TkRZME5sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRaRE5qTURJNU5EWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJPbkV2WU5ybWg2dkJJZktrdkFicExTNkErRFhqd2FDTkhQQQpHSDFXYVpEemVyd044ZllCUzRhODlUM1R5cDVHOEp0M3IrZG1QeFdGc1NFV1FhYTVCQkdqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJxV0FuWGZsUEYKMVhoZmRZQ1pTUG5Nbjh0OU56QUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFyUldENWRxYVcveUQvQXo3bWZVZwo5YTJjMGpSU3UwSTBvWTZxelVHMUZHb0NJUURxemZnRng1dEV1Wlh6K0M0azRPNy8xU3J5TlBQSi9CaWpNYzFCClVWQzJjZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRU2plWDZkVGQ4R3BUNUNZbDI5anNQREFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxa00yTXdNamswTmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBObG9YRFRNM01ERXdOakF5TkRZME5sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRaRE5qTURJNU5EWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJPbkV2WU5ybWg2dkJJZktrdkFicExTNkErRFhqd2FDTkhQQQpHSDFXYVpEemVyd044ZllCUzRhODlUM1R5cDVHOEp0M3IrZG1QeFdGc1NFV1FhYTVCQkdqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJxV0FuWGZsUEYKMVhoZmRZQ1pTUG5Nbjh0OU56QUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFyUldENWRxYVcveUQvQXo3bWZVZwo5YTJjMGpSU3UwSTBvWTZxelVHMUZHb0NJUURxemZnRng1dEV1Wlh6K0M0azRPNy8xU3J5TlBQSi9CaWpNYzFCClVWQzJjZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1o4ZlkrL0tYRGJscWliWloKN0l1Sll0VFlCeFNEZ2NMTTZtNUdNZnJGanp5aFJBTkNBQVRweEwyRGE1b2Vyd1NIeXBMd0c2UzB1Z1BnMTQ4RwpnalJ6d0JoOVZtbVE4M3E4RGZIMkFVdUd2UFU5MDhxZVJ2Q2JkNi9uWmo4VmhiRWhGa0dtdVFRUgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:46Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: cluster-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 8181b5dc-ae84-4ea1-bf07-3473331516db
  uid: afe12a8d-0f82-41ba-9b2b-d8e27bc36ae1
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiZGM0Y2YxODgxMmFkYTc4MDE3MWY1NWQ4YTkwODllNmQzMDAxZTQwY2EyNzhmNjE2NjhlY2E2MGJmOWRjZjdhMCJ9XX0=
  replication-password: S05JTDJGVVNQRkpFVkJLUFdLSERZU1o2SUU=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:47Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: cluster-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 8181b5dc-ae84-4ea1-bf07-3473331516db
  uid: 804f7442-f3e6-48fe-b370-f27a62a7a289
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRU2plWDZkVGQ4R3BUNUNZbDI5anNQREFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxa00yTXdNamswTmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBObG9YRFRNM01ERXdOakF5TkRZME5sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRaRE5qTURJNU5EWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJPbkV2WU5ybWg2dkJJZktrdkFicExTNkErRFhqd2FDTkhQQQpHSDFXYVpEemVyd044ZllCUzRhODlUM1R5cDVHOEp0M3IrZG1QeFdGc1NFV1FhYTVCQkdqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJxV0FuWGZsUEYKMVhoZmRZQ1pTUG5Nbjh0OU56QUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFyUldENWRxYVcveUQvQXo3bWZVZwo5YTJjMGpSU3UwSTBvWTZxelVHMUZHb0NJUURxemZnRng1dEV1Wlh6K0M0azRPNy8xU3J5TlBQSi9CaWpNYzFCClVWQzJjZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJuVENDQVVPZ0F3SUJBZ0lRZjl0bGdmcXg3Kzl3ZE41bXZMVUdlVEFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxa00yTXdNamswTmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBObG9YRFRJM01EUXdPVEF5TkRZME5sb3dFekVSTUE4R0ExVUVBeE1JCmIzQmxjbUYwYjNJd1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFTM2dXaU4vOVdGeW5OaUJyZmMKT3g1U1UvUWpsRzA3aW4zc2wwd3N5Y1RoQWR4NHM1cWwrVUFjMmJIMVUyYlJqRkVHKzM0M1BjVnNtQVVYK0k3UwoxVXJzbzFZd1ZEQU9CZ05WSFE4QkFmOEVCQU1DQjRBd0V3WURWUjBsQkF3d0NnWUlLd1lCQlFVSEF3SXdEQVlEClZSMFRBUUgvQkFJd0FEQWZCZ05WSFNNRUdEQVdnQlJxV0FuWGZsUEYxWGhmZFlDWlNQbk1uOHQ5TnpBS0JnZ3EKaGtqT1BRUURBZ05JQURCRkFpQW5SeDZIQkNnYXJzTE5vNjlzY25wY1NJOVFWc3M2TGxlNDl4MTN4UzNWbWdJaApBTEpSWG1NWDFDcU1vT3ZDRld0MzZTMmkxeThVelFBK2F2M2FpTW84KzAwTgotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ25kVzlXVnBuTm5iMnh2dFYKbGx3aDZJRi9Ecit3VjR6YXZLZ3hWNXJSRjdDaFJBTkNBQVMzZ1dpTi85V0Z5bk5pQnJmY094NVNVL1FqbEcwNwppbjNzbDB3c3ljVGhBZHg0czVxbCtVQWMyYkgxVTJiUmpGRUcrMzQzUGNWc21BVVgrSTdTMVVycwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:47Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: cluster-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 8181b5dc-ae84-4ea1-bf07-3473331516db
  uid: b9af4567-247a-4476-bc0d-ab667b799cd5
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJzRENDQVZXZ0F3SUJBZ0lRU2plWDZkVGQ4R3BUNUNZbDI5anNQREFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxa00yTXdNamswTmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBObG9YRFRNM01ERXdOakF5TkRZME5sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRaRE5qTURJNU5EWXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJPbkV2WU5ybWg2dkJJZktrdkFicExTNkErRFhqd2FDTkhQQQpHSDFXYVpEemVyd044ZllCUzRhODlUM1R5cDVHOEp0M3IrZG1QeFdGc1NFV1FhYTVCQkdqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJxV0FuWGZsUEYKMVhoZmRZQ1pTUG5Nbjh0OU56QUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFyUldENWRxYVcveUQvQXo3bWZVZwo5YTJjMGpSU3UwSTBvWTZxelVHMUZHb0NJUURxemZnRng1dEV1Wlh6K0M0azRPNy8xU3J5TlBQSi9CaWpNYzFCClVWQzJjZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIyVENDQVgrZ0F3SUJBZ0lRSHpYVEVrU1BTNmRUMmh2L29yb0crekFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kxa00yTXdNamswTmk5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EWTBObG9YRFRJM01EUXdPVEF5TkRZME5sb3dGREVTTUJBR0ExVUVBeE1KCmFXNXpkR0Z1WTJWek1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRVFWbUxHSGFDaDlBM1dlWloKd2FpaCt1NHBHOFF0Ly9EMkxvcERzblpmK2FWb3RoV3hsZitOMGxBcjg0dm5GMkJKTVlZTjk1eGlNQTlKTkt3QwpFanBYUnFPQmtEQ0JqVEFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0V3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JScVdBblhmbFBGMVhoZmRZQ1pTUG5Nbjh0OU56QTMKQmdOVkhSRUVNREF1Z2l4cGJuTjBZVzVqWlhNdVpHVnRieTVqYkhWemRHVnlMV1F6WXpBeU9UUTJMbXh2WTJ0egpkR1Z3TG1SbGRqQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUFoVUpwak1pQVBQUGY1OHdDN2NERUJYZDYrSHZxCnQ2OGpqU3k2WnBEWkhKMENJRW1KakVWak9ZN0tKQ3VqSHk5OTdiYVJGVklmQndMNDAwcG1RTUtIM3EvTwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ0k3QjJqYkJvRE4rRnl6bkcKbVBsbURpYTRBTlBwNEo3TmsxeWJIS1JRLzZXaFJBTkNBQVJCV1lzWWRvS0gwRGRaNWxuQnFLSDY3aWtieEMzLwo4UFl1aWtPeWRsLzVwV2kyRmJHVi80M1NVQ3Z6aStjWFlFa3hoZzMzbkdJd0QwazByQUlTT2xkRwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:46:47Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: cluster-d3c02946
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 8181b5dc-ae84-4ea1-bf07-3473331516db
  uid: 7aa12940-1b5b-48df-929a-0d102701a890
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 8181b5dc-ae84-4ea1-bf07-3473331516db
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:46:50Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: cluster-d3c02946
  uid: 957c6893-6d6f-4f92-9ff1-ed24ebebaffd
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
    lockstep.dev/made-for: 8181b5dc-ae84-4ea1-bf07-3473331516db
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:46:50Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: cluster-d3c02946
  uid: 1520176a-7b1c-4cd1-9362-858923b806d9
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
