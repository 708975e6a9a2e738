package desired

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// These annotations list the keys that an object has from the spec, so that one which leaves the spec can be told
// from one that somebody else has set.
const (
	annotationInheritedLabels      = "lockstep.dev/inherited-labels"
	annotationInheritedAnnotations = "lockstep.dev/inherited-annotations"
)

// Inherit gives an object spec.inheritedMetadata, and takes away what that no longer has.
func Inherit(c *v1alpha1.LockstepCluster, meta *metav1.ObjectMeta) {
	inherit(meta, c.Spec.InheritedMetadata)
}

// InheritPod is the same for a pod, which also gets the metadata for monitoring, for autoscalers and of the template.
// A pod of an earlier operator gets no defaults: an upgrade leaves it as it is.
func InheritPod(c *v1alpha1.LockstepCluster, pod *corev1.Pod) {
	all := v1alpha1.Metadata{Labels: map[string]string{}}
	if pod.Annotations[annotationShape] != "" {
		all.Annotations = with(scrapeAnnotations(c), autoscalerAnnotations(c))
		for name, value := range c.Spec.Monitoring.PodLabels {
			all.Labels[name] = string(value)
		}
	}
	for _, more := range []v1alpha1.Metadata{c.Spec.InheritedMetadata, c.Spec.PodTemplate.Metadata} {
		all.Labels, all.Annotations = with(all.Labels, more.Labels), with(all.Annotations, more.Annotations)
	}
	inherit(&pod.ObjectMeta, all)
	labelShard(c, &pod.ObjectMeta)
}

// autoscalerAnnotations let a node be scaled down where that costs neither data nor availability. By itself the
// cluster autoscaler never evicts a pod of a custom controller, and Karpenter evicts any that its budget lets go.
func autoscalerAnnotations(c *v1alpha1.LockstepCluster) map[string]string {
	const safeToEvict = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	switch {
	case c.Spec.Instances == 1:
		return map[string]string{safeToEvict: "false", "karpenter.sh/do-not-disrupt": "true"}
	case c.Spec.Storage.Ephemeral:
		return nil
	}
	return map[string]string{safeToEvict: "true"}
}

func inherit(meta *metav1.ObjectMeta, from v1alpha1.Metadata) {
	replace := func(target *map[string]string, want map[string]string, record string) {
		for key := range strings.SplitSeq(meta.Annotations[record], ",") {
			delete(*target, key)
		}
		delete(meta.Annotations, record)
		want = maps.Clone(want)
		maps.DeleteFunc(want, func(key, _ string) bool { return reserved(key) })
		if len(want) > 0 {
			*target = with(*target, want)
			metav1.SetMetaDataAnnotation(meta, record, strings.Join(slices.Sorted(maps.Keys(want)), ","))
		}
	}
	replace(&meta.Labels, from.Labels, annotationInheritedLabels)
	replace(&meta.Annotations, from.Annotations, annotationInheritedAnnotations)
}

// reserved keys are skipped and not refused: a chart's common labels usually have some of them.
func reserved(key string) bool {
	return strings.HasPrefix(key, "lockstep.dev/") || slices.Contains([]string{labelName, labelInstance, labelComponent, labelManagedBy}, key)
}
