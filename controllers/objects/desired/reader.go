package desired

import (
	"net"
	"net/url"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// ReaderPod runs a subcommand of the archiver once for a user, who then needs no keys to the store; spec.backup
// must be set. A cluster without a UID stands for one of which only the bucket is left.
func ReaderPod(c *v1alpha1.LockstepCluster, in PodInputs, command string, args []string) *corev1.Pod {
	pod := jobPod(c, ComponentReader, in, command)
	pod.Name, pod.GenerateName = "", pod.Name+"-"
	pod.OwnerReferences[0].BlockOwnerDeletion = nil // OpenShift would ask for the right to the cluster's finalizers
	if c.UID == "" {
		pod.OwnerReferences, pod.Spec.ServiceAccountName = nil, c.Spec.Backup.ServiceAccountName
	}
	reader := &pod.Spec.Containers[0]
	for _, arg := range args {
		reader.Args = append(reader.Args, strings.ReplaceAll(arg, "$", "$$")) // as in addArg
	}
	return pod
}

// RestoreKeysPod is a ReaderPod that writes keys to the cluster's primary as a user, whose password may be nil.
func RestoreKeysPod(c *v1alpha1.LockstepCluster, in PodInputs, user string, password *corev1.SecretKeySelector, args []string) *corev1.Pod {
	pod := ReaderPod(c, in, control.CommandRestoreKeys, args)
	reader := &pod.Spec.Containers[0]
	reader.Resources = resources(sized.InForce(c))
	addScratch(c, pod)
	target := url.URL{Scheme: "rediss", Host: net.JoinHostPort(WriterHost(c), strconv.Itoa(ClientPort))}
	if password != nil {
		target.User = url.User(user)
		reader.Env = append(reader.Env, corev1.EnvVar{Name: control.EnvTargetPassword, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: password}})
	}
	mountCertificates(c, pod)
	addArg(reader, control.FlagInto, target.String())
	return pod
}
