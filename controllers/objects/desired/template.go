package desired

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/apimachinery/pkg/util/validation/field"
	strictjson "sigs.k8s.io/json"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// shortestGraceSeconds lets a primary wait ten seconds for a successor and ten for its replicas, and then sync its files.
const shortestGraceSeconds = 30

// serverFields are what a template may set in the server's container.
var serverFields = []string{"name", "env", "envFrom", "volumeMounts", "securityContext"}

// ownedPodFields are what it may not set in the pod, and why.
var ownedPodFields = map[string]string{
	"hostNetwork":           "an address has to name one instance",
	"hostname":              "clients and certificates rely on the pod's DNS name",
	"hostnameOverride":      "clients and certificates rely on the pod's DNS name",
	"subdomain":             "clients and certificates rely on the pod's DNS name",
	"restartPolicy":         "a server that exits has to come back with its data",
	"activeDeadlineSeconds": "all instances would be stopped simultaneously",
	"nodeName":              "all instances would share a node; use spec.scheduling",
	"resources":             "the server has to know its memory limit; use spec.resources",
}

// CheckPlatform returns what is wrong with spec.inheritedMetadata or spec.podTemplate; nil when nothing is.
func CheckPlatform(c *v1alpha1.LockstepCluster) error {
	var mistakes []string
	for name, m := range map[string]v1alpha1.Metadata{"inheritedMetadata": c.Spec.InheritedMetadata, "podTemplate.metadata": c.Spec.PodTemplate.Metadata} {
		at := field.NewPath("spec", name)
		for _, err := range append(metavalidation.ValidateLabels(m.Labels, at.Child("labels")), apivalidation.ValidateAnnotations(m.Annotations, at.Child("annotations"))...) {
			mistakes = append(mistakes, err.Error())
		}
	}
	if len(mistakes) > 0 {
		return errors.New(slices.Min(mistakes)) // always the same one, or each reconcile would write the status
	}
	if _, err := withTemplate(podSpec(c, InstanceName(c.Name, 1), "", PodInputs{}), c.Spec.PodTemplate); err != nil {
		return fmt.Errorf("spec.podTemplate.spec: %w", err)
	}
	return nil
}

// withTemplate merges a template into the spec of a pod. The server's container stays the first.
func withTemplate(own corev1.PodSpec, template v1alpha1.PodTemplate) (merged corev1.PodSpec, err error) {
	if template.Spec == nil {
		return own, nil
	}
	if err := checkTemplate(template.Spec.Raw); err != nil {
		return merged, err
	}
	text, err := json.Marshal(own)
	if err != nil {
		return merged, fmt.Errorf("encode pod: %w", err)
	}
	if text, err = strategicpatch.StrategicMergePatch(text, template.Spec.Raw, own); err != nil {
		return merged, fmt.Errorf("merge: %w", err)
	}
	if err := json.Unmarshal(text, &merged); err != nil {
		return merged, fmt.Errorf("decode merged pod: %w", err)
	}
	i := slices.IndexFunc(merged.Containers, func(c corev1.Container) bool { return c.Name == ContainerName })
	if i < 0 || len(merged.Volumes) == 0 || len(merged.Containers[i].VolumeMounts) == 0 {
		return merged, errors.New("containers, volumes and volumeMounts cannot be null, which would remove the server's: leave them out")
	}
	merged.Containers = slices.Concat(merged.Containers[i:i+1], merged.Containers[:i], merged.Containers[i+1:])
	return merged, nil
}

func checkTemplate(patch []byte) error {
	var spec corev1.PodSpec
	// This also refuses the directives of a patch, such as $patch: delete.
	unknown, err := strictjson.UnmarshalStrict(patch, &spec)
	if err != nil {
		return err
	}
	if len(unknown) > 0 {
		return unknown[0]
	}
	if grace := spec.TerminationGracePeriodSeconds; grace != nil && *grace < shortestGraceSeconds {
		return fmt.Errorf("terminationGracePeriodSeconds must be at least %d: a primary needs the time to hand over and to sync its files", shortestGraceSeconds)
	}
	for _, v := range spec.Volumes {
		if slices.Contains([]string{volumeData, volumeConfig, volumeCerts, volumeClientCerts, volumeSeed}, v.Name) {
			return fmt.Errorf("the volume name %s is reserved by the operator: choose another name", v.Name)
		}
	}
	for _, c := range slices.Concat(spec.Containers, spec.InitContainers) {
		if err := checkContainer(c); err != nil {
			return fmt.Errorf("container %q: %w", c.Name, err)
		}
	}
	return checkOwnedFields(patch)
}

// checkOwnedFields looks at keys, because null and false change a pod as well.
func checkOwnedFields(patch []byte) error {
	var fields map[string]any
	if err := json.Unmarshal(patch, &fields); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if why, owned := ownedPodFields[name]; owned {
			return fmt.Errorf("%s cannot be set: %s", name, why)
		}
	}
	containers, _ := fields["containers"].([]any)
	for _, one := range containers {
		container, _ := one.(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(container)) {
			if container["name"] == ContainerName && !slices.Contains(serverFields, name) {
				return fmt.Errorf("%s of the container %s cannot be set, only %s: use spec.image, spec.resources and spec.config",
					name, ContainerName, strings.Join(serverFields[1:], ", "))
			}
		}
	}
	return nil
}

func checkContainer(c corev1.Container) error {
	if c.Name != ContainerName && c.Image == "" {
		return fmt.Errorf("it has no image; the server's container is named %q", ContainerName)
	}
	for _, port := range c.Ports {
		if slices.Contains([]int32{ClientPort, InstancePort, HTTPPort}, port.ContainerPort) {
			return fmt.Errorf("port %d is used by the server", port.ContainerPort)
		}
	}
	for _, mount := range c.VolumeMounts {
		if mount.Name == volumeData && !mount.ReadOnly {
			return errors.New("only the server may write to the volume data: mount it with readOnly")
		}
		for _, dir := range []string{dataDirectory, configDirectory, certsDirectory, clientCertsDirectory} {
			if c.Name == ContainerName && strings.HasPrefix(path.Join("/", mount.MountPath)+"/", dir+"/") {
				return fmt.Errorf("a mount at %s would hide the server's files", mount.MountPath)
			}
		}
	}
	return nil
}
