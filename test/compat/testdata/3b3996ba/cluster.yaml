apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  creationTimestamp: "2027-01-09T02:48:11Z"
  generation: 1
  name: demo
  namespace: cluster-3b3996ba
  uid: 43166983-1920-42f1-9644-7bb0479b27fb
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
  conditions:
  - lastTransitionTime: "2027-01-09T02:48:16Z"
    message: demo-1 takes writes in epoch 1
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:48:17Z"
    message: 1 of 1 replicas follow demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:48:14Z"
    message: 'durability.mode is Async: a write is acknowledged when the primary has
      it'
    observedGeneration: 1
    reason: QuorumNotAsked
    status: "True"
    type: QuorumSatisfied
  - lastTransitionTime: "2027-01-09T02:48:16Z"
    message: nothing is being written
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:48:16Z"
    message: no change of primary is under way
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:48:14Z"
    message: every pod is what the spec asks for
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:48:15Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:48:14Z"
    message: everybody needs a password; Secret demo-app has one for your programs
    observedGeneration: 1
    reason: PasswordRequired
    status: "True"
    type: AccessClosed
  - lastTransitionTime: "2027-01-09T02:48:17Z"
    message: every instance knows the users and their passwords
    observedGeneration: 1
    reason: UsersKnown
    status: "True"
    type: UsersReady
  - lastTransitionTime: "2027-01-09T02:48:14Z"
    message: nothing waits for anybody's help
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:48:14Z"
    message: no instance reports a directive that differs from the spec
    observedGeneration: 1
    reason: ConfigInForce
    status: "True"
    type: ConfigApplied
  - lastTransitionTime: "2027-01-09T02:48:15Z"
    message: the servers keep below the memory limit of 1Gi
    observedGeneration: 1
    reason: WithinLimit
    status: "True"
    type: MemoryBounded
  - lastTransitionTime: "2027-01-09T02:48:17Z"
    message: 2 of 2 instances are ready, and demo-1 takes writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:48:17Z"
    message: the cluster is what the spec asks for
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  diskWindow: unlimited
  diskWindowBytes: 34
  epoch: 1
  instances: 2
  lagBytes: 0
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:48:16.150242Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:48:15.501127Z"
    steps:
      committedMillis: 283
      electedMillis: 0
      fencedMillis: 282
      leaseEndedMillis: 283
      promotedMillis: 649
      routedMillis: 535
    to: demo-1
  leaseMillis: 1200
  members:
  - epoch: 1
    instanceID: 835ef16529dda5279b442d43c309b9d901113ea5
    name: demo-1
    node: simulated-3
    offset: 34
    replicationID: 0c2a35d2e97e7a48e0db0cb77e2ada19a1507be3
    role: Primary
    state: Ready
    window: unlimited
  - epoch: 1
    instanceID: 6819c145b90c96233934683e06b5afae7e30af1d
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 34
    replicationID: 0c2a35d2e97e7a48e0db0cb77e2ada19a1507be3
    role: Replica
    state: Ready
    window: 986h
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: 534f0c6f9ec287d3c157754b412210405ed4e539
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: 00e2ba3c2fc08dad74155af758abec1d698a089d
  primaryInstanceID: 835ef16529dda5279b442d43c309b9d901113ea5
  readyInstances: 2
  replicationID: 0c2a35d2e97e7a48e0db0cb77e2ada19a1507be3
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: unlimited
  windowBytes: 67108864
---
apiVersion: v1
data:
  host: ZGVtby1ydy5jbHVzdGVyLTNiMzk5NmJhLnN2Yw==
  password: VUFZWFVGRkNFUUpWR1JDRFk0RFJPVk5RNjc=
  port: NjM3OQ==
  uri: cmVkaXM6Ly9kZWZhdWx0OlVBWVhVRkZDRVFKVkdSQ0RZNERST1ZOUTY3QGRlbW8tcncuY2x1c3Rlci0zYjM5OTZiYS5zdmM6NjM3OQ==
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:12Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: cluster-3b3996ba
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 43166983-1920-42f1-9644-7bb0479b27fb
  uid: 2d810133-edac-433a-ba63-fed735b6ba25
