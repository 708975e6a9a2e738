package decide

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestTheBacklogWarnsOnlyWhenItCannotGrow(t *testing.T) {
	onVolumesOf := func(bytes int64, s setting) { s.writes(2).Volume = &instance.Volume{SizeBytes: bytes} }
	for _, tt := range []struct {
		name   string
		change func(setting)
		status metav1.ConditionStatus
		text   string
	}{
		{"the volumes have space", func(s setting) { onVolumesOf(1<<30, s) }, metav1.ConditionUnknown, "is growing to 256Mi"},
		{"they have none", func(s setting) { onVolumesOf(100<<20, s) }, metav1.ConditionFalse, "or more to spec.storage.size"},
		{"the user has set the size", func(s setting) {
			onVolumesOf(1<<30, s)
			s.Spec.Replication.Backlog.Disk = resource.MustParse("64Mi")
		}, metav1.ConditionFalse, "set spec.replication.backlog.disk to 121Mi"},
	} {
		s := settingWith(tt.change)
		conditions := Reported(s.LockstepCluster, s.Observation, Decision{}, nil, testNow).Status.Conditions
		got := meta.FindStatusCondition(conditions, v1alpha1.ConditionBacklogSufficient)
		if got.Status != tt.status || !strings.Contains(got.Message, tt.text) {
			t.Errorf("%s: %s: %s", tt.name, got.Status, got.Message)
		}
	}
}
