# One named backup now, of a cluster with spec.backup.
apiVersion: lockstep.dev/v1alpha1
kind: LockstepBackup
metadata:
  name: before-upgrade
spec:
  clusterName: shop
