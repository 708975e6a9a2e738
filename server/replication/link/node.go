package link

import (
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/compression"
	"github.com/lockstep-db/lockstep/server/replication/log"
)

// Node is this server in the chain of replication. One thread owns it.
type Node struct {
	LocalStream
	Options
	leads bool // this server writes the stream; otherwise it follows another one, or has no role yet

	uplink *Uplink // the link to its primary; nil: it follows none

	feeds         []*Feed       // the replicas that follow it, oldest first
	fed           int64         // the stream's end when replicas were last fed
	quietSince    time.Duration // since when it has had no replica
	pingedAt      time.Duration // the start, 0, counts as a ping, so the first one comes a whole period later
	beats         heartbeats
	compressing   compression.Stream
	slow          slowLinks
	verdicts      verdicts
	quiet         quietEnd
	quorum        quorum
	askedForSyncs bool          // the replicas were last told that only their disks count
	promptSince   time.Duration // when all replicas were last asked to be prompt
	caughtUp      bool
	snapshot      *Snapshot // the one that is being made, for replicas or for the disk; nil: none is
	others        bool      // a replica that is not a Lockstep server has followed
	planTimer     Timer     // ends the time in which more replicas may join the next snapshot

	time streamClock
	past ancestry

	// Guard protects the data from a primary outside the cluster; nil: any full resync is taken.
	Guard Guard
	// Freshness knows how old the data may be; nil: nobody asks.
	Freshness Freshness
	// WallClock returns the Unix time in milliseconds; nil: this server writes no timestamps.
	WallClock func() int64
	// SnapshotSize estimates the bytes of a snapshot; nil: a replica that can continue always does.
	SnapshotSize func() int64

	// FailingOver is set while FAILOVER waits for its target: the offset has to stand still.
	FailingOver bool
	// HandingOver is the same for a handover in a cluster. The operator's grants keep the lease meanwhile.
	HandingOver bool
	// OriginIsDown is instance.FollowRequest.OriginIsDown, for the link to another instance of the cluster.
	OriginIsDown bool
	Stats        Stats
	// FullCopies and Continuations count how this server has synchronized as a replica.
	FullCopies, Continuations int64
}

// Stats count how replicas were synchronized, since CONFIG RESETSTAT.
type Stats struct {
	Full, Partial int64
	Refused       int64 // that asked to continue and could not
	TooSlow       int64 // that were dropped because too many bytes waited for them
}

// Options configure a new Node.
type Options struct {
	Host   Host
	Role   Role // nil: there is no operator
	Clock  Clock
	Logger Logger
	NewID  func() string // draws 40 hex digits
	Leads  bool          // this server begins as a primary
	// HistoryChanged, unless nil, hears of each change of the history that follows the load at the start. No
	// byte is appended between the change and the call.
	HistoryChanged func(HistoryChange)
}

// HistoryChange is what has happened to the stream, other than growing.
type HistoryChange uint8

// The changes.
const (
	Renamed    HistoryChange = iota // it goes on with another History or OwnFrom
	Discarding                      // it is about to be given up for a full resync
	Replaced                        // it goes on at the position of that resync
)

func (n *Node) report(change HistoryChange) {
	if n.HistoryChanged != nil {
		n.HistoryChanged(change)
	}
}

// New makes a Node with an empty stream that follows no primary.
func New(o Options) *Node {
	n := &Node{Options: o, leads: o.Leads, verdicts: verdicts{}}
	n.history = replication.NewHistory(n.NewID())
	return n
}

// Uplink returns the link to the primary; nil when this server follows none.
func (n *Node) Uplink() *Uplink { return n.uplink }

// Follows reports whether this server is a replica.
func (n *Node) Follows() bool { return n.uplink != nil }

// Leads reports whether this server writes the stream itself. It does not while it
// follows another server, nor while it waits for the operator to give it a role.
func (n *Node) Leads() bool { return n.leads }

// Stale reports whether this server is a replica without a link, so that its data may be old.
func (n *Node) Stale() bool { return n.uplink != nil && n.uplink.phase != streaming }

// Receiving reports whether a primary's data set is arriving. After a failed transfer it
// is false until one succeeds, because the present data may be needed for long.
func (n *Node) Receiving() bool {
	return n.uplink != nil && n.uplink.phase == copying && !n.uplink.transferFailed
}

