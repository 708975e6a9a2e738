package contenthash

import (
	"math"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// Value is the hash of one key's value, without the key's name and TTL.
type Value struct {
	Sum uint64
	// Bookkeeping is what Sum leaves out of a stream, because Redis and Valkey do not replicate it exactly: how many entries each
	// group has read, how often each pending entry was delivered, and the consumers that have nothing pending.
	Bookkeeping uint64
	// Empty says that the value is a hash whose fields have all expired.
	Empty bool
}

// OfValue hashes a value at once. Fields that have expired by now, in Unix milliseconds, are left out.
func OfValue(e store.Entry, now int64) Value {
	v := value{pass: &pass{now: now}}
	if e.Type() != store.TypeStream {
		v.addWhole(e)
		return Value{Sum: v.sum, Empty: v.elements == 0}
	}
	var bookkeeping uint64
	walk := newStreamWalk(&v, e.Stream())
	walk.bookkeeping = &bookkeeping
	walk.addPart(math.MaxInt / 2)
	return Value{Sum: v.sum, Bookkeeping: bookkeeping}
}
