package decide

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// tells has the operator hear a status that differs from the last one.
func tells(m *Member, at time.Time, change func(*instance.Status)) {
	st := *m.View.Status
	change(&st)
	if st.BootID != m.View.Status.BootID {
		m.View.LastBoot, m.View.BootHeardAt = m.View.Status, at
	}
	m.View.NoteLoad(&st, at)
	m.View.Status = &st
}

// starts has the operator hear a new process, which has begun to load.
func starts(m *Member, at time.Time) {
	tells(m, at, func(st *instance.Status) {
		st.BootID, st.Role, st.RoleEpoch, st.Stopping = st.BootID+"+", instance.RoleUnassigned, 0, false
		st.Upstream, st.Lease, st.LastAckAgeMillis, st.Offset, st.Loading = nil, nil, nil, nil, &instance.Progress{}
	})
}

func loads(m *Member, done int64, at time.Time) {
	tells(m, at, func(st *instance.Status) { st.Loading = &instance.Progress{DoneBytes: done} })
}

func loaded(m *Member, offset int64) {
	tells(m, testNow, func(st *instance.Status) { st.Offset, st.Loading = &offset, nil })
}

func unheardFor(m *Member, d time.Duration) {
	m.View.HeardAt, m.View.LostAt, m.View.ConfirmedAt = ago(d), ago(d), testNow
}

// All instances were killed at once, two minutes ago. demo-2 is the first that has loaded its data, and lacks the last
// writes of demo-1, which was the primary. The operator may have stored an election before the replicas ended, too.
func TestAfterAllWereKilledALongLoadIsWaitedFor(t *testing.T) {
	type cluster = *v1alpha1.LockstepCluster
	neverBack := func(m []Member) {
		m[0].View = View{Status: m[0].View.LastBoot, FenceTriedAt: testNow}
		unheardFor(&m[0], 2*time.Minute)
	}
	for _, tt := range []struct {
		name   string
		change func(cluster, []Member)
		waits  bool
	}{
		{"while the others come further", func(cluster, []Member) {}, true},
		{"also when it has all that the primary had last reported", func(_ cluster, m []Member) {
			m[0].View.LastBoot.Offset = ptr(int64(800))
		}, true},
		{"also for a replica, when the primary may have lost something", func(_ cluster, m []Member) { loaded(&m[0], 850) }, true},
		{"also for a replica, when the primary does not come back", func(_ cluster, m []Member) { neverBack(m) }, true},
		{"also when one step of the load takes long", func(_ cluster, m []Member) {
			loaded(&m[2], 700)
			loads(&m[0], 3000, ago(20*time.Second))
			m[0].View.Status.ReactorStallMillis = 20_000
		}, true},
		{"also when the one that loads is not heard for a moment", func(_ cluster, m []Member) {
			loaded(&m[2], 700)
			unheardFor(&m[0], 4*time.Second)
		}, true},
		{"also when it was killed once more", func(_ cluster, m []Member) {
			loaded(&m[2], 700)
			starts(&m[0], ago(time.Second))
		}, true},
		{"also for a primary that starts some seconds after the others", func(_ cluster, m []Member) {
			neverBack(m)
			loaded(&m[2], 700)
			m[1].View.BootHeardAt = ago(5 * time.Second)
		}, true},
		{"not for one that does not come back", func(_ cluster, m []Member) {
			neverBack(m)
			loaded(&m[2], 700)
		}, false},
		{"not when the primary is back with all of its log", func(_ cluster, m []Member) {
			loaded(&m[0], 900)
			m[0].View.Status.Intact = true
		}, false},
		{"not for loads that stand still", func(c cluster, m []Member) {
			for _, i := range []int{0, 2} {
				loads(&m[i], 3000, ago(c.Spec.Failover.BusyTimeout.Duration))
				loads(&m[i], 3000, ago(0))
			}
		}, false},
		{"not for a server that has ended in its load", func(_ cluster, m []Member) {
			loaded(&m[0], 700)
			unheardFor(&m[2], restartGrace)
		}, false},
		{"not for one that does so again and again", func(_ cluster, m []Member) {
			loaded(&m[0], 700)
			starts(&m[2], ago(time.Minute))
			starts(&m[2], ago(time.Second))
		}, false},
		{"but for one that did so before it last ran", func(_ cluster, m []Member) {
			loaded(&m[0], 700)
			starts(&m[2], ago(time.Minute))
			loaded(&m[2], 900)
			starts(&m[2], ago(time.Second))
		}, true},
		{"not when a replica has lived on, and can take over as usual", func(_ cluster, m []Member) {
			epoch := m[2].View.Status.Epoch
			m[2] = follower(3)
			m[2].View.Status.Epoch, m[2].View.Status.ObeyedEpoch, m[2].View.Status.Offset = epoch, epoch, ptr(int64(800))
		}, false},
		{"not when a person has chosen", func(c cluster, _ []Member) {
			c.Spec.Failover.Automatic, c.Annotations = ptr(false), map[string]string{v1alpha1.AnnotationSwitchover: "demo-2"}
		}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			for i := range obs.Members {
				starts(&obs.Members[i], ago(2*time.Minute))
				loads(&obs.Members[i], 2000, ago(time.Second))
			}
			loaded(&obs.Members[1], 800)
			tt.change(c, obs.Members)
			check := func(when string, goesOn StepKind) {
				step := Decide(c, obs, testNow).Step
				waits := step.Why == WhyRestart && step.Until.After(testNow)
				// The operator may begin an election in any case: it decides nothing before the end.
				if waits && !tt.waits || !waits && (step.Kind != goesOn || tt.waits && goesOn == StepCommit) {
					t.Errorf("%s: got %s %s (%s)", when, step.Kind, step.Why, step.Message)
				}
			}
			check("before the election", StepElect)
			electing(c)
			c.Status.Failover.FromEnded = string(EndedContainer)
			for i := range obs.Members {
				v := &obs.Members[i].View
				if v.FenceTriedAt = testNow; v.Heard(testNow, time.Second) {
					v.Status.Epoch, v.Status.ObeyedEpoch = 2, 2
				}
			}
			check("in the election", StepCommit)
		})
	}
}