// Records reports whether this server's writes go into the stream: only when it keeps a
// log, and never on a replica, whose stream is its primary's.
func (n *Node) Records() bool { return n.log != nil && n.uplink == nil && !n.replaying }

// Tick does the work that replication needs once a second.
func (n *Node) Tick() {
	if n.uplink != nil {
		n.uplink.tick()
	}
	n.tickFeeds()
	n.tickQuorum()
}

// Append adds commands to the stream of a primary. By the end of the turn, when FeedReplicas
// sends them, they are whole.
func (n *Node) Append(commands []byte) {
	if n.Records() {
		n.append(commands)
		n.noteWrite()
	}
}

// Keep begins to keep the stream in a log, unless there is one already.
func (n *Node) Keep() {
	if n.log != nil {
		return
	}
	n.withdrawSnapshot()
	n.log = log.New(n.Host.Config().ReplBacklogSize)
	n.log.Reset(n.base)
	n.quietSince = n.Clock.Now()
	n.Host.Select(-1)
}

// Forget stops keeping the stream. Later writes are not counted, so no replica may
// continue from here: the history ends.
func (n *Node) Forget() {
	n.base = n.log.End()
	n.log.Close()
	n.log = nil
	n.Rename()
	n.resumable = false
}

// Rename begins a history without a past, so that no replica can continue from its
// present data.
func (n *Node) Rename() {
	n.forgetHistory()
	n.report(Renamed)
}

func (n *Node) forgetHistory() {
	n.history = replication.NewHistory(n.NewID())
	n.withdrawSnapshot()
}

// Begin prepares the stream for the first replica.
func (n *Node) Begin() {
	if n.log == nil {
		// Earlier writes were not counted: the history begins here.
		n.Rename()
		n.resumable = true
		n.Keep()
	}
	n.resumable = n.resumable || n.leads // the stream was kept from the start, for the disk
}

// Resume continues the stream at the position that the snapshot loaded at the start names.
func (n *Node) Resume(id string, offset int64, db int) {
	n.base, n.resumable = offset, true
	if !n.leads {
		// The server's role is decided later; until then it is the same server that wrote
		// the snapshot.
		n.history.ID = id
		n.Keep()
		n.Host.Select(db)
		return
	}
	// A primary that was restarted may have lost what it wrote last: it goes on
	// under a new name, from which those who had less can continue.
	n.fork(replication.NewHistory(id), offset, true)
	n.Keep()
}

// Follow makes this server a replica of t. It keeps its data, history, offset and its own
// replicas until the primary turns out to have another history. A server that was a
// primary asks to continue its own stream: if t was promoted from it, that is a partial
// resynchronization.
func (n *Node) Follow(t Target) {
	if n.leads && !n.Host.Config().Managed {
		n.resumable = true
	}
	n.Leave("it follows another primary now")
	n.leads = false
	n.uplink = newUplink(n, t)
	n.uplink.connect()
}

// Leave ends the link to the primary for good. The history stays. A load that has begun
// goes on, because without it there would be no data.
func (n *Node) Leave(why string) {
	u := n.uplink
	if u == nil {
		return
	}
	n.Logger.Noticef("Leaving the primary %s: %s", u.to, why)
	u.closed = true
	u.close()
	n.uplink = nil
}

// Resign makes this server follow no primary and write no stream until it gets another
// role.
func (n *Node) Resign() {
	n.Leave("it follows nobody now")
	n.leads = false
}

// Promote makes this server a primary. The stream goes on under a new name, and replicas
// that followed the old one can continue from their present data.
func (n *Node) Promote() {
	n.Leave("it is primary now")
	n.Keep()
	n.fork(n.history, n.Offset(), !n.leads && n.FullCopies == 0 && n.Continuations == 0 && n.past.earlier == nil)
	if n.incomplete || n.divergence != nil {
		// No other server has this data, so no replica can continue from it. The user has
		// decided to take writes on it, and from now on it is saved like any data set.
		n.forgetHistory()
		n.incomplete, n.divergence = n.Host.Loading(), nil
	}
	n.resumable, n.leads = true, true
	n.quorum, n.caughtUp = quorum{}, true
	n.ownFrom = n.Offset() + 1
	n.report(Renamed)
	n.Host.Select(-1)
	n.quietSince = n.Clock.Now()
	n.DropReplicas("the history has a new name")
}
