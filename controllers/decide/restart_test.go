package decide

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// All instances were killed at once, two minutes ago. demo-2 is the first that has loaded its data, and lacks the last
// writes of demo-1, which was the primary.
func TestAfterAllWereKilledALongLoadIsWaitedFor(t *testing.T) {
	loads := func(m *Member, done int64, at time.Time) {
		st := *m.View.Status
		st.Offset, st.Loading = nil, &instance.Progress{DoneBytes: done}
		m.View.NoteLoad(&st, at)
		m.View.Status = &st
	}
	loaded := func(m *Member, offset int64) { m.View.Status.Offset, m.View.Status.Loading = &offset, nil }
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, []Member)
		kind   StepKind
	}{
		{"while the others come further", func(*v1alpha1.LockstepCluster, []Member) {}, StepWait},
		{"also when it has all that the primary had last reported", func(_ *v1alpha1.LockstepCluster, m []Member) {
			m[0].View.LastBoot = &instance.Status{BootID: "boot-demo-1", Offset: ptr(int64(800))}
		}, StepWait},
		{"also for a replica, when the primary may have lost something", func(_ *v1alpha1.LockstepCluster, m []Member) {
			loaded(&m[0], 850)
		}, StepWait},
		{"not when the primary is back with all of its log", func(_ *v1alpha1.LockstepCluster, m []Member) {
			loaded(&m[0], 900)
			m[0].View.Status.Intact = true
		}, StepElect},
		{"not for loads that stand still", func(_ *v1alpha1.LockstepCluster, m []Member) {
			for _, i := range []int{0, 2} {
				loads(&m[i], 3000, ago(restartGrace))
				loads(&m[i], 3000, ago(0))
			}
		}, StepElect},
		{"not for servers that have ended in their loads", func(_ *v1alpha1.LockstepCluster, m []Member) {
			loaded(&m[0], 700)
			m[2].View.HeardAt = ago(2 * time.Second)
		}, StepElect},
		{"not when a replica has lived on, and can take over as usual", func(_ *v1alpha1.LockstepCluster, m []Member) {
			m[1] = follower(2)
		}, StepElect},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			for i := range obs.Members {
				m := &obs.Members[i]
				st := m.View.Status
				st.BootID, st.Role, st.RoleEpoch, st.Upstream, st.Lease, st.LastAckAgeMillis = "new", instance.RoleUnassigned, 0, nil, nil, nil
				m.View.BootHeardAt = ago(2 * time.Minute)
				loads(m, 1000, m.View.BootHeardAt)
				loads(m, 2000, ago(time.Second))
			}
			loaded(&obs.Members[1], 800)
			tt.change(c, obs.Members)
			if step := Decide(c, obs, testNow).Step; step.Kind != tt.kind || tt.kind == StepWait && step.Why != WhyRestart {
				t.Errorf("got %s %s (%s), want %s", step.Kind, step.Why, step.Message, tt.kind)
			}
		})
	}
}
