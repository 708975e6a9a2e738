package link

import (
	"fmt"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
)

// Disk keeps the stream beyond the end of the process. It is told of every byte, in order, and
// must not wait.
type Disk interface {
	Append(commands []byte)
	// Written is the offset that the stream on disk would reach if the process ended now.
	// Replicas get no bytes behind it, or one could be ahead of a primary that comes
	// back.
	Written() int64
	// Synced is the offset that the stream on disk would reach if the machine lost its
	// power. has is false when that is unknown.
	Synced() (offset int64, has bool)
	// Replaced is called when a full copy has taken the place of the data set, before anything
	// of the stream behind it comes.
	Replaced()
	// First is the number of the oldest byte that can be read back; 0 when none can.
	First() int64
	// ReadBack begins to read the stream back from byte number next on. more is called when there
	// is something to take.
	ReadBack(next int64, more func()) PieceReader
}

// PieceReader is something on its way from the disk to a replica: a part of the stream that has left the
// memory, or a snapshot.
type PieceReader interface {
	// Take returns the bytes that come next, and nothing when none have arrived. After an error
	// there are none. The bytes are valid until the next call.
	Take() ([]byte, error)
	Close()
}

// pastCursor is a replica's position in the stream while that is read back from the disk.
type pastCursor struct {
	from  PieceReader
	next  int64  // number of the byte that comes next
	piece []byte // taken and not sent

	credit     int64         // bytes that it may get besides catchUpBudget
	creditedAt time.Duration // when that was last raised
	credited   int64         // the stream's end at that time
}

const (
	// catchUpBudget is how many bytes a replica gains from the disk in one turn of the loop. Clients do
	// not notice that, and it is still more than a network takes.
	catchUpBudget = 32 << 10
	// When clients make a turn long, the replica gains as much again for each catchUpTurn of it: 16 MB/s.
	catchUpTurn = 2 * time.Millisecond
	// mostCredit is more than a socket takes at once.
	mostCredit = 8 << 20
)

// earn raises the credit, given the time and the stream's end. The replica has to outrun what clients write. It
// keeps what it cannot use now, because the disk's pieces may come later in the turn.
func (p *pastCursor) earn(now time.Duration, end int64) {
	earned := max(0, end-p.credited) + int64((now-p.creditedAt)/catchUpTurn)*catchUpBudget
	p.credit, p.creditedAt, p.credited = min(p.credit+earned, mostCredit), now, end
}

// budget is how many bytes from the disk the replica may get now.
func (p *pastCursor) budget() int { return catchUpBudget + int(p.credit) }

// reach is the part of the stream from which a replica can continue: the window in memory, and what
// the disk has before it.
func (n *Node) reach() replication.Window {
	w := n.Window()
	if n.disk != nil && w.Exists {
		if first := n.disk.First(); first > 0 {
			w.First = min(w.First, first)
		}
	}
	return w
}

// lookBack has the replica sent what has left the memory, from byte number next on.
func (f *Feed) lookBack(next int64) {
	n := f.node
	f.past = &pastCursor{next: next, from: n.disk.ReadBack(next, f.kick), creditedAt: n.Clock.Now(), credited: n.Offset()}
}

// sendPast writes what comes from the disk, until the replica can go on from memory.
func (f *Feed) sendPast() (n int, errno syscall.Errno, more bool) {
	p := f.past
	if len(p.piece) == 0 {
		// A backlog can be as large as the output limit. At its oldest byte the next write would drop
		// the replica, each time it got there. So it stays on the disk until half the limit is free.
		if behind := f.node.Offset() - p.next + 1; !f.node.overHardLimit(2*behind) && f.leavePast() {
			return 0, 0, true
		}
		var err error
		if p.piece, err = p.from.Take(); err != nil {
			if f.leavePast() {
				return 0, 0, true
			}
			f.drop(fmt.Sprintf("what it needs cannot be read back from the disk: %v", err))
			return 0, 0, false
		}
		if len(p.piece) == 0 {
			return 0, 0, false
		}
	}
	if n, errno = f.out.Write(p.piece[:min(len(p.piece), p.budget())]); errno == 0 {
		p.piece = p.piece[n:]
		p.next += int64(n)
		p.credit = max(0, p.credit-int64(n))
	}
	return n, errno, true
}

// leavePast has the replica go on from memory, and reports whether that has what is next.
func (f *Feed) leavePast() bool {
	p := f.past
	cursor, err := f.node.log.Cursor(p.next)
	if err != nil {
		return false
	}
	p.from.Close()
	f.past, f.cursor = nil, cursor
	f.node.Logger.Noticef("Replica %s goes on from memory at offset %d", f, p.next-1)
	return true
}

// SetDisk has every byte from now on kept there; nil ends that.
func (n *Node) SetDisk(d Disk) { n.disk = d }

// Replay adds commands to the log that the disk has kept and this server has applied, so
// that replicas can get them again. offset is how many bytes of the stream are before
// them. Until ResumeFrom is called, this server's writes do not go into the stream.
func (n *Node) Replay(commands []byte, offset int64) {
	if n.log == nil {
		n.base = offset
		n.Keep()
	}
	n.replaying = true
	n.log.Append(commands)
}

// Mute keeps this server's writes out of the stream while it applies what is in there already.
func (n *Node) Mute(on bool) { n.replaying = on }

// ResumeFrom continues the stream where it ends on the disk. An empty history says that the
// data belongs to no stream.
func (n *Node) ResumeFrom(h replication.History, offset int64, db int, ownFrom int64) {
	n.replaying = false
	if h.ID == "" {
		if n.log != nil {
			n.log.Reset(n.log.End())
		}
		n.Rename()
		n.Keep()
		n.Host.Select(-1)
		return
	}
	if n.log == nil {
		n.base = offset
		n.Keep()
	}
	n.resumable = true
	if n.leads {
		// Replicas may have received bytes that the disk does not have.
		n.fork(h, offset, true)
		n.Host.Select(-1)
		return
	}
	// Whom to follow, or whether to lead, is decided later.
	n.history, n.ownFrom = h, ownFrom
	n.Host.Select(db)
}

// OwnFrom is the number of the first byte that this server wrote itself as a primary and that no
// primary has confirmed since; 0 when there is none.
func (s *LocalStream) OwnFrom() int64 { return s.ownFrom }

// DiskMoved has the primary told that more of the stream is on the disk here.
func (n *Node) DiskMoved() {
	if n.uplink == nil || n.uplink.stream == nil {
		return
	}
	if synced, has := n.disk.Synced(); has && synced > n.uplink.stream.kept {
		n.uplink.Acknowledge()
	}
}

// HoldersOnDisk counts the replicas that have the stream up to offset on their disks.
func (n *Node) HoldersOnDisk(offset int64) int64 {
	return n.count(func(f *Feed) bool { return f.Online() && offset < f.diskNext })
}

// sendable is how many bytes of the stream the replica can be sent now.
func (f *Feed) sendable() int64 {
	pending := f.cursor.Pending()
	if disk := f.node.disk; disk != nil && pending > 0 {
		pending = min(pending, disk.Written()-f.cursor.Next()+1)
	}
	return max(0, pending)
}
