package link

import (
	"fmt"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication"
)

// fullCopy is one full resynchronization, from the primary's announcement to the loaded
// data set. Until the snapshot is complete, on disk and checked, the old data and the old
// history stay untouched: a transfer that is cut costs only its time.
type fullCopy struct {
	id       string // the primary's history; empty when it has named none
	offset   int64
	peer     *replication.Lineage
	transfer *replication.Transfer
	intake   Intake // nil once it is replacing the data set
	received bool   // all of it has arrived; it is being checked or loaded
	paused   bool   // the disk is behind
}

func (c *fullCopy) abandon() {
	if c.intake != nil {
		c.intake.Abandon()
	}
	*c = fullCopy{}
}

// beginCopy begins to receive a snapshot.
func (u *Uplink) beginCopy(t *replication.Transfer) {
	n := u.node
	u.phase, u.copy.transfer = copying, t
	u.copy.intake = n.Host.Receive(u.rejected)
	if t.Total >= 0 {
		n.Logger.Noticef("MASTER <-> REPLICA sync: receiving %d bytes from master to disk", t.Total)
	} else {
		n.Logger.Noticef("MASTER <-> REPLICA sync: receiving streamed RDB from master with EOF to disk")
	}
	n.Host.Changed()
	rest := u.in
	u.in = nil
	u.receive(rest)
}

// recycler is an Intake that uses the memory of written parts again. Otherwise a snapshot leaves its size as garbage.
type recycler interface {
	// Spare returns an empty buffer for the next Write of n bytes, or nil.
	Spare(n int) []byte
}

// receive handles bytes of the snapshot; those behind it belong to the stream.
func (u *Uplink) receive(p []byte) {
	c := &u.copy
	payload, used := c.transfer.Consume(p)
	if len(payload) > 0 {
		var room []byte
		if r, ok := c.intake.(recycler); ok {
			room = r.Spare(len(payload))
		}
		c.intake.Write(append(room, payload...))
	}
	switch {
	case c.transfer.Done():
		u.in = append(u.in, p[used:]...)
		c.received = true
		if u.read(false) { // meanwhile the stream waits in the socket
			c.intake.Complete(u.node.tail(c.peer), u.checked)
		}
	case c.intake.Full(u.receiveOn):
		c.paused = true
		u.read(false)
	}
}

func (u *Uplink) receiveOn() {
	if u.copy.paused && u.socket != nil {
		u.copy.paused = false
		u.read(true)
	}
}

// read begins or stops reading from the primary. It returns false when the link is lost.
func (u *Uplink) read(on bool) bool {
	var f func()
	if u.resting = !on; on {
		f = u.readable
		u.readFramesSoon()
	}
	if err := u.socket.SetReadable(f); err != nil {
		u.lost(replication.TransferAborted, err)
		return false
	}
	return true
}

// rejected ends the link, because the snapshot cannot be used. The old data stays, unless the load of this snapshot or
// of an earlier one has failed.
func (u *Uplink) rejected(err error) {
	oldData := "the old data set is kept"
	if u.node.incomplete {
		oldData = "a failed load has left this server without data in memory"
	}
	u.lost(replication.SnapshotRejected, fmt.Errorf("its snapshot cannot be used, and %s: %w", oldData, err))
}

// checked replaces the old data set by the snapshot, if that is good. From here on there
// is no way back, so it drops this server's replicas: their data belongs to another
// history now.
func (u *Uplink) checked(err error) {
	if err != nil {
		u.rejected(err)
		return
	}
	n, intake := u.node, u.copy.intake
	u.copy.intake = nil
	n.DropReplicas("the data set is replaced by the primary's")
	n.Host.AbortSnapshot() // one that has begun since the copy arrived has the old data
	n.report(Discarding)
	n.incomplete, n.resumable = true, false
	n.caughtUp = false // the copy may lack what this instance has acknowledged
	id, offset := u.copy.id, u.copy.offset
	intake.Replace(func(l Loaded, err error) {
		if err != nil {
			n.incomplete = !n.leads // a server that was promoted meanwhile leads with what it has
			n.Logger.Warningf("Failed trying to load the MASTER synchronization DB: %v", err)
			if !u.closed {
				u.rejected(err)
			}
			return
		}
		n.loaded(id, offset, l)
		if !u.closed && u.phase == copying { // otherwise the data is good, and the link is gone
			u.copied()
		}
	})
	n.Host.Changed()
}

