package sim

import (
	"fmt"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/internal/failover"
)

// The leader election of client-go, and the standby's connections to the leader. What an operator concludes from
// them is the product's failover.Lock.

const (
	// lockDuration is shorter than the product's, so that a lock also expires within a fault.
	lockDuration = 3 * time.Second
	// lockTimeout is how long a request about the lock is waited for, and lockPatience how long a leader goes on
	// without a renewal.
	lockTimeout  = 4 * time.Second
	lockPatience = 8 * time.Second
)

// election is an operator's part in that.
type election struct {
	identity string
	known    failover.Lock
	leads    bool
	// record is the lock as it was last read or written, since recordAt.
	record    failover.LockRecord
	recordAt  time.Duration
	renewedAt time.Duration
	// round counts the attempts, of which the last one is given up at roundEnds.
	round     int
	roundEnds time.Duration
	met       string // the last holder that was reached
}

func (o *operator) newElection() election {
	return election{identity: failover.Identity(o.name, o.name, strconv.Itoa(o.boots)), known: failover.Lock{Duration: lockDuration}}
}

// lock is one attempt to take or renew the lock.
func (o *operator) lock() {
	w := o.world
	if !o.runs() {
		return
	}
	switch {
	case w.now < o.roundEnds:
		return
	case o.leads && w.now-o.renewedAt > lockPatience:
		w.say("%s has not renewed the lock", o.name)
		o.start()
		return
	}
	o.round++
	o.roundEnds = w.now + lockTimeout
	if o.leads {
		o.writeLock(o.readLock)
	} else {
		o.readLock()
	}
}

// lockRequest is callAPI for the present round. It also stands for a watch that was broken, and lists again.
func (o *operator) lockRequest(request func() bool, then func(ok bool, record failover.LockRecord)) {
	api, round := o.world.api, o.round
	o.callAPI(0, func() func() {
		ok := request()
		record, c := api.lock, api.cluster
		return func() {
			o.see(c)
			if o.round == round {
				then(ok, record)
			}
		}
	})
}

func (o *operator) readLock() {
	w := o.world
	o.lockRequest(func() bool { return true }, func(_ bool, record failover.LockRecord) {
		abandoned := o.known.Read(o.identity, record, o.Now())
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
		if abandoned || record.Holder == "" || record.Holder == o.identity || w.now-o.recordAt >= lockDuration {
			o.writeLock(func() { o.roundEnds = 0 })
		} else {
			o.roundEnds = 0
		}
	})
}

func (o *operator) writeLock(conflict func()) {
	w, seen, identity, sent := o.world, o.record, o.identity, o.Now()
	o.lockRequest(func() bool { return w.api.swapLock(seen, identity) }, func(ok bool, record failover.LockRecord) {
		if !ok {
			conflict()
			return
		}
		o.known.Wrote(identity, identity, sent, o.Now())
		o.record, o.recordAt, o.renewedAt, o.roundEnds = record, w.now, w.now, 0
		if !o.leads {
			o.leads = true
			o.known.Lead(o.Now())
			w.say("%s leads", o.name)
		}
	})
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
		o.world.api.swapLock(o.record, "")
	}
}

// swapLock gives the lock to a holder, unless it has changed since it was seen.
func (a *apiServer) swapLock(seen failover.LockRecord, holder string) bool {
	if seen != a.lock {
		return false
	}
	if holder != seen.Holder && holder != "" {
		a.lock.Transitions++
	}
	a.world.nextID++
	a.lock.Holder, a.lock.Version = holder, fmt.Sprint(a.world.nextID)
	return true
}
