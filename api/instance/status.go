package instance

import (
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/api/instance/history"
)

// Role is what the operator has assigned to an instance.
type Role string

const (
	// RoleUnassigned is every server's role after a start: no writes, no
	// replicas fed, until the operator assigns another one.
	RoleUnassigned Role = "unassigned"
	RolePrimary    Role = "primary"
	RoleReplica    Role = "replica"
)

// LinkState is how far a replica's link to its primary has come.
type LinkState string

const (
	LinkNone       LinkState = "none"       // no primary to follow
	LinkConnecting LinkState = "connecting" // dialing, or waiting to try again
	LinkHandshake  LinkState = "handshake"  // PING, AUTH, REPLCONF, PSYNC under way
	LinkSyncing    LinkState = "syncing"    // a full resynchronization is being received or loaded
	LinkConnected  LinkState = "connected"  // the command stream is flowing
)

// FeedState is how far a primary has come with one replica.
type FeedState string

const (
	FeedWaitingSnapshot FeedState = "waiting-snapshot" // full resynchronization asked for, snapshot not begun
	FeedSendingSnapshot FeedState = "sending-snapshot"
	FeedOnline          FeedState = "online"
)

// SyncKind says how a link was (re-)established.
type SyncKind string

const (
	SyncPartial SyncKind = "partial"
	SyncFull    SyncKind = "full"
)

// WriteVerdict names why an instance takes writes or does not. It is computed
// for the moment at which the status was made.
type WriteVerdict string

const (
	WritesAllowed      WriteVerdict = "Allowed"
	WritesUnassigned   WriteVerdict = "Unassigned"   // no role since the start
	WritesReplica      WriteVerdict = "Replica"      // role is replica
	WritesFenced       WriteVerdict = "Fenced"       // a newer epoch than the role's is known
	WritesLeaseExpired WriteVerdict = "LeaseExpired" // a primary that neither a majority nor the operator has heard lately
	WritesPaused       WriteVerdict = "Paused"       // a handover or CLIENT PAUSE holds writes back
	WritesLoading      WriteVerdict = "Loading"
	WritesOrigin       WriteVerdict = "Origin" // a primary that takes its data from a server outside the cluster
)

// Refusal is why an instance refuses writes although its role allows them.
type Refusal struct {
	Reason  RefusalReason `json:"reason"`
	Message string        `json:"message"` // a sentence that says what would help, without numbers that change all the time
}

// RefusalReason names what refuses writes.
type RefusalReason string

const (
	RefusesDisk     RefusalReason = "Disk"     // the last snapshot could not be written
	RefusesMemory   RefusalReason = "Memory"   // maxmemory is in use, and nothing can be evicted
	RefusesReplicas RefusalReason = "Replicas" // too few are in step
)

