package desired

import (
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
)

const (
	// ContainerName of the server in its pod.
	ContainerName = "server"

	// userID is the image's user.
	userID = 65532

	// terminationGraceSeconds is how long a server may take to stop. A primary serves
	// until another instance has taken over, waits for its replicas if none has (each
	// for up to the directive shutdown-timeout, 10 s unless set), and writes a snapshot.
	//
	// There is no preStop hook. It could only delay the signal until the operator has
	// moved the role, and the server does that better: it waits no longer than it has
	// to, replicas do not wait at all, and the operator learns of it from the server
	// itself.
	terminationGraceSeconds = 60

	volumeData   = "data"
	volumeConfig = "config"
	volumeCerts  = "tls"
	// volumeClientCerts has the certificate that clients are shown.
	volumeClientCerts = "client-tls"
)

// PodInputs are what a pod depends on besides the spec.
type PodInputs struct {
	// DefaultImage is for specs that name no image; normally the operator's own.
	DefaultImage string
}

// Pod is an instance's pod. It satisfies the "restricted" Pod Security Standard
// and has no access to the Kubernetes API. It carries no role: the operator adds
// that label once the instance has one.
func Pod(cluster *v1alpha1.LockstepCluster, instance string, in PodInputs) *corev1.Pod {
	c := sized.Base(cluster)
	meta := ownObject(c, instance, ComponentServer)
	meta.Labels[v1alpha1.LabelInstance] = instance
	for name, value := range c.Spec.Monitoring.PodLabels {
		meta.Labels[name] = string(value)
	}
	config := ConfigMap(c)
	meta.Annotations = podAnnotations(c, config)
	pod := &corev1.Pod{ObjectMeta: meta, Spec: podSpec(c, instance, config.Name, in)}
	mountClientCerts(c, &pod.Spec)
	if patched, err := withTemplate(pod.Spec, c.Spec.PodTemplate); err == nil { // CheckPlatform reports the error
		pod.Spec = patched
	}
	pod.Annotations[v1alpha1.AnnotationRevision] = revision(pod)
	// What follows is not part of the revision, so that pods of earlier operators keep theirs.
	pod.Annotations[annotationShape] = shape(pod)
	Server(pod).Resources = resources(c)
	pod.Annotations[annotationResources] = resourcesHash(cluster)
	if sized.Autoscales(cluster) {
		limit := sized.StartLimit(cluster)
		sized.SetRequestedLimit(pod, limit)
		Server(pod).Resources = sized.WithMemory(cluster, resources(c), limit)
		DeclareConfig(pod, LiveConfig(cluster, limit)) // the mounted one is for the minimum
	}
	if restart := c.Annotations[v1alpha1.AnnotationRestart]; restart != "" {
		pod.Annotations[v1alpha1.AnnotationRestart] = restart
	}
	InheritPod(c, pod)
	// After the revision: the pod need not be replaced when this is over.
	if id := HealingSeed(c, instance); id != "" {
		heal(c, pod, id)
	} else if BeginsWithCopy(c, instance) {
		seed(c, pod)
	}
	boundRestore(cluster, pod)
	pod.Annotations[v1alpha1.AnnotationGeneration] = strconv.FormatInt(c.Generation, 10)
	return pod
}

// Server is the server's container in a pod; an empty one when there is none.
func Server(pod *corev1.Pod) *corev1.Container {
	for i := range pod.Spec.Containers {
		if pod.Spec.Containers[i].Name == ContainerName {
			return &pod.Spec.Containers[i]
		}
	}
	return &corev1.Container{}
}

func podAnnotations(c *v1alpha1.LockstepCluster, config *corev1.ConfigMap) map[string]string {
	annotations := map[string]string{
		v1alpha1.AnnotationConfigHash:             hash(config.Data[configFile]),
		"kubectl.kubernetes.io/default-container": ContainerName,
	}
	return with(annotations, scrapeAnnotations(c))
}

func scrapeAnnotations(c *v1alpha1.LockstepCluster) map[string]string {
	annotations := map[string]string{}
	if scrape := c.Spec.Monitoring.ScrapeAnnotations; scrape != nil && *scrape {
		annotations["prometheus.io/scrape"] = "true"
		annotations["prometheus.io/port"] = strconv.Itoa(HTTPPort)
		annotations["prometheus.io/path"] = "/metrics"
	}
	return annotations
}

