package desired

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestPodsThatReachTheStoreFitThePlatform(t *testing.T) {
	c := withSpec(t, "{backup: {destination: 'azblob://c', serviceAccountName: mine}, podTemplate: {metadata: {labels: {mesh: none}}}, networkPolicy: {}}")
	archiver := ArchiverPod(c, PodInputs{}, "")
	for _, pod := range []*corev1.Pod{archiver, DrillPod(c, PodInputs{}), ReaderPod(c, PodInputs{}, "list", nil)} {
		if pod.Labels["mesh"] != "none" || pod.Labels[labelAzureIdentity] != "true" {
			t.Errorf("the labels are %v", pod.Labels)
		}
	}
	covered, err := metav1.LabelSelectorAsSelector(&NetworkPolicy(c, "").Spec.PodSelector)
	if err != nil || !covered.Matches(labels.Set(archiver.Labels)) || !covered.Matches(labels.Set(PodLabels(c))) {
		t.Errorf("the policy covers %v (%v)", covered, err)
	}
}

func TestTheDrillAsksForTheDiskThatARestoreNeeds(t *testing.T) {
	c := withSpec(t, "backup: {destination: 's3://b'}")
	small := DrillPod(c, PodInputs{})
	c.Status.Backup = &v1alpha1.BackupStatus{RestoreBytes: 7 << 30}
	large := DrillPod(c, PodInputs{})
	if got := large.Spec.Containers[0].Resources.Requests.StorageEphemeral().String(); got != "9Gi" || large.Annotations[v1alpha1.AnnotationRevision] != small.Annotations[v1alpha1.AnnotationRevision] {
		t.Errorf("it requests %s; want 9Gi, and the same revision", got)
	}
	c.Spec.Backup.ScratchClassName = "fast"
	spec := DrillPod(c, PodInputs{}).Spec
	if claim := spec.Volumes[0].Ephemeral.VolumeClaimTemplate.Spec; claim.Resources.Requests.Storage().String() != "9Gi" || spec.Containers[0].VolumeMounts[0].ReadOnly {
		t.Errorf("got %+v", spec)
	}
}

func TestAPatternReachesTheReaderAsItWasWritten(t *testing.T) {
	pod := ReaderPod(withSpec(t, "backup: {destination: 's3://b'}"), PodInputs{}, "search", []string{"--match=$(NAME)*"})
	if args := pod.Spec.Containers[0].Args; !slices.Contains(args, "--match=$$(NAME)*") {
		t.Errorf("got %q", args)
	}
}

func TestTheSpecOfAReaderNamesNoKey(t *testing.T) {
	c := withSpec(t, "backup: {destination: 's3://b'}")
	pod := ReaderPod(c, PodInputs{}, "restore-keys", []string{"--match=token=$$(A)", "--as=token:old", "--db=1"})
	secret := HideKeyNames(pod, "x")
	reader := pod.Spec.Containers[0]
	if text := reader.String(); strings.Contains(text, "token") {
		t.Errorf("the container is %s", text)
	}
	args := strings.Join(reader.Args, " ")
	for _, env := range reader.Env {
		if from := env.ValueFrom; from != nil && from.SecretKeyRef.Name == secret.Name {
			args = strings.ReplaceAll(args, "$("+env.Name+")", string(secret.Data[from.SecretKeyRef.Key]))
		}
	}
	if !strings.HasSuffix(args, " --match=token=$$(A) --as=token:old --db=1") {
		t.Errorf("the program gets %s", args)
	}
	if HideKeyNames(ReaderPod(c, PodInputs{}, "list", nil), "x") != nil {
		t.Error("a listing gets a Secret")
	}
}
