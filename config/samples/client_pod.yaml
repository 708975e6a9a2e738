# A pod with redis-cli, which a namespace with the Pod Security Standard "restricted" admits too.
# kubectl exec client -- redis-cli -u URI PING
apiVersion: v1
kind: Pod
metadata:
  name: client
spec:
  terminationGracePeriodSeconds: 0
  automountServiceAccountToken: false
  securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: client
      image: docker.io/library/redis:7.2-bookworm
      command: [sleep, infinity]
      resources:
        requests: {cpu: 10m, memory: 32Mi}
        limits: {cpu: 500m, memory: 32Mi}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
