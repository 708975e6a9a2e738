package sim

import (
	"errors"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

var (
	errNoAnswer    = errors.New("the target does not answer")
	errMayNotWrite = errors.New("a primary may not write")
	errNoMemory    = errors.New("the target is out of memory")
)

// moveLink is the connection from a source to its target. What was sent arrives in order, even after its sender has ended.
type moveLink struct {
	move.Plan
	from, to *slotHost
	underWay []func()
	broken   bool // nothing arrives any more
}

// Connect implements move.Host.
func (h *slotHost) Connect(to instance.Endpoint, plan move.Plan) {
	h.link = &moveLink{Plan: plan, from: h, broken: true}
	if target := h.set.named(to.Name); target != nil {
		h.link.to, h.link.broken = target.server(to.Host).slots, false
	}
	h.Ask(move.Message{Plan: plan, Kind: move.Begin}, func() {})
	for key, values := range h.keys {
		for part := range slices.Chunk(slices.Clone(values), 8) {
			h.link.forward(key, part)
		}
	}
	h.Ask(move.Message{Plan: plan, Kind: move.Data}, h.machine.CaughtUp)
}

// Disconnect implements move.Host.
func (h *slotHost) Disconnect() { h.link = nil }

// Ask implements move.Host.
func (h *slotHost) Ask(m move.Message, agreed func()) {
	l, answered := h.link, false
	m.Time = h.time
	h.Later(2*time.Second, func() {
		if !answered && h.link == l {
			h.machine.Fail(errNoAnswer)
		}
	})
	answer := func() {
		l.reply(func() {
			answered = true
			agreed()
		})
	}
	l.send(m, func() {
		if m.Kind == move.Take && !l.to.ghost {
			h.set.entries[l.to.newest].released = answer
		} else {
			answer()
		}
	})
	if m.Kind == move.Take {
		l.to.shard.lastTake = m
	}
	h.set.reach([]string{move.Begin: "Begin", move.Data: "Copy", move.Mark: "Mark", move.Take: "Take"}[m.Kind])
}

// forward sends a part of a key, if that is moving.
func (l *moveLink) forward(key int, values []int) {
	if l != nil && l.Slots.Has(slotOf(key)) {
		l.send(move.Message{Plan: l.Plan, Kind: move.Data}, func() { l.to.write(entry{key: key, appends: values}, 0) })
	}
}

func (l *moveLink) works() bool {
	l.broken = l.broken || !l.from.set.reachable(l.from.shard.name(), l.to.shard.name())
	return !l.broken
}

// send calls agreed at the target if that agrees. Otherwise the link ends.
func (l *moveLink) send(m move.Message, agreed func()) {
	if !l.works() {
		return
	}
	l.underWay = append(l.underWay, func() {
		err := errMayNotWrite
		if l.to.mayWrite() {
			err = l.to.machine.Answer(m)
		}
		if err != nil {
			l.reply(func() { l.from.machine.Fail(err) })
			l.broken = true
			return
		}
		agreed()
	})
	l.to.Later(l.from.set.delay(), func() {
		next := l.underWay[0]
		if l.underWay = l.underWay[1:]; l.works() {
			next()
		}
	})
}

func (l *moveLink) reply(f func()) {
	if !l.works() {
		return
	}
	l.from.Later(l.from.set.delay(), func() {
		switch {
		case l.from.link != l:
		case l.from.mayWrite():
			f()
		default:
			l.from.machine.Fail(errMayNotWrite)
		}
	})
}

// repeatTake brings a new primary the offer that was meant for its predecessor.
func (sh *shard) repeatTake() {
	h := sh.routedTo().slots
	h.run(func() {
		if sh.lastTake.Kind == move.Take && h.mayWrite() {
			_ = h.machine.Answer(sh.lastTake) // the invariants judge what comes of it
		}
	})
}