// Without automatic failover, an election that gives the primary its role back cannot choose anybody else.
func TestARestartedPrimaryGetsItsRoleBackOnlyWhenTheOthersHaveLoaded(t *testing.T) {
	c, obs := wellCluster()
	c.Spec.Failover.Automatic = ptr(false)
	for i := range obs.Members {
		starts(&obs.Members[i], ago(2*time.Minute))
		loads(&obs.Members[i], 2000, ago(time.Second))
	}
	loaded(&obs.Members[0], 800)
	if step := Decide(c, obs, testNow).Step; step.Why != WhyRestart {
		t.Errorf("got %s %s (%s)", step.Kind, step.Why, step.Message)
	}
}

// The primary was told to end while no replica had everything, and has saved. Its next process is heard long before
// it has loaded that.
func TestAPrimaryThatHasSavedMoreIsWaitedForWhileItLoads(t *testing.T) {
	for _, tt := range []struct {
		name     string
		replicas int64 // their offset
		change   func(*Member)
		want     StepKind
	}{
		{"while it comes further", 800, func(m *Member) { loads(m, 2000, ago(time.Second)) }, StepWait},
		{"not when a replica has everything", 900, func(m *Member) { loads(m, 2000, ago(time.Second)) }, StepCommit},
		{"not when the load stands still", 800, func(*Member) {}, StepCommit},
		{"not when it has loaded less", 800, func(m *Member) { loaded(m, 700) }, StepCommit},
	} {
		c, obs := handedOver()
		c.Status.Failover.FromEnded = string(EndedRole)
		obs.Members[1].View.Status.Offset, obs.Members[2].View.Status.Offset = &tt.replicas, &tt.replicas
		starts(&obs.Members[0], ago(2*time.Minute))
		obs.Members[0].View.Status.Epoch, obs.Members[0].View.Status.ObeyedEpoch = 2, 2
		tt.change(&obs.Members[0])
		if step := Decide(c, obs, testNow).Step; step.Kind != tt.want {
			t.Errorf("%s: got %s %s (%s), want %s", tt.name, step.Kind, step.Why, step.Message, tt.want)
		}
	}
}
