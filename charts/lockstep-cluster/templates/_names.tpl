{{/*
An application's chart may use the first three: {{ include "lockstep-cluster.secretName" .Subcharts.ALIAS }}
Under an alias, Helm gives the chart that name.
*/}}
{{- define "lockstep-cluster.name" -}}
{{- if .Values.name }}{{ .Values.name }}
{{- else if eq .Chart.Name "lockstep-cluster" }}{{ .Release.Name }}
{{- else }}{{ .Release.Name }}-{{ .Chart.Name | lower | replace "_" "-" }}
{{- end }}
{{- end }}

{{- define "lockstep-cluster.secretName" -}}
{{ include "lockstep-cluster.name" . }}-app
{{- end }}

{{- define "lockstep-cluster.host" -}}
{{ include "lockstep-cluster.name" . }}-rw.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "lockstep-cluster.labels" -}}
{{- $own := dict "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/managed-by" .Release.Service -}}
{{- merge $own (.Values.labels | default dict) | toYaml -}}
{{- end }}
