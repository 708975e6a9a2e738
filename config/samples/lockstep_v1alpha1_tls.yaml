# Clients have to encrypt. The certificate is one that cert-manager keeps in a
# Secret; with "tls: {}" the cluster's own CA issues it.
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  name: sessions
spec:
  instances: 3
  tls:
    certificateSecret: {name: sessions-cert}
