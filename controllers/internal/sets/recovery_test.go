package sets

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

func recovering(policy v1alpha1.EmptyArchivePolicy) *pass {
	p := &pass{set: &v1alpha1.LockstepShardSet{}, restored: []string{"big-0"}}
	p.set.Spec.Template.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: &v1alpha1.ArchiveSource{IfEmpty: policy}}}
	return p
}

func TestARestoreGivesWayToTheVolumesOfAnEarlierSet(t *testing.T) {
	if err := recovering(v1alpha1.IfEmptyCreate).planRecovery(t.Context()); err != nil {
		t.Errorf("the manifest that stays in Git does not go on with them: %v", err)
	}
	if err := recovering(v1alpha1.IfEmptyFail).planRecovery(t.Context()); err == nil || !strings.Contains(err.Error(), "claims of big-0") {
		t.Errorf("another one: %v", err)
	}
}

func TestNoShardIsRestoredIntoASetThatHasServed(t *testing.T) {
	for assigning, restores := range []bool{true, false} {
		p, c := recovering(""), &v1alpha1.LockstepCluster{}
		p.recovery, c.Name = &v1alpha1.SetRecovery{Sources: []string{"old-7"}}, "big-0"
		p.state.Shards = []shardset.Shard{{Name: c.Name, Assigning: int64(assigning)}}
		if p.restore(c); (c.Spec.Bootstrap != nil) != restores {
			t.Errorf("with assignment %d the bootstrap is %+v", assigning, c.Spec.Bootstrap)
		}
	}
}
