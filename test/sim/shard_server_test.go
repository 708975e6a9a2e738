package sim

import (
	"math"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

// keyCount is how many keys a set has, spread evenly over the slots. Each is a list to which clients append.
const keyCount = 24

func slotOf(key int) slots.Slot { return slots.Slot((2*key + 1) * slots.Count / (2 * keyCount)) }

// entry is what a write means in a set. Streams, disks and archives carry only its number, as in any other cluster.
type entry struct {
	time     int64         // of the stream's clock
	ledger   *slots.Ledger // nil: it changes a key
	key      int
	appends  []int  // numbers of clients' writes; none: the key is deleted
	released func() // unless nil, is called when the commit core lets its reply leave
}

// content is what some entries add up to.
type content struct {
	keys   [keyCount][]int
	ledger slots.Ledger
	time   int64
}

func (c *content) apply(e entry) {
	switch c.time = e.time; {
	case e.ledger != nil:
		c.ledger = *e.ledger
	case e.appends == nil:
		c.keys[e.key] = nil
	default:
		c.keys[e.key] = append(c.keys[e.key], e.appends...)
	}
}

func (set *shardSet) contentOf(writes []int) (c content) {
	for _, n := range writes {
		c.apply(set.entries[n])
	}
	return c
}

// slotHost is a server as the move machine sees it. The hooks that any server calls do nothing on nil.
type slotHost struct {
	on      thread
	shard   *shard
	set     *shardSet
	machine *move.Machine
	view    move.View
	content
	applied, newest int // how many of the server's writes content has, and the last of them

	ledgerOffset, ledgerTime int64
	unsynced                 bool      // a ledger has come since the last sync
	link                     *moveLink // nil: it sends nothing
	epoch                    uint64    // of its last promotion
	// ghost: it is a deposed primary that has not noticed. It obeys orders and talks to other shards, but has neither
	// clients nor replicas. Leases rule that out; moves must not depend on them.
	ghost bool
}

// unlogged is the ledgerOffset of a primary that has yet to log the ledger which it has inherited.
const unlogged = math.MaxInt64

func (s *server) joinShard() {
	if s.world.shard != nil {
		s.newSlotHost()
		s.thread().every(300*time.Millisecond, func() { s.slots.tend() })
	}
}

func (s *server) newSlotHost() {
	s.slots = &slotHost{on: s.thread(), shard: s.world.shard, set: s.world.shard.set}
	s.slots.machine = move.New(s.slots)
}

// catchUp takes in what the server has loaded or got from its primary.
func (h *slotHost) catchUp() {
	writes, reloaded := h.on.writes, false
	if h.applied > len(writes) || h.applied > 0 && writes[h.applied-1] != h.newest {
		h.content, h.applied, reloaded = content{}, 0, true
	}
	for _, h.newest = range writes[h.applied:] {
		h.apply(h.set.entries[h.newest])
		reloaded = reloaded || h.set.entries[h.newest].ledger != nil
	}
	if h.applied = len(writes); reloaded {
		h.unsynced = true
		h.machine.Load(h.ledger)
	}
}

func (h *slotHost) mayWrite() bool { return h.ghost || h.view.Primary && h.on.takesWrites() }

func (h *slotHost) run(f func()) {
	if h.ghost {
		f()
	} else {
		h.on.run(f)
	}
}

// write adds an entry to the stream, at a time later than after.
func (h *slotHost) write(e entry, after int64) {
	e.time = max((h.set.now + h.on.skew%maxSkew).Milliseconds(), h.time+1, after+1)
	if h.apply(e); h.ghost {
		return
	}
	h.applied, h.newest = h.applied+1, len(h.set.entries)
	h.set.entries = append(h.set.entries, e)
	h.shard.line, h.shard.clients.line = append(h.shard.line, h.newest), append(h.shard.clients.line, h.newest)
	h.on.take(h.on.client(0), h.newest)
}

func (h *slotHost) released(write int) {
	if h != nil && h.set.entries[write].released != nil {
		h.set.entries[write].released()
	}
}

// tend is the periodic work: it syncs new ledgers, and deletes some stray keys.
func (h *slotHost) tend() {
	if h.catchUp(); h.unsynced {
		h.unsynced = false
		h.on.syncLog()
	}
	if !h.mayWrite() {
		return
	}
	if h.ledgerOffset == unlogged && h.view.Last.Move != 0 {
		h.store(h.ledger, 0)
	}
	for key, values := range h.keys {
		if values != nil && h.view.Stray.Has(slotOf(key)) && h.set.chance(70) {
			h.checkDeletion(key)
			h.write(entry{key: key}, 0)
		}
	}
}

func (h *slotHost) store(l slots.Ledger, after int64) {
	if h.write(entry{ledger: &l}, after); !h.ghost {
		h.ledgerOffset, h.ledgerTime, h.unsynced = h.on.node.Offset(), h.time, true
	}
}

// Log implements move.Host.
func (h *slotHost) Log(l slots.Ledger, after int64) {
	before := h.ledger
	if h.store(l, after); h.ghost {
		h.set.say("the ghost of %s logs %s", h.on.name, l)
		return
	}
	h.set.say("%s logs %s", h.on.name, l)
	h.checkRecord(before)
	h.set.reach(l.Last.Step.String())
}

// Keys implements move.Host.
func (h *slotHost) Keys(in slots.Set) (n int64) {
	for key, values := range h.keys {
		if values != nil && in.Has(slotOf(key)) {
			n++
		}
	}
	return n
}

// Later implements move.Host.
func (h *slotHost) Later(d time.Duration, f func()) { h.set.after(d, func() { h.run(f) }) }

// Changed implements move.Host.
func (h *slotHost) Changed() {
	if h.view = h.machine.View(); !h.ghost {
		h.checkView()
	}
}

func (h *slotHost) obey(o instance.SlotOrder) {
	h.run(func() {
		if h.mayWrite() {
			_ = h.machine.Obey(o) // the next status shows a refusal
		}
	})
}

func (h *slotHost) promoted(r instance.PromoteRequest) {
	if h == nil {
		return
	}
	if h.catchUp(); h.epoch != r.Epoch {
		h.epoch, h.ledgerOffset, h.ledgerTime = r.Epoch, unlogged, h.time
		if r.Epoch == h.shard.clients.epoch {
			h.noteLosses(slots.Position(r.SlotFloor))
			h.shard.line = slices.Clone(h.on.writes)
			h.set.after(0, h.shard.repeatTake)
		}
	}
	h.machine.Promoted(r.Epoch, slots.Position(r.SlotFloor))
}

func (h *slotHost) depose() {
	switch {
	case h == nil || !h.view.Primary:
	case h.set.chance(30):
		h.machine.Demoted()
	default:
		h.ghost, h.shard.ghost = true, h
		h.on.newSlotHost()
	}
}

func (h *slotHost) describe(st *instance.Status) {
	if h == nil {
		return
	}
	if !h.ghost {
		h.catchUp()
	}
	st.Shard = new(h.machine.State())
	st.Shard.LedgerOffset, st.Shard.LedgerTime = h.ledgerOffset, h.ledgerTime
}
