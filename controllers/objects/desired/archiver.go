package desired

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// Components of the pods that reach the object store.
const (
	ComponentArchiver = "archiver"
	ComponentDrill    = "drill"
	ComponentReader   = "archive-reader"
)

const (
	volumeStoreCA    = "store-ca"
	storeCADirectory = "/etc/lockstep-store"

	// labelAzureIdentity selects the pods to which Azure's webhook gives a token.
	labelAzureIdentity = "azure.workload.identity/use"

	// jobDeadlineSeconds ends a drill that hangs, well before the next daily one.
	jobDeadlineSeconds = 6 * 60 * 60
)

// ArchiveLocation is the URL of the archives that clusters of this name have below a destination.
func ArchiveLocation(destination v1alpha1.StoreURL, cluster string) string {
	path, query, hasQuery := strings.Cut(string(destination), "?")
	location := strings.TrimRight(path, "/") + "/" + cluster
	if hasQuery {
		location += "?" + query
	}
	return location
}

// ArchiveID names the cluster's own archive in its location.
func ArchiveID(c *v1alpha1.LockstepCluster) string {
	return control.ArchiveName(c.CreationTimestamp.Time, string(c.UID))
}

// ArchiverPod follows the cluster and uploads; spec.backup must be set. Its name is generated, so that
// one on a lost node does not block its successor. The process reads its secrets once, so secrets
// names their content, and is part of the revision.
func ArchiverPod(c *v1alpha1.LockstepCluster, in PodInputs, secrets string) *corev1.Pod {
	b := c.Spec.Backup
	pod := storePod(c, ComponentArchiver, in, control.CommandRun, control.FlagTo)
	pod.Name, pod.GenerateName = "", pod.Name+"-"
	archiver := &pod.Spec.Containers[0]
	addArg(archiver, control.FlagArchive, ArchiveID(c))
	addArg(archiver, control.FlagListen, ":"+strconv.Itoa(InstancePort))
	addArg(archiver, control.FlagHTTPListen, ":"+strconv.Itoa(HTTPPort))
	addArg(archiver, control.FlagSchedule, b.Schedule)
	addArg(archiver, control.FlagRetention, b.Retention)
	addArg(archiver, control.FlagEncryption, b.Encryption.Algorithm)
	addArg(archiver, control.FlagEncryptionKey, b.Encryption.Key)
	if b.Interval != nil {
		addArg(archiver, control.FlagInterval, b.Interval.Duration.String())
	}
	archiver.Ports = []corev1.ContainerPort{{Name: PortNameInstance, ContainerPort: InstancePort}, {Name: PortNameHTTP, ContainerPort: HTTPPort}}
	archiver.LivenessProbe = &corev1.Probe{ProbeHandler: httpGet(control.PathHealth), TimeoutSeconds: 5}
	mountCertificates(c, pod)
	pod.Annotations = with(scrapeAnnotations(c), pod.Annotations)
	pod.Annotations[v1alpha1.AnnotationRevision] = hash(revision(pod) + secrets)
	return pod
}

// DrillPod restores the cluster's archive once and compares digests; spec.backup must be set.
func DrillPod(c *v1alpha1.LockstepCluster, in PodInputs) *corev1.Pod {
	pod := jobPod(c, ComponentDrill, in, control.CommandVerify)
	drill := &pod.Spec.Containers[0]
	drill.Resources = resources(sized.InForce(c))
	addArg(drill, control.FlagArchive, ArchiveID(c))
	addSwitch(drill, control.FlagRecent, true)
	addArg(drill, control.FlagResultFile, corev1.TerminationMessagePathDefault)
	pod.Annotations[v1alpha1.AnnotationRevision] = hash(revision(pod) + c.Spec.Backup.ScratchClassName)
	addScratch(c, pod) // its size changes with every write, which must not end a drill
	return pod
}

// jobPod reads the cluster's archives once.
func jobPod(c *v1alpha1.LockstepCluster, component string, in PodInputs, command string) *corev1.Pod {
	pod := storePod(c, component, in, command, control.FlagFrom)
	pod.Spec.RestartPolicy, pod.Spec.ActiveDeadlineSeconds = corev1.RestartPolicyNever, new(int64(jobDeadlineSeconds))
	return pod
}

// addScratch gives a pod the disk space for one restore, and a quarter more. The first GiB needs no request: every
// platform grants that much, and some nodes report no ephemeral storage at all.
func addScratch(c *v1alpha1.LockstepCluster, pod *corev1.Pod) {
	const gi = 1 << 30
	main, bytes := &pod.Spec.Containers[0], int64(gi)
	if st := c.Status.Backup; st != nil {
		bytes += (st.RestoreBytes + st.RestoreBytes/4) / gi * gi
	}
	size, source := *resource.NewQuantity(bytes, resource.BinarySI), corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}
	if class := c.Spec.Backup.ScratchClassName; class != "" {
		source = corev1.VolumeSource{Ephemeral: &corev1.EphemeralVolumeSource{VolumeClaimTemplate: &corev1.PersistentVolumeClaimTemplate{
			Spec: corev1.PersistentVolumeClaimSpec{
				AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: &class,
				Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: size}},
			},
		}}}
	} else if stated := main.Resources.Requests.StorageEphemeral().Value(); bytes > cmp.Or(stated, gi) {
		main.Resources.Requests[corev1.ResourceEphemeralStorage] = size
		if limit, limited := main.Resources.Limits[corev1.ResourceEphemeralStorage]; limited && limit.Value() < bytes {
			main.Resources.Limits[corev1.ResourceEphemeralStorage] = size
		}
	}
	addArg(main, control.FlagScratch, dataDirectory)
	mount(pod, main, volumeData, dataDirectory, source)
}

