package sim

import (
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// The leader election of client-go, and the standby's connections to the leader. What an operator concludes from
// them is the product's failover.Lock.

// lockDuration is shorter than the product's, so that a lock also expires within a fault.
const lockDuration = 3 * time.Second

// storedLock is the Lease in the API server.
type storedLock struct {
	failover.LockRecord
	resourceVersion int
}

// election is an operator's part in that.
type election struct {
	identity string
	known    failover.Lock
	leads    bool
	// record is the lock as it was last read or written, since recordAt.
	record   storedLock
	recordAt time.Duration
	// pendingSince is when the request was sent that has no answer yet; zero when there is none.
	pendingSince time.Time
	// round counts the attempts. The answers of an earlier round are ignored.
	round int
	met   string // the last holder that was reached
}

func (o *operator) newElection() election {
	return election{identity: failover.Identity(o.name, o.name, strconv.Itoa(o.boots)), known: failover.Lock{Duration: lockDuration}}
}

// lock is one attempt to take or renew the lock.
func (o *operator) lock() {
	if !o.runs() {
		return
	}
	timeout := failover.LockTimeout
	if o.starved() {
		timeout *= failover.Stretch
	}
	pending := !o.pendingSince.IsZero()
	if pending && o.Now().Sub(o.pendingSince) < timeout {
		return
	}
	if pending && !o.endLockRequest(false) {
		return
	}
	o.round++
	if o.leads {
		o.writeLock(o.readLock)
	} else {
		o.readLock()
	}
}

// endLockRequest reports whether the operator goes on after the outcome of its request.
func (o *operator) endLockRequest(succeeded bool) bool {
	o.known.Requested(failover.LockRequest{Sent: o.pendingSince, Ended: o.Now(), Failed: !succeeded, Starved: o.starved()})
	o.pendingSince = time.Time{}
	if o.known.GaveUp() {
		o.world.say("%s has not renewed the lock", o.name)
		o.later(0, o.start)
	}
	return !o.known.GaveUp()
}

// lockRequest is callAPI for the present round. It also stands for a watch that was broken, and lists again.
func (o *operator) lockRequest(request func() bool, then func(ok bool, record storedLock)) {
	api, round := o.world.api, o.round
	o.pendingSince = o.Now()
	o.callAPI(0, func() func() {
		ok := request()
		record, c := api.lock, api.cluster
		return func() {
			o.see(c)
			if o.round == round && o.endLockRequest(ok) {
				then(ok, record)
			}
		}
	})
}

func (o *operator) readLock() {
	w := o.world
	o.lockRequest(func() bool { return true }, func(_ bool, record storedLock) {
		abandoned := o.known.Read(o.identity, record.LockRecord, o.Now())
		if o.known.Deposed() {
			w.say("%s has lost the lock", o.name)
			o.later(0, o.start)
			return
		}
		if abandoned {
			o.checkTakeover(record.Holder)
		}
		if record != o.record {
			o.record, o.recordAt = record, w.now
		}
		switch {
		case abandoned || record.Holder == "" || record.Holder == o.identity:
			o.writeLock(func() {})
		case w.now-o.recordAt >= record.Duration:
			w.api.expiredLock = record
			o.writeLock(func() {})
		}
	})
}

func (o *operator) writeLock(conflict func()) {
	w, seen, sent := o.world, o.record, o.Now()
	if o.known.Deposed() || o.known.GaveUp() {
		return
	}
	transitions := seen.Transitions
	if seen.Holder != o.identity {
		transitions++
	}
	renewal := o.known.Renewal(o.identity, transitions, sent)
	o.lockRequest(func() bool { return w.api.swapLock(seen, renewal) }, func(ok bool, record storedLock) {
		if !ok {
			conflict()
			return
		}
		o.known.Wrote(o.identity, renewal, sent)
		o.record, o.recordAt = record, w.now
		if !o.leads {
			o.leads = true
			o.known.Lead(o.Now())
			w.say("%s leads", o.name)
		}
	})
}

// checkOrder fails if an operator gives an order although its lock has expired, and another operator has taken the lock.
func (o *operator) checkOrder(request failover.Request) {
	_, asks := request.(failover.StatusRequest)
	if a := o.world.api; !asks && a.outlasted == o.identity {
		o.world.fail("one leader: %s sends a %T after its lock has expired", o.name, request)
	}
}

// probeLeader is the standby's connection to the holder. The kernel of a frozen process accepts it too.
func (o *operator) probeLeader() {
	if !o.runs() {
		return
	}
	holder := o.record.Holder
	for _, other := range o.world.operators {
		switch {
		case other == o || failover.AddressIn(holder) != other.name:
		case !o.world.reachable(o.name, other.name):
			o.known.Unreachable(holder)
		case other.alive && other.identity == holder:
			o.met = holder
			o.known.Reached(holder, o.Now())
		case o.met == holder:
			o.known.Ended(holder)
		}
	}
}

// terminate is an operator that gets SIGTERM, and releases the lock. What it has sent is still under way.
func (o *operator) terminate() {
	o.alive = false
	if o.leads && o.world.reachable(o.name, apiName) {
		o.world.api.swapLock(o.record, failover.LockRecord{Transitions: o.record.Transitions, Duration: time.Second})
	}
}

// swapLock stores a record, unless the lock has changed since it was seen.
func (a *apiServer) swapLock(seen storedLock, record failover.LockRecord) bool {
	if seen != a.lock {
		return false
	}
	record.Duration = record.Duration.Truncate(time.Second)
	if record == seen.LockRecord {
		return true // Kubernetes keeps the version then
	}
	if seen == a.expiredLock && record.Holder != seen.Holder {
		a.outlasted = seen.Holder
	} else if record.Holder == a.outlasted {
		a.outlasted = "" // it has the lock again
	}
	a.lock = storedLock{record, seen.resourceVersion + 1}
	return true
}

// restoreLock gives the lock to an operator that runs no more.
func (a *apiServer) restoreLock() {
	a.swapLock(a.lock, failover.LockRecord{Holder: "an operator of that time", Transitions: a.lock.Transitions + 1, Duration: lockDuration})
}
