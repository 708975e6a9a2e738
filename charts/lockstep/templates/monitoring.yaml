{{- /* helm upgrade --reuse-values leaves out the defaults of values that the last release did not have. */}}
{{- $monitoring := default (dict) (get .Values "monitoring") }}
{{- $name := include "lockstep.fullname" . }}
{{- $labels := merge (include "lockstep.labels" . | fromYaml) (dig "labels" (dict) $monitoring) }}
{{- if dig "podMonitor" "create" false $monitoring }}
{{- $interval := dig "podMonitor" "interval" "30s" $monitoring }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "lockstep.selectorLabels" . | nindent 6 }}
  podMetricsEndpoints:
  - port: metrics
    interval: {{ $interval }}
    honorLabels: true # namespace is that of a cluster, and not the operator's
    relabelings:
    - {action: replace, targetLabel: job, replacement: lockstep-operator}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-instances
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  namespaceSelector:
    {{- if .Values.namespaces }}
    matchNames: {{ toJson .Values.namespaces }}
    {{- else }}
    any: true
    {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/name: lockstep
      app.kubernetes.io/component: server
  podMetricsEndpoints:
  - port: http
    interval: {{ $interval }}
    relabelings:
    - {action: replace, targetLabel: job, replacement: lockstep}
    - {action: replace, targetLabel: cluster, sourceLabels: [__meta_kubernetes_pod_label_lockstep_dev_cluster]}
{{- end }}
{{- if dig "rules" "create" false $monitoring }}
{{- $all := (first (.Files.Get "files/rules.yaml" | fromYaml).groups).rules }}
{{- $unknown := dig "rules" "disabled" (list) $monitoring }}
{{- $rules := list }}
{{- range $all }}
{{- if not (has .alert $unknown) }}
{{- $rules = append $rules (set . "labels" (merge (dict) (dig "rules" "labels" (dict) $monitoring) .labels)) }}
{{- end }}
{{- $unknown = without $unknown .alert }}
{{- end }}
{{- with $unknown }}
{{- fail (printf "monitoring.rules.disabled: there is no alert %s; docs/monitoring.md lists them" (first .)) }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  groups:
  - name: lockstep
    rules:
      {{- toYaml $rules | nindent 6 }}
{{- end }}
{{- if dig "dashboard" "create" false $monitoring }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ dig "dashboard" "namespace" "" $monitoring | default .Release.Namespace | quote }}
  labels:
    {{- toYaml (merge (dict) $labels (dict "grafana_dashboard" "1")) | nindent 4 }}
data:
  lockstep.json: |
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
