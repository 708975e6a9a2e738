apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  creationTimestamp: "2027-01-09T02:45:21Z"
  generation: 1
  name: demo
  namespace: cluster-7df572e
  uid: cab71a8f-28b7-40ca-89f4-bdb3c8c24e60
spec:
  durability:
    mode: Async
  failover:
    automatic: true
    busyTimeout: 30s
    detectionTimeout: 1s
    leaseDuration: 2s
  imagePullPolicy: IfNotPresent
  instances: 2
  monitoring:
    scrapeAnnotations: true
  replication:
    backlog:
      memory: 64Mi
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
status:
  conditions:
  - lastTransitionTime: "2027-01-09T02:45:26Z"
    message: demo-1 takes writes in epoch 1
    observedGeneration: 1
    reason: PrimaryTakesWrites
    status: "True"
    type: PrimaryAvailable
  - lastTransitionTime: "2027-01-09T02:45:26Z"
    message: 1 of 1 replicas follow demo-1
    observedGeneration: 1
    reason: AllReplicasConnected
    status: "True"
    type: ReplicationHealthy
  - lastTransitionTime: "2027-01-09T02:45:26Z"
    message: 67108864 bytes last 1311h27m25s at 14 bytes a second
    observedGeneration: 1
    reason: WindowSufficient
    status: "True"
    type: BacklogSufficient
  - lastTransitionTime: "2027-01-09T02:45:25Z"
    message: no change of primary is under way
    observedGeneration: 1
    reason: NoFailover
    status: "False"
    type: FailoverInProgress
  - lastTransitionTime: "2027-01-09T02:45:23Z"
    message: every pod is what the spec asks for
    observedGeneration: 1
    reason: NoUpdate
    status: "False"
    type: RollingUpdate
  - lastTransitionTime: "2027-01-09T02:45:23Z"
    message: every instance has its volume
    observedGeneration: 1
    reason: VolumesBound
    status: "True"
    type: StorageReady
  - lastTransitionTime: "2027-01-09T02:45:23Z"
    message: nothing waits for anybody's help
    observedGeneration: 1
    reason: NotStalled
    status: "False"
    type: Stalled
  - lastTransitionTime: "2027-01-09T02:45:26Z"
    message: 2 of 2 instances are ready, and demo-1 takes writes
    observedGeneration: 1
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-09T02:45:26Z"
    message: the cluster is what the spec asks for
    observedGeneration: 1
    reason: UpToDate
    status: "False"
    type: Reconciling
  epoch: 1
  instances: 2
  lagBytes: 0
  lastFailover:
    bytesLostExplanation: there was no primary before
    completedAt: "2027-01-09T02:45:25.039285Z"
    epoch: 1
    reason: Bootstrap
    startedAt: "2027-01-09T02:45:24.320885Z"
    steps:
      committedMillis: 287
      electedMillis: 0
      fencedMillis: 287
      leaseEndedMillis: 287
      promotedMillis: 579
      routedMillis: 718
    to: demo-1
  members:
  - epoch: 1
    instanceID: e2be146c88e43bae21d253669680f94befdc60f6
    name: demo-1
    node: simulated-3
    offset: 28
    replicationID: 6593cd66a728f8a04a4369ff68e87082decfe566
    role: Primary
    state: Ready
    window: 1311h27m25s
  - epoch: 1
    instanceID: 9df0a03820633702f5c8924e16c209265222f8ac
    lagBytes: 0
    name: demo-2
    node: simulated-1
    offset: 28
    replicationID: 6593cd66a728f8a04a4369ff68e87082decfe566
    role: Replica
    state: Ready
    window: 1370h47m20s
  observedGeneration: 1
  phase: Healthy
  previousReplicationID: 0552326782c26e86fe6ef2320cd2fbcc2a661d98
  previousValidThrough: 0
  primary: demo-1
  primaryBootID: e18b91e722ab8f947f4178392fcb42ee3afa38fe
  primaryInstanceID: e2be146c88e43bae21d253669680f94befdc60f6
  readyInstances: 2
  replicationID: 6593cd66a728f8a04a4369ff68e87082decfe566
  selector: app.kubernetes.io/component=server,lockstep.dev/cluster=demo
  version: dev
  voters:
  - demo-1
  - demo-2
  window: 1311h27m25s
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZPZ0F3SUJBZ0lRRVRBL0RTK2M4OVo5TkVFbmlUSVpEREFLQmdncWhrak9QUVFEQWpBMU1UTXcKTVFZRFZRUURFeXBNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwM1pHWTFOekpsTDJSbApiVzh3SGhjTk1qY3dNVEE1TURFME5USXhXaGNOTXpjd01UQTJNREkwTlRJeFdqQTFNVE13TVFZRFZRUURFeXBNCmIyTnJjM1JsY0NCaGRYUm9iM0pwZEhrZ2IyWWdZMngxYzNSbGNpMDNaR1kxTnpKbEwyUmxiVzh3V1RBVEJnY3EKaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFUaGVaWUUzenhGOTR5TG1neFNkcXNPY0Mycnl0T1hJaWFPK0xFOQo2RVp2NG8ramx5bUkwczYyUGhrbGZsaG80Y1pwNGlCOFN6Nm1tSGx5bnByVWV0K0RvMFV3UXpBT0JnTlZIUThCCkFmOEVCQU1DQW9Rd0VnWURWUjBUQVFIL0JBZ3dCZ0VCL3dJQkFEQWRCZ05WSFE0RUZnUVVhbThHZUxaWXFIWS8KSi9iZkJ5MXdvYmN2Y0RRd0NnWUlLb1pJemowRUF3SURTUUF3UmdJaEFLWm5ESW0xTUp0bVdZMWlEalkwYldsYQpVSVNFeU41RFZyT3VmZ2pHRCtzSkFpRUE5TFdrTGtiRlVZeUkycXlVT0lwWUxXa004SXhJMEx0VExTajlhSnJVCmZpUT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZPZ0F3SUJBZ0lRRVRBL0RTK2M4OVo5TkVFbmlUSVpEREFLQmdncWhrak9QUVFEQWpBMU1UTXcKTVFZRFZRUURFeXBNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwM1pHWTFOekpsTDJSbApiVzh3SGhjTk1qY3dNVEE1TURFME5USXhXaGNOTXpjd01UQTJNREkwTlRJeFdqQTFNVE13TVFZRFZRUURFeXBNCmIyTnJjM1JsY0NCaGRYUm9iM0pwZEhrZ2IyWWdZMngxYzNSbGNpMDNaR1kxTnpKbEwyUmxiVzh3V1RBVEJnY3EKaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFUaGVaWUUzenhGOTR5TG1neFNkcXNPY0Mycnl0T1hJaWFPK0xFOQo2RVp2NG8ramx5bUkwczYyUGhrbGZsaG80Y1pwNGlCOFN6Nm1tSGx5bnByVWV0K0RvMFV3UXpBT0JnTlZIUThCCkFmOEVCQU1DQW9Rd0VnWURWUjBUQVFIL0JBZ3dCZ0VCL3dJQkFEQWRCZ05WSFE0RUZnUVVhbThHZUxaWXFIWS8KSi9iZkJ5MXdvYmN2Y0RRd0NnWUlLb1pJemowRUF3SURTUUF3UmdJaEFLWm5ESW0xTUp0bVdZMWlEalkwYldsYQpVSVNFeU41RFZyT3VmZ2pHRCtzSkFpRUE5TFdrTGtiRlVZeUkycXlVT0lwWUxXa004SXhJMEx0VExTajlhSnJVCmZpUT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3E1SzZTQXU3YkljVHljcVUKeU9NSDVnYklRb2FCMVlTUUtWT1ZaQzcyMW9PaFJBTkNBQVRoZVpZRTN6eEY5NHlMbWd4U2Rxc09jQzJyeXRPWApJaWFPK0xFOTZFWnY0bytqbHltSTBzNjJQaGtsZmxobzRjWnA0aUI4U3o2bW1IbHlucHJVZXQrRAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:45:22Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ca
  namespace: cluster-7df572e
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: cab71a8f-28b7-40ca-89f4-bdb3c8c24e60
  uid: 722ec16b-76fb-466f-acf1-84bb051a88fa
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZPZ0F3SUJBZ0lRRVRBL0RTK2M4OVo5TkVFbmlUSVpEREFLQmdncWhrak9QUVFEQWpBMU1UTXcKTVFZRFZRUURFeXBNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwM1pHWTFOekpsTDJSbApiVzh3SGhjTk1qY3dNVEE1TURFME5USXhXaGNOTXpjd01UQTJNREkwTlRJeFdqQTFNVE13TVFZRFZRUURFeXBNCmIyTnJjM1JsY0NCaGRYUm9iM0pwZEhrZ2IyWWdZMngxYzNSbGNpMDNaR1kxTnpKbEwyUmxiVzh3V1RBVEJnY3EKaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFUaGVaWUUzenhGOTR5TG1neFNkcXNPY0Mycnl0T1hJaWFPK0xFOQo2RVp2NG8ramx5bUkwczYyUGhrbGZsaG80Y1pwNGlCOFN6Nm1tSGx5bnByVWV0K0RvMFV3UXpBT0JnTlZIUThCCkFmOEVCQU1DQW9Rd0VnWURWUjBUQVFIL0JBZ3dCZ0VCL3dJQkFEQWRCZ05WSFE0RUZnUVVhbThHZUxaWXFIWS8KSi9iZkJ5MXdvYmN2Y0RRd0NnWUlLb1pJemowRUF3SURTUUF3UmdJaEFLWm5ESW0xTUp0bVdZMWlEalkwYldsYQpVSVNFeU41RFZyT3VmZ2pHRCtzSkFpRUE5TFdrTGtiRlVZeUkycXlVT0lwWUxXa004SXhJMEx0VExTajlhSnJVCmZpUT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJtekNDQVVLZ0F3SUJBZ0lRY0txdGwzUUd0ZlBzNHdDUDNzSnE5REFLQmdncWhrak9QUVFEQWpBMU1UTXcKTVFZRFZRUURFeXBNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwM1pHWTFOekpsTDJSbApiVzh3SGhjTk1qY3dNVEE1TURFME5USXhXaGNOTWpjd05EQTVNREkwTlRJeFdqQVRNUkV3RHdZRFZRUURFd2h2CmNHVnlZWFJ2Y2pCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQk4yYlJnVTRhK3ExTDlyU3pBT3EKeDBPMDJXOVpWN0t0RXVaVnR0L1pYbjdmaW5lK0dYRDVQd2hpQlZhSE5JNlRZMWZHUFpIR3doeDF6cjZveGxMSgpzTUtqVmpCVU1BNEdBMVVkRHdFQi93UUVBd0lIZ0RBVEJnTlZIU1VFRERBS0JnZ3JCZ0VGQlFjREFqQU1CZ05WCkhSTUJBZjhFQWpBQU1COEdBMVVkSXdRWU1CYUFGR3B2Qm5pMldLaDJQeWYyM3djdGNLRzNMM0EwTUFvR0NDcUcKU000OUJBTUNBMGNBTUVRQ0lGS3ZQYlZTL1pzcWRtdmVOUzNqZklLTlJoczVwNVlSWTErZDNpS0FCWUxJQWlCLwovNGZHZWFaU2lobFl1Y0Zmdm1Zd01Dd2pteTlVOXc1Y0NVK1plYXY5c1E9PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZzFmdzFJZFFQRFA5THdCbjcKMGlBTkE3Z0kzZjBnZVkyalBYWFlJV2M0RXFLaFJBTkNBQVRkbTBZRk9HdnF0Uy9hMHN3RHFzZER0Tmx2V1ZleQpyUkxtVmJiZjJWNSszNHAzdmhsdytUOElZZ1ZXaHpTT2syTlh4ajJSeHNJY2RjNitxTVpTeWJEQwotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:45:22Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-operator-tls
  namespace: cluster-7df572e
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: cab71a8f-28b7-40ca-89f4-bdb3c8c24e60
  uid: 57d9e746-c66c-4910-967e-e38b7c9cdc67
