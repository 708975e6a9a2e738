package link

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Snapshot describes one that the host is making.
type Snapshot struct {
	Offset int64 // of the stream at its moment
	ToFile bool  // replicas get the file when it is complete; otherwise a Sink sends it to them
	// HasFieldTimes: fields of hashes have expiry times, which not every replica can read
	// in Dialect.
	HasFieldTimes bool
	Dialect       rdb.Dialect
	// Burst returns the most bytes that it has had to hand over at once so far.
	Burst func() int64

	withdrawn bool // no more replicas may join
}

// withdrawSnapshot keeps further replicas from the snapshot under way, because the data may have
// changed since its moment in ways that the stream does not have.
func (n *Node) withdrawSnapshot() {
	if n.snapshot != nil {
		n.snapshot.withdrawn = true
	}
}

// Sink takes a snapshot while it is being made. See package snapshot.
type Sink interface {
	ReturnTo(back func(p []byte))
	Take(p []byte)
	Full(resume func()) bool
	Finish(done func(error))
	Abandon()
}

// awaitSnapshot makes a replica that needs a full copy wait for a snapshot. It gets its
// answer when the snapshot begins, because only then its offset is known.
func (f *Feed) awaitSnapshot() {
	n := f.node
	n.Stats.Full++
	n.Begin()
	f.since = n.Clock.Now()
	f.progress.AwaitSnapshot()
	f.attach()
	if f.noData {
		f.sendEmpty()
		return
	}
	// A snapshot that is being written to disk will do, if the log still has the stream
	// since its moment.
	if sn := n.snapshot; sn != nil && sn.ToFile && !sn.withdrawn && f.takes(sn.Dialect, sn.HasFieldTimes) && n.log.Has(sn.Offset+1) {
		f.join(sn)
		return
	}
	n.PlanSnapshot()
}

// join connects a replica with a snapshot and with the stream from exactly its moment on,
// and gives the answer to PSYNC that was deferred until then. It returns false when the
// replica is gone.
func (f *Feed) join(sn *Snapshot) bool {
	n := f.node
	cursor, err := n.log.Cursor(sn.Offset + 1)
	if err != nil {
		f.drop(err.Error()) // cannot happen: the snapshot began at the log's end, or Has was asked
		return false
	}
	f.cursor, f.snapshot = cursor, sn
	if f.archiver { // it gets the stream on another connection, so a slow upload pins none of it
		cursor.Close()
		f.cursor = nil
	}
	f.progress.SendSnapshot(!sn.ToFile)
	if !f.legacy {
		f.head = replication.AppendFullResync(f.head, n.history, sn.Offset)
	}
	f.kick()
	return !f.conn.IsClosed()
}

// waiting returns the replicas that wait for a snapshot and can share one in a dialect.
func (n *Node) waiting(dialect rdb.Dialect) (feeds []*Feed, waiters []replication.Waiter) {
	timed := n.Host.HasFieldTimes()
	for _, f := range n.feeds {
		if f.progress.Phase == replication.WaitingSnapshot && f.takes(dialect, timed) {
			feeds = append(feeds, f)
			waiters = append(waiters, replication.Waiter{TakesMark: f.eof, Since: f.since})
		}
	}
	return feeds, waiters
}

// PlanSnapshot begins a snapshot for the replicas that wait for one, when it is time.
func (n *Node) PlanSnapshot() {
	dialect := n.nextDialect()
	feeds, waiters := n.waiting(dialect)
	if len(feeds) == 0 || n.snapshot != nil || n.dataIsInDoubt() {
		return
	}
	if !n.Host.MayBeginSnapshot() || n.snapshot != nil {
		return
	}
	c := n.Host.Config()
	plan, after := replication.PlanSnapshot(waiters, replication.SnapshotPolicy{
		Diskless:    c.ReplDisklessSync,
		Delay:       time.Duration(c.ReplDisklessSyncDelay) * time.Second,
		MaxReplicas: c.ReplDisklessMaxReplica,
	}, n.Clock.Now())
	switch plan {
	case replication.WaitForMore:
		stop(&n.planTimer)
		n.planTimer = n.Clock.After(after, n.PlanSnapshot)
	case replication.BeginDiskless:
		n.snapshotToSockets(feeds, dialect)
	case replication.BeginToDisk:
		if err := n.Host.BeginSnapshotFile(dialect); err != nil { // otherwise SnapshotBegan was called
			n.notBegun(feeds, err)
			return
		}
		n.Logger.Noticef("Starting a snapshot for %d replicas, to disk, at offset %d", len(feeds), n.Offset())
	}
}