type: kubernetes.io/basic-auth
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRQzVOMGN3aTJRZVFhSjFFaUpOT2wrakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwellqTTVPVFppWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hNbG9YRFRNM01ERXdOakF5TkRneE1sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNMkl6T1RrMlltRXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJCcDVPRHRZcEd0ZE5oYnpNeG5vSmtUaThyMTBpb2ZHQ1pYTApZWW5QVE8wMjBVdzNCRHhTTUVoYXRVb0FyR3pWY1NLaVRGQzRGM0xjb3MvSEM1blBLeHFqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJUMW5YV3JGR0UKOTJvc2FjV0xHM1lITzlFKzF6QUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQW9sOC9CbkZ4TlZxcm1HZlMzUStYaApMaTZ6RUFqWW8vYlAxZllYRFVwTWt3SWhBTk4vN3RHUEJwbUVieGF0TFBBUndJRVRhd1hpL3NUWU5ZNy9vWTRVClM2MjAKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRQzVOMGN3aTJRZVFhSjFFaUpOT2wrakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwellqTTVPVFppWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hNbG9YRFRNM01ERXdOakF5TkRneE1sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNMkl6T1RrMlltRXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJCcDVPRHRZcEd0ZE5oYnpNeG5vSmtUaThyMTBpb2ZHQ1pYTApZWW5QVE8wMjBVdzNCRHhTTUVoYXRVb0FyR3pWY1NLaVRGQzRGM0xjb3MvSEM1blBLeHFqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJUMW5YV3JGR0UKOTJvc2FjV0xHM1lITzlFKzF6QUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQW9sOC9CbkZ4TlZxcm1HZlMzUStYaApMaTZ6RUFqWW8vYlAxZllYRFVwTWt3SWhBTk4vN3RHUEJwbUVieGF0TFBBUndJRVRhd1hpL3NUWU5ZNy9vWTRVClM2MjAKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzVQa3N3SGlFZ250WkNva2wKd1I1TVkrd0NzS2oxa0xaMzN1Z0RsQWtldWk2aFJBTkNBQVFhZVRnN1dLUnJYVFlXOHpNWjZDWkU0dks5ZElxSAp4Z21WeTJHSnowenROdEZNTndROFVqQklXclZLQUt4czFYRWlva3hRdUJkeTNLTFB4d3VaenlzYQotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:12Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: cluster-3b3996ba
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 43166983-1920-42f1-9644-7bb0479b27fb
  uid: afaf6ae3-39c3-43d7-9785-32a7189f08fa
type: kubernetes.io/tls
---
apiVersion: v1
data:
  access: Q2xvc2Vk
  passwords.json: eyJkZWZhdWx0IjpbeyJoYXNoIjoiMDVhYmY1Y2VhZjFhZDAzMGMyZDg0OGQ1NDMwMGJiNGYyNDUyNjI3YjBhMDFhMzRkYjljOTMwOWFjMDNlMTc1ZCJ9XX0=
  replication-password: TTRLVEk1V1VKWU5JUEoyQ1FJUVBSUkJaSlo=
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:12Z"
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-credentials
  namespace: cluster-3b3996ba
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 43166983-1920-42f1-9644-7bb0479b27fb
  uid: 2fe194ac-6e7e-442a-adaf-3e59103618e5