// loaded takes over the primary's history with its data.
func (n *Node) loaded(id string, offset int64, l Loaded) {
	n.report(Discarding) // once more: a server that was promoted meanwhile may have appended messages
	n.incomplete, n.divergence, n.ownFrom = false, nil, 0
	if n.resumable = id != ""; !n.resumable {
		id = n.NewID() // no replica can continue from it later, but this server's own replicas need a name
	}
	n.history = replication.NewHistory(id)
	n.time = streamClock{needed: n.time.needed}
	n.base = max(0, offset)
	if n.leads {
		// It was promoted while it loaded: the stream goes on under a name of its own.
		n.history = n.history.Promoted(n.NewID(), n.base)
		n.ownFrom = n.base + 1
		l.DB = -1 // replicas that continue from here may have selected another one
	}
	if n.log != nil {
		n.log.Reset(n.base)
	}
	n.Keep()
	n.Host.Select(l.DB)
	n.report(Replaced)
	if n.disk != nil {
		n.disk.Replaced()
	}
	n.FullCopies++
	n.Logger.Noticef("MASTER <-> REPLICA sync: Finished with success: %d keys at offset %d", l.Keys, n.base)
}

// copied begins the stream behind the snapshot.
func (u *Uplink) copied() {
	rest := u.in
	u.in, u.copy, u.transferFailed = nil, fullCopy{}, false
	u.lastSync = instance.SyncFull
	u.beginStream(rest)
	if u.phase == streaming { // not if only the snapshot was to come from there
		u.Acknowledge()
		u.read(true)
	}
}

// Tail is the part of the stream that this server has written as a primary and that the
// primary it joins does not have.
type Tail struct {
	History       string
	From, Through int64  // the numbers of its first and last byte
	Bytes         []byte // nil: they have left the memory
	// OnDisk: they can be read back. Otherwise, without Bytes, only the data set has their effects.
	OnDisk bool
	// Unsaved is how many more bytes before From the primary lacks, which have left the window.
	Unsaved int64
	// EndUnixMillis is when its last write was made, by the stream's clock; 0: not known.
	EndUnixMillis int64
}

// Length is how many bytes the primary lacks, saved or not.
func (t *Tail) Length() int64 { return t.Unsaved + t.Through - t.From + 1 }

// tail finds it; nil when the primary lacks no write. peer is what the primary has told of its stream, if anything.
func (n *Node) tail(peer *replication.Lineage) *Tail {
	if !n.Host.Config().Managed || n.log == nil {
		return nil
	}
	through := n.log.End()
	shared, known := int64(0), false
	if peer != nil {
		shared, known = peer.SharedThrough(n.history.ID, through)
	}
	if from := n.ownFrom; from != 0 {
		if !known && peer != nil {
			// The primary does not know this server's newest history, but its own bytes begin where it was
			// promoted. If that was at 400, and this server's last promotion at 500, the tail begins at 401, not 501.
			if shared, known = peer.SharedThrough(n.history.Second, n.history.SecondNext-1); !known {
				next := peer.History.SecondNext
				shared, known = next-1, next > 0 && next < from
			}
		}
		if known {
			from = shared + 1
		}
		if n.LastWrite() < from {
			return nil
		}
		unsaved := int64(0)
		if first := n.reach().First; from < first {
			n.Logger.Warningf("Bytes %d to %d, which this instance has written and its new primary may lack, are not saved as commands: neither the memory nor the disk can give them", from, first-1)
			from, unsaved = first, first-from
		}
		if from <= through {
			t := &Tail{History: n.history.ID, From: from, Through: through, Unsaved: unsaved, EndUnixMillis: n.time.lastWrite}
			if t.OnDisk = from < n.log.First(); !t.OnDisk {
				t.Bytes, _ = n.log.Copy(from, through) // the bounds are the log's
			}
			return t
		}
	}
	// A server that was restarted has the effects of what it had written alone, but not the
	// bytes.
	if known && n.resumable && shared < n.LastWrite() && n.log.First() > shared+1 {
		return &Tail{History: n.history.ID, From: shared + 1, Through: through, EndUnixMillis: n.time.lastWrite}
	}
	return nil
}