type: kubernetes.io/tls
---
apiVersion: v1
data:
  ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJyakNDQVZPZ0F3SUJBZ0lRRVRBL0RTK2M4OVo5TkVFbmlUSVpEREFLQmdncWhrak9QUVFEQWpBMU1UTXcKTVFZRFZRUURFeXBNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwM1pHWTFOekpsTDJSbApiVzh3SGhjTk1qY3dNVEE1TURFME5USXhXaGNOTXpjd01UQTJNREkwTlRJeFdqQTFNVE13TVFZRFZRUURFeXBNCmIyTnJjM1JsY0NCaGRYUm9iM0pwZEhrZ2IyWWdZMngxYzNSbGNpMDNaR1kxTnpKbEwyUmxiVzh3V1RBVEJnY3EKaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFUaGVaWUUzenhGOTR5TG1neFNkcXNPY0Mycnl0T1hJaWFPK0xFOQo2RVp2NG8ramx5bUkwczYyUGhrbGZsaG80Y1pwNGlCOFN6Nm1tSGx5bnByVWV0K0RvMFV3UXpBT0JnTlZIUThCCkFmOEVCQU1DQW9Rd0VnWURWUjBUQVFIL0JBZ3dCZ0VCL3dJQkFEQWRCZ05WSFE0RUZnUVVhbThHZUxaWXFIWS8KSi9iZkJ5MXdvYmN2Y0RRd0NnWUlLb1pJemowRUF3SURTUUF3UmdJaEFLWm5ESW0xTUp0bVdZMWlEalkwYldsYQpVSVNFeU41RFZyT3VmZ2pHRCtzSkFpRUE5TFdrTGtiRlVZeUkycXlVT0lwWUxXa004SXhJMEx0VExTajlhSnJVCmZpUT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
  tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUIxakNDQVgyZ0F3SUJBZ0lRVnFUbkJBREx2MStDdTBidE5WV2RCakFLQmdncWhrak9QUVFEQWpBMU1UTXcKTVFZRFZRUURFeXBNYjJOcmMzUmxjQ0JoZFhSb2IzSnBkSGtnYjJZZ1kyeDFjM1JsY2kwM1pHWTFOekpsTDJSbApiVzh3SGhjTk1qY3dNVEE1TURFME5USXhXaGNOTWpjd05EQTVNREkwTlRJeFdqQVVNUkl3RUFZRFZRUURFd2xwCmJuTjBZVzVqWlhNd1dUQVRCZ2NxaGtqT1BRSUJCZ2dxaGtqT1BRTUJCd05DQUFSTXZzc1Excm9wa09qN0tvKzIKOTVTcHhTdG5BdGJ5cHdQUVFQWFBxMHBYd3NpSFFtWXdZcmV6NklwVkluRHVTVU9UQ3htRXR4VkR5MzhVdmJrVwowSTZwbzRHUE1JR01NQTRHQTFVZER3RUIvd1FFQXdJSGdEQVRCZ05WSFNVRUREQUtCZ2dyQmdFRkJRY0RBVEFNCkJnTlZIUk1CQWY4RUFqQUFNQjhHQTFVZEl3UVlNQmFBRkdwdkJuaTJXS2gyUHlmMjN3Y3RjS0czTDNBME1EWUcKQTFVZEVRUXZNQzJDSzJsdWMzUmhibU5sY3k1a1pXMXZMbU5zZFhOMFpYSXROMlJtTlRjeVpTNXNiMk5yYzNSbApjQzVrWlhZd0NnWUlLb1pJemowRUF3SURSd0F3UkFJZ0ZhWTFPQVZnYnhTNVhZVHBGSDZxaHJYcVVVcWIrWVJzCnAxQXAwUm1XZDN3Q0lIVmZVVG5UeEgrVlQ0RzcyQ0JHa1JQaGFPZFA2cVRHR2x5UVJCMlFCT3QzCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
  tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ3FVREMzbGtPMm9OVmVkOWUKK3ZtanBWTHorWHlsaHZhOFVFbWg0ZzNEeUY2aFJBTkNBQVJNdnNzUTFyb3BrT2o3S28rMjk1U3B4U3RuQXRieQpwd1BRUVBYUHEwcFh3c2lIUW1Zd1lyZXo2SXBWSW5EdVNVT1RDeG1FdHhWRHkzOFV2YmtXMEk2cAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
kind: Secret
metadata:
  creationTimestamp: "2027-01-09T02:45:22Z"
  labels:
    app.kubernetes.io/component: certificates
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-server-tls
  namespace: cluster-7df572e
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: cab71a8f-28b7-40ca-89f4-bdb3c8c24e60
  uid: a9dfe5b7-1ef0-4a59-b8ba-f04660ea67a7
type: kubernetes.io/tls
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  creationTimestamp: "2027-01-09T02:45:22Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: cluster-7df572e
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: cab71a8f-28b7-40ca-89f4-bdb3c8c24e60
  uid: 8a9bfa59-a53e-47d3-a545-926e93bef46d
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
  creationTimestamp: "2027-01-09T02:45:22Z"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-2
  name: demo-2-data
  namespace: cluster-7df572e
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: cab71a8f-28b7-40ca-89f4-bdb3c8c24e60
  uid: dcaccba3-2e7e-4aef-9fb8-821505e18968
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
