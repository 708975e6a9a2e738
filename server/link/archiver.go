package link

import (
	"encoding/json"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive/upstream"
	"github.com/lockstep-db/lockstep/server/replication"
)

// maxRenames is how many failovers an archiver may miss and still continue.
const maxRenames = 32

// IntroduceArchiver marks the follower as one that holds no data, and returns the
// status line that describes the stream to it.
func (f *Feed) IntroduceArchiver(epoch uint64, primary bool) (reply string) {
	n := f.node
	f.archiver, n.time.needed = true, true
	info, _ := json.Marshal(upstream.Info{ // only strings and numbers
		ID: n.history.ID, Offset: n.Offset(), Ancestors: n.ancestors(), Epoch: epoch, Primary: primary, Time: n.StreamTime(),
	})
	return "OK " + string(info)
}

// Replicas is Feeds without the archivers.
func (n *Node) Replicas() []*Feed {
	return slices.DeleteFunc(slices.Clone(n.feeds), func(f *Feed) bool { return f.archiver })
}

// succeed continues history h under a new ID. It remembers h, since PSYNC knows only one earlier ID.
func (n *Node) succeed(h replication.History, id string, offset int64) {
	n.earlier = append(n.earlier[max(0, len(n.earlier)+1-maxRenames):], h)
	n.history = h.Promoted(id, offset)
}

// ancestors returns the stream's earlier IDs, oldest first.
func (n *Node) ancestors() (chain []upstream.Ancestor) {
	id := n.history.ID
	for _, h := range slices.Backward(append(slices.Clip(n.earlier), n.history)) {
		if h.ID != id || h.Second == replication.NoHistory {
			break
		}
		id, chain = h.Second, append(chain, upstream.Ancestor{ID: h.Second, Through: h.SecondNext - 1})
	}
	slices.Reverse(chain)
	return chain
}
