package transfer

import (
	"slices"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// purgeBuckets is how many groups of about nine keys are searched for one UNLINK.
const purgeBuckets = 32

// beginPurge deletes the keys of slots that the ledger shows as handed over or refused. Replicas get the deletions from
// the stream, and a successor goes on with them.
func (m *Mover) beginPurge() {
	if !m.purging && m.keys.KeysIn(m.view.Stray) > 0 {
		m.purging = true
		m.host.Later(0, m.purge)
	}
}

func (m *Mover) purge() {
	left := m.keys.KeysIn(m.view.Stray)
	if m.purging = left > 0; !m.purging {
		m.host.SlotsChanged(m.view, m.view)
		return
	}
	if state := m.host.State(); !state.MovesSlots() || state.HoldsWrites() || m.host.Core().Node().Unsent() > window {
		m.host.Later(retryAfter, m.purge)
		return
	}
	slice, rest := m.host.Share(workSlice)
	db, effect, names := m.keys.DB(0), [][]byte{[]byte("UNLINK")}, []byte(nil)
	collect := func(e store.Entry) {
		if key := e.Key(); m.view.Stray.Has(slots.Of(key)) {
			names = append(names, key...)
			effect = append(effect, slices.Clip(names[len(names)-len(key):]))
		}
	}
	for until := m.host.Elapsed() + slice; left > 0 && m.host.Elapsed() < until; effect, names = effect[:1], names[:0] {
		for range purgeBuckets {
			if m.cursor = db.Scan(m.cursor, collect); m.cursor == 0 {
				break
			}
		}
		for _, key := range effect[1:] {
			db.Delete(key)
		}
		if n := int64(len(effect) - 1); n > 0 {
			m.env.Effects.Effect(0, effect)
			left, m.env.Stats.Dirty = left-n, m.env.Stats.Dirty+n
		}
	}
	m.host.Later(rest, m.purge)
}
