package sim

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// The status goes back to what a backup has of it, and the volumes do not. No old data may come back
// with it, and no old primary may take writes.

// backUpStatus puts the status back to what it is now, a while later.
//
// The operators come back when they can hear every instance. One that hears only those which are as old as the
// status cannot know better.
func (w *world) backUpStatus() {
	backup := w.api.cluster.Status.DeepCopy()
	w.after(w.upTo(20*time.Second), func() { w.restoreStatus(backup) })
}

func (w *world) restoreStatus(backup *v1alpha1.LockstepClusterStatus) {
	w.say("the status goes back from epoch %d to %d", w.api.cluster.Status.Epoch, backup.Epoch)
	w.api.restore(backup)
	if backup.SyncReplicas == 0 {
		w.clients.answered = nil // no operator can know of a promise that was made after the backup
	}
	w.restored, w.congested, w.quietUntil = true, 0, w.now+5*time.Second
	w.peace()
	for _, o := range w.operators {
		o.start()
	}
	if w.chance(50) {
		w.restartAll(func(*server) {}) // they forget their roles, as after a disaster
	}
	// An epoch that the status has forgotten can be given to another primary, if the first one has ended.
	maps.DeleteFunc(w.clients.promoted, func(epoch uint64, name string) bool {
		s := w.server(name)
		return !s.alive || s.machine.RoleEpoch() != epoch
	})
}

// chooseData is a person whom the operator has just asked which of two volumes can go, and who knows.
func (w *world) chooseData() {
	o, step := w.leader(), w.leadersStep()
	if w.asksToStartEmpty() {
		w.followAdvice()
	}
	if step.Why != decide.WhyDiverged {
		return
	}
	a, b := w.server(step.Names[0]), w.server(step.Names[1])
	for _, s := range []*server{a, b} {
		if m, _ := o.report.Obs.Member(s.name); !s.alive || m.View.Status.BootID != s.boot {
			return
		}
	}
	if commonPrefix(a.writes, w.clients.line) > commonPrefix(b.writes, w.clients.line) {
		a = b
	}
	w.say("a person deletes the volume of %s", a.name)
	a.kill()
	a.wipe()
	a.start()
}

// keepsTheMost fails if a primary that continues no known history has less than another instance.
func (w *world) keepsTheMost(s *server, epoch uint64) {
	kept := commonPrefix(s.writes, w.clients.line)
	for _, o := range w.servers {
		if held := commonPrefix(o.writes, w.clients.line); o.alive && held > kept {
			w.fail("G6: %s is to be the primary of epoch %d with %d writes of the last primary, and %s has %d", s.name, epoch, kept, o.name, held)
		}
	}
}

func TestGuaranteesHoldWhenTheStatusGoesBack(t *testing.T) {
	for _, tt := range []struct {
		mutation
		seeds int
	}{
		{mutation{name: "Async", restoresStatus: true}, *seeds / 3},
		{mutation{name: "Quorum", restoresStatus: true, quorum: true}, *quorumSeeds / 6},
	} {
		t.Run(tt.name, func(t *testing.T) {
			first, last := uint64(1), uint64(tt.seeds)
			if *seedFlag != 0 {
				first, last = *seedFlag, *seedFlag
			}
			for seed := first; seed <= last; seed++ {
				w := run(seed, tt.mutation)
				if w.undecided {
					w.fail("the person has done what the operator asked for, and it still waits")
				}
				if w.broken != "" {
					t.Fatalf("seed %d: %s\n%s", seed, w.broken, strings.Join(w.transcript, "\n"))
				}
			}
		})
	}
}

func TestMistakesAfterARestoreAreCaught(t *testing.T) {
	catch(t, []mutation{
		{name: "an epoch that the status does not know proves nothing", from: 1279, restoresStatus: true, wrong: withoutUIDs},
	})
}

// withoutUIDs does not know whose the volumes are.
func withoutUIDs(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	for i, m := range obs.Members {
		if m.View.Status != nil {
			nobodys := *m.View.Status
			nobodys.ClusterUID = ""
			obs.Members[i].View.Status = &nobodys
		}
	}
	return decide.Decide(c, obs, now)
}
