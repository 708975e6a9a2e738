package link

import (
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/batching"
)

// A reply waits only for the quickest replicas. The others need not wake up for each write, nor wake the primary with each
// acknowledgement. So a replica that keeps coming too late is told to read in batches, each of which it still acknowledges at once.
// If such a replica comes first nevertheless, a prompt one has stalled or is further away, and all compete anew.
//
// None of this affects safety: every replica gets each write at once, and every acknowledgement counts.

const (
	// lateAcks is after how many needless acknowledgements in a row a replica is told to batch.
	lateAcks = 4
	// earlyAcks is after how many needed ones in a row it is prompt again. A stalled replica so costs each write batching.Pause
	// for 40 ms. With fewer, the scheduling of a busy machine would end the batches all the time.
	earlyAcks = 8
	// contest is for how long all replicas are prompt at least. It bounds the requests in the stream if replicas are equally quick.
	contest = 250 * time.Millisecond
)

// promptness is a primary's record of one replica's acknowledgements.
type promptness struct {
	batches     bool // the replica was told to
	streak      int  // acknowledgements in a row that speak against that
	streakBegan time.Duration
}

// judgeAck follows an acknowledgement of new writes. wasNeeded says that they still lacked the quorum.
func (f *Feed) judgeAck(wasNeeded bool) {
	n, p, now := f.node, &f.promptness, f.node.Clock.Now()
	offsetMayMove := n.leads && !n.HandingOver && n.Lease() > 0
	if wasNeeded != p.batches || !n.quorum.terms.prompt() || n.countsSyncs() || !offsetMayMove {
		p.streak = 0
		return
	}
	if p.streak++; p.streak == 1 {
		p.streakBegan = now
	}
	switch {
	case p.batches && p.streak == earlyAcks:
		n.askForPromptAcks(true)
	case !p.batches && p.streak == lateAcks:
		p.streak = 0
		writesAreFrequent := now-p.streakBegan < (lateAcks-1)*batching.Pause/2 // otherwise no batch would form
		if writesAreFrequent && now-n.promptSince >= contest && n.promptReplicas() > n.quorum.terms.Replicas {
			p.batches = true
			n.AppendControl(replication.GetAckInBatches(f.hello.InstanceID))
		}
	}
}

func (n *Node) promptReplicas() int {
	return int(n.count(func(f *Feed) bool { return f.hello != nil && f.Online() && !f.promptness.batches }))
}

// beginContest notes that all replicas are asked to be prompt.
func (n *Node) beginContest() {
	n.promptSince = n.Clock.Now()
	for _, f := range n.feeds {
		f.promptness = promptness{}
	}
}
