package charts

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// resolveInstanceImage puts the image for the instances into the operator's environment, as the kubelet does from the
// annotation in which config/manager has it.
func resolveInstanceImage(pod *corev1.PodTemplateSpec) (image string) {
	const annotation = "lockstep.dev/instance-image"
	for i := range pod.Spec.Containers[0].Env {
		variable := &pod.Spec.Containers[0].Env[i]
		if variable.Name != "INSTANCE_IMAGE" {
			continue
		}
		if from := variable.ValueFrom; from != nil && from.FieldRef.FieldPath == "metadata.annotations['"+annotation+"']" {
			variable.Value, variable.ValueFrom = pod.Annotations[annotation], nil
			delete(pod.Annotations, annotation)
		}
		image = variable.Value
	}
	return image
}

// TestTheImageOfAnOverlayIsAlsoThatOfTheInstances, which would otherwise be pulled from a registry that nobody has chosen.
func TestTheImageOfAnOverlayIsAlsoThatOfTheInstances(t *testing.T) {
	kubectl, err := exec.LookPath(filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl"))
	if err != nil {
		t.Skip("needs kubectl: run make test-apiserver, or put it on the PATH")
	}
	for images, want := range map[string]string{
		"[]": "ghcr.io/lockstep-db/lockstep:0.9.0",
		"[{name: ghcr.io/lockstep-db/lockstep, newName: registry.example/lockstep, newTag: mine}]": "registry.example/lockstep:mine",
	} {
		overlay := t.TempDir()
		if err := os.CopyFS(filepath.Join(overlay, "config"), os.DirFS("../config")); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(overlay, "kustomization.yaml"), []byte("resources: [config/default]\nimages: "+images), 0o600); err != nil {
			t.Fatal(err)
		}
		built, err := exec.CommandContext(t.Context(), kubectl, "kustomize", overlay).CombinedOutput()
		if err != nil {
			t.Fatalf("kubectl kustomize: %v: %s", err, built)
		}
		pod := find[appsv1.Deployment](t, parse(t, "the overlay", string(built)), "Deployment", "lockstep-operator").Spec.Template
		if operator, instances := pod.Spec.Containers[0].Image, resolveInstanceImage(&pod); operator != want || instances != want {
			t.Errorf("with images %s the operator runs %s and the instances %s, want %s", images, operator, instances, want)
		}
	}
}
