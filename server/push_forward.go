package server

import (
	"bytes"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// A shard forwards each PUBLISH to the other shards, which know nothing of the sender's writes. So in quorum mode the message
// waits here until those writes are safe.

// mostHeldForwards is how many bytes of messages may wait. Further ones are dropped, as for a shard that cannot be reached.
const mostHeldForwards = 8 << 20

// heldForwards are the messages that wait to be forwarded, in the order of their publication.
type heldForwards struct {
	messages []heldForward
	settled  int // so many at the front have their ticket
	bytes    int
}

type heldForward struct {
	channel, payload []byte
	ticket           commit.Ticket
}

func (m heldForward) size() int {
	const overhead = 64
	return len(m.channel) + len(m.payload) + overhead
}

// forward passes a client's PUBLISH on to the other shards, now or later. It reports whether this server is to deliver it too.
func (h *heldForwards) forward(s *Server, call *command.Call) (deliver bool) {
	h.release(s) // the sender's earlier messages go first
	sender := &s.executing.client.session
	isSafe := s.effects.depth == 0 && s.core.Settled(max(sender.Wrote, sender.Seen))
	if !s.core.Quorum() || isSafe {
		return s.shard.Forward(call.Args[1], call.Args[2])
	}
	m := heldForward{channel: bytes.Clone(call.Args[1]), payload: bytes.Clone(call.Args[2])}
	if h.bytes < mostHeldForwards {
		h.messages, h.bytes = append(h.messages, m), h.bytes+m.size()
	}
	return true
}

// settle gives the new messages the ticket that they wait for.
func (h *heldForwards) settle(t commit.Ticket) {
	for ; h.settled < len(h.messages); h.settled++ {
		h.messages[h.settled].ticket = t
	}
}

// release forwards the messages whose writes are safe.
func (h *heldForwards) release(s *Server) {
	if h.settled == 0 {
		return
	}
	waiting := slices.DeleteFunc(h.messages[:h.settled], func(m heldForward) bool {
		if s.core.Check(m.ticket, commit.Need{Quorum: true, Log: true}) != commit.Safe {
			return false
		}
		h.bytes -= m.size()
		if s.shard != nil {
			s.shard.Forward(m.channel, m.payload)
		}
		return true
	})
	h.messages, h.settled = slices.Delete(h.messages, len(waiting), h.settled), len(waiting)
}