// dataIsInDoubt reports whether no replica should get a snapshot, because the data set is incomplete or about to be replaced.
func (n *Node) dataIsInDoubt() bool { return n.Stale() && !n.feedsClusterWithoutLink() }

func (n *Node) notBegun(feeds []*Feed, err error) {
	n.Logger.Warningf("No snapshot for %d replicas: %v", len(feeds), err)
	for _, f := range feeds {
		f.head = append(f.head, "-ERR Unable to perform background save, replication can't continue\r\n"...)
		f.Send()
		f.drop("its snapshot could not be begun")
	}
}

// SnapshotBegan is called when a snapshot to disk has begun, for whatever reason: the
// replicas that wait for one get it.
func (n *Node) SnapshotBegan(sn *Snapshot) {
	n.snapshot = sn
	if n.dataIsInDoubt() {
		return
	}
	feeds, _ := n.waiting(sn.Dialect)
	for _, f := range feeds {
		f.join(sn)
	}
}

// Awaited reports whether a replica waits for the snapshot that is being made.
func (n *Node) Awaited() bool {
	return n.snapshot != nil && slices.ContainsFunc(n.feeds, func(f *Feed) bool { return f.snapshot == n.snapshot })
}

// SnapshotEnded is called when the snapshot is complete, or has failed. It returns the
// replicas that must get the file. garbage is the size in bytes of the buffers for large
// values that the snapshot has left.
func (n *Node) SnapshotEnded(garbage int, err error) (takers []*Feed) {
	sn := n.snapshot
	n.snapshot = nil
	for _, f := range append([]*Feed(nil), n.feeds...) {
		if sn == nil || f.snapshot != sn {
			continue
		}
		f.snapshot = nil
		switch {
		case err != nil:
			f.drop(fmt.Sprintf("its snapshot failed: %v", err))
		case sn.ToFile:
			takers = append(takers, f)
		default:
			f.garbage = garbage // its socket has yet to take the buffers
		}
	}
	n.Clock.After(0, n.PlanSnapshot) // for replicas that came too late for this one
	return takers
}

// SendFile sends a snapshot of size bytes from a file, or drops the replica if there is an error. read
// begins to read the file, and calls more when there is something to take.
func (f *Feed) SendFile(read func(more func()) PieceReader, size int64, err error) {
	if err != nil {
		f.drop(fmt.Sprintf("open its snapshot: %v", err))
		return
	}
	file := read(f.kick)
	if f.conn.IsClosed() {
		file.Close()
		return
	}
	f.file, f.fileLeft = file, size
	f.head = replication.AppendSizedHeader(f.head, size)
	f.framed = true
	f.movedAt = f.node.Clock.Now()
	f.kick()
}

// sendEmpty sends an empty snapshot to a client that wants only data of a kind that does
// not exist here, such as function libraries.
func (f *Feed) sendEmpty() {
	n := f.node
	f.progress.SendSnapshot(false)
	if !f.legacy {
		f.head = replication.AppendFullResync(f.head, n.history, n.Offset())
	}
	p := n.Host.EmptySnapshot()
	f.head = append(replication.AppendSizedHeader(f.head, int64(len(p))), p...)
	f.framed, f.bodyDone = true, true
	f.cursor, _ = n.log.Cursor(n.Offset() + 1) // the log's end is always there
	f.kick()
}
