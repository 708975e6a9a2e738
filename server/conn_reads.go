package server

import (
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// In quorum mode a read waits for the writes that it shows. Once the replicas count as silent, that wait has no end in sight. A
// read has had no effect, so the server can take its reply back and answer with an error, which keeps the connection usable.

// heldReads counts the replies to reads in a client's output that are not released, before and behind the mark of commit.Action.
type heldReads struct{ marked, later replyCount }

type replyCount struct{ replies, bytes int }

func (h *heldReads) add(bytes int) {
	if bytes > 0 { // CLIENT REPLY may have silenced the read, or the read blocks
		h.later = replyCount{h.later.replies + 1, h.later.bytes + bytes}
	}
}

func (h *heldReads) advance() { *h = heldReads{marked: h.later} }

// refuseUnconfirmable is called for a command that has written nothing, and has seen newer writes than seen. If silent replicas
// lack those writes, an error takes the place of the reply, which begins at before.
func (c *conn) refuseUnconfirmable(inv *invocation, before int, seen commit.Ticket) {
	s := c.server
	isComplete := inv.Waiting == nil && !c.replyIsLate() && !c.has(flagCloseNow)
	if !s.core.Unconfirmable(c.session.Seen) || !isComplete || s.executing.published {
		return
	}
	s.buffers.Cut(&c.out, before)
	c.session.Seen, inv.Counted = seen, false
	inv.Fail(admit.ErrUnconfirmed)
}

// withdrawHeldReads is called when the replicas begin to count as silent. If c waits for nothing but replies to reads, it gets errors.
func (c *conn) withdrawHeldReads() {
	s, h := c.server, c.heldReads
	onlyReads := c.out.Held() > 0 && c.out.Held() == h.marked.bytes+h.later.bytes && !c.replyIsLate()
	if !onlyReads || !c.session.AwaitsQuorum() || !s.core.Unconfirmable(c.session.Seen) {
		return
	}
	s.buffers.Withdraw(&c.out)
	for range h.marked.replies + h.later.replies {
		s.replyOutcome(c, admit.ErrUnconfirmed)
	}
	c.heldReads = heldReads{}
	s.core.Withdraw(c.asSession())
}
