# Who may edit or view a namespace may edit or view the clusters in it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: lockstep-edit
  labels:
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
  name: lockstep-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [lockstep.dev]
  resources: [lockstepclusters, lockstepclusters/scale, lockstepclusters/status, lockstepbackups, lockstepshardsets, lockstepshardsets/scale, lockstepshardsets/status]
  verbs: [get, list, watch]