func podSpec(c *v1alpha1.LockstepCluster, instance, config string, in PodInputs) corev1.PodSpec {
	no := false
	grace := int64(terminationGraceSeconds)
	readableByGroup := int32(0o440)
	scheduling := c.Spec.Scheduling
	server := container(c, instance, in)
	addSentinel(c, instance, &server)
	return corev1.PodSpec{
		// The names under which the headless service publishes the pod.
		Hostname:  instance,
		Subdomain: HeadlessName(c.Name),

		ServiceAccountName:           AccountName(c.Name),
		AutomountServiceAccountToken: &no,
		EnableServiceLinks:           &no,
		SecurityContext:              securityContext(c),
		// Always: a server that ended is back within a second or two, with its
		// data, and waits for a role. After several crashes in ten minutes the kubelet
		// makes it wait: see decide.DeleteBackedOff.
		RestartPolicy:                 corev1.RestartPolicyAlways,
		TerminationGracePeriodSeconds: &grace,

		ImagePullSecrets:          c.Spec.ImagePullSecrets,
		NodeSelector:              scheduling.NodeSelector,
		Tolerations:               scheduling.Tolerations,
		PriorityClassName:         scheduling.PriorityClassName,
		Affinity:                  affinity(c),
		TopologySpreadConstraints: spread(c),

		Containers: []corev1.Container{server},
		Volumes: []corev1.Volume{
			dataVolume(c, instance),
			{Name: volumeConfig, VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{
				LocalObjectReference: corev1.LocalObjectReference{Name: config},
			}}},
			{Name: volumeCerts, VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
				SecretName:  ServerSecretName(c.Name),
				DefaultMode: &readableByGroup,
			}}},
		},
	}
}

// mountClientCerts gives the server the certificate that it shows to clients.
func mountClientCerts(c *v1alpha1.LockstepCluster, spec *corev1.PodSpec) {
	readableByGroup := int32(0o440)
	spec.Volumes = append(spec.Volumes, corev1.Volume{Name: volumeClientCerts, VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
		SecretName: ClientSecretName(c.Name), DefaultMode: &readableByGroup,
	}}})
	server := &spec.Containers[0]
	server.VolumeMounts = append(server.VolumeMounts, corev1.VolumeMount{Name: volumeClientCerts, MountPath: clientCertsDirectory, ReadOnly: true})
}

// ServesTLS reports whether the server of an instance's pod speaks TLS. Only in a pod that the operator of 0.8.0 has made
// it may not, until the rolling update has replaced that pod.
func ServesTLS(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == volumeClientCerts })
}

// securityContext is the one in the spec, because the user knows what the platform
// allows, or that of the image's user.
func securityContext(c *v1alpha1.LockstepCluster) *corev1.PodSecurityContext {
	if c.Spec.PodSecurityContext != nil {
		return c.Spec.PodSecurityContext
	}
	nonRoot, user, onMismatch := true, int64(userID), corev1.FSGroupChangeOnRootMismatch
	return &corev1.PodSecurityContext{
		RunAsNonRoot:        &nonRoot,
		RunAsUser:           &user,
		RunAsGroup:          &user,
		FSGroup:             &user,
		FSGroupChangePolicy: &onMismatch,
		SeccompProfile:      &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
	}
}

// seccompProfile is for the containers, whose own wins over that of the pod. They always
// name one, so that a podSecurityContext without any still meets the "restricted" standard.
func seccompProfile(c *v1alpha1.LockstepCluster) *corev1.SeccompProfile {
	if asked := securityContext(c).SeccompProfile; asked != nil {
		return asked
	}
	return &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}
}

func container(c *v1alpha1.LockstepCluster, instance string, in PodInputs) corev1.Container {
	yes, no := true, false
	image := c.Spec.Image
	if image == "" {
		image = in.DefaultImage
	}
	return corev1.Container{
		Name:            ContainerName,
		Image:           image,
		ImagePullPolicy: c.Spec.ImagePullPolicy,
		Command:         []string{"lockstep-server"},
		Args:            []string{configDirectory + "/" + configFile, "--lockstep-instance-name", instance},
		WorkingDir:      dataDirectory,
		Ports: []corev1.ContainerPort{
			{Name: PortNameRedis, ContainerPort: ClientPort, Protocol: corev1.ProtocolTCP},
			{Name: PortNameInstance, ContainerPort: InstancePort, Protocol: corev1.ProtocolTCP},
			{Name: PortNameHTTP, ContainerPort: HTTPPort, Protocol: corev1.ProtocolTCP},
		},
		Resources: StatedResources(c),
		VolumeMounts: []corev1.VolumeMount{
			{Name: volumeData, MountPath: dataDirectory},
			{Name: volumeConfig, MountPath: configDirectory, ReadOnly: true},
			{Name: volumeCerts, MountPath: certsDirectory, ReadOnly: true},
		},
		LivenessProbe:  liveness(c),
		ReadinessProbe: readiness(),
		// A server that cannot start says why in its last lines. The kubelet copies
		// them into the pod's status, and the operator into the cluster's.
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
		SecurityContext: &corev1.SecurityContext{
			RunAsNonRoot:             &yes,
			AllowPrivilegeEscalation: &no,
			ReadOnlyRootFilesystem:   &yes,
			Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
			SeccompProfile:           seccompProfile(c),
		},
	}
}

