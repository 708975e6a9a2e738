package shardset

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// Defaults of a Spec.
const (
	// DefaultBatchBytes is large because every move walks all keys of its source.
	DefaultBatchBytes = 1 << 30
	// DefaultRedirectFor is several times the minute after which clients read the map again by themselves.
	DefaultRedirectFor = 5 * time.Minute
)

// Spec is what the user asks for.
type Spec struct {
	Namespace string // for the commands in messages
	Name      string // new shards are NAME-0, NAME-1, ...
	Shards    int    // 1 to slots.Count
	// Adopt names a running cluster that becomes the first shard. Restored names all clusters that begin with the
	// volumes or archives of another set. Either counts only until the first assignment.
	Adopt    string
	Restored []string
	// FromArchives: the restored shards have new names, and whoever chose their archives has seen all of the other set's.
	FromArchives bool
	// Archived are those of Restored that fall back on an archive, because the volumes of an earlier set lack slots.
	Archived []string
	Backup   Backup
	// Occupied is Ownership.Occupied.
	Occupied map[string]Obstacle
	Paused   bool // begin no move, and remove no shard
	// AcceptLoss are slots that may go on without the shard that had them last. See WhySlotsMissing.
	AcceptLoss  slots.Set
	BatchBytes  int64         // about how much one move takes from a small shard; 0: DefaultBatchBytes
	RedirectFor time.Duration // how long an emptied shard stays; 0: DefaultRedirectFor
}

// Backup is what is known of a set's archives.
type Backup int

// The values of a Backup.
const (
	BackupNone     Backup = iota // the manifest names no store
	BackupUnknown                // it does, and nobody has looked there for the slots that are missing
	BackupSearched               // Spec.Archived is all that the store has
)

// Observation has every cluster that belongs to the set, or that it is to adopt, by name.
type Observation map[string]Cluster

// Cluster is what is known of one shard.
type Cluster struct {
	UID string // tells it from an earlier one of its name, whose epochs say nothing
	// Epoch and Floor are from one version of the cluster's stored status. Floor is what a promotion would carry.
	Epoch uint64
	Floor slots.Position
	// Primary is the latest status of the committed primary; nil unless that is in touch.
	Primary *instance.Status
	// Replicas is how many other instances it has, linked or not.
	Replicas int
	// Endpoint is where other shards reach that primary.
	Endpoint *instance.Endpoint
	// Unstarted: it has never had a primary, and each of its pods that runs is known to be empty.
	Unstarted bool
	// Restoring: it was created to begin with an archive.
	Restoring bool
	// Restored is the last time that it has lost volumes, and gone on with its archive or an old volume; nil: not lately.
	Restored *Rollback
	// Deleting: somebody has deleted it, and a finalizer holds it. It is emptied and replaced.
	Deleting bool
	// Outdated: its spec is not the template's. Settled: it has carried out the spec that it has, and is healthy.
	Outdated, Settled bool
	// Full: it would be settled, but refuses writes for lack of space. That stops an update, and no move: a move is its cure.
	Full bool
	// Autoscales: it has a ceiling instead of a fixed size. CanGrow: nothing is known to keep it from growing further.
	Autoscales, CanGrow bool
	// Unready says what else keeps it from being adopted or beginning a move, as the rest of a sentence that begins
	// with its name: an instance lacks the map, or the bucket does not list the shard yet.
	Unready string
	// Unreachable says in the same way why clients cannot reach or verify its address. It then gets no slots.
	Unreachable string
	// ArchivedUntil is the time of the stream's clock before which its archive has everything; nil without a backup.
	ArchivedUntil *time.Time
}

// Rollback is a shard's return to an older copy of its data.
type Rollback struct {
	At      time.Time // in whole seconds
	Message string
}
