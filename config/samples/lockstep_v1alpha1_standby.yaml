# A standby of the cluster "east". The Secret is a copy of that cluster's.
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  name: west
spec:
  standby:
    host: east.example.com
    passwordSecret: {name: east-app, key: password}
    tls:
      caSecret: {name: east-app, key: ca.crt}
