package sets

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

func recovering() *pass {
	p := &pass{set: &v1alpha1.LockstepShardSet{}, own: shardset.Ownership{Restored: []string{"big-0"}}}
	p.set.Spec.Template.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: &v1alpha1.ArchiveSource{}}}
	return p
}

func TestNoShardIsRestoredIntoASetThatHasServed(t *testing.T) {
	for assigning, restores := range []bool{true, false} {
		p, c := recovering(), &v1alpha1.LockstepCluster{}
		p.recovery, c.Name = &v1alpha1.SetRecovery{Sources: []string{"old-7"}}, "big-0"
		p.state.Shards = []shardset.Shard{{Name: c.Name, Assigning: int64(assigning)}}
		if p.restore(c); (c.Spec.Bootstrap != nil) != restores {
			t.Errorf("with assignment %d the bootstrap is %+v", assigning, c.Spec.Bootstrap)
		}
	}
}