// Status is everything that an instance reports about itself. GET status returns
// one; GET watch streams one as a line (see DeltaStream) at every change and at least every
// WatchInterval.
type Status struct {
	// Seq grows by one with every status of one boot. A lease renewal names
	// the Seq that it answers.
	Seq uint64 `json:"seq"`

	InstanceID string `json:"instanceID"` // 40 hex digits; drawn once, kept in the data directory
	BootID     string `json:"bootID"`     // 40 hex digits; drawn at every start of the process
	Name       string `json:"name"`       // the instance's name in its cluster, e.g. "demo-2"
	Cluster    string `json:"cluster"`    // NAMESPACE/NAME
	Version    string `json:"version"`    // of the server
	// ClusterUID says to which cluster the data directory belongs: the last one that a request has
	// named. It is kept there, so a copy has it too. Empty: none is known.
	ClusterUID string `json:"clusterUID,omitempty"`
	// TLS: clients and replicas have to encrypt, or at least may.
	TLS bool `json:"tls,omitempty"`

	Role Role `json:"role"`
	// Epoch is the highest epoch this instance has ever stored, and therefore
	// the lowest that it still obeys.
	Epoch uint64 `json:"epoch"`
	// ObeyedEpoch is the highest epoch that fences this instance: it takes nothing from
	// a primary of a lower one and acknowledges nothing to it, so Offset does not grow
	// by its writes. Until that epoch is on the disk it is above Epoch, and a process
	// that ends in between forgets it. 0 before the first.
	ObeyedEpoch uint64 `json:"obeyedEpoch,omitempty"`
	// RoleEpoch is the epoch in which the role was assigned; below Epoch, the
	// instance is fenced.
	RoleEpoch uint64       `json:"roleEpoch"`
	Writes    WriteVerdict `json:"writes"`
	// Reads is empty from a server that no operator manages.
	Reads ReadVerdict `json:"reads,omitempty"`
	// Refusal is why a primary whose Writes are Allowed refuses them all the same, or would
	// refuse them if they did not belong to its Origin; nil when it does not.
	Refusal *Refusal `json:"refusal,omitempty"`
	// DiskError is why the last attempt to write to the data directory failed; empty
	// when it did not.
	DiskError string `json:"diskError,omitempty"`
	// Disk is the verdict on the data directory's disk. DiskError is also set while the disk hangs.
	Disk *Disk `json:"disk,omitempty"`

	// Stopping: the instance has been told to end. A primary serves on until another
	// instance has taken over, for a limited time. An instance that stops cannot take
	// over.
	Stopping bool `json:"stopping,omitempty"`
	// Hurries: it has got SIGTERM and no DeletionRequest, so it exits within the seconds that a node's shutdown leaves. A primary
	// acknowledges no write meanwhile that no replica has.
	Hurries bool `json:"hurries,omitempty"`

	History History `json:"history"`
	// Offset is the replication offset: bytes of stream that a primary has
	// produced, or that a replica has applied. nil while it is not known
	// (loading, in the middle of a full resynchronization, after a Divergence).
	Offset *int64 `json:"offset"`
	// Recency tells writes from heartbeats.
	Recency *Recency `json:"recency,omitempty"`
	// OwnFrom is the number of the first byte that this instance wrote itself as a primary
	// and that no later primary has confirmed; 0 when there is none.
	OwnFrom int64  `json:"ownFrom,omitempty"`
	Window  Window `json:"window"`
	// Log is the stream on disk; nil when the instance keeps none, or a new one is being
	// begun.
	Log *Log `json:"log,omitempty"`
	// Volume is that of the data directory; nil while nothing is known of it.
	Volume *Volume `json:"volume,omitempty"`

	// Upstream is the link to the primary, or that of a primary to its Origin; nil when
	// the role has none.
	Upstream *Upstream `json:"upstream,omitempty"`
	// Origin is what a primary knows of the server outside the cluster that it follows, or
	// has followed in this role; nil when there is none.
	Origin *OriginState `json:"origin,omitempty"`
	// Databases is how many databases the server has.
	Databases int `json:"databases,omitempty"`
	// HighestDatabase is the number of the last database that has keys.
	HighestDatabase int `json:"highestDatabase,omitempty"`
	// KnowsStandby is always true. Without it, an operator of 0.8.0 refuses spec.standby.
	KnowsStandby bool `json:"knowsStandby,omitempty"`
	// LastAckAgeMillis is how long ago this instance last acknowledged new bytes to
	// any primary, even one that it no longer follows; nil when it has not since it
	// started. Repeated acknowledgements do not count, because the lease counts
	// from when the bytes were sent. So this bounds from outside what is left of an
	// old primary's lease.
	LastAckAgeMillis *int64 `json:"lastAckAgeMillis,omitempty"`

	// Divergence is the command at which the data began to differ from the primary's; nil
	// when that has not happened since the last full copy.
	Divergence *Divergence `json:"divergence,omitempty"`

	// CaughtUp: this process holds everything that the instance has ever acknowledged to a
	// primary, because it was once level with one, or is one. A process that has just started or
	// taken a full copy may have lost some of that, and says so by false.
	CaughtUp bool `json:"caughtUp,omitempty"`
	// Intact: this process has loaded everything that the ones before it had written to their log
	// on disk, and so all writes that this instance had answered as a primary in quorum mode.
	Intact bool `json:"intact,omitempty"`
	// FilesIntact: Intact is false only because the shared memory of the last process is gone, as in a new pod. The
	// AOF's files are whole, and so have all writes that SyncTerms keep.
	FilesIntact bool `json:"filesIntact,omitempty"`

	// The next six are nil from a server that no operator manages.
	Users  *UsersState  `json:"users,omitempty"`
	Config *ConfigState `json:"config,omitempty"`
	Memory *Memory      `json:"memory,omitempty"`
	Shard  *ShardState  `json:"shard,omitempty"`
	Check  *CheckState  `json:"check,omitempty"`
	Copy   *CopyState   `json:"copy,omitempty"`

	Replicas []Replica `json:"replicas,omitempty"`
	// SlowLinks are the replicas that fall behind, or whose full resync waits because they would.
	SlowLinks []SlowLink `json:"slowLinks,omitempty"`
	// Pacing says whether writers wait for those replicas.
	Pacing Pacing `json:"pacing,omitzero"`
	// Sync is what holds for acknowledging writes; nil unless the role is primary.
	Sync  *Sync  `json:"sync,omitempty"`
	Lease *Lease `json:"lease,omitempty"` // nil unless the role is primary

	Loading *Progress `json:"loading,omitempty"` // of the data set at the start
	// ReactorStallMillis is how long the reactor has been stuck; below 100 it is 0.
	// A long stall is "busy", not "dead".
	ReactorStallMillis int64 `json:"reactorStallMillis"`

	Keys *int64 `json:"keys,omitempty"` // in all databases; an estimate while loading
	// Libraries is the number of function libraries, which are data as keys are.
	Libraries int `json:"libraries,omitempty"`
	// SavedTail names the file in the data directory with the writes of this
	// instance that its new primary did not have, since it was last promoted or
	// joined; nil when there was nothing to save.
	SavedTail *SavedTail `json:"savedTail,omitempty"`
	// TailBytes is how long those writes are in the stream, saved or not: the oldest may have
	// left the window. 0 when there are none.
	TailBytes int64 `json:"tailBytes,omitempty"`
	// Flush is the last one that a client has sent to this process; zero if there was none. Of several within a second
	// it is the first.
	Flush Flush `json:"flush,omitzero"`
}

