{{- /* helm upgrade --reuse-values leaves out the defaults of values that the last release did not have. */}}
{{- $monitoring := default (dict) (get .Values "monitoring") }}
{{- $name := include "lockstep.fullname" . }}
{{- $labels := merge (include "lockstep.labels" . | fromYaml) (dig "labels" (dict) $monitoring) }}
{{- $clusterLabel := dig "clusterLabel" "cluster" $monitoring }}
{{- /* A Prometheus that confines monitors and rules to their namespace also renames the operator's label namespace. */}}
{{- $confined := dig "namespaces" (list) $monitoring | uniq }}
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
    honorLabels: {{ not $confined }} # namespace is that of a cluster, and not the operator's
    relabelings:
    - {action: replace, targetLabel: job, replacement: lockstep-operator}
    metricRelabelings:
    - {action: replace, targetLabel: lockstep_cluster, sourceLabels: [cluster]}
{{- range $confined | default (list .Release.Namespace) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-instances
  namespace: {{ . | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  namespaceSelector:
    {{- if $confined }}
    matchNames: [{{ . | quote }}]
    {{- else if $.Values.namespaces }}
    matchNames: {{ toJson $.Values.namespaces }}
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
    - {action: replace, targetLabel: lockstep_cluster, sourceLabels: [cluster]}
{{- end }}
{{- end }}
{{- if dig "rules" "create" false $monitoring }}
{{- $all := (first (regexReplaceAll `\bcluster\b` (.Files.Get "files/rules.yaml") $clusterLabel | fromYaml).groups).rules }}
{{- $unknown := dig "rules" "disabled" (list) $monitoring }}
{{- $central := list }}
{{- $local := list }}
{{- range $all }}
{{- $rule := set . "labels" (merge (dict) (dig "rules" "labels" (dict) $monitoring) .labels) }}
{{- if has .alert $unknown }}
{{- else if not $confined }}
{{- $central = append $central $rule }}
{{- else if eq .alert "LockstepNoOperator" }}
{{- /* No rule sees both the instances and the operator. */}}
{{- $central = append $central (merge (dict "expr" `absent(up{job="lockstep-operator"} == 1)` "annotations" (dict "summary" "No Lockstep operator runs")) $rule) }}
{{- else }}
{{- range splitList "\nor " .expr }}
{{- $part := merge (dict "expr" .) $rule }}
{{- if contains "lockstep_operator_" . }}
{{- $central = append $central (toJson $part | replace "(namespace" "(exported_namespace" | replace ".namespace" ".exported_namespace" | fromJson) }}
{{- else }}
{{- $local = append $local $part }}
{{- end }}
{{- end }}
{{- end }}
{{- $unknown = without $unknown .alert }}
{{- end }}
{{- with $unknown }}
{{- fail (printf "monitoring.rules.disabled: there is no alert %s; docs/monitoring.md lists them" (first .)) }}
{{- end }}
{{- range $i, $namespace := prepend $confined .Release.Namespace }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ eq $i 0 | ternary $name (print $name "-instances") | quote }}
  namespace: {{ $namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
spec:
  groups:
  - name: lockstep
    rules:
      {{- eq $i 0 | ternary $central $local | toYaml | nindent 6 }}
{{- end }}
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
  {{- range list "" "-shard-sets" }}
  {{- $dashboard := regexReplaceAll `(, |\{)cluster\b` ($.Files.Get (printf "files/dashboard%s.json" .)) (print "${1}" $clusterLabel) }}
  {{- if $confined }}
  {{- $dashboard = regexReplaceAll `(lockstep_operator_\w+\{)` $dashboard "${1}exported_" }}
  {{- end }}
  lockstep{{ . }}.json: |
    {{- $dashboard | nindent 4 }}
  {{- end }}
{{- end }}
