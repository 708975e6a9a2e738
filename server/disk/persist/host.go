package persist

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/client/observers"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/script"
	"github.com/lockstep-db/lockstep/server/data/scripts"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/disk/setaside"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/process"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/replcheck"
)

// Host is the server around this package.
type Host interface {
	Config() *config.Config
	// Post runs f on the event loop. Any goroutine may call it.
	Post(f func()) bool
	After(d time.Duration, f func()) link.Timer
	// OnFiles runs work on data files outside the event loop when all earlier work has ended, and then calls done on the
	// event loop. OnLocks does the same in the queue of the commands that lock a data file.
	OnFiles(work func() error, done func(error))
	OnLocks(work func() error, done func(error))

	// SnapshotOwner returns the server as package snapshot sees it.
	SnapshotOwner() *snapshot.Owner
	// SnapshotBegan is called after the cut of a snapshot in the background.
	SnapshotBegan()
	// SaveRefusal returns why the present data must not replace the data file, or nil.
	SaveRefusal() error
	// ResumeWrites is called when Saver.HoldsWrites has ended.
	ResumeWrites()
	// MemoryExcess is how many bytes the server uses above maxmemory.
	MemoryExcess() int64
	// Dropped counts bytes of buffers that were left to the garbage collector.
	Dropped(bytes int)

	// InTransaction reports whether the data is ahead of the stream, as within EXEC or a script.
	InTransaction() bool
	// SelectedDB is the database that the stream has selected, and ForceSelect makes the next write select one.
	SelectedDB() int
	ForceSelect()

	// Replay executes the commands of an AOF behind its first from bytes. already says that the stream has them.
	Replay(found *aof.Stored, from int64, already bool, done func(error))
	ScriptVersions() script.Versions
	// ForgetOwnExpiry forgets the keys that a writable replica expires by itself.
	ForgetOwnExpiry()
}

// Slots is a shard's part in snapshots.
type Slots interface {
	// ReleaseCut makes a move of slots give up the keyspace's only cut.
	ReleaseCut()
	// Ledger is the record of the shard's slots, as a snapshot's header has it, and LoadLedger takes it from one.
	Ledger() slots.Ledger
	LoadLedger(text string) error
}

// Options are the parts of the server that a Saver, a Loader and a Receiver share.
type Options struct {
	Host     Host
	Core     *commit.Core
	AOF      *live.Log
	DataFile *DataFile
	Logger   link.Logger
	Clock    *reactor.Clock
	Heap     *process.Heap

	Env       *command.Env // with the keyspace
	Functions *scripts.Functions
	Observers *observers.Observers
	Slots     Slots
	Checks    *replcheck.Checker
	Copies    *setaside.Keeper // nil outside a cluster
	Version   string           // of Redis, as a snapshot's header names it

	// Context ends with the server, which then awaits the goroutines of Work.
	Context context.Context
	Work    *sync.WaitGroup
}

// shared is Options under unexported names, so that the types that embed it do not offer them to the server.
type shared struct {
	host  Host
	core  *commit.Core
	node  *link.Node
	aof   *live.Log
	file  *DataFile
	log   link.Logger
	clock *reactor.Clock
	heap  *process.Heap

	env       *command.Env
	keyspace  *store.Keyspace
	functions *scripts.Functions
	observers *observers.Observers
	slots     Slots
	checks    *replcheck.Checker
	copies    *setaside.Keeper
	version   string

	ctx  context.Context
	work *sync.WaitGroup
}

func newShared(o Options) shared {
	return shared{
		host: o.Host, core: o.Core, node: o.Core.Node(), aof: o.AOF, file: o.DataFile, log: o.Logger, clock: o.Clock, heap: o.Heap,
		env: o.Env, keyspace: o.Env.Keyspace, functions: o.Functions, observers: o.Observers, slots: o.Slots, checks: o.Checks,
		copies: o.Copies, version: o.Version, ctx: o.Context, work: o.Work,
	}
}

// dataPath is where a file or directory of this server is.
func (s *shared) dataPath(name string) string { return filepath.Join(s.host.Config().Dir, name) }

// closeRead closes a file that was only read, so that an error says nothing.
func (s *shared) closeRead(file *os.File) { s.host.OnFiles(file.Close, func(error) {}) }
