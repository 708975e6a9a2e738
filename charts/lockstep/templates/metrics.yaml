{{- if .Values.metrics.service }}
apiVersion: v1
kind: Service
metadata:
  # Without an address of its own, the service is of no interest to kube-proxy. Otherwise the end of an
  # operator's pod, as when its node is drained, would hold up the change of a cluster's writers'
  # service by a second.
  name: {{ include "lockstep.serviceName" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
spec:
  clusterIP: None
  selector:
    {{- include "lockstep.selectorLabels" . | nindent 4 }}
  ports:
  - name: metrics
    port: 8080
    protocol: TCP
    targetPort: metrics
{{- if dig "clusterIPService" true .Values.metrics }}
---
apiVersion: v1
kind: Service
metadata:
  # For scrapes by this name. With a component of its own, a selector finds each pod only once.
  name: {{ include "lockstep.serviceName" . | trimSuffix "-pods" | trunc 55 }}-metrics
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml (set (include "lockstep.labels" . | fromYaml) "app.kubernetes.io/component" "metrics") | nindent 4 }}
spec:
  selector:
    {{- include "lockstep.selectorLabels" . | nindent 4 }}
  ports:
  - name: metrics
    port: 8080
    protocol: TCP
    targetPort: metrics
{{- end }}
{{- end }}
