{{- range $name, $_ := include "lockstep.selectorLabels" . | fromYaml }}
{{- if hasKey (default (dict) $.Values.podLabels) $name }}
{{- fail (printf "podLabels cannot set %s: the Deployment finds its pods by it; remove it" $name) }}
{{- end }}
{{- end -}}
{{- /* The leader's lock has the same name in every release. */}}
{{- range dig "items" (list) (lookup "apps/v1" "Deployment" .Release.Namespace "") }}
{{- $labels := dig "metadata" "labels" (dict) . }}
{{- $another := ne (dig "app.kubernetes.io/instance" "" $labels) $.Release.Name }}
{{- if and $another (eq (dig "app.kubernetes.io/name" "" $labels) "lockstep") (eq (dig "app.kubernetes.io/component" "" $labels) "operator") }}
{{- fail (printf "the Deployment %s in namespace %s runs a Lockstep operator already, and of two that share a namespace only one works: install this release in another namespace" .metadata.name $.Release.Namespace) }}
{{- end }}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "lockstep.fullname" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
  {{- with .Values.deploymentAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "lockstep.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- toYaml (merge (dict) (default (dict) .Values.podLabels) (include "lockstep.labels" . | fromYaml)) | nindent 8 }}
      annotations:
        {{- $annotations := dict "kubectl.kubernetes.io/default-container" "operator" }}
        {{- if .Values.metrics.scrapeAnnotations }}
        {{- $annotations = merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "8080" "prometheus.io/path" "/metrics") }}
        {{- end }}
        {{- toYaml (merge (dict) (default (dict) .Values.podAnnotations) $annotations) | nindent 8 }}
    spec:
      serviceAccountName: {{ include "lockstep.serviceAccountName" . | quote }}
      terminationGracePeriodSeconds: 20
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
      {{- range . }}
      - name: {{ . | quote }}
      {{- end }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      containers:
      - name: operator
        image: {{ include "lockstep.image" . }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command:
        - lockstep-operator
        args:
        - --leader-elect
        - --instance-image=$(INSTANCE_IMAGE)
        - --metrics-address=:8080
        - --health-address=:8081
        - --log-format={{ .Values.log.format }}
        - --log-level={{ .Values.log.level }}
        {{- with .Values.routingDelay }}
        - --routing-delay={{ . }}
        {{- end }}
        {{- with .Values.namespaces }}
        - --namespaces={{ join "," . }}
        {{- end }}
        {{- with .Values.extraArgs }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        env:
        - name: INSTANCE_IMAGE
          value: {{ default (include "lockstep.image" .) .Values.instanceImage }}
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
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}
        volumeMounts:
        {{- toYaml . | nindent 8 }}
        {{- end }}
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
          {{- toYaml .Values.resources | nindent 10 }}
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
          runAsNonRoot: true
          seccompProfile:
            type: RuntimeDefault
      {{- with .Values.extraVolumes }}
      volumes:
      {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
      {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              labelSelector:
                matchLabels:
                  {{- include "lockstep.selectorLabels" . | nindent 18 }}
              topologyKey: kubernetes.io/hostname
        {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 6 }}
      {{- end }}
