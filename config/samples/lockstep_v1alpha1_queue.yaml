# A job queue, as for Sidekiq, Celery or BullMQ: a failover loses no job that waits in the queue.
# Sidekiq and Celery can still lose a job that a worker is taking when the primary crashes: see "Job queues" in docs/applications.md.
# The price is a round trip to a replica for each write.
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata:
  name: jobs
spec:
  instances: 3
  resources:
    requests: {cpu: 250m}
  autoscaling: {maxMemoryLimit: 4Gi} # memory and volumes grow with the jobs that wait
  config:
    maxmemory-policy: noeviction # a full queue refuses new jobs, and drops none
