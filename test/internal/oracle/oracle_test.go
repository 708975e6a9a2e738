package oracle

import (
	"testing"
	"time"
)

const now = time.Minute

func three(minSync int, change func(primary, first, second *Instance)) State {
	s := State{Lease: time.Second, MinSync: minSync, PodStart: 5 * time.Second, Leads: true}
	for _, name := range []string{"a", "b", "c"} {
		s.Instances = append(s.Instances, Instance{Name: name, Has: now, Synced: now - time.Second})
	}
	change(&s.Instances[0], &s.Instances[1], &s.Instances[2])
	s.Leads = s.Instances[0].Process == Runs
	return s
}

// The cases are those of G17 in docs/internals/guarantees.md.
func TestTheOracleSaysWhatTheManualDoes(t *testing.T) {
	cutOff := func(a, b, c *Instance) {
		a.CutFrom, b.CutFrom, c.CutFrom = []string{"b", "c"}, []string{"a"}, []string{"a"}
	}
	for name, tt := range map[string]struct {
		state State
		want  Duty
	}{
		"the primary's node is lost": {
			three(1, func(a, _, _ *Instance) { a.Process = Silent }), Duty{Verdict: Serve, Within: 3 * time.Second},
		},
		"beside a pod without a node": {
			three(0, func(a, _, c *Instance) { a.Process, c.Process = Silent, Exited }), Duty{Verdict: Serve, Within: 3 * time.Second},
		},
		"beside another lost node": {
			three(0, func(a, _, c *Instance) { a.Process, c.Process = Silent, Silent }), Duty{Verdict: Ask, Obstacle: SecondPrimary},
		},
		"in Quorum, one instance is too few": {
			three(1, func(a, _, c *Instance) { a.Process, c.Process = Exited, Exited }), Duty{Verdict: Ask, Obstacle: TooFew},
		},
		"a replica is killed with the primary's node": {
			three(1, func(a, _, c *Instance) { a.Process, c.Process, c.Forgot = Silent, Restarts, now }),
			Duty{Verdict: Ask, Obstacle: TooMuchLoss},
		},
		"or well before it": {
			three(1, func(a, _, c *Instance) { a.Process, c.Process, c.Forgot = Silent, Restarts, now/2 }),
			Duty{Verdict: Serve, Within: 8 * time.Second},
		},
		"in Quorum, both replicas are cut off": {three(1, cutOff), Duty{Verdict: Serve, Within: 12 * time.Second}},
		"in Async, the primary's disk hangs too": {
			three(0, func(a, b, c *Instance) { cutOff(a, b, c); a.Disk = Hangs }), Duty{Verdict: Ask, Obstacle: Owed},
		},
		"all file systems shut down": {
			three(1, func(a, b, c *Instance) { a.Disk, b.Disk, c.Disk = NeedsMount, NeedsMount, NeedsMount }),
			Duty{Verdict: Serve, Within: 23 * time.Second},
		},
		"all disks hang": {three(0, func(a, b, c *Instance) { a.Disk, b.Disk, c.Disk = Hangs, Hangs, Hangs }), Duty{Verdict: Down}},
	} {
		if got := Owes(tt.state); got != tt.want {
			t.Errorf("%s: %+v, want %+v", name, got, tt.want)
		}
	}
}