// frozenGraceSeconds is how long a process that does not answer may take to stop. A
// frozen process does not see the signal at all, so the pod's own, longer grace period
// would only delay its replacement.
const frozenGraceSeconds = 10

// liveness replaces a process that does not answer, after half a minute: 4 probes, 5
// seconds apart, and the time to stop. Failover does not wait for that; it only ensures
// that a process that never wakes up is replaced in the end. A server that is busy or
// loading still answers, and counts as alive for as long as the spec allows a primary to be
// busy, or for half a minute if that is less.
func liveness(c *v1alpha1.LockstepCluster) *corev1.Probe {
	grace, path := int64(frozenGraceSeconds), "/livez"
	if busy := c.Spec.Failover.BusyTimeout.Duration; busy > v1alpha1.DefaultBusyTimeout {
		path += "?busy=" + busy.String()
	}
	return &corev1.Probe{
		ProbeHandler:                  httpGet(path),
		PeriodSeconds:                 5,
		TimeoutSeconds:                4,
		SuccessThreshold:              1,
		FailureThreshold:              4,
		TerminationGracePeriodSeconds: &grace,
	}
}

// readiness shows in the pod's status and in the disruption budget. Clients are
// routed by the operator, which is faster.
func readiness() *corev1.Probe {
	return &corev1.Probe{
		ProbeHandler:     httpGet("/readyz"),
		PeriodSeconds:    1,
		TimeoutSeconds:   1,
		SuccessThreshold: 1,
		FailureThreshold: 2,
	}
}

func httpGet(path string) corev1.ProbeHandler {
	return corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{
		Path:   path,
		Port:   intstr.FromString(PortNameHTTP),
		Scheme: corev1.URISchemeHTTP,
	}}
}

func dataVolume(c *v1alpha1.LockstepCluster, instance string) corev1.Volume {
	volume := corev1.Volume{Name: volumeData}
	if c.Spec.Storage.Ephemeral {
		// The kubelet evicts a pod that exceeds the limit. The server writes a new snapshot
		// beside the old one, and a replaced primary may keep a third one for the writes that
		// its successor lacks. Unused room costs nothing.
		limit := resource.NewQuantity(3*LargestEphemeralSnapshot(c)+64<<20, resource.BinarySI)
		volume.EmptyDir = &corev1.EmptyDirVolumeSource{SizeLimit: limit}
		return volume
	}
	volume.PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: ClaimName(instance)}
	return volume
}

// affinity prefers a node of its own for each instance. It does not insist: two
// instances on one node are better than one that does not run.
func affinity(c *v1alpha1.LockstepCluster) *corev1.Affinity {
	if c.Spec.Scheduling.Affinity != nil {
		return c.Spec.Scheduling.Affinity
	}
	return &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{
			Weight: 100,
			PodAffinityTerm: corev1.PodAffinityTerm{
				LabelSelector: &metav1.LabelSelector{MatchLabels: PodLabels(c)},
				TopologyKey:   corev1.LabelHostname,
			},
		}},
	}}
}

// spread is over zones, where there are any. A constraint in the spec without a
// selector means the cluster's own pods.
func spread(c *v1alpha1.LockstepCluster) []corev1.TopologySpreadConstraint {
	own := &metav1.LabelSelector{MatchLabels: PodLabels(c)}
	if c.Spec.Scheduling.TopologySpreadConstraints == nil {
		return []corev1.TopologySpreadConstraint{{
			MaxSkew:           1,
			TopologyKey:       corev1.LabelTopologyZone,
			WhenUnsatisfiable: corev1.ScheduleAnyway,
			LabelSelector:     own,
		}}
	}
	constraints := make([]corev1.TopologySpreadConstraint, 0, len(c.Spec.Scheduling.TopologySpreadConstraints))
	for _, constraint := range c.Spec.Scheduling.TopologySpreadConstraints {
		if constraint.LabelSelector == nil {
			constraint.LabelSelector = own
		}
		constraints = append(constraints, constraint)
	}
	return constraints
}
