package link

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Feeds returns the attached replicas, oldest first. The caller must not change the
// slice.
func (n *Node) Feeds() []*Feed { return n.feeds }

// FeedReplicas sends the replicas what this turn of the loop has appended to the stream.
// It runs before the replies to the writes leave.
func (n *Node) FeedReplicas() {
	if n.log == nil {
		return
	}
	fresh := max(0, n.log.End()-n.fed) // a history that was begun anew may end earlier
	n.fed = n.log.End()
	if len(n.feeds) == 0 {
		return
	}
	n.noteSent()
	n.feed(fresh, false) // first, because replies wait for these replicas, and each write to a socket takes microseconds
	n.feed(fresh, true)
}

// feed is FeedReplicas for those that read in batches, or for the others.
func (n *Node) feed(fresh int64, batching bool) {
	for i := len(n.feeds) - 1; i >= 0; i-- {
		f := n.feeds[i]
		if f.promptness.batches != batching || f.cursor == nil || f.cursor.Pending() == 0 {
			continue
		}
		if f.overLimit() {
			f.dropTooSlow(f.pending())
			continue
		}
		f.fresh += fresh
		f.kick()
		i = min(i, len(n.feeds)) // writing may have closed it
	}
}

// Unfed is how many bytes have been appended to the stream since FeedReplicas.
func (n *Node) Unfed() int64 {
	if n.log == nil {
		return 0
	}
	return n.log.End() - n.fed
}

// LimitSnapshot drops the replicas for which too much of a snapshot waits in memory. coming is how
// many bytes it has not handed over yet.
func (n *Node) LimitSnapshot(coming int64) {
	for i := len(n.feeds) - 1; i >= 0; i-- {
		if f := n.feeds[i]; f.sockets != nil && n.overHardLimit(f.pendingBody(coming)) {
			f.dropTooSlow(f.bodyLen + coming)
			i = min(i, len(n.feeds))
		}
	}
}

func (n *Node) overHardLimit(waiting int64) bool {
	c := n.Host.Config()
	hard := c.OutputLimits[config.ClassReplica].Hard
	return hard > 0 && waiting > max(hard, c.ReplBacklogSize)
}

func (f *Feed) dropTooSlow(waiting int64) {
	f.node.Stats.TooSlow++
	f.measureEarly()
	f.decideNextLink(false) // with a shortcut after each drop, it would take full resyncs in a loop
	f.drop(fmt.Sprintf("%d bytes wait for it, more than client-output-buffer-limit replica allows", waiting))
}

// DropReplicas closes every replica's connection. The replicas come back with PSYNC and
// learn the new state.
func (n *Node) DropReplicas(why string) {
	for _, f := range append([]*Feed(nil), n.feeds...) {
		f.drop(why)
	}
}

// tickFeeds does the work that replicas need once a second.
func (n *Node) tickFeeds() {
	now := n.Clock.Now()
	timeout := time.Duration(n.Host.Config().ReplTimeout) * time.Second
	for i := len(n.feeds) - 1; i >= 0; i-- {
		f := n.feeds[i]
		if at := f.conn.HeardAt(); (f.progress.Gated || !f.progress.HasAcked) && at > f.progress.HeardAt {
			f.progress.HeardAt = at // the replica sends newlines while it loads
		}
		switch {
		case n.superseded(f, now):
			f.drop("the instance has come back on another connection")
		case f.progress.TimedOut(now, timeout):
			f.drop(fmt.Sprintf("nothing was heard from it for repl-timeout, %v", timeout))
		case f.progress.Phase == replication.SendingSnapshot && f.framed && f.blocked && now-f.movedAt > timeout:
			f.drop(fmt.Sprintf("it took nothing of the snapshot for repl-timeout, %v", timeout))
		case !f.Online() && !f.framed:
			// The replica has a timeout, too: the newline shows it that this server is
			// still at work.
			f.head = append(f.head, '\n')
			f.kick()
		}
		i = min(i, len(n.feeds))
	}
	if n.log != nil {
		n.log.Shrink()
	}
	n.measureLinks(now)
	n.watchCatchUps(now)
	n.renegotiate()
	n.PlanSnapshot()
	n.ping(now)
	n.expire(now)
}