func mountCertificates(c *v1alpha1.LockstepCluster, pod *corev1.Pod) {
	main := &pod.Spec.Containers[0]
	addArg(main, control.FlagTLSDir, certsDirectory)
	mount(pod, main, volumeCerts, certsDirectory, corev1.VolumeSource{
		Secret: &corev1.SecretVolumeSource{SecretName: ServerSecretName(c.Name), DefaultMode: new(int32(0o440))},
	})
}

// storePod runs a subcommand on the cluster's location, on the nodes that its instances may use.
func storePod(c *v1alpha1.LockstepCluster, component string, in PodInputs, command, locationFlag string) *corev1.Pod {
	server, scheduling := container(c, "", in), c.Spec.Scheduling
	pod := &corev1.Pod{ObjectMeta: ownObject(c, c.Name+"-"+component, component), Spec: corev1.PodSpec{
		ServiceAccountName:           AccountName(c.Name),
		AutomountServiceAccountToken: new(false), // workload identity mounts a token of its own
		EnableServiceLinks:           new(false),
		SecurityContext:              securityContext(c),
		ImagePullSecrets:             c.Spec.ImagePullSecrets,
		NodeSelector:                 scheduling.NodeSelector,
		Tolerations:                  scheduling.Tolerations,
		PriorityClassName:            scheduling.PriorityClassName,
		Containers:                   []corev1.Container{sibling(&server, component, control.Program, command)},
	}}
	if a := scheduling.Affinity; a != nil && a.NodeAffinity != nil {
		pod.Spec.Affinity = &corev1.Affinity{NodeAffinity: a.NodeAffinity}
	}
	all, template := c.Spec.InheritedMetadata, c.Spec.PodTemplate.Metadata
	if accepted := c.Status.Accepted; accepted != nil { // a mistake in them must not keep a lost archiver away
		all, template = accepted.InheritedMetadata, accepted.PodTemplate.Metadata
	}
	inherit(&pod.ObjectMeta, v1alpha1.Metadata{Labels: with(all.Labels, template.Labels), Annotations: with(all.Annotations, template.Annotations)})
	pod.Annotations = with(map[string]string{"cluster-autoscaler.kubernetes.io/safe-to-evict": "true"}, pod.Annotations)
	main := &pod.Spec.Containers[0]
	if destination := c.Spec.Backup.Destination; destination != "" { // keys can also come from data that was set aside
		addArg(main, locationFlag, ArchiveLocation(destination, c.Name))
	}
	main.Resources = *cmp.Or(c.Spec.Backup.Resources, &corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("128Mi")},
		Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("256Mi")},
	})
	admitToStore(pod, main, c.Spec.Backup.StoreAccess)
	return pod
}

// sibling runs another command of the server's image, as confined as the server.
func sibling(server *corev1.Container, name, program string, args ...string) corev1.Container {
	return corev1.Container{
		Name: name, Image: server.Image, ImagePullPolicy: server.ImagePullPolicy,
		Command: []string{program}, Args: args,
		TerminationMessagePolicy: server.TerminationMessagePolicy,
		SecurityContext:          server.SecurityContext,
	}
}

// admitToStore gives the credentials to one container, whose arguments name the store already.
// A workload identity is the whole pod's.
func admitToStore(pod *corev1.Pod, to *corev1.Container, access v1alpha1.StoreAccess) {
	pod.Spec.ServiceAccountName = cmp.Or(access.ServiceAccountName, pod.Spec.ServiceAccountName)
	to.Env = append(to.Env, corev1.EnvVar{Name: control.EnvNamespace, Value: pod.Namespace})
	if access.Plaintext != v1alpha1.PlaintextAccepted { // the Secret may name an endpoint, and a Service may lead anywhere
		to.Env = append(to.Env, corev1.EnvVar{Name: control.EnvRefusePlaintext, Value: "true"})
	}
	onAzure := slices.ContainsFunc(to.Args, func(arg string) bool { return strings.Contains(arg, "=azblob://") })
	if onAzure && access.ServiceAccountName != "" && access.CredentialsSecret == nil {
		access.PodLabels = with(map[string]v1alpha1.LabelValue{labelAzureIdentity: "true"}, access.PodLabels)
	}
	for name, value := range access.PodLabels {
		if _, taken := pod.Labels[name]; !taken {
			pod.Labels[name] = string(value)
		}
	}
	if secret := access.CredentialsSecret; secret != nil {
		to.EnvFrom = []corev1.EnvFromSource{{SecretRef: &corev1.SecretEnvSource{LocalObjectReference: *secret}}}
	}
	if ca := access.CASecret; ca != nil {
		addArg(to, control.FlagStoreCA, storeCADirectory+"/"+TrustKey)
		mount(pod, to, volumeStoreCA, storeCADirectory, corev1.VolumeSource{
			Secret: &corev1.SecretVolumeSource{SecretName: ca.Name, Items: []corev1.KeyToPath{{Key: ca.Key, Path: TrustKey}}},
		})
	}
}

// mount adds a volume. Only scratch space is writable.
func mount(pod *corev1.Pod, in *corev1.Container, name, path string, source corev1.VolumeSource) {
	pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: name, VolumeSource: source})
	in.VolumeMounts = append(in.VolumeMounts, corev1.VolumeMount{Name: name, MountPath: path, ReadOnly: source.EmptyDir == nil && source.Ephemeral == nil})
}

// addArg adds a flag unless its value is empty. The kubelet would replace $(NAME) in it with a credential.
func addArg(to *corev1.Container, flag, value string) {
	if value != "" {
		to.Args = append(to.Args, control.Arg(flag, strings.ReplaceAll(value, "$", "$$")))
	}
}

func addSwitch(to *corev1.Container, flag string, on bool) {
	if on {
		to.Args = append(to.Args, "--"+flag)
	}
}
