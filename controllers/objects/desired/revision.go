package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// hash names a text in ten hex digits: 40 bits tell the few versions of one
// cluster apart.
func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])[:10]
}

// revision is a hash of what the spec says about a pod. That
// includes the instance's name, so compare revisions only for the same instance.
func revision(pod *corev1.Pod) string {
	text, err := json.Marshal(struct {
		Annotations map[string]string
		Labels      map[string]string
		Spec        corev1.PodSpec
	}{pod.Annotations, pod.Labels, pod.Spec})
	if err != nil {
		// A pod that we built ourselves consists of strings and numbers.
		panic(fmt.Sprintf("encode pod %s: %v", pod.Name, err))
	}
	return hash(string(text))
}

// annotationShape on a pod is a hash of what only a new pod can change. Pods of earlier operators lack it.
const annotationShape = "lockstep.dev/shape"

func shape(pod *corev1.Pod) string {
	bare := &corev1.Pod{Spec: *pod.Spec.DeepCopy()}
	Server(bare).Resources = corev1.ResourceRequirements{}
	bare.Spec.Volumes = slices.DeleteFunc(bare.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == volumeConfig })
	return revision(bare)
}

// ChangesInPlace reports whether a pod differs from the wanted one at most in metadata, resources and directives.
func ChangesInPlace(running, wanted *corev1.Pod) bool {
	return running.Annotations[annotationShape] == wanted.Annotations[annotationShape]
}

// RestartAsked reports whether somebody has asked for a restart since a pod was created.
func RestartAsked(c *v1alpha1.LockstepCluster, pod *corev1.Pod) bool {
	asked := c.Annotations[v1alpha1.AnnotationRestart]
	return asked != "" && asked != pod.Annotations[v1alpha1.AnnotationRestart]
}

// MadeFromPresentSpec reports whether the spec is unchanged since a pod was made. For
// pods of earlier versions of the operator this is not known, and assumed.
func MadeFromPresentSpec(pod *corev1.Pod, c *v1alpha1.LockstepCluster) bool {
	made := pod.Annotations[v1alpha1.AnnotationGeneration]
	return made == "" || made == strconv.FormatInt(c.Generation, 10)
}

// Outdated reports whether a pod was created from another spec. wanted comes
// from Pod, for the same instance.
//
// Changes that others have made to a running pod do not count: the API server's
// defaults, a service mesh's additions, the role label.
func Outdated(running, wanted *corev1.Pod) bool {
	return running.Annotations[v1alpha1.AnnotationRevision] != wanted.Annotations[v1alpha1.AnnotationRevision]
}