// supersededAfter is how long after the return of an instance its old connection counts as dead, if nothing
// has come on it since. A replica that lives is heard once a second.
const supersededAfter = 3 * time.Second

// superseded reports whether an instance has come back on another connection, and this one is dead. When a
// network or a node fails, nobody tells this server of the end of a connection.
func (n *Node) superseded(f *Feed, now time.Duration) bool {
	newer := n.newer(f)
	return newer != nil && now-newer.attachedAt >= supersededAfter && f.progress.HeardAt < newer.attachedAt
}

// newer returns a later feed of the same instance; nil: there is none.
func (n *Node) newer(f *Feed) *Feed {
	id := f.InstanceID()
	for i := len(n.feeds) - 1; i >= 0 && id != "" && n.feeds[i] != f; i-- {
		if n.feeds[i].InstanceID() == id {
			return n.feeds[i]
		}
	}
	return nil
}

// count returns for how many replicas has is true. An instance with two connections counts once, by the newer one.
func (n *Node) count(has func(*Feed) bool) (replicas int64) {
	for _, f := range n.feeds {
		if !f.archiver && has(f) && n.newer(f) == nil {
			replicas++
		}
	}
	return replicas
}

// ping appends the heartbeat to the stream of a primary with replicas. A replica never
// appends one: it passes on its primary's stream byte by byte.
func (n *Node) ping(now time.Duration) {
	c := n.Host.Config()
	if len(n.feeds) == 0 || !n.Records() || now-n.pingedAt < time.Duration(c.ReplPingReplicaPeriod)*time.Second {
		return
	}
	if n.FailingOver || c.Managed {
		return // the offset must stand still for a handover; in a cluster, beat does this
	}
	n.pingedAt = now
	n.AppendControl(n.heartbeat())
}

// expire frees a primary's log when no replica has needed it for repl-backlog-ttl. A
// replica keeps its log, because it needs it when it is promoted.
func (n *Node) expire(now time.Duration) {
	c := n.Host.Config()
	ttl := config.Seconds(c.ReplBacklogTTL)
	if !n.Records() || ttl == 0 || len(n.feeds) > 0 || c.Managed || now-n.quietSince <= ttl || n.snapshot != nil || n.disk != nil {
		return
	}
	n.Forget()
	n.Logger.Noticef("Replication backlog freed after %d seconds without connected replicas.", c.ReplBacklogTTL)
}

// Copying reports whether a replica is getting a full copy, or has yet to say that it has loaded one.
func (n *Node) Copying() bool {
	return slices.ContainsFunc(n.feeds, func(f *Feed) bool { return !f.progress.HasAcked && !f.progress.NeverAcks })
}

// ReadingBack reports whether a replica gets from the disk what it has missed.
func (n *Node) ReadingBack() bool {
	return slices.ContainsFunc(n.feeds, func(f *Feed) bool { return f.past != nil })
}

// Good counts the replicas that are online and near enough for min-replicas-to-write.
func (n *Node) Good() int {
	maxLag := time.Duration(n.Host.Config().MinReplicasMaxLag) * time.Second
	return int(n.count(func(f *Feed) bool { return !f.progress.NeverAcks && f.progress.Good(n.Clock.Now(), maxLag) }))
}

// Holders counts the replicas that have acknowledged the stream up to offset.
func (n *Node) Holders(offset int64) int64 {
	return n.count(func(f *Feed) bool { return f.progress.Holds(offset) })
}

// Lacking returns an online instance of the cluster that has not acknowledged the stream up to offset; nil:
// there is none. An instance with two connections is judged by the newer one.
func (n *Node) Lacking(offset int64) *Feed {
	for _, f := range n.feeds {
		if f.InstanceID() != "" && f.Online() && !f.progress.Holds(offset) && n.newer(f) == nil {
			return f
		}
	}
	return nil
}

// Behind reports whether a replica has not yet acknowledged everything, for an orderly
// stop. It relies on the periodic acknowledgements, because asking for one would move the
// offset.
func (n *Node) Behind() bool {
	if n.Follows() {
		return false
	}
	for _, f := range n.feeds {
		if f.Online() && !f.archiver && !f.progress.NeverAcks && !f.progress.Holds(n.Offset()) {
			return true
		}
	}
	return false
}
