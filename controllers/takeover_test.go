package controllers

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// contender is an operator with client-go's real LeaseLock. The test takes the place of client-go's election.
type contender struct {
	*Leadership
	t    *testing.T
	lock resourcelock.Interface
}

func newContender(t *testing.T, api *leasesAPI, name string) contender {
	l := NewLeadership(10*time.Second, time.Now)
	return contender{l, t, l.Lock(leaseLock(api, "operators", name))}
}

func (c contender) record() resourcelock.LeaderElectionRecord {
	return resourcelock.LeaderElectionRecord{HolderIdentity: c.lock.Identity(), LeaseDurationSeconds: 10, RenewTime: metav1.Now()}
}

func (c contender) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c contender) create() { c.must(c.lock.Create(c.t.Context(), c.record())) }
func (c contender) write()  { c.must(c.lock.Update(c.t.Context(), c.record())) }
func (c contender) lead()   { c.note(func(lock *failover.Lock) { lock.Lead(time.Now()) }) }

func (c contender) seesHolder() string {
	record, _, err := c.lock.Get(c.t.Context())
	c.must(err)
	return record.HolderIdentity
}

// expectCounted fails if the old leader may still grant at the time from which its successor counts a lease.
func expectCounted(t *testing.T, old, next contender) {
	t.Helper()
	if until := next.OthersUntil(); old.LedAt(until) {
		t.Errorf("the successor counts grants until %s, but the old leader goes on granting", until.Format("05.000"))
	}
}

// Releases 0.5.0 and 0.6.0 took client-go's raw record for a version. That record has whole seconds, so a standby missed
// the later renewals of a second, and promoted a replica while the old primary still had a lease.
func TestATakeoverOfTheLockCountsTheLastRenewalOfASecond(t *testing.T) {
	for renewals := range 10 {
		t.Run(fmt.Sprintf("the cut comes %d ms into a second", 100*renewals), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				api := &leasesAPI{}
				old, next := newContender(t, api, "old"), newContender(t, api, "next")
				old.create()
				old.lead()
				next.seesHolder()
				for range renewals {
					time.Sleep(100 * time.Millisecond)
					old.write()
					next.seesHolder()
				}
				next.noteReached("old")
				next.note(func(lock *failover.Lock) { lock.Unreachable("old") })
				time.Sleep(failover.CutOffAfter)
				if holder := next.seesHolder(); holder != "" {
					t.Fatalf("%s keeps the lock", holder)
				}
				next.write()
				next.lead()
				expectCounted(t, old, next)
			})
		})
	}
}

// Neither the deletion of the Lease nor an edit stops the leader's grants.
func TestATakeoverOfTheLockCountsALeaderFromWhomAPersonHasTakenIt(t *testing.T) {
	for name, takeOver := range map[string]func(*leasesAPI, contender){
		"the Lease is deleted": func(api *leasesAPI, next contender) {
			next.must(api.Delete(next.t.Context(), "lock", metav1.DeleteOptions{}))
			if _, _, err := next.lock.Get(next.t.Context()); err == nil {
				next.t.Fatal("the Lease is still there")
			}
			next.create()
		},
		"the holder is removed": func(api *leasesAPI, next contender) {
			lease, err := api.Get(next.t.Context(), "lock", metav1.GetOptions{})
			next.must(err)
			lease.Spec.HolderIdentity = nil
			_, err = api.Update(next.t.Context(), lease, metav1.UpdateOptions{})
			next.must(err)
			next.seesHolder()
			next.write()
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				api := &leasesAPI{}
				old, next := newContender(t, api, "old"), newContender(t, api, "next")
				old.create()
				old.lead()
				next.seesHolder()
				time.Sleep(time.Minute)
				old.write()
				takeOver(api, next)
				next.lead()
				expectCounted(t, old, next)
			})
		})
	}
}

// Between two looks of a standby, a leader may have made the Lease, and a person deleted it again.
func TestALockThatIsMissingAgainCountsFromTheLastLook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := &leasesAPI{}
		old, next := newContender(t, api, "old"), newContender(t, api, "next")
		findMissing := func() {
			if _, _, err := next.lock.Get(t.Context()); err == nil {
				t.Fatal("there is a Lease")
			}
		}
		findMissing()
		time.Sleep(time.Minute)
		old.create()
		old.lead()
		next.must(api.Delete(t.Context(), "lock", metav1.DeleteOptions{}))
		findMissing()
		next.create()
		next.lead()
		expectCounted(t, old, next)
	})
}
