# Values of the Lockstep operator's chart. Every value is checked by
# values.schema.json: an unknown one is refused, not ignored.

# -- Number of operator pods. One is the leader; another takes over within seconds.
replicas: 2

image:
  # -- Where the image comes from. It holds the operator and the server.
  repository: ghcr.io/lockstep-db/lockstep
  # -- Tag of the image; empty means the chart's appVersion.
  tag: ""
  # -- Digest of the image ("sha256:..."); set, it is used instead of the tag.
  digest: ""
  # -- IfNotPresent, Always or Never.
  pullPolicy: IfNotPresent
  # -- Names of secrets with the registry's credentials, for the operator's own
  # pods. Clusters name theirs in spec.imagePullSecrets.
  pullSecrets: []

# -- Image that clusters run which name none; empty means the operator's own.
instanceImage: ""

# -- Namespaces whose clusters this operator manages; empty means all. With
# namespaces listed, the operator is granted its rights in those only.
namespaces: []

crds:
  # -- Install and upgrade the custom resource definition with the chart. It is
  # kept when the chart is uninstalled, since deleting it would delete every
  # cluster. It belongs to one release: set this to false in every other one.
  install: true
  # -- With the CRDs, install a ValidatingAdmissionPolicy that refuses to delete a shard in the foreground.
  admissionPolicy: true

serviceAccount:
  # -- Create the operator's service account.
  create: true
  # -- Its name; empty means that of the operator's deployment, which is
  # lockstep-operator for a release called lockstep. Required if create is false.
  name: ""
  # -- Annotations of the service account.
  annotations: {}

rbac:
  # -- Create the operator's roles and bindings.
  create: true
  # -- Let whoever may edit or view a namespace edit or view its clusters.
  aggregateToUserRoles: true

log:
  # -- json or text.
  format: json
  # -- debug, info, warn or error.
  level: info

metrics:
  # -- Create a headless service, by which Prometheus finds the operator's metrics (port 8080, /metrics).
  service: true
  # -- Also create lockstep-operator-metrics, which has a cluster IP. Switch it off if nothing scrapes
  # that name: when an operator pod ends with a primary, kube-proxy may reroute writers a second later.
  clusterIPService: true
  # -- Mark the operator's pods with prometheus.io/scrape.
  scrapeAnnotations: true

networkPolicy:
  # -- Create a NetworkPolicy for connections to the operator's pods. It leaves egress alone.
  create: false
  # -- Who may connect to the port of metrics, as in a NetworkPolicy's "from"; empty means everybody.
  metrics: []

# See docs/monitoring.md. podMonitor and rules need the CRDs of the Prometheus Operator.
monitoring:
  # -- Labels of these objects, by which Prometheus selects them.
  labels: {}
  # -- The label by which alerts and dashboard tell clusters apart. Take lockstep_cluster where
  # cluster is overwritten with the Kubernetes cluster's name, as is common with Thanos.
  clusterLabel: cluster
  # -- Namespaces that get a PodMonitor and rules of their own. Only for a Prometheus that confines
  # both to their namespace, as OpenShift's for user workloads does.
  namespaces: []
  podMonitor:
    # -- Scrape the operator and the instances of all its clusters.
    create: false
    interval: 30s
  rules:
    # -- Create a PrometheusRule with the alerts.
    create: false
    # -- Names of alerts to leave out.
    disabled: []
    # -- Additional labels of every alert.
    labels: {}
  dashboard:
    # -- Create a ConfigMap with the dashboard, for Grafana's sidecar.
    create: false
    # -- Its namespace; empty means the release's.
    namespace: ""

resources:
  requests:
    # The operator uses far less, most of the time. But the request is its share of a busy node, and
    # nodes are busy when many primaries are lost.
    cpu: 500m
    memory: 128Mi
  limits:
    memory: 512Mi

# -- How long instances serve clients that a Service still sends to them after a switchover or the deletion of a pod,
# and how long slots wait before they move to a shard with a new primary,
# from 3s to 30s. Empty means 15s, which covers a kube-proxy that waits 10 s, as on GKE.
routingDelay: ""

podDisruptionBudget:
  # -- Let a drain take one operator pod at a time.
  create: true

# -- Security context of the operator's pods. Where the platform chooses the user, as
# OpenShift does, set runAsUser and runAsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile:
    type: RuntimeDefault

# -- Additional labels of the chart's objects, apart from the CRDs and their admission policy.
commonLabels: {}
# -- Annotations of the operator's Deployment.
deploymentAnnotations: {}
# -- Additional arguments of the operator, such as --workers=16.
extraArgs: []
# -- Additional environment variables, volumes and mounts of the operator.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
# -- Topology spread constraints of the operator's pods.
topologySpreadConstraints: []
# -- Additional annotations of the operator's pods.
podAnnotations: {}
# -- Additional labels of the operator's pods.
podLabels: {}
# -- Priority class of the operator's pods.
priorityClassName: ""
# -- Nodes that the operator may run on.
nodeSelector: {}
# -- Affinity of the operator's pods; empty means: preferably on different nodes.
affinity: {}
# -- Tolerations of the operator's pods. By default they leave a node that is
# lost after 10 seconds instead of after 5 minutes.
tolerations:
- key: node.kubernetes.io/not-ready
  operator: Exists
  effect: NoExecute
  tolerationSeconds: 10
- key: node.kubernetes.io/unreachable
  operator: Exists
  effect: NoExecute
  tolerationSeconds: 10

# -- Names used instead of the chart's and the release's.
nameOverride: ""
fullnameOverride: ""
