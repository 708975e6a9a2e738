{{/* The spec to apply, as JSON: the values' spec without its nulls, and with yes and no as the server spells them. */}}
{{- define "lockstep-cluster.spec" -}}
{{- $spec := deepCopy (.Values.spec | default dict) -}}
{{- include "lockstep-cluster.dropNulls" $spec -}}
{{- $config := dig "config" dict (dig "template" $spec $spec) -}}
{{- range $directive, $value := $config -}}
{{- if kindIs "bool" $value }}{{ $_ := set $config $directive (ternary "yes" "no" $value) }}{{ end -}}
{{- end -}}
{{- toJson $spec -}}
{{- end }}

{{/* The spec of the cluster, or of each shard, as JSON. */}}
{{- define "lockstep-cluster.clusterSpec" -}}
{{- $spec := include "lockstep-cluster.spec" . | fromJson -}}
{{- eq .Values.kind "LockstepShardSet" | ternary (dig "template" dict $spec) $spec | toJson -}}
{{- end }}

{{/* Changes a map in place. Helm leaves the null with which a user removes the default of a parent chart. */}}
{{- define "lockstep-cluster.dropNulls" -}}
{{- range $key, $value := . -}}
{{- if kindIs "invalid" $value }}{{ $_ := unset $ $key }}
{{- else if kindIs "map" $value }}{{ include "lockstep-cluster.dropNulls" $value }}
{{- end -}}
{{- end -}}
{{- end }}
