package admin

import (
	"context"
	"errors"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// ErrShutDown says that the server has ended, or is about to, and takes no requests.
var ErrShutDown = errors.New("the server is shutting down")

// Backend is the server behind the API. Its methods may be called from any
// goroutine.
type Backend interface {
	// Status returns the newest published status. The fields that depend on the time and can be
	// known without the reactor (ReactorStallMillis, LastAckAgeMillis, Epoch, ClusterUID) are up to
	// date. It never blocks. The caller owns the result.
	Status() *instance.Status
	// Published returns a channel that is closed when there is a newer status than the present
	// one. That happens at once when watchers must learn of it, and otherwise a little more often than every
	// instance.WatchInterval.
	Published() <-chan struct{}
	// SeenEpoch is the highest epoch heard of.
	SeenEpoch() uint64
	// RecordEpoch makes the instance obey an epoch and returns when that is
	// durable. It does not wait for the reactor. A clusterUID that is not empty is stored with the epoch,
	// as far as role.Ledger.RaiseIn promises that.
	RecordEpoch(epoch uint64, clusterUID string) error
	// Apply passes a valid request of api/instance, by value, to the reactor, and returns the
	// status after it. When ctx ends first, the error wraps that of ctx, and the reactor may
	// still carry out the request. The error is ErrShutDown when the server has ended. Refusals
	// are *instance.Error.
	Apply(ctx context.Context, request any) (*instance.Status, error)
}

// Counters are the numbers that the metrics report beside the status. All counts are since the
// start of the process.
type Counters struct {
	Commands            int64
	ConnectionsAccepted int64
	ConnectionsRefused  int64
	Connections         int64 // now, without replicas
	BytesIn, BytesOut   int64
	KeysExpired         int64
	KeyspaceHits        int64
	KeyspaceMisses      int64
	ResidentBytes       int64
	DatasetBytes        int64
	SyncsFull           int64 // served to replicas
	SyncsPartial        int64
	SyncsRefused        int64 // partial ones that replicas asked for and could not get
	Databases           []DatabaseCounters
	Started             time.Time
	Usage               *Usage // nil while the reactor is busy

	// Unsynced is the age of the oldest write that the AOF has not synced.
	Unsynced time.Duration
}

// DatabaseCounters are about one database that is not empty.
type DatabaseCounters struct {
	Index, Keys, Volatile int64
}
