# The same as what the chart gives with its defaults; a test compares the two.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: lockstep-operator
  namespace: lockstep-system
  labels:
    app.kubernetes.io/name: lockstep
    app.kubernetes.io/component: operator
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: lockstep
      app.kubernetes.io/component: operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: lockstep
        app.kubernetes.io/component: operator
      annotations:
        kubectl.kubernetes.io/default-container: operator
        # Here kustomize finds it: see image_fields.yaml.
        lockstep.dev/instance-image: ghcr.io/lockstep-db/lockstep:0.9.0
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: lockstep-operator
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: operator
        image: ghcr.io/lockstep-db/lockstep:0.9.0
        imagePullPolicy: IfNotPresent
        command:
        - lockstep-operator
        args:
        - --leader-elect
        - --instance-image=$(INSTANCE_IMAGE)
        - --metrics-address=:8080
        - --health-address=:8081
        - --log-format=json
        - --log-level=info
        env:
        - name: INSTANCE_IMAGE
          valueFrom:
            fieldRef:
              fieldPath: metadata.annotations['lockstep.dev/instance-image']
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        ports:
        - name: metrics
          containerPort: 8080
          protocol: TCP
        - name: health
          containerPort: 8081
          protocol: TCP
        livenessProbe:
          httpGet:
            path: /healthz
            port: health
          periodSeconds: 10
          timeoutSeconds: 5
        readinessProbe:
          httpGet:
            path: /readyz
            port: health
          periodSeconds: 2
          timeoutSeconds: 2
        resources:
          requests:
            cpu: 500m
            memory: 128Mi
          limits:
            memory: 512Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
          runAsNonRoot: true
          seccompProfile:
            type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: lockstep
                  app.kubernetes.io/component: operator
              topologyKey: kubernetes.io/hostname
      tolerations:
      - key: node.kubernetes.io/not-ready
        operator: Exists
        effect: NoExecute
        tolerationSeconds: 10
      - key: node.kubernetes.io/unreachable
        operator: Exists
        effect: NoExecute
        tolerationSeconds: 10
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: lockstep-operator
  namespace: lockstep-system
  labels:
    app.kubernetes.io/name: lockstep
    app.kubernetes.io/component: operator
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: lockstep
      app.kubernetes.io/component: operator
---
apiVersion: v1
kind: Service
metadata:
  name: lockstep-operator-pods
  namespace: lockstep-system
  labels:
    app.kubernetes.io/name: lockstep
    app.kubernetes.io/component: operator
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: lockstep
    app.kubernetes.io/component: operator
  ports:
  - name: metrics
    port: 8080
    protocol: TCP
    targetPort: metrics
---
apiVersion: v1
kind: Service
metadata:
  name: lockstep-operator-metrics
  namespace: lockstep-system
  labels:
    app.kubernetes.io/name: lockstep
    app.kubernetes.io/component: metrics
spec:
  selector:
    app.kubernetes.io/name: lockstep
    app.kubernetes.io/component: operator
  ports:
  - name: metrics
    port: 8080
    protocol: TCP
    targetPort: metrics
