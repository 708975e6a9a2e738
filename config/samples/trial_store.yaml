# An S3 store with the bucket "backups", to try backups without a cloud account. Its data goes with its pod, and its key is public.
# destination: s3://backups?endpoint=http://POD-IP:8333, with plaintext: Accepted
apiVersion: v1
kind: Secret
metadata:
  name: store
stringData:
  AWS_ACCESS_KEY_ID: trial
  AWS_SECRET_ACCESS_KEY: only-for-a-trial
---
apiVersion: v1
kind: Pod
metadata:
  name: store
spec:
  terminationGracePeriodSeconds: 0
  automountServiceAccountToken: false
  securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: store
      image: docker.io/rclone/rclone:1.73.3
      command: [rclone, serve, s3, /buckets, "--addr=:8333", "--auth-key=$(AWS_ACCESS_KEY_ID),$(AWS_SECRET_ACCESS_KEY)"]
      envFrom: [{secretRef: {name: store}}]
      ports: [{name: s3, containerPort: 8333}]
      volumeMounts: [{name: backups, mountPath: /buckets/backups}] # each directory is a bucket
      resources:
        requests: {cpu: 10m, memory: 128Mi}
        limits: {memory: 128Mi}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
  volumes: [{name: backups, emptyDir: {sizeLimit: 1Gi}}]