// Flush is a FLUSHALL or FLUSHDB.
type Flush struct {
	UnixMillis int64 `json:"unixMillis"`
	// What names the command and its client, as the server's log does.
	What string `json:"what"`
}

// History identifies the stream of commands that made an instance's data.
type History struct {
	ReplicationID       string `json:"replicationID"`       // 40 hex digits
	SecondReplicationID string `json:"secondReplicationID"` // the history before the last promotion; empty when there is none
	// SecondValidThrough is the largest offset up to which the data also
	// belongs to SecondReplicationID, in bytes (Redis' second_repl_offset - 1);
	// -1 when there is no second ID.
	SecondValidThrough int64 `json:"secondValidThrough"`
}

// Stream converts the history for package history.
func (h History) Stream() history.Stream {
	return history.Stream{ID: h.ReplicationID, Second: h.SecondReplicationID, SecondThrough: h.SecondValidThrough}
}

// Window is the part of the stream from which this instance can serve a
// partial resynchronization.
type Window struct {
	// FirstOffset is the number of the oldest byte kept (bytes are numbered
	// from 1); 0 when nothing is kept.
	FirstOffset   int64 `json:"firstOffset"`
	Bytes         int64 `json:"bytes"`
	CapacityBytes int64 `json:"capacityBytes"`
	// WriteBytesPerSecond is the stream's growth, averaged over about ten
	// seconds; nil before it was measured.
	WriteBytesPerSecond *float64 `json:"writeBytesPerSecond,omitempty"`
	// Disk is the part that can be read back from the log on disk, which goes further back
	// than the memory; nil when there is none.
	Disk *DiskWindow `json:"disk,omitempty"`
}

// Idle reports whether the stream has lately grown by hardly more than heartbeats. Those are 34 bytes at every quarter
// of the lease: 113 bytes a second with the default lease, and 136 with one of a second.
func (w Window) Idle() bool { return w.WriteBytesPerSecond != nil && *w.WriteBytesPerSecond < 160 }

// DiskWindow is the part of the stream that the log on disk has.
type DiskWindow struct {
	FirstOffset int64 `json:"firstOffset"` // the number of the oldest byte
	Bytes       int64 `json:"bytes"`
	// CapacityBytes is how much stays when a snapshot has made it unnecessary.
	CapacityBytes int64 `json:"capacityBytes"`
}

// Kept converts the window of an instance whose stream ends at offset for package history.
// One that keeps nothing can still serve those who have everything.
func (w Window) Kept(offset int64) history.Window {
	first := w.FirstOffset
	if w.Bytes == 0 {
		first = offset + 1
	}
	if w.Disk != nil {
		first = min(first, w.Disk.FirstOffset)
	}
	return history.Window{Exists: true, First: first, End: offset}
}

// Log says up to where the stream is on disk.
type Log struct {
	// WrittenOffset is up to where it is found if the process dies, and SyncedOffset if the
	// machine loses its power.
	WrittenOffset int64 `json:"writtenOffset"`
	SyncedOffset  int64 `json:"syncedOffset"`
	// AnswersUnsynced: replies to writes do not wait for a sync, since appendfsync is not always.
	AnswersUnsynced bool `json:"answersUnsynced,omitempty"`
	// HeartbeatBytes is how much at the end of WrittenOffset stays unsynced, because it is only heartbeats.
	HeartbeatBytes int64 `json:"heartbeatBytes,omitempty"`
}

