package docs

import (
	"io/fs"
	"path"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

const samplesDir = "config/samples"

// samples lists the manifests that can be applied by themselves.
func samples(t *testing.T) []string {
	t.Helper()
	names, err := fs.Glob(repository, samplesDir+"/*.yaml")
	if err != nil || len(names) == 0 {
		t.Fatalf("find the samples: %v, %d files", err, len(names))
	}
	return slices.DeleteFunc(names, func(name string) bool { return path.Base(name) == "kustomization.yaml" })
}

func TestEverySampleIsInTheIndex(t *testing.T) {
	index := pages(t, repository)[samplesDir+"/README.md"]
	for _, name := range samples(t) {
		if !slices.Contains(index.links, path.Base(name)) {
			t.Errorf("%s/README.md has no link to %s", samplesDir, path.Base(name))
		}
	}
}

// The rule of docs/production.md#autoscaling.
const (
	memoryForData = 1.75
	volumeForData = 4
	ruleBeginsMiB = 400
)

// checkSize fails if so much data would fire LockstepMemoryFull, or turn StorageReady false.
func checkSize(t *testing.T, dataMiB int64, spec v1alpha1.LockstepClusterSpec) {
	t.Helper()
	c := &v1alpha1.LockstepCluster{Spec: spec}
	c.Status.MemoryPlan = v1alpha1.MemoryDense // as for every new cluster
	v1alpha1.SetDefaults(c)
	maxmemory, _, _ := desired.MemoryShares(c, spec.Resources.Limits.Memory().Value())
	if float64(dataMiB<<20) > 0.9*float64(maxmemory) {
		t.Errorf("%d MiB of data is over 90%% of maxmemory, which is %d MiB", dataMiB, maxmemory>>20)
	}
	if volume := c.Spec.VolumeSize(); volume.Value()/3 < maxmemory {
		t.Errorf("for %d MiB of data, the volume of %v does not hold maxmemory (%d MiB) three times", dataMiB, &volume, maxmemory>>20)
	}
}

func TestTheSizingRuleFiresNoAlert(t *testing.T) {
	for dataMiB := int64(ruleBeginsMiB); dataMiB < 512<<10; dataMiB += dataMiB / 20 {
		var spec v1alpha1.LockstepClusterSpec
		spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(int64(memoryForData*float64(dataMiB<<20)), resource.BinarySI)}
		spec.Storage.Size = *resource.NewQuantity(volumeForData*dataMiB<<20, resource.BinarySI)
		checkSize(t, dataMiB, spec)
	}
}
