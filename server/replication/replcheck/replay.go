package replcheck

import (
	"math"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/replication/contenthash"
)

// Replay takes part in the checks of a stored stream while that is replayed. Nobody waits for its thread, so it
// hashes all data at each marker at once.
type Replay struct {
	Keyspace  *store.Keyspace
	Libraries func() [][]byte
	// Results are those of the checks whose marker and sums have both been replayed, in their order.
	Results []instance.CheckResult

	marker marker
	own    *contenthash.Hasher // complete; nil before the first marker
}

// Receive takes the argument of a PING in the stream.
func (r *Replay) Receive(argument []byte) {
	m, ok := parse(argument)
	switch {
	case !ok:
	case m.kind == kindBegin:
		hasher, err := contenthash.Begin(r.Keyspace, r.Libraries(), m.hashOptions(), nil)
		for err == nil && !hasher.Step(math.MaxInt32) {
		}
		r.marker, r.own = m.marker, hasher
	case m.kind == kindSums && r.own != nil && m.marker == r.marker:
		sums, keys, _ := r.own.Result()
		outcome := instance.CheckSame
		if *sums != *m.sums {
			outcome = instance.CheckDifferent
		}
		r.Results = append(r.Results, *m.marker.result(outcome, sums, keys))
	}
}
