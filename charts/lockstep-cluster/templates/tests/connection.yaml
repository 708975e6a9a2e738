{{- $name := include "lockstep-cluster.name" . }}
{{- $spec := include "lockstep-cluster.clusterSpec" . | fromJson }}
{{- $tls := hasKey $spec "tls" }}
{{- /* The chart has no client certificate to show. */}}
{{- if and .Values.test.enabled (ne (dig "tls" "clientCertificates" "" $spec) "Required") }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-helm-test
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "lockstep-cluster.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- with dig "imagePullSecrets" list $spec }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    {{- $context := .Values.test.podSecurityContext | default dict }}
    {{- if .Values.test.platformAssignsUser }}{{ $context = omit $context "runAsUser" }}{{ end }}
    {{- toYaml $context | nindent 4 }}
  containers:
  - name: redis-cli
    image: {{ .Values.test.image | quote }}
    command: [redis-cli]
    args:
    - -e
    - -h
    - {{ include "lockstep-cluster.host" . }}
    {{- if eq .Values.kind "LockstepShardSet" }}
    - -c
    {{- end }}
    {{- if $tls }}
    - --tls
    - --cacert
    - /trust/ca.crt
    {{- end }}
    {{- /* Deleting a key that does not exist is a write that changes nothing. A cluster that replicates from another server takes none. */}}
    - {{ or (dig "standby" "" $spec) (dig "bootstrap" "replicaOf" "" $spec) | empty | ternary "DEL" "EXISTS" }}
    - lockstep:helm-test
    env:
    - name: REDISCLI_AUTH
      valueFrom:
        secretKeyRef: {name: {{ include "lockstep-cluster.secretName" . }}, key: password}
    resources:
      {{- .Values.test.resources | default dict | toYaml | nindent 6 }}
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: {drop: [ALL]}
    {{- if $tls }}
    volumeMounts:
    - {name: trust, mountPath: /trust, readOnly: true}
  volumes:
  - name: trust
    secret: {secretName: {{ $name }}-trust}
    {{- end }}
{{- end }}
