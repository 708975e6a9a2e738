package expiry

import (
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/keys"
)

// On a replica, keys expire when the primary says so. But if replica-read-only is
// Off, clients can give keys an expiry time that the primary does not know. The
// replica remembers those keys here, and expires them by its own clock.

// ownExpireLimit is how long one look at them may take.
const ownExpireLimit = time.Millisecond

// NoteOwn remembers a key that a client of a writable replica has changed, if it has
// a time.
func (e *Cycle) NoteOwn(db int, key []byte) {
	if entry, ok := e.env.Keyspace.DB(db).Find(key); ok {
		if _, volatile := entry.ExpireAt(); volatile {
			if e.own == nil {
				e.own = map[keys.Name]struct{}{}
			}
			e.own[keys.Name{DB: db, Key: string(key)}] = struct{}{}
		}
	}
}

// expireOwn removes those keys that have expired, and forgets those that no longer have an expiry
// time.
func (e *Cycle) expireOwn() {
	if len(e.own) == 0 || e.Off {
		return
	}
	if !e.host.State().Any(admit.Following) {
		e.own = nil // a primary finds them in its ordinary cycle
		return
	}
	start := e.clock.Elapsed()
	for k := range e.own {
		if e.clock.Elapsed()-start > ownExpireLimit {
			return
		}
		db := e.env.Keyspace.DB(k.DB)
		entry, ok := db.Find([]byte(k.Key))
		at, volatile := int64(0), false
		if ok {
			at, volatile = entry.ExpireAt()
		}
		if volatile && at >= e.clock.UnixMilli {
			continue
		}
		delete(e.own, k)
		if volatile {
			e.remove(db, []byte(k.Key))
		}
	}
}

// Own is how many such keys there are.
func (e *Cycle) Own() int { return len(e.own) }

// ForgetOwn is called when all keys vanish.
func (e *Cycle) ForgetOwn() { e.own = nil }
