---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
    kubectl.kubernetes.io/default-container: server
    lockstep.dev/config-hash: 4e7f5cf10d
    lockstep.dev/generation: "0"
    lockstep.dev/inherited-annotations: cluster-autoscaler.kubernetes.io/safe-to-evict,prometheus.io/path,prometheus.io/port,prometheus.io/scrape
    lockstep.dev/resources: 9f0b9145ff-a84613c8ae
    lockstep.dev/revision: 990cbab0fa
    lockstep.dev/shape: fd31ae4398
    prometheus.io/path: /metrics
    prometheus.io/port: "8080"
    prometheus.io/scrape: "true"
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1
  namespace: default
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 5f0c5a2e-0000-4000-8000-000000000001
spec:
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - podAffinityTerm:
          labelSelector:
            matchLabels:
              app.kubernetes.io/component: server
              lockstep.dev/cluster: demo
          topologyKey: kubernetes.io/hostname
        weight: 100
  automountServiceAccountToken: false
  containers:
  - args:
    - /etc/lockstep/lockstep.conf
    - --lockstep-instance-name
    - demo-1
    command:
    - lockstep-server
    image: registry.example/lockstep:1.2.3
    imagePullPolicy: IfNotPresent
    livenessProbe:
      failureThreshold: 4
      httpGet:
        path: /livez
        port: http
        scheme: HTTP
      periodSeconds: 5
      successThreshold: 1
      terminationGracePeriodSeconds: 10
      timeoutSeconds: 4
    name: server
    ports:
    - containerPort: 6379
      name: redis
      protocol: TCP
    - containerPort: 7379
      name: instance
      protocol: TCP
    - containerPort: 8080
      name: http
      protocol: TCP
    readinessProbe:
      failureThreshold: 2
      httpGet:
        path: /readyz
        port: http
        scheme: HTTP
      periodSeconds: 1
      successThreshold: 1
      timeoutSeconds: 1
    resources:
      requests:
        cpu: 100m
        memory: 128Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
      runAsNonRoot: true
      seccompProfile:
        type: RuntimeDefault
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /data
      name: data
    - mountPath: /etc/lockstep
      name: config
      readOnly: true
    - mountPath: /etc/lockstep-tls
      name: tls
      readOnly: true
    - mountPath: /etc/lockstep-client-tls
      name: client-tls
      readOnly: true
    workingDir: /data
  enableServiceLinks: false
  hostname: demo-1
  restartPolicy: Always
  securityContext:
    fsGroup: 65532
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 65532
    runAsNonRoot: true
    runAsUser: 65532
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: demo-instances
  subdomain: demo-instances
  terminationGracePeriodSeconds: 60
  topologySpreadConstraints:
  - labelSelector:
      matchLabels:
        app.kubernetes.io/component: server
        lockstep.dev/cluster: demo
    maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
  volumes:
  - name: data
    persistentVolumeClaim:
      claimName: demo-1-data
  - configMap:
      name: demo-instances-4e7f5cf10d
    name: config
  - name: tls
    secret:
      defaultMode: 288
      secretName: demo-server-tls
  - name: client-tls
    secret:
      defaultMode: 288
      secretName: demo-client-cert
status: {}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    lockstep.dev/made-for: 5f0c5a2e-0000-4000-8000-000000000001
    lockstep.dev/storage-class: ""
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
    lockstep.dev/instance: demo-1
  name: demo-1-data
  namespace: default
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
status: {}
---
apiVersion: v1
data:
  lockstep.conf: |
    # Written by the Lockstep operator from the LockstepCluster's spec.
    port 0
    tls-port 6379
    tls-cert-file /etc/lockstep-client-tls/tls.crt
    tls-key-file /etc/lockstep-client-tls/tls.key
    tls-auth-clients no
    lockstep-tls-plaintext yes
    protected-mode no
    dir /data
    repl-backlog-size 67108864
    repl-diskless-sync-delay 0
    appendonly yes
    appendfsync everysec
    auto-aof-rewrite-min-size 67108864
    save ""
    lockstep-managed yes
    lockstep-cluster default/demo
    lockstep-api-port 7379
    lockstep-api-cert-file /etc/lockstep-tls/tls.crt
    lockstep-api-key-file /etc/lockstep-tls/tls.key
    lockstep-api-ca-file /etc/lockstep-tls/ca.crt
    lockstep-http-port 8080
