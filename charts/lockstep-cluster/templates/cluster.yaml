{{- $name := include "lockstep-cluster.name" . }}
{{- $spec := include "lockstep-cluster.spec" . | fromJson }}
{{- $live := dict }}
{{- if .Release.IsUpgrade }}
{{- $live = lookup "lockstep.dev/v1alpha1" .Values.kind .Release.Namespace $name }}
{{- include "lockstep-cluster.refuseReplacement" . }}
{{- end }}

{{- $annotations := deepCopy (.Values.annotations | default dict) }}
{{- $_ := set $annotations "lockstep.dev/chart-alias" .Chart.Name }}

{{- /* Argo CD renders without lookup, so no guard sees a new name or kind. It must not prune the old object then. */}}
{{- $options := get $annotations "argocd.argoproj.io/sync-options" }}
{{- if not (contains "Prune=" $options) }}
{{- $_ := set $annotations "argocd.argoproj.io/sync-options" (list $options "Prune=false" | compact | join ",") }}
{{- end }}

{{- /* The number stays with whoever has scaled, until the values ask for another one. */}}
{{- $field := eq .Values.kind "LockstepShardSet" | ternary "shards" "instances" }}
{{- if hasKey $spec $field }}
{{- $declared := get $spec $field | toString }}
{{- $_ := set $annotations "lockstep.dev/chart-replicas" $declared }}
{{- if and (eq $declared (dig "metadata" "annotations" "lockstep.dev/chart-replicas" "" $live)) (include "lockstep-cluster.scaledByOthers" (list $live $field)) }}
{{- $_ := unset $spec $field }}
{{- end }}
{{- end }}
apiVersion: lockstep.dev/v1alpha1
kind: {{ .Values.kind }}
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "lockstep-cluster.labels" . | nindent 4 }}
  annotations:
    {{- toYaml $annotations | nindent 4 }}
spec:
  {{- toYaml $spec | nindent 2 }}
