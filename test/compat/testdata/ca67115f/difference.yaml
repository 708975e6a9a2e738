apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  annotations:
    lockstep.dev/verify: now
  creationTimestamp: "2027-01-09T02:50:52Z"
  generation: 1
  name: demo
  namespace: difference-ca67115f
  uid: 080afb2e-f359-4650-92bf-fdf4a8d91735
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
  - id: 5972f7dfab2df5125314041a61f47b2be5635d09
    reloaded: true
    through: 0
  conditions:
  - lastTransitionTime: "2027-01-09T02:50:54Z"
    message: demo-1 is the primary of epoch 1, and accepts writes
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:50:55Z"
    message: 1 of 1 replicas are connected to demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:50:53Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:50:55Z"
    message: the backlog (64Mi) covers 2h26m of writes at 7.5Ki/s
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:50:54Z"
    message: no failover or switchover is in progress
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:50:53Z"
    message: every pod matches the spec
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:50:53Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:50:53Z"
    message: clients need a password; Secret demo-app has the one for applications
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:50:55Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:50:56Z"
    message: 'demo-2 had other data than the primary demo-1 in the check of 2027-01-09T02:50:56Z
      at offset 8554, and no majority has shown which is right. Nothing is replaced.
      To see keys that differ: kubectl lockstep verify -n difference-ca67115f demo.
      If the primary is right, resync each replica that differs, first: kubectl lockstep
      resync -n difference-ca67115f demo demo-2. If demo-2 is right: kubectl lockstep
      switchover -n difference-ca67115f demo demo-2, and then resync demo-1'
    observedGeneration: 1
    reason: NoMajorityAgrees
    status: "True"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:50:53Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:50:53Z"
    message: 'no running pod has a memory limit, so the data can outgrow its node:
      set spec.resources.limits.memory'
    observedGeneration: 1
    reason: NoMemoryLimit
    status: Unknown
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:50:56Z"
    message: 'demo-2 had other data than the primary demo-1 in the check of 2027-01-09T02:50:56Z
      at offset 8554, and no majority has shown which is right. Nothing is replaced.
      To see keys that differ: kubectl lockstep verify -n difference-ca67115f demo.
      If the primary is right, resync each replica that differs, first: kubectl lockstep
      resync -n difference-ca67115f demo demo-2. If demo-2 is right: kubectl lockstep
      switchover -n difference-ca67115f demo demo-2, and then resync demo-1'
    observedGeneration: 1
    reason: NoMajorityAgrees
    status: "False"
    type: ReplicasConsistent
  - lastTransitionTime: "2027-01-09T02:50:55Z"
    message: 2 of 2 instances are ready, and demo-1 accepts writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:50:55Z"
    message: the cluster matches the spec
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  consistency:
    dispute:
      check: cba92fddd8f8db6e
      parties:
      - instanceID: f50ffb09d445327e7e4e465296506871e625f022
        name: demo-1
        side: 1
      - instanceID: 4abe489aad9efcd7dfd06213d3534a5e4a79d8ca
        name: demo-2
        side: 2
      since: "2027-01-09T02:50:56Z"
    last:
      endedAt: "2027-01-09T02:50:56Z"
      epoch: 1
      id: cba92fddd8f8db6e
      image: lockstep:test
      instances:
      - instanceID: f50ffb09d445327e7e4e465296506871e625f022
        name: demo-1
        result: Same
      - instanceID: 4abe489aad9efcd7dfd06213d3534a5e4a79d8ca
        name: demo-2
        result: Different
      keys: 0
      offset: 8554
      primary: demo-1
      time: "2027-01-09T02:50:56Z"
    request:
      phase: Done
      value: now
  diskWindow: 2s
  diskWindowBytes: 16957
  epoch: 1
  instances: 2
  lagBytes: 0
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:50:54.518798Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:50:54.202157Z"
    steps:
      committedMillis: 113
      electedMillis: 0
      fencedMillis: 112
      leaseEndedMillis: 113
      promotedMillis: 316
      routedMillis: 300
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: f50ffb09d445327e7e4e465296506871e625f022
    name: demo-1
    node: simulated-3
    offset: 16957
    replicationID: deb1b456709a9f685d9aa24155a01976b5c454f0
    role: Primary
    state: Ready
    window: 2h26m
  - epoch: 1
    instanceID: 4abe489aad9efcd7dfd06213d3534a5e4a79d8ca
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 16957
    replicationID: deb1b456709a9f685d9aa24155a01976b5c454f0
    role: Replica
    state: Ready
    window: 2h25m
  memory:
    usage: 1Mi
    usedBytes: 1049276
  memoryPlan: Dense
  observedGeneration: 1
  phase: Stalled
  previousReplicationID: 5972f7dfab2df5125314041a61f47b2be5635d09
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: d97c3265f2ccab29cd9b513ec500ebf5bcead729
  primaryInstanceID: f50ffb09d445327e7e4e465296506871e625f022
  readyInstances: 2
  replicationID: deb1b456709a9f685d9aa24155a01976b5c454f0
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: 2h26m
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby1ydy5kaWZmZXJlbmNlLWNhNjcxMTVmLnN2Yw==
  password: RExDNU9SN0VENlJPNjJQTURFNDZEQk1DUEg=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OkRMQzVPUjdFRDZSTzYyUE1ERTQ2REJNQ1BIQGRlbW8tcncuZGlmZmVyZW5jZS1jYTY3MTE1Zi5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:52Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: difference-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 080afb2e-f359-4650-92bf-fdf4a8d91735
  uid: 0b530505-6b58-4c8e-a0d6-70e7e2c2a244
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRZkVPaVJZVHFMVzZ5WU1PZmJKTW5YVEFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpZVFkzTVRFMQpaaTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTWxvWERUTTNNREV3TmpBeU5UQTFNbG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFkyRTJOekV4TldZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkY5bmV4S0hSUU41TkRQNGNFaU1PS3NkVUV0RAozU0htQ1hzZkxsT1Y3TXhIRC84UTlxUERzUkd3c1dFdGhVWW5TZzFZZUE4T0JwdTg1NE9KUEd3NE55Q2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUUYKM1AzZ20waUhaVXVvT01GT2dQcU5YNjNpYnpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlCckFwUGkzWDdpNFNVMQovYnB4em4zdGpNZ0pPTUJkT0Y3WlVOUklKWEVReHdJaEFKM0Qrbk83VUw0SEpqdnBwdjU1SVBZN3pnV0NXYzJmCkE4ZVpGeExqNlpGZgotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRZkVPaVJZVHFMVzZ5WU1PZmJKTW5YVEFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpZVFkzTVRFMQpaaTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTWxvWERUTTNNREV3TmpBeU5UQTFNbG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFkyRTJOekV4TldZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkY5bmV4S0hSUU41TkRQNGNFaU1PS3NkVUV0RAozU0htQ1hzZkxsT1Y3TXhIRC84UTlxUERzUkd3c1dFdGhVWW5TZzFZZUE4T0JwdTg1NE9KUEd3NE55Q2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUUYKM1AzZ20waUhaVXVvT01GT2dQcU5YNjNpYnpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlCckFwUGkzWDdpNFNVMQovYnB4em4zdGpNZ0pPTUJkT0Y3WlVOUklKWEVReHdJaEFKM0Qrbk83VUw0SEpqdnBwdjU1SVBZN3pnV0NXYzJmCkE4ZVpGeExqNlpGZgotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzg4MW9nOEYzV0pucEJhMisKckVDVFNaVTJ3eXVzcmxPMlFLU1ZCY1dJNndHaFJBTkNBQVJmWjNzU2gwVURlVFF6K0hCSWpEaXJIVkJMUTkwaAo1Z2w3SHk1VGxlek1Sdy8vRVBhanc3RVJzTEZoTFlWR0owb05XSGdQRGdhYnZPZURpVHhzT0RjZwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:52Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: difference-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 080afb2e-f359-4650-92bf-fdf4a8d91735
  uid: 0e85b558-afbc-4d28-883a-209a016a7a13
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiMThmOTNkNTgxNmViYjVkY2QxYWFhN2VkNjFlNzc1YTZjMmZkNDU4YTM3ZmQxMzNkZTg5ZjNmYzNiN2ZhNWU3ZCJ9XX0=
  replication-password: RU4ySDVFVFBYTVNYQURaN0hWQjRNVlVIRTc=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:52Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: difference-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 080afb2e-f359-4650-92bf-fdf4a8d91735
  uid: 46b9c1f5-8346-4ec9-bf07-4cff9eb0a21d
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRZkVPaVJZVHFMVzZ5WU1PZmJKTW5YVEFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpZVFkzTVRFMQpaaTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTWxvWERUTTNNREV3TmpBeU5UQTFNbG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFkyRTJOekV4TldZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkY5bmV4S0hSUU41TkRQNGNFaU1PS3NkVUV0RAozU0htQ1hzZkxsT1Y3TXhIRC84UTlxUERzUkd3c1dFdGhVWW5TZzFZZUE4T0JwdTg1NE9KUEd3NE55Q2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUUYKM1AzZ20waUhaVXVvT01GT2dQcU5YNjNpYnpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlCckFwUGkzWDdpNFNVMQovYnB4em4zdGpNZ0pPTUJkT0Y3WlVOUklKWEVReHdJaEFKM0Qrbk83VUw0SEpqdnBwdjU1SVBZN3pnV0NXYzJmCkE4ZVpGeExqNlpGZgotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJuekNDQVVhZ0F3SUJBZ0lRZDdVbUFIVDhyemFxaFNLY0pMdUpLekFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpZVFkzTVRFMQpaaTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTWxvWERUSTNNRFF3T1RBeU5UQTFNbG93RXpFUk1BOEdBMVVFCkF4TUliM0JsY21GMGIzSXdXVEFUQmdjcWhrak9QUUlCQmdncWhrak9QUU1CQndOQ0FBVFM1Q2Q4em82cnY2OHoKWTVXU1d0N295d2NBZjRrbTMwRDVwTVVOWm9keC9XcTVUeXNieHR1UHNLZ0J0SmNUUDNiYURjczM4bGtiNlBMegpOQU14eU53bG8xWXdWREFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0l3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JRRjNQM2dtMGlIWlV1b09NRk9nUHFOWDYzaWJ6QUsKQmdncWhrak9QUVFEQWdOSEFEQkVBaUIxQWdaSjFIeGllRFFvbjB1bm5MdkFtbjRBdytDWVpwdkhpUGd3T1dpUwpsUUlnR1VlRUNzZVE5dzZsRlhDWlFodFRITVJkT1o5OEw5NVVmRzBwbzdEUFlpUT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3dQWGZ2THRXRWFSZHEwSXUKTHRiT241M3EwUFg1UzgwREpuRjdQOFBscnptaFJBTkNBQVRTNUNkOHpvNnJ2Njh6WTVXU1d0N295d2NBZjRrbQozMEQ1cE1VTlpvZHgvV3E1VHlzYnh0dVBzS2dCdEpjVFAzYmFEY3MzOGxrYjZQTHpOQU14eU53bAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:52Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: difference-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 080afb2e-f359-4650-92bf-fdf4a8d91735
  uid: a4c21d5c-ce71-47cf-8372-969ca51262b5
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ0VENDQVZ1Z0F3SUJBZ0lRZkVPaVJZVHFMVzZ5WU1PZmJKTW5YVEFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpZVFkzTVRFMQpaaTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTWxvWERUTTNNREV3TmpBeU5UQTFNbG93T1RFM01EVUdBMVVFCkF4TXVURzlqYTNOMFpYQWdZWFYwYUc5eWFYUjVJRzltSUdScFptWmxjbVZ1WTJVdFkyRTJOekV4TldZdlpHVnQKYnpCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkY5bmV4S0hSUU41TkRQNGNFaU1PS3NkVUV0RAozU0htQ1hzZkxsT1Y3TXhIRC84UTlxUERzUkd3c1dFdGhVWW5TZzFZZUE4T0JwdTg1NE9KUEd3NE55Q2pSVEJECk1BNEdBMVVkRHdFQi93UUVBd0lDaERBU0JnTlZIUk1CQWY4RUNEQUdBUUgvQWdFQU1CMEdBMVVkRGdRV0JCUUYKM1AzZ20waUhaVXVvT01GT2dQcU5YNjNpYnpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlCckFwUGkzWDdpNFNVMQovYnB4em4zdGpNZ0pPTUJkT0Y3WlVOUklKWEVReHdJaEFKM0Qrbk83VUw0SEpqdnBwdjU1SVBZN3pnV0NXYzJmCkE4ZVpGeExqNlpGZgotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIzekNDQVlXZ0F3SUJBZ0lRWFJiVlZIS21ObFZrK05xZXZPZUptVEFLQmdncWhrak9QUVFEQWpBNU1UY3cKTlFZRFZRUURFeTVNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1pHbG1abVZ5Wlc1alpTMWpZVFkzTVRFMQpaaTlrWlcxdk1CNFhEVEkzTURFd09UQXhOVEExTWxvWERUSTNNRFF3T1RBeU5UQTFNbG93RkRFU01CQUdBMVVFCkF4TUphVzV6ZEdGdVkyVnpNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBEQVFjRFFnQUVlRUpXNGhEU1hrNDIKWlZsS0pvYXVXS25QMG9PM0tFZ0N5cFpZaDlpaWxRNUliaDlxK1JlcEI1QUVGRG5wazlta3VzZjVjQUhRSmJJSQplOGZEeXl3QWE2T0JrekNCa0RBT0JnTlZIUThCQWY4RUJBTUNCNEF3RXdZRFZSMGxCQXd3Q2dZSUt3WUJCUVVICkF3RXdEQVlEVlIwVEFRSC9CQUl3QURBZkJnTlZIU01FR0RBV2dCUUYzUDNnbTBpSFpVdW9PTUZPZ1BxTlg2M2kKYnpBNkJnTlZIUkVFTXpBeGdpOXBibk4wWVc1alpYTXVaR1Z0Ynk1a2FXWm1aWEpsYm1ObExXTmhOamN4TVRWbQpMbXh2WTJ0emRHVndMbVJsZGpBS0JnZ3Foa2pPUFFRREFnTklBREJGQWlFQS9KWE9oSEFkMFNKd1N2WDhOUWo0CjRucU9JUVNDYlorcDcrK3NrUkJtRGE4Q0lBdTBFRWpWMlMrSlp4aGVGZ1RLQklRYXh5UHRaWU9ZV0kvdzdMaE4KM0RtNAotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzBodkJjeW01TnJnSEVPNkoKcHRSNjJQYVozRmdUNGtnd3dsR1JjS1U4bDdxaFJBTkNBQVI0UWxiaUVOSmVUalpsV1VvbWhxNVlxYy9TZzdjbwpTQUxLbGxpSDJLS1ZEa2h1SDJyNUY2a0hrQVFVT2VtVDJhUzZ4L2x3QWRBbHNnaDd4OFBMTEFCcgotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:50:52Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: difference-ca67115f
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 080afb2e-f359-4650-92bf-fdf4a8d91735
  uid: e5e64727-aa3f-42e5-b5a8-683a38a883ca
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 080afb2e-f359-4650-92bf-fdf4a8d91735
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:50:53Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: difference-ca67115f
  uid: 9148fd2e-feb9-47c0-ab0f-35e27a4cfde1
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
    lockstep.dev/made-for: 080afb2e-f359-4650-92bf-fdf4a8d91735
    lockstep.dev/preferred-size: 1Gi
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:50:53Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: difference-ca67115f
  uid: 80f06bbe-8a9c-4386-88c8-f448c2a852d3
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
