{{- if .Values.rbac.create }}
{{- $name := include "lockstep.fullname" . }}
{{- $clusterWide := printf "%s-%s" .Release.Namespace $name | trunc 63 | trimSuffix "-" }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $clusterWide | quote }}
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
rules:
{{ include "lockstep.rules" (dict "root" . "kind" "ClusterRole") }}
{{- if .Values.namespaces }}
{{- range .Values.namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $clusterWide | quote }}
  namespace: {{ . | quote }}
  labels:
    {{- include "lockstep.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $clusterWide | quote }}
subjects:
- kind: ServiceAccount
  name: {{ include "lockstep.serviceAccountName" $ | quote }}
  namespace: {{ $.Release.Namespace | quote }}
{{- end }}
---
# Nodes, persistent volumes and storage classes belong to no namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $clusterWide }}-nodes
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
rules:
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [list]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [get]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- /* Another name for another role: the role of a binding can never be changed. */}}
  name: {{ $clusterWide }}{{ if .Values.namespaces }}-nodes{{ end }}
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $clusterWide }}{{ if .Values.namespaces }}-nodes{{ end }}
subjects:
- kind: ServiceAccount
  name: {{ include "lockstep.serviceAccountName" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
rules:
{{ include "lockstep.rules" (dict "root" . "kind" "Role") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name | quote }}
subjects:
- kind: ServiceAccount
  name: {{ include "lockstep.serviceAccountName" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
{{- if .Values.rbac.aggregateToUserRoles }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $clusterWide }}-edit
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
- apiGroups: [lockstep.dev]
  resources: [lockstepclusters, lockstepbackups, lockstepshardsets]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [lockstep.dev]
  resources: [lockstepclusters/scale, lockstepshardsets/scale]
  verbs: [get, update, patch]
- apiGroups: [lockstep.dev]
  resources: [lockstepclusters/status, lockstepshardsets/status]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $clusterWide }}-view
  labels:
    {{- include "lockstep.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [lockstep.dev]
  resources: [lockstepclusters, lockstepclusters/scale, lockstepclusters/status, lockstepbackups, lockstepshardsets, lockstepshardsets/scale, lockstepshardsets/status]
  verbs: [get, list, watch]
{{- end }}
{{- end }}