// Volume says how much room there is for data on disk, in bytes.
type Volume struct {
	SizeBytes int64 `json:"sizeBytes"`
	FreeBytes int64 `json:"freeBytes"`
	// NextSnapshotBytes is about what the next snapshot takes, which is written beside
	// everything that is there.
	NextSnapshotBytes int64 `json:"nextSnapshotBytes"`
}

// Upstream is a replica's view of its link.
type Upstream struct {
	Address      string    `json:"address"` // host:port of the primary it was told to follow
	State        LinkState `json:"state"`
	LastIOMillis *int64    `json:"lastIOMillis,omitempty"` // since the last byte from the primary; nil when never
	DownMillis   *int64    `json:"downMillis,omitempty"`   // since the link was lost; nil while it is up or never was
	LastSync     SyncKind  `json:"lastSync,omitempty"`     // how the present link began
	FullSyncs    int64     `json:"fullSyncs"`              // since the start of the process
	PartialSyncs int64     `json:"partialSyncs"`
	LastError    string    `json:"lastError,omitempty"`
	RetryMillis  *int64    `json:"retryMillis,omitempty"` // until the next attempt to link; nil while none is awaited
	Transfer     *Progress `json:"transfer,omitempty"`    // of a full resynchronization under way
}

// Replica is a primary's view of one of its replicas.
type Replica struct {
	InstanceID       string    `json:"instanceID,omitempty"` // empty when the replica is not one of ours
	Address          string    `json:"address"`              // as announced, host:port
	State            FeedState `json:"state"`
	SentOffset       int64     `json:"sentOffset"`
	AckedOffset      *int64    `json:"ackedOffset"`                // nil before the first acknowledgement
	SyncedOffset     *int64    `json:"syncedOffset,omitempty"`     // on the replica's disk; nil when it has told nothing of one
	LastAckAgeMillis *int64    `json:"lastAckAgeMillis,omitempty"` // nil before the first acknowledgement
	// LagMillis is the age of the oldest write that the replica has not acknowledged, rounded down to LagStep. Beyond
	// StaleAfter it is only a lower limit. See Pacing.PerReplica.
	LagMillis int64 `json:"lagMillis,omitempty"`
}

// Divergence is a command of the primary's stream that a replica could not apply. The
// replica has left the stream there and needs a full copy; until it has one, it must
// not become the primary.
type Divergence struct {
	Command string `json:"command"` // its name, without arguments
	Reason  string `json:"reason"`  // and what would help, if that is known
	Offset  int64  `json:"offset"`  // bytes of the stream before the command
}

func (d Divergence) String() string {
	return fmt.Sprintf("%s of the primary's stream failed at offset %d: %s", d.Command, d.Offset, d.Reason)
}

// Lease is what a primary knows of its permission to take writes.
type Lease struct {
	DurationMillis  int64 `json:"durationMillis"`
	RemainingMillis int64 `json:"remainingMillis"` // 0 when it has run out
	// Members is the number of instances whose majority keeps the lease.
	Members int `json:"members"`
	// Sustained: all other members acknowledge in time, so the primary needs no LeaseRequest. When that ends, it
	// sends a status while about half of the lease is left.
	Sustained bool `json:"sustained,omitempty"`
}

// Sync is how far writes are held as the terms ask.
type Sync struct {
	SyncTerms
	// HeldOffset is up to where the stream is held. Replies that tell of later writes wait, except within MaxLossMillis.
	HeldOffset int64 `json:"heldOffset"`
	// Settled: the present terms also hold for everything that was written before they were
	// set.
	Settled bool `json:"settled"`
	// Stuck: replies have waited for too long, and new writes are refused until enough
	// replicas are back.
	Stuck bool `json:"stuck,omitempty"`
}

// SameStanding reports whether nothing differs but how far the stream is held.
func (s *Sync) SameStanding(o *Sync) bool {
	if s == nil || o == nil {
		return s == o
	}
	sameTerms := s.Replicas == o.Replicas && s.MaxLossMillis == o.MaxLossMillis && slices.Equal(s.Instances, o.Instances)
	return sameTerms && s.Alone == o.Alone && s.Buffered == o.Buffered && s.Settled == o.Settled && s.Stuck == o.Stuck
}

// Progress of a load or a transfer. Total is nil when the size is not known.
type Progress struct {
	DoneBytes  int64  `json:"doneBytes"`
	TotalBytes *int64 `json:"totalBytes,omitempty"`
}

// SavedTail describes a divergent tail that was set aside.
type SavedTail struct {
	File  string `json:"file"`  // name within the data directory
	Bytes int64  `json:"bytes"` // of the stream; a file of commands has a SELECT before them
}
