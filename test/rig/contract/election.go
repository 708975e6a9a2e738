package contract

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// Candidate is one process of the operator in the leader election. Time passes only in Pass.
type Candidate interface {
	Identity() string
	// Start begins to compete for the lock.
	Start()
	Pass(time.Duration)
	// MayGrant reports whether the process leads, and may grant a lease now.
	MayGrant() bool
	// Ended reports whether the process has given up for good, and has to restart.
	Ended() bool
	// Terminate is SIGTERM.
	Terminate()
	// CutOff leaves all further requests to the API server without an answer.
	CutOff()
}

// standbyPause is the longest pause between two reads of a standby. client-go adds up to 120% of jitter.
const standbyPause = failover.RenewEvery * 22 / 10

// roundTrips is the time for a read and a write at a quick API server.
const roundTrips = 50 * time.Millisecond

func takeReleasedLock(t *testing.T, c Candidate, rival LockClient) {
	t.Helper()
	mustWrite(t, rival, failover.LockRecord{Transitions: 7, Duration: time.Second, RenewMicros: someMicros})
	c.Start()
	c.Pass(standbyPause + roundTrips)
	if got := rival.Read(); got.Holder != c.Identity() || got.Transitions != 8 || !c.MayGrant() {
		t.Fatalf("a released lock has become %+v, and the candidate may grant: %t", got, c.MayGrant())
	}
}

var electionClauses = map[string]func(t *testing.T, c Candidate, rival LockClient){
	// The rival's wall clock is far off, and all of its renewals fall into one second of that clock.
	"a lock expires its stored duration after the last renewal that was seen": func(t *testing.T, c Candidate, rival LockClient) {
		record := heldBy("rival")
		mustWrite(t, rival, record)
		c.Start()
		for range 20 {
			c.Pass(time.Second)
			record.RenewMicros++
			mustWrite(t, rival, record)
		}
		c.Pass(record.Duration - time.Millisecond)
		expectRecord(t, rival, record)
		c.Pass(2*standbyPause + roundTrips)
		if got := rival.Read(); got.Holder != c.Identity() || got.Transitions != record.Transitions+1 {
			t.Errorf("an expired lock has become %+v", got)
		}
	},
	"a leader renews its lock in time": func(t *testing.T, c Candidate, rival LockClient) {
		takeReleasedLock(t, c, rival)
		for range 50 {
			before := rival.Read()
			c.Pass(failover.RenewEvery + roundTrips)
			if got := rival.Read(); got == before || got.Holder != before.Holder || got.Transitions != before.Transitions || !c.MayGrant() {
				t.Fatalf("%+v has become %+v, and the leader may grant: %t", before, got, c.MayGrant())
			}
		}
	},
	"a deposed leader ends, and never takes the lock back": func(t *testing.T, c Candidate, rival LockClient) {
		takeReleasedLock(t, c, rival)
		mustWrite(t, rival, heldBy("rival"))
		c.Pass(failover.RenewEvery + roundTrips)
		if c.MayGrant() || !c.Ended() {
			t.Errorf("the old leader may grant: %t, and has ended: %t", c.MayGrant(), c.Ended())
		}
		mustWrite(t, rival, failover.LockRecord{Duration: time.Second, RenewMicros: someMicros})
		c.Pass(time.Minute)
		if rival.Read().Holder == c.Identity() {
			t.Error("the old leader has the lock again")
		}
	},
	"a leader that gets SIGTERM releases the lock with a duration of one second": func(t *testing.T, c Candidate, rival LockClient) {
		takeReleasedLock(t, c, rival)
		c.Terminate()
		c.Pass(roundTrips)
		if got := rival.Read(); got.Holder != "" || got.Duration != time.Second || got.Transitions != 8 || c.MayGrant() {
			t.Errorf("the lock is %+v, and the old leader may grant: %t", got, c.MayGrant())
		}
	},
	"a leader that is cut off stops granting at once, and gives up later": func(t *testing.T, c Candidate, rival LockClient) {
		takeReleasedLock(t, c, rival)
		c.CutOff()
		c.Pass(failover.GrantWithin)
		if c.MayGrant() {
			t.Error("the leader still grants")
		}
		c.Pass(failover.RenewDeadline - failover.GrantWithin - failover.RenewEvery - roundTrips)
		if c.Ended() {
			t.Error("the leader has given up before its deadline")
		}
		c.Pass(failover.LockTimeout + time.Second)
		if !c.Ended() {
			t.Error("the leader has not given up")
		}
	},
}

// Election tests the leader election. stage calls play with a candidate that has not started, and a rival that has read
// the lock.
func Election(t *testing.T, stage func(t *testing.T, play func(t *testing.T, c Candidate, rival LockClient))) {
	t.Helper()
	for name, clause := range electionClauses {
		t.Run(name, func(t *testing.T) { stage(t, clause) })
	}
}
