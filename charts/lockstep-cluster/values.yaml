# -- LockstepCluster for one primary with replicas, or LockstepShardSet for several shards.
# It cannot change in an upgrade.
kind: LockstepCluster

# -- The name of the cluster or set, and so of the Service NAME-rw and the Secret NAME-app. By default it is the
# release's name, or RELEASE-ALIAS in a dependency with an alias. It cannot change in an upgrade.
name: ""

# -- Labels of the cluster or set itself. Those of its pods and Services are spec.inheritedMetadata.
labels: {}

# -- Annotations of the cluster or set itself. With helm.sh/resource-policy: keep, it outlives the release.
annotations: {}

# -- Confirms that an upgrade adds this cluster or set to the release, and does not rename one. The chart asks for it
# only if the release has another whose data would be deleted with it.
additional: false

# -- The spec. The chart refuses unknown fields and leaves out nulls. The API server validates the rest and fills in the
# defaults, such as three instances. With autoscaling.maxMemoryLimit, such as 4Gi, memory and volumes grow with the data.
spec: {}

test:
  # -- Whether the chart has a pod for helm test, which logs in at the primary with the Secret NAME-app.
  enabled: true
  # -- An image with redis-cli 6.2 or later.
  image: docker.io/library/redis:7.2-bookworm
  # -- The resources of the test's container.
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {cpu: 100m, memory: 32Mi}
  # -- Leaves runAsUser out of the security context, as OpenShift requires.
  platformAssignsUser: false
  # -- The security context of the test's pod.
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 65532
    seccompProfile: {type: RuntimeDefault}
