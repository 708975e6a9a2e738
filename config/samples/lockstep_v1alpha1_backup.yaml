# Continuous backup. The Secret s3 has AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  name: shop
spec:
  backup:
    destination: s3://backups/prod?region=eu-west-1
    credentialsSecret: {name: s3}
    retention: 14d
