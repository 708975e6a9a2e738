package decide

import (
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// outdated marks the pods of all instances but the named ones.
func outdated(o *Observation, but ...string) {
	for i := range o.Members {
		o.Members[i].Pod.Outdated = true
		for _, name := range but {
			if o.Members[i].Name == name {
				o.Members[i].Pod.Outdated = false
			}
		}
	}
}

// madeInOrder gives the pods with these ordinals their ages, the oldest first.
func madeInOrder(o *Observation, ordinals ...int) {
	for i, ordinal := range ordinals {
		o.Members[ordinal-1].Pod.CreatedAt = ago(time.Duration(len(ordinals)-i) * time.Hour)
	}
}

// crashLooping ends an instance's container again and again.
func crashLooping(m *Member) {
	m.Pod.Trouble, m.Pod.CrashLoops = "CrashLoopBackOff: exit code 1", true
	silent(m, time.Minute)
}

// silent is an instance of which nothing was heard for so long.
func silent(m *Member, since time.Duration) {
	m.View.HeardAt, m.View.LostAt = ago(since), ago(since)
}

// neverStarted is an instance whose pod is stuck before its first container has run.
func neverStarted(m *Member, trouble, unschedulable string) {
	m.Pod.State, m.Pod.IP, m.Pod.Trouble, m.Pod.Unschedulable = PodPending, "", trouble, unschedulable
	m.View = View{ConfirmedAt: testNow}
}

// terminatesForEver is an instance whose pod was deleted after its node had died.
func terminatesForEver(m *Member) {
	m.Pod.Deleting, m.Pod.NodeLost = true, true
	silent(m, time.Minute)
}

// aloneAndUnreached is a cluster of one whose outdated pod runs, and has not answered the operator since it was made.
func aloneAndUnreached(change func(*Member)) func(*v1alpha1.LockstepCluster, *Observation) {
	return func(c *v1alpha1.LockstepCluster, o *Observation) {
		c.Status.Voters, o.Members = []string{"demo-1"}, o.Members[:1]
		outdated(o)
		o.Members[0].View = View{TryingSince: ago(time.Minute), Failure: instance.FailureTimeout, ConfirmedAt: testNow}
		o.Members[0].Pod.NotReadySince = ago(time.Minute)
		change(&o.Members[0])
	}
}

// failedOver has lost demo-3 as its primary so long ago, and demo-2 does not follow the new one yet.
func failedOver(since time.Duration) func(*v1alpha1.LockstepCluster, *Observation) {
	return func(c *v1alpha1.LockstepCluster, o *Observation) {
		outdated(o)
		c.Status.LastFailover = &v1alpha1.FailoverReport{From: "demo-3"}
		c.Status.LastFailover.CompletedAt.Time = ago(since)
		o.Members[1].View.Status.Upstream = nil
		silent(&o.Members[2], since+time.Second)
	}
}

// toldUsers has told every instance the present users, in whose rules the named ones find a mistake.
func toldUsers(o *Observation, puzzled ...string) {
	o.Users.Version = "present"
	for _, m := range o.Members {
		m.View.Status.Users = &instance.UsersState{Version: o.Users.Version}
		if slices.Contains(puzzled, m.Name) {
			m.View.Status.Users.Mistakes = []instance.UserMistake{{User: "reader", Message: "Unknown command"}}
		}
	}
}

func TestWhichPodAnUpdateReplacesNext(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, *Observation)
		want   string // empty: none
	}{
		{"the next one goes when the last has caught up", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-2")
		}, "demo-3"},
		{"not while that is linked and far behind", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-2")
			o.Members[0].View.Status.Offset, o.Members[2].View.Status.Offset = ptr(int64(1<<30)), ptr(int64(1<<30))
		}, ""},
		{"replicas that are all too slow get what the spec has for that", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o)
			o.Members[0].View.Status.Offset = ptr(int64(1 << 30))
		}, "demo-2"},
		{"none goes while the rules of a user have a mistake", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o)
			toldUsers(o, "demo-1", "demo-2", "demo-3")
		}, ""},
		{"nor before the primary has seen the rules", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o)
			toldUsers(o)
			o.Users.Version = "newer"
		}, ""},
		{"a primary that cannot store the users does not hold the update, which may bring a larger volume", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o)
			toldUsers(o)
			o.Members[0].View.Status.Users.Version = ""
		}, "demo-2"},
		{"a rollback replaces the server that does not understand a rule", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-1", "demo-3")
			toldUsers(o, "demo-2")
		}, "demo-2"},
		{"a mistake in the rules does not keep a pod that crash-loops", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o)
			toldUsers(o, "demo-1", "demo-2", "demo-3")
			crashLooping(&o.Members[2])
		}, "demo-3"},
		{"a mistake stops at one instance", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-2")
			crashLooping(&o.Members[1])
		}, ""},
		{"also when another one is lost and comes back", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-2")
			crashLooping(&o.Members[1])
			silent(&o.Members[2], time.Minute)
		}, ""},
		{"also when another one's container fails too: the new pod would fail as well", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-2")
			crashLooping(&o.Members[1])
			crashLooping(&o.Members[2])
		}, ""},
		{"also when no node is found for the new pod", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-2")
			o.Members[1].Pod.State, o.Members[1].Pod.Unschedulable = PodPending, "0/3 nodes are available"
			o.Members[1].View.Status, o.Members[1].View.HeardAt = nil, time.Time{}
			silent(&o.Members[2], time.Minute)
		}, ""},
		{"nothing is replaced while a new pod is starting, not even one that is lost", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-2")
			silent(&o.Members[1], time.Second)
			silent(&o.Members[2], time.Minute)
		}, ""},
		{"except one whose container fails", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-2")
			silent(&o.Members[1], time.Second)
			crashLooping(&o.Members[2])
		}, "demo-3"},
		{"an instance that was not heard for a moment keeps its pod", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o)
			silent(&o.Members[2], 3*time.Second)
		}, ""},
		{"nothing is replaced while a server ends whose pod does not show that yet", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o)
			o.Members[2].View.Status.Stopping = true
		}, ""},
		{"one that was not heard for long is the first", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o)
			silent(&o.Members[2], time.Minute)
		}, "demo-3"},
		{"before the first primary, only pods that no earlier cluster has left are replaced", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Status = v1alpha1.LockstepClusterStatus{}
			outdated(o)
			o.Members[0].Pod.Inherited, o.Members[1].Pod.Inherited = true, true
			o.Members[2].View = View{}
		}, "demo-3"},
		{"the replica that a failover has left gets time to link", failedOver(time.Second), ""},
		{"but not for ever", failedOver(time.Minute), "demo-2"},
		{"a rollback repairs the instance that crash-loops", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-1", "demo-3")
			crashLooping(&o.Members[1])
		}, "demo-2"},
		{"a rollback repairs the instance for which no node is found", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-1", "demo-3")
			o.Members[1].Pod.State, o.Members[1].Pod.Unschedulable = PodPending, "0/3 nodes are available"
			o.Members[1].View.Status, o.Members[1].View.HeardAt = nil, time.Time{}
		}, "demo-2"},
		{"a rollback repairs a cluster that has lost its primary too", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-3")
			lost(o)
			crashLooping(&o.Members[0])
			crashLooping(&o.Members[1])
			silent(&o.Members[2], 2*time.Second)
		}, "demo-1"},
		{"but not an ephemeral one, whose pods hold the only copies", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-3")
			lost(o)
			crashLooping(&o.Members[0])
			crashLooping(&o.Members[1])
			silent(&o.Members[2], 2*time.Second)
			for i := range o.Members {
				o.Members[i].Claim = ClaimEphemeral
			}
		}, ""},
		{"a rollback repairs a cluster of one", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Status.Voters = []string{"demo-1"}
			o.Members = o.Members[:1]
			outdated(o)
			lost(o)
			crashLooping(&o.Members[0])
		}, "demo-1"},
		{"a rollback repairs a cluster of one whose new pod waits for a volume that cannot be mounted", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Status.Voters = []string{"demo-1"}
			o.Members = o.Members[:1]
			outdated(o)
			lost(o)
			o.Members[0].Pod.State, o.Members[0].Pod.IP = PodPending, ""
		}, "demo-1"},
		{"and one of three instances, none of which gets further", func(c *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o)
			for i := range o.Members {
				o.Members[i].Pod.State, o.Members[i].Pod.IP, o.Members[i].View = PodPending, "", View{ConfirmedAt: testNow}
			}
		}, "demo-1"},
		{"a rollback replaces a pod without an image while that of the primary terminates on a dead node", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-1", "demo-3")
			lost(o)
			terminatesForEver(&o.Members[0])
			neverStarted(&o.Members[1], "ImagePullBackOff", "")
		}, "demo-2"},
		{"and while no node is found for the next pod of the primary", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-1", "demo-3")
			lost(o)
			neverStarted(&o.Members[0], "", "0/3 nodes are available")
			neverStarted(&o.Members[1], "ImagePullBackOff", "")
		}, "demo-2"},
		{"a rollback replaces a pod that crash-loops while that of the primary terminates on a dead node", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-1", "demo-3")
			lost(o)
			terminatesForEver(&o.Members[0])
			crashLooping(&o.Members[1])
		}, "demo-2"},
		{"and while no node is found for the next one, since an older pod shows that the spec has worked", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-1", "demo-3")
			madeInOrder(o, 3, 2, 1)
			lost(o)
			neverStarted(&o.Members[0], "", "0/3 nodes are available")
			crashLooping(&o.Members[1])
		}, "demo-2"},
		{"an old pod that crashes stays when the nodes had room for one new pod only", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o, "demo-2", "demo-3")
			madeInOrder(o, 1, 2, 3)
			lost(o)
			crashLooping(&o.Members[0])
			neverStarted(&o.Members[2], "", "0/3 nodes are available")
		}, ""},
		{"a pod that terminates on a dead node keeps the healthy ones, and is not deleted again", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			outdated(o)
			terminatesForEver(&o.Members[1])
			neverStarted(&o.Members[1], "ImagePullBackOff", "")
		}, ""},
		{"a rollback repairs a cluster of one that the operator cannot reach", aloneAndUnreached(func(*Member) {}), "demo-1"},
		{"not while it serves: its next pod might never get the role", aloneAndUnreached(func(m *Member) { m.Pod.Ready = true }), ""},
		{"not while one slow command may be why it is not ready", aloneAndUnreached(func(m *Member) { m.Pod.NotReadySince = ago(20 * time.Second) }), ""},
		{"not before the kubelet says since when it is not", aloneAndUnreached(func(m *Member) { m.Pod.NotReadySince = time.Time{} }), ""},
		{"not before it has had time to answer", aloneAndUnreached(func(m *Member) { m.View.TryingSince = ago(3 * time.Second) }), ""},
		{"not when its data would go with it", aloneAndUnreached(func(m *Member) { m.Claim = ClaimEphemeral }), ""},
		{"not when its node is what is silent", aloneAndUnreached(func(m *Member) { m.Pod.NodeLost = true }), ""},
		{"a rollback ends an election for which too few are there", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			outdated(o, "demo-3")
			lost(o)
			o.Members[2].View.Status.Epoch, o.Members[2].View.Status.ObeyedEpoch = 2, 2
			for i := range 2 {
				crashLooping(&o.Members[i])
				o.Members[i].View.FenceTriedAt = ago(time.Millisecond)
			}
		}, "demo-1"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			tt.change(c, &obs)
			d := Decide(c, obs, testNow)
			got := ""
			if d.DeletePod != nil {
				got = d.DeletePod.Name
			}
			if got != tt.want {
				t.Errorf("replaces %q, want %q; the step is %s %s (%s)", got, tt.want, d.Step.Kind, d.Step.Why, d.Step.Message)
			}
		})
	}
}

// TestAnUpdateKeepsThePrimaryWhileRulesHaveAMistake: it may be the last instance that knows the user.
func TestAnUpdateKeepsThePrimaryWhileRulesHaveAMistake(t *testing.T) {
	for want, puzzled := range map[bool][]string{true: nil, false: {"demo-1", "demo-2", "demo-3"}} {
		c, obs := wellCluster()
		outdated(&obs, "demo-2", "demo-3")
		toldUsers(&obs, puzzled...)
		if _, moves := newElection(c, obs, testNow).plannedMove(); moves != want {
			t.Errorf("with mistakes at %v the primary moves: %v, want %v", puzzled, moves, want)
		}
	}
}