type: Opaque
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRQzVOMGN3aTJRZVFhSjFFaUpOT2wrakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwellqTTVPVFppWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hNbG9YRFRNM01ERXdOakF5TkRneE1sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNMkl6T1RrMlltRXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJCcDVPRHRZcEd0ZE5oYnpNeG5vSmtUaThyMTBpb2ZHQ1pYTApZWW5QVE8wMjBVdzNCRHhTTUVoYXRVb0FyR3pWY1NLaVRGQzRGM0xjb3MvSEM1blBLeHFqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJUMW5YV3JGR0UKOTJvc2FjV0xHM1lITzlFKzF6QUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQW9sOC9CbkZ4TlZxcm1HZlMzUStYaApMaTZ6RUFqWW8vYlAxZllYRFVwTWt3SWhBTk4vN3RHUEJwbUVieGF0TFBBUndJRVRhd1hpL3NUWU5ZNy9vWTRVClM2MjAKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJuVENDQVVPZ0F3SUJBZ0lRZmxSUTkxWE5uTjh3K2xubFJaV1JWREFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwellqTTVPVFppWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hNbG9YRFRJM01EUXdPVEF5TkRneE1sb3dFekVSTUE4R0ExVUVBeE1JCmIzQmxjbUYwYjNJd1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFRN0dwRTYreis3V213QkNvYWQKc0djMnplV1p1RzE0WGRKWVpTTktiQzlVc2svRk1pQjA5NGpLRllhc3BqblBIeFJoUWpsNHRNckRCQmsxYk5RaApZdVpkbzFZd1ZEQU9CZ05WSFE4QkFmOEVCQU1DQjRBd0V3WURWUjBsQkF3d0NnWUlLd1lCQlFVSEF3SXdEQVlEClZSMFRBUUgvQkFJd0FEQWZCZ05WSFNNRUdEQVdnQlJUMW5YV3JGR0U5Mm9zYWNXTEczWUhPOUUrMXpBS0JnZ3EKaGtqT1BRUURBZ05JQURCRkFpQU51bUNqY2NEUStDTmo5YjZ5SzZHbW9ZdlFQa2lVVEc0WVdTdTRRbGhydWdJaApBTDFGWTUzMWtDZmswb0REYW05QXM2eGVqR1NOWUpOcExPeXhYd1FBRkNoYwotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ2RaaitNS3ZyYjdGMkRDMU4KU1VROStmZnpsYmRuT3huY0RiQ3NKS1h4SWZXaFJBTkNBQVE3R3BFNit6KzdXbXdCQ29hZHNHYzJ6ZVdadUcxNApYZEpZWlNOS2JDOVVzay9GTWlCMDk0aktGWWFzcGpuUEh4UmhRamw0dE1yREJCazFiTlFoWXVaZAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:12Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: cluster-3b3996ba
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 43166983-1920-42f1-9644-7bb0479b27fb
  uid: d62c2f2d-98cd-40bb-ad1a-2860d835e3ff
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyekNDQVZXZ0F3SUJBZ0lRQzVOMGN3aTJRZVFhSjFFaUpOT2wrakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwellqTTVPVFppWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hNbG9YRFRNM01ERXdOakF5TkRneE1sb3dOakUwTURJR0ExVUVBeE1yClRHOWphM04wWlhBZ1lYVjBhRzl5YVhSNUlHOW1JR05zZFhOMFpYSXRNMkl6T1RrMlltRXZaR1Z0YnpCWk1CTUcKQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQUJCcDVPRHRZcEd0ZE5oYnpNeG5vSmtUaThyMTBpb2ZHQ1pYTApZWW5QVE8wMjBVdzNCRHhTTUVoYXRVb0FyR3pWY1NLaVRGQzRGM0xjb3MvSEM1blBLeHFqUlRCRE1BNEdBMVVkCkR3RUIvd1FFQXdJQ2hEQVNCZ05WSFJNQkFmOEVDREFHQVFIL0FnRUFNQjBHQTFVZERnUVdCQlJUMW5YV3JGR0UKOTJvc2FjV0xHM1lITzlFKzF6QUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQW9sOC9CbkZ4TlZxcm1HZlMzUStYaApMaTZ6RUFqWW8vYlAxZllYRFVwTWt3SWhBTk4vN3RHUEJwbUVieGF0TFBBUndJRVRhd1hpL3NUWU5ZNy9vWTRVClM2MjAKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIyVENDQVgrZ0F3SUJBZ0lRZVFDbUR5UUw1V3lYUVZNZFc1Q3VpakFLQmdncWhrak9QUVFEQWpBMk1UUXcKTWdZRFZRUURFeXRNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwellqTTVPVFppWVM5awpaVzF2TUI0WERUSTNNREV3T1RBeE5EZ3hNbG9YRFRJM01EUXdPVEF5TkRneE1sb3dGREVTTUJBR0ExVUVBeE1KCmFXNXpkR0Z1WTJWek1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRVliUytLM01iZUZOdVU1YXMKRUZ2eGNwWG0zZG8zT2JSOFY1d1hQcXhoWHFvMUVOcnJEa0lpd2VHRGdPVy9nTlluakxlajcwaVh5SnFEUmhkZApROVc3czZPQmtEQ0JqVEFPQmdOVkhROEJBZjhFQkFNQ0I0QXdFd1lEVlIwbEJBd3dDZ1lJS3dZQkJRVUhBd0V3CkRBWURWUjBUQVFIL0JBSXdBREFmQmdOVkhTTUVHREFXZ0JSVDFuWFdyRkdFOTJvc2FjV0xHM1lITzlFKzF6QTMKQmdOVkhSRUVNREF1Z2l4cGJuTjBZVzVqWlhNdVpHVnRieTVqYkhWemRHVnlMVE5pTXprNU5tSmhMbXh2WTJ0egpkR1Z3TG1SbGRqQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpQjVUb2lWa1F6QVoxaFMzNXhsMlBjOE1XMlhjUnFyCmh0UjB0UTJyTDlYOFNRSWhBSlZMWnZEbW83TUFPMVFwcDlEMGJPUDNQSVNwRXBTZGNPZW5RNU82Z1dpdQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1RvRXZlMEtoalJ1TjlxRm4KbUU1WVFCbUVpU1d1bGxReWd2NGtWWmU3NEJXaFJBTkNBQVJodEw0cmN4dDRVMjVUbHF3UVcvRnlsZWJkMmpjNQp0SHhYbkJjK3JHRmVxalVRMnVzT1FpTEI0WU9BNWIrQTFpZU10NlB2U0pmSW1vTkdGMTFEMWJ1egotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:48:12Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: cluster-3b3996ba
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 43166983-1920-42f1-9644-7bb0479b27fb
  uid: 0f566cb6-94f5-4f43-9c63-83e588c2cab3
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 43166983-1920-42f1-9644-7bb0479b27fb
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:13Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: cluster-3b3996ba
  uid: 02df6715-d4f7-4514-9a7e-a5efbe96ea4f
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 2Gi
  volumeMode: Filesystem
status:
  accessModes:
  - ReadWriteOnce
  capacity:
    storage: 2Gi
  phase: Bound
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 43166983-1920-42f1-9644-7bb0479b27fb
    lockstep.dev/storage-class: ""
  creationTimestamp: "2027-01-09T02:48:13Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: cluster-3b3996ba
  uid: 99ccbe0c-f8aa-4897-ae6c-8f2a4446a938
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 2Gi
  volumeMode: Filesystem
status:
  accessModes:
  - ReadWriteOnce
  capacity:
    storage: 2Gi
  phase: Bound
