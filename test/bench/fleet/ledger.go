package main

import (
	"errors"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

// shardHost runs the server's real move machine in a stand-in, which has no keys to move. The group's mutex guards it.
type shardHost struct {
	*standIn
	link *instance.Endpoint // to the target; nil: none
}

func (h *shardHost) Log(l slots.Ledger, _ int64) {
	h.ledger = l
	h.offset += int64(len(l.String()))
	h.ledgerOffset = h.offset
}

func (h *shardHost) Keys(slots.Set) int64 { return 0 }
func (h *shardHost) Disconnect()          { h.link = nil }
func (h *shardHost) Changed()             {} // whoever has called the machine tells the group

func (h *shardHost) Connect(to instance.Endpoint, plan move.Plan) {
	h.link = &to
	h.Ask(move.Message{Plan: plan, Kind: move.Begin}, h.machine.CaughtUp)
}

func (h *shardHost) Ask(m move.Message, agreed func()) {
	link := h.link
	go func() { // holds one group's mutex at a time
		err, target := errors.New("the target is not the primary"), h.group.neighbor(link.Host)
		target.change(func() {
			if p := target.primary(); p != nil && p.ip == link.Host {
				err = p.machine.Answer(m)
			}
		})
		h.group.change(func() {
			switch {
			case h.link != link:
			case err != nil:
				h.machine.Fail(err)
			default:
				agreed()
			}
		})
	}()
}

func (h *shardHost) Later(d time.Duration, f func()) { time.AfterFunc(d, func() { h.group.change(f) }) }

func (s *standIn) shardState() *instance.ShardState {
	var st instance.ShardState
	if s.role == instance.RolePrimary {
		st = s.machine.State()
	}
	st.Ledger, st.LedgerOffset, st.MapVersion = s.ledger.String(), s.ledgerOffset, s.mapVersion
	return &st
}
