package pods

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// What others add to the operator's pods, by webhooks or while the pods run. The pods are not replaced for
// that, but some of it matters.

// ambientMesh is the annotation with which Istio marks pods whose connections it ends outside their
// containers.
const ambientMesh = "ambient.istio.io/redirection"

// sidecars are the containers that run beside the server, and that the operator did not ask for.
func sidecars(pod *corev1.Pod) []string {
	var names []string
	for _, c := range pod.Spec.InitContainers {
		if c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways {
			names = append(names, c.Name)
		}
	}
	for _, c := range pod.Spec.Containers {
		if c.Name != desired.ContainerName {
			names = append(names, c.Name)
		}
	}
	return names
}

// proxied reports whether another process may accept connections in the server's name. Nobody can tell what a
// container does, so each one counts.
func proxied(pod *corev1.Pod) bool {
	return len(sidecars(pod)) > 0 || pod.Annotations[ambientMesh] == "enabled"
}

// warnOfAdditions reports what the sidecars of a new pod cost.
func (k Keeper) warnOfAdditions(created *corev1.Pod) {
	if names := sidecars(created); len(names) > 0 {
		k.WarnOf(created.Name, "SidecarAdded", "CreatePod", "spec.podTemplate or a webhook has added containers to %s: %s. "+
			"Behind a proxy, a closed connection does not prove that the server has exited, "+
			"so a failover from this instance waits until its lease has expired or the kubelet confirms the exit: "+
			"keep service meshes out of the pods",
			created.Name, strings.Join(names, ", "))
	}
}
