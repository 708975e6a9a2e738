package desired

import (
	"net"
	"net/url"
	"slices"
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

// HideKeyNames moves the arguments of a ReaderPod that name keys into a Secret, whose name ends with the suffix. The role view
// reads pods, and the names of keys are often session tokens. The Secret is nil if there are no such arguments.
func HideKeyNames(pod *corev1.Pod, suffix string) *corev1.Secret {
	secret := &corev1.Secret{Data: map[string][]byte{}}
	secret.Namespace, secret.Name, secret.OwnerReferences = pod.Namespace, pod.GenerateName+suffix, slices.Clone(pod.OwnerReferences)
	reader := &pod.Spec.Containers[0]
	for i, arg := range reader.Args {
		flag, value, _ := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
		if flag != control.FlagMatch && flag != control.FlagAs {
			continue
		}
		name := "LOCKSTEP_KEYS_" + strconv.Itoa(len(secret.Data))
		secret.Data[name] = []byte(strings.ReplaceAll(value, "$$", "$")) // the kubelet expands nothing in a Secret's value
		from := &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: secret.Name}, Key: name}
		reader.Env = append(reader.Env, corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: from}})
		reader.Args[i] = control.Arg(flag, "$("+name+")")
	}
	if len(secret.Data) == 0 {
		return nil
	}
	return secret
}
