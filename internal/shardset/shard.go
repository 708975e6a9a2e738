package shardset

import (
	"cmp"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// shard joins what is stored of a shard, in the Decision's State, with what is observed.
type shard struct {
	*Shard
	Cluster
	wanted bool
	absent bool // its cluster does not exist
	// silence says why the ledger is not known, as the rest of a sentence. report and ledger are zero then.
	silence string
	report  instance.ShardState
	ledger  slots.Ledger
	// foreignKeys is how many keys it has that the set has not given it. It counts as silent then.
	foreignKeys int64
}

func newShard(stored *Shard, c Cluster) *shard {
	h := &shard{Shard: stored, Cluster: c}
	st := c.Primary
	leads := st != nil && st.Role == instance.RolePrimary && st.RoleEpoch == c.Epoch && st.Epoch == c.Epoch
	if !leads || st.Offset == nil || st.Shard == nil {
		h.silence = "has no reachable primary"
		return h
	}
	switch ledger, err := slots.ParseLedger(st.Shard.Ledger); {
	case err != nil:
		h.silence = "is not understood: " + err.Error()
	case h.predatesState(st.Shard, ledger):
		h.silence = "has not reported its current slots yet"
	default:
		h.report, h.ledger = *st.Shard, ledger
	}
	return h
}

func (h *shard) heard() bool { return h.silence == "" }

// predatesState reports whether a status is older than what is stored, as that of a former leader can be. A primary
// that has reached its floor stays there. To believe otherwise would give away slots that it is about to take.
func (h *shard) predatesState(report *instance.ShardState, ledger slots.Ledger) bool {
	if report.BelowFloor {
		return h.Position != 0 && h.Cluster.UID == h.Shard.UID && h.Epoch <= h.SettledEpoch
	}
	return ledger.Position() < h.reliedOn()
}

// accept stores that a shard's pinned ledger agrees with the map.
func (h *shard) accept() {
	h.Position, h.Assigning, h.Shard.UID, h.SettledEpoch = h.ledger.Position(), 0, h.Cluster.UID, h.Epoch
}

// reliedOn is the latest position that is known to have been pinned.
func (h *shard) reliedOn() slots.Position {
	if h.Floor == instance.FloorUnassigned {
		return h.Position
	}
	return max(h.Position, h.Floor)
}

// joins reports whether a shard has never had a ledger.
func (h *shard) joins() bool { return h.Position == 0 && h.ledger.Position() == 0 }

// astray reports whether a shard needs a repair: neither the map nor the open move explains its ledger.
func (h *shard) astray(m *Move) bool {
	last := h.ledger.Last
	switch {
	case !h.heard():
		return h.Assigning != 0
	case h.Assigning != 0 || h.report.BelowFloor || h.Position == 0:
		return true
	case m != nil && last.Move == m.ID:
		// A restored etcd can give an ID out again whose first order is still under way.
		return !last.Slots.Equal(m.Slots) || (h.Name != m.From || last.Peer != m.To) && (h.Name != m.To || last.Peer != m.From)
	}
	return h.ledger.Position() != h.Position || h.Floor != h.Position || !h.ledger.Held().Equal(h.Slots)
}

// at reports whether a shard's last record is this step of a move.
func (h *shard) at(move int64, step slots.Step) bool {
	return h.ledger.Position() == slots.At(move, step)
}

// handsOver reports whether a shard holds slots that its peer may have taken.
func (h *shard) handsOver() bool {
	return len(h.ledger.Relinquished()) > 0
}

// tookUnseenFrom reports whether a shard has taken slots in a move that the source's status does not show yet. That status is then
// outdated: the source has handed the slots over, and an assignment without them would delete their keys.
func (h *shard) tookUnseenFrom(source *shard) bool {
	last := h.ledger.Last
	return last.Step == slots.Took && last.Peer == source.Name && last.Move > source.ledger.Last.Move
}

// pin reports whether every later primary of a shard will have its ledger or serve nothing, and sees to that if not.
// A shard below its floor gets one that nobody reaches: an old volume could come back after its slots were given away.
func (s *situation) pin(h *shard) bool {
	floor := h.ledger.Position()
	if h.report.BelowFloor {
		floor = instance.FloorUnassigned
	}
	if h.Floor != floor && (h.report.BelowFloor || h.synced()) {
		s.Pins = append(s.Pins, Pin{Shard: h.Name, Epoch: h.Epoch, Was: h.Floor, Floor: floor})
	}
	return h.Floor == floor
}

// synced reports whether the primary and its linked replicas keep the ledger. With an earlier pin, the loss of the
// primary would leave nobody to elect.
func (h *shard) synced() bool {
	st, offset := h.Primary, h.report.LedgerOffset
	if st.Log != nil && st.Log.SyncedOffset < offset || st.Sync != nil && st.Sync.Replicas > 0 && st.Sync.HeldOffset < offset {
		return false
	}
	linked, keeping := h.replicas()
	return keeping == linked
}

// everywhere reports whether all instances keep the ledger. What cannot be taken back waits for that as well as for a
// pin, since a restored etcd has forgotten the pin, and elects any instance.
func (h *shard) everywhere() bool {
	_, keeping := h.replicas()
	return keeping >= h.Replicas
}

// replicas counts the instances that are linked to the primary, and those of them that keep the ledger.
func (h *shard) replicas() (linked, keeping int) {
	for _, r := range h.Primary.Replicas {
		if r.InstanceID == "" || r.State != instance.FeedOnline {
			continue
		}
		linked++
		if kept := cmp.Or(r.SyncedOffset, r.AckedOffset); kept != nil && *kept >= h.report.LedgerOffset {
			keeping++
		}
	}
	return linked, keeping
}

// lacking names what has yet to get the ledger before another shard may delete keys because of it; empty when nothing.
func (h *shard) lacking() string {
	switch {
	case !h.everywhere():
		return "every instance"
	case !h.archived():
		return "the backup"
	}
	return ""
}

// archived reports whether a shard's archive, if it has one, has the ledger.
func (h *shard) archived() bool {
	return h.ArchivedUntil == nil || h.heard() && h.ArchivedUntil.UnixMilli() > h.report.LedgerTime
}

// unready says why a shard cannot begin a move, as the rest of a sentence; empty when it can.
func (h *shard) unready() string {
	switch {
	case !h.heard():
		return h.silence
	case !h.Settled && !h.Full || h.Endpoint == nil:
		return "is not healthy"
	case h.Outdated && h.Position != 0:
		return "has not been updated to spec.template yet"
	case h.report.StrayKeys > 0:
		return "is still deleting the keys of the last move"
	}
	return h.Unready
}

// unfitAsTarget is unready for a shard that is to take slots.
func (h *shard) unfitAsTarget() string {
	if h.report.RetainedKeys > 0 {
		return "has outdated keys of other slots"
	}
	return cmp.Or(h.unready(), h.Unreachable)
}
