package link

import (
	"encoding/json"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive/upstream"
)

// IntroduceArchiver marks the follower as one that holds no data, and returns the
// status line that describes the stream to it. memory is how many bytes the data takes, by which a restore is sized.
func (f *Feed) IntroduceArchiver(epoch uint64, primary bool, memory int64) (reply string) {
	n := f.node
	f.archiver, n.time.needed = true, true
	info, _ := json.Marshal(upstream.Info{ // only strings and numbers
		ID: n.history.ID, Offset: n.Offset(), Ancestors: n.ancestors(), Epoch: epoch, Primary: primary, Time: n.StreamTime(),
		MemoryBytes: memory,
	})
	return "OK " + string(info)
}

// FeedsReplicas reports whether any follower is more than an archiver.
func (n *Node) FeedsReplicas() bool {
	return slices.ContainsFunc(n.feeds, func(f *Feed) bool { return !f.archiver })
}

// Replicas is Feeds without the archivers.
func (n *Node) Replicas() []*Feed {
	return slices.DeleteFunc(slices.Clone(n.feeds), func(f *Feed) bool { return f.archiver })
}