immutable: true
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: configuration
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-instances-4e7f5cf10d
  namespace: default
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 5f0c5a2e-0000-4000-8000-000000000001
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-rw
  namespace: default
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 5f0c5a2e-0000-4000-8000-000000000001
spec:
  ports:
  - name: redis
    port: 6379
    protocol: TCP
    targetPort: 6379
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-ro
  namespace: default
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 5f0c5a2e-0000-4000-8000-000000000001
spec:
  ports:
  - name: redis
    port: 6379
    protocol: TCP
    targetPort: 6379
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-r
  namespace: default
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 5f0c5a2e-0000-4000-8000-000000000001
spec:
  ports:
  - name: redis
    port: 6379
    protocol: TCP
    targetPort: 6379
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-instances
  namespace: default
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 5f0c5a2e-0000-4000-8000-000000000001
spec:
  clusterIP: None
  ports:
  - name: redis
    port: 6379
    protocol: TCP
    targetPort: 6379
  - name: instance
    port: 7379
    protocol: TCP
    targetPort: 7379
  - name: http
    port: 8080
    protocol: TCP
    targetPort: 8080
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: server
    lockstep.dev/cluster: demo
  type: ClusterIP
status:
  loadBalancer: {}
---
addressType: IPv4
apiVersion: discovery.k8s.io/v1
endpoints:
- addresses:
  - 10.244.1.5
  conditions:
    ready: true
    serving: true
    terminating: false
  nodeName: w1
  targetRef:
    kind: Pod
    name: demo-1
    namespace: default
    uid: 7b7a
kind: EndpointSlice
metadata:
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    endpointslice.kubernetes.io/managed-by: lockstep-operator
    kubernetes.io/service-name: demo-rw
    lockstep.dev/cluster: demo
    velero.io/exclude-from-backup: "true"
  name: demo-rw-ipv4
  namespace: default
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 5f0c5a2e-0000-4000-8000-000000000001
ports:
- name: redis
  port: 6379
  protocol: TCP
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-instances
  namespace: default
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 5f0c5a2e-0000-4000-8000-000000000001
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: server
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-instances
  namespace: default
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 5f0c5a2e-0000-4000-8000-000000000001
spec:
  minAvailable: 2
  selector:
    matchLabels:
      app.kubernetes.io/component: server
      lockstep.dev/cluster: demo
  unhealthyPodEvictionPolicy: IfHealthyBudget
status:
  currentHealthy: 0
  desiredHealthy: 0
  disruptionsAllowed: 0
  expectedPods: 0
---
apiVersion: v1
data:
  ca.crt: dGhlIENB
  host: ZGVtby1ydy5kZWZhdWx0LnN2Yw==
  password: ZHJhd24tYnktdGhlLW9wZXJhdG9y
  port: NjM3OQ==
  tls-uri: cmVkaXNzOi8vZGVmYXVsdDpkcmF3bi1ieS10aGUtb3BlcmF0b3JAZGVtby1ydy5kZWZhdWx0LnN2Yzo2Mzc5
  uri: cmVkaXM6Ly9kZWZhdWx0OmRyYXduLWJ5LXRoZS1vcGVyYXRvckBkZW1vLXJ3LmRlZmF1bHQuc3ZjOjYzNzk=
  username: ZGVmYXVsdA==
kind: Secret
metadata:
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: lockstep-operator
    app.kubernetes.io/name: lockstep
    lockstep.dev/cluster: demo
  name: demo-app
  namespace: default
  ownerReferences:
  - apiVersion: lockstep.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: LockstepCluster
    name: demo
    uid: 5f0c5a2e-0000-4000-8000-000000000001
type: kubernetes.io/basic-auth
