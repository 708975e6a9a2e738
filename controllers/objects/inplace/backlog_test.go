package inplace

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func TestANewSizeOfTheBacklogIsToldFromAChangeOfTheSpec(t *testing.T) {
	for _, ephemeral := range []bool{false, true} {
		r := newRunning()
		r.c.Spec.Storage.Ephemeral = ephemeral
		r.pod = desired.Pod(r.c, "demo-1", desired.PodInputs{})
		server := r.m.View.Status.Config
		server.Version = instance.ConfigVersion(desired.Config(r.c))
		resizeBacklog := func(mib int64) {
			r.c.Status.Backlog = v1alpha1.GrownBacklog{DiskBytes: mib << 20}
			if ephemeral {
				r.c.Status.Backlog = v1alpha1.GrownBacklog{MemoryBytes: mib << 20}
			}
		}
		for _, mib := range []int64{128, 256, 0} {
			resizeBacklog(mib)
			declare := r.plan()
			if declare.Config == "" || !declare.ForBacklog {
				t.Fatalf("ephemeral %t, %d MiB: %+v", ephemeral, mib, declare)
			}
			desired.DeclareConfig(r.pod, declare.Config)
			if got := r.plan(); got != (Change{Reconfiguring: true, ForBacklog: true}) {
				t.Errorf("ephemeral %t, %d MiB, once declared: %+v", ephemeral, mib, got)
			}
			server.Version = instance.ConfigVersion(declare.Config)
		}

		resizeBacklog(128)
		r.c.Spec.Config = map[string]v1alpha1.DirectiveValue{"timeout": "5"}
		if got := r.plan(); !got.Reconfiguring || got.ForBacklog {
			t.Errorf("ephemeral %t, with a new directive at the same time: %+v", ephemeral, got)
		}
	}
}
