{{- /* An upgrade with --reuse-values has no crds.admissionPolicy. */}}
{{- if and .Values.crds.install (dig "admissionPolicy" true .Values.crds) }}
{{ .Files.Get "files/shard_deletion.yaml" }}
{{- end }}
