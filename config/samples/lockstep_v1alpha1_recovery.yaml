# A new cluster with what "shop" held just before its last FLUSHALL.
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  name: shop-undone
spec:
  bootstrap:
    recovery:
      archive:
        source: s3://backups/prod?region=eu-west-1
        clusterName: shop
        credentialsSecret: {name: s3}
      beforeFlush: true
