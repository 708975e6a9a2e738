package link

import (
	"slices"

	"github.com/lockstep-db/lockstep/internal/lineage"
	"github.com/lockstep-db/lockstep/server/replication"
)

// maxRenames is how many failovers an archiver may miss and still continue.
const maxRenames = 32

// ancestry is the past of the stream, of which PSYNC knows only one earlier ID.
type ancestry struct {
	earlier  []replication.History // that the stream has had in this process, oldest first
	reloaded string                // the ID under which this process began to lead with data from its disk
	// told is the operator's record of one history. It outlasts restarts and full resyncs.
	told lineage.History
}

// Guard decides whether a server outside the cluster may replace this server's data.
type Guard interface {
	// Admit is asked when a full resync is offered. An error ends the attempt.
	Admit(id string, offset int64) error
	// Holds reports whether to put the next attempt off.
	Holds() bool
}

// guarded reports whether the Guard has a say. Within a cluster the operator has decided.
func (u *Uplink) guarded() bool { return u.node.Guard != nil && u.to.Hello == nil }

// AsCopy describes the data that a full resync would replace. empty says that it has no keys and no functions.
func (n *Node) AsCopy(empty bool) lineage.Copy {
	return lineage.Copy{
		History: lineage.History{ID: n.history.ID, Offset: n.Offset(), Ancestors: n.ancestors()},
		Empty:   empty || n.incomplete, Quiet: n.time.idle,
	}
}

// TellAncestors takes the operator's record of a history, in the text form of package lineage.
func (n *Node) TellAncestors(id, text string) {
	ancestors, err := lineage.ParseAncestors(text)
	if err != nil {
		n.Logger.Warningf("Ignoring the operator's record of history %s: %v", id, err)
	}
	n.past.told = lineage.History{ID: id, Ancestors: ancestors}
}

// ToldAncestors is the operator's record of the present history; nil when there is none.
func (n *Node) ToldAncestors() []lineage.Ancestor {
	if n.past.told.ID != n.history.ID {
		return nil
	}
	return n.past.told.Ancestors
}

// succeed continues history h under a new ID.
func (n *Node) succeed(h replication.History, id string, offset int64) {
	p := &n.past
	p.earlier = append(p.earlier[max(0, len(p.earlier)+1-maxRenames):], h)
	n.history = h.Promoted(id, offset)
}

// fork continues history h with this server's own writes.
func (n *Node) fork(h replication.History, offset int64, reloaded bool) {
	n.succeed(h, n.NewID(), offset)
	if reloaded {
		n.past.reloaded = n.history.ID
	}
}

// ancestors returns the stream's earlier IDs, oldest first.
func (n *Node) ancestors() (chain []lineage.Ancestor) {
	if told := n.ToldAncestors(); told != nil {
		return told
	}
	id := n.history.ID
	for _, h := range slices.Backward(append(slices.Clip(n.past.earlier), n.history)) {
		if h.ID != id || h.Second == replication.NoHistory {
			break
		}
		id, chain = h.Second, append(chain, lineage.Ancestor{ID: h.Second, Through: h.SecondNext - 1, Reloaded: h.ID == n.past.reloaded})
	}
	slices.Reverse(chain)
	return chain
}

// WouldDiscard reports whether the full resync under way replaces writes that the new data is not known to have, and
// that are not in tail, which may be nil. It judges only those within a cluster: for others the Guard has decided.
func (n *Node) WouldDiscard(tail *Tail) bool {
	u := n.uplink
	if u == nil || u.to.Hello == nil || n.past.told.ID == "" {
		return false
	}
	if n.divergence != nil {
		return true // the data may have differed before the command that has failed, and may be the right one
	}
	offered := lineage.History{ID: u.copy.id, Offset: u.copy.offset}
	if n.past.told.ID == offered.ID && len(n.past.told.Ancestors) > 0 {
		offered.Ancestors = n.past.told.Ancestors
	} else if peer := u.copy.peer; peer != nil {
		offered.Ancestors = []lineage.Ancestor{{ID: peer.History.Second, Through: peer.History.SecondNext - 1}}
	}
	verdict := lineage.Judge(n.AsCopy(false), offered)
	if verdict.Relation == lineage.NothingToLose || verdict.Relation == lineage.Continues {
		return false
	}
	saved := tail != nil && (tail.Bytes != nil || tail.OnDisk) && tail.From <= verdict.Shared+1
	return !saved
}
