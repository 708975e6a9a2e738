package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/accounts"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/commanddoc"
	"github.com/lockstep-db/lockstep/server/client/observers"
	"github.com/lockstep-db/lockstep/server/client/pause"
	"github.com/lockstep-db/lockstep/server/client/pubsub"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/eviction"
	"github.com/lockstep-db/lockstep/server/data/expiry"
	"github.com/lockstep-db/lockstep/server/data/scripts"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/disk/persist"
	"github.com/lockstep-db/lockstep/server/disk/promotion"
	"github.com/lockstep-db/lockstep/server/net/proxy"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/net/tlslink"
	"github.com/lockstep-db/lockstep/server/net/wire"
	"github.com/lockstep-db/lockstep/server/process"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
	"github.com/lockstep-db/lockstep/server/shard"
)

// Options configure a new Server.
type Options struct {
	// Config belongs to the server from now on. nil means the defaults.
	Config *config.Config
	// Output receives the log when no logfile is configured; nil is standard
	// output.
	Output io.Writer
	// EphemeralPort makes the server listen on a port that the kernel chooses when the
	// configured port is 0.
	EphemeralPort bool
	// Embedded makes the server leave the process alone (its limits, its collector, its working
	// directory), because it is one of several servers, or part of a test.
	Embedded bool
	// LogDisk is where the log on disk is kept; nil is the machine's file system.
	LogDisk aof.FS
}

// Server is one replication server. New makes it, Run runs it once.
type Server struct {
	// Fixed.
	runID     string // 40 hex digits, new at every start
	started   time.Time
	ephemeral bool
	log       *process.Logger
	commands  *command.Table
	classes   []admit.Class // by the ID of a command
	// Commands that the dispatcher treats specially.
	execCommand, selectCommand *command.Spec

	begun     chan struct{}  // closed when functions can be posted to the reactor
	ready     chan struct{}  // closed when clients are served
	readyPort int            // written once, before ready is closed
	ended     chan struct{}  // closed when the reactor has ended
	signals   waitingSignals // shared

	// Owned by the reactor from here on.
	config     *config.Config
	limits     resp.Limits
	port       int
	listeners  []listener
	tls        tlsState
	reactor    *reactor.Reactor
	clock      reactor.Clock
	stopped    bool // the loop ends after this turn
	stopping   *stopping
	exit       error          // what Run returns
	dropped    int            // bytes of buffers that have become garbage since the server last returned memory to the system
	background sync.WaitGroup // goroutines that no other field counts
	files      fileWork
	arrivals   arrivals

	users        accounts.Accounts
	authRequired bool // clients must authenticate first; derived from users

	conns        map[int64]*conn // by ID
	replicaConns int             // how many of them are replicas
	clients      []*conn         // the same by descriptor; nil: not a client's
	strangers    []*conn         // see accept_reserve.go; some may be closed
	nextClientID int64
	replied      int // bytes of replies in this turn
	buffers      *wire.Pool
	spareTx      *transaction  // an empty one for the next MULTI; nil: there is none
	clientsHeard time.Duration // on the clock: the server has served what clients had sent until then
	monitors     monitors
	pubsub       *pubsub.Hub
	clientSizes  clientSizes
	pause        pause.Pauses
	line         line
	resuming     []*conn // may continue with the requests that they sent while they had to wait
	unfinished   []*conn // have had their share of a turn, and have more requests: see conn_share.go
	migrating    int     // MIGRATEs under way
	unfilled     int     // bytes that are missing in the drafts of all clients; see mostUnfilled

	keyspace  *store.Keyspace
	env       command.Env
	executing execution
	effects   effects
	observers observers.Observers
	functions scripts.Functions
	scripts   scripting

	dataFile persist.DataFile
	loader   persist.Loader
	saver    persist.Saver
	receiver *persist.Receiver
	replay   *aofReplay // being executed

	stats      telemetry.Stats
	telemetry  telemetry.Recorder
	storeTimer *reactor.Timer // not nil: the keyspace has more deferred work
	periodic   periodic
	unixSocket os.FileInfo // of the socket that this server has made; nil: none
	expiring   *expiry.Cycle
	eviction   *eviction.Evictor
	memory     memoryPeak
	census     census // the last one
	text       []byte // empty: room for the text of INFO or CLIENT LIST
	cronPaused bool   // DEBUG PAUSE-CRON

	process process.Process

	core    *commit.Core
	decided commit.Ready // reused by each turn
	aof     *live.Log
	repl    replState    // owned by replication.go
	managed managedState // owned by managed_*.go
	proxy   *proxy.Proxy
	shard   *shard.Node // nil: the server has all keys

	lastFlush instance.Flush
}

// New prepares a server. It checks everything that it can check without sockets.
func New(o Options) (*Server, error) {
	cfg := o.Config
	if cfg == nil {
		cfg = config.Default()
	}
	if len(cfg.Slots) > 0 {
		cfg.Databases = 1
	}
	secret, err := clusterHashSecret(cfg)
	if err != nil {
		return nil, err
	}
	s := &Server{
		config: cfg, ephemeral: o.EphemeralPort,
		runID: randomID(), started: time.Now(), clock: reactor.NewClock(),
		begun: make(chan struct{}), ready: make(chan struct{}), ended: make(chan struct{}),
		conns:    map[int64]*conn{},
		arrivals: newArrivals(),
		keyspace: store.New(store.Options{Databases: cfg.Databases, Secret: secret}),
	}
	out := o.Output
	if out == nil {
		out = os.Stdout
	}
	if cfg.Dir, err = filepath.Abs(cfg.Dir); err != nil {
		return nil, fmt.Errorf("find data directory: %w", err)
	}
	if s.log, err = process.NewLogger(out, cfg.LogFile, cfg.LogFormat, cfg.LogLevel); err != nil {
		return nil, err
	}
	s.buffers = wire.NewPool(linkHost{s}, s.keyspace)
	s.tls.Port, s.tls.Clock, s.tls.Logger, s.tls.plaintext = linkHost{s}, &s.clock, s.log, make([]byte, tlslink.MinRead)
	s.tls.proxyTurns = make(chan struct{}, proxyHandshakes)
	s.process.Log, s.process.Embedded = s.log, o.Embedded
	s.applyLimits()
	s.initEnv()
	s.initParts()
	if err := s.initShard(); err != nil {
		return nil, fmt.Errorf("lockstep-slots: %w", err)
	}
	s.initScripting()
	s.commands = s.newTable()
	s.stats.Init(s.commands.Len())
	s.stats.Timed = s.config.LatencyTracking
	if err := s.users.Init(partsHost{linkHost{s}}, s.commands, s.log); err != nil {
		return nil, err
	}
	s.usersChanged()
	s.dataFile.Init(partsHost{linkHost{s}}, s.log, &s.clock, &s.files.locks)
	if err := s.dataFile.Own(); err != nil {
		return nil, err
	}
	s.repl.promotion.Host = promotion.Host{Config: linkHost{s}.Config, Warningf: s.log.Warningf, MayWrite: s.dataFile.MayWrite,
		OnFiles: s.onDataFiles, ResumeWrites: s.resumeRequests}
	if err := s.repl.promotion.Resume(); err != nil {
		s.dataFile.Release()
		return nil, err
	}
	if err := s.initManaged(); err != nil {
		s.dataFile.Release()
		return nil, fmt.Errorf("prepare managed mode: %w", err)
	}
	s.initReplication(cmp.Or[aof.FS](o.LogDisk, aof.Disk{}))
	s.initPersist()
	return s, nil
}

func (s *Server) newTable() *command.Table {
	t := command.NewTable()
	s.telemetry = telemetry.NewRecorder(telemetry.Host{Commands: t, Stats: &s.stats, Clock: &s.clock, Noticef: s.log.Noticef,
		Config: func() *config.Config { return s.config }, Running: s.scripts.running,
		After: func(d time.Duration, f func()) *reactor.Timer { return s.reactor.After(d, f) }})
	t.Add(commanddoc.Describe(slices.Concat(s.connectionSpecs(), s.transactionSpecs(), s.scriptSpecs(), s.serverSpecs(),
		s.telemetry.Specs(), s.clusterSpecs(), s.pubsub.Specs(), s.replicationSpecs(), s.absentSpecs(),
		[]*command.Spec{s.managed.keyStats.Spec()}))...)
	t.AddInternal(s.managed.mover.Specs()...)
	t.AddInternal(command.RoaringSpecs()...)
	s.selectCommand, _ = t.Find([]byte("select"))
	for id := range t.Len() {
		s.classes = append(s.classes, admit.Classify(t.ByID(id)))
	}
	return t
}

func (s *Server) initEnv() {
	var seed [16]byte
	rand.Read(seed[:])
	random := mathrand.NewPCG(binary.LittleEndian.Uint64(seed[:]), binary.LittleEndian.Uint64(seed[8:]))
	s.effects.server = s
	s.effects.db = -1
	s.env = command.Env{
		UnknownFormat: s.loader.WarnOfFormat,
		Keyspace:      s.keyspace,
		Effects:       &s.effects,
		Rand:          random.Uint64,
		MaxMemory:     func() int64 { return s.config.Maxmemory },
		MaxBulk:       s.config.ProtoMaxBulkLen,
	}
	s.executing = s.newExecution()
	s.env.Dumps.Compress = s.config.RDBCompression
	s.env.ReadsAll = s.readsAll
	s.env.AwaitMemory = partsHost{linkHost{s}}.awaitValue
	s.env.FlushingAll = s.flushingAll
	s.applyCollectionLimits()
	s.applyRemovals()
	s.applyClientLimit()
}

// Run serves until ctx ends or SHUTDOWN; both are an orderly stop, after which
// it returns nil. It must be called once.
func (s *Server) Run(ctx context.Context) error {
	defer close(s.ended)
	defer s.log.Finish()
	var err error
	if s.reactor, err = reactor.New(&s.clock); err != nil {
		s.dataFile.Release()
		return err
	}
	s.reactor.OwnsProcess = !s.process.Embedded
	s.tls.Reactor = s.reactor
	close(s.begun)
	defer s.reactor.Close()
	defer s.reactor.LockThread()()
	if err := s.start(ctx); err != nil {
		if s.config.LogFile != "" {
			// The caller prints the error to stderr; the log file needs it as well.
			s.log.Warningf("Not started: %v", err)
		}
		s.closeEverything()
		return err
	}
	stopWatching := context.AfterFunc(ctx, func() {
		s.reactor.Post(func() { s.shutdown(shutdownOptions{reason: "context ended"}) })
	})
	defer stopWatching()
	s.loop()
	s.closeEverything()
	return s.exit
}

func (s *Server) start(ctx context.Context) error {
	s.prepareProcess()
	if err := s.listen(); err != nil {
		return err
	}
	s.process.WritePidFile(s.config.PidFile) // after listen, so that a second server that was started by mistake does not replace the file
	s.process.StartSupervised(s.config.Supervised)
	if s.config.AlwaysShowLogo {
		s.log.Banner(s.logo())
	}
	s.log.Noticef("Server initialized")
	endLoad := s.loader.Begin(persist.Start) // before any client can ask, and take the loaded part for all the data
	if err := s.startManaged(ctx); err != nil {
		return fmt.Errorf("start managed mode: %w", err)
	}
	s.startCron()
	s.reactor.Every(wire.TLSFilesPeriod, s.tls.WatchFiles)
	if len(s.config.Slots) > 0 {
		s.shard.Probe()
		s.reactor.Every(shard.ProbePeriod, s.shard.Probe)
	}
	s.loader.LoadAtStart(func(err error) { s.loaded(err, endLoad) })
	return nil
}

// loaded is called once the data set is loaded, or the load has failed.
func (s *Server) loaded(err error, endLoad func()) {
	if err == nil && len(s.config.Slots) > 0 {
		err = s.shard.CheckData(s.keyspace.DB(0))
	}
	if err != nil {
		s.log.Warningf("Fatal error loading the DB, check server logs. Exiting: %v", err)
		s.exit = fmt.Errorf("load data set: %w", err)
		s.stopped = true
		return
	}
	endLoad()
	s.saver.Reset()
	s.startReplication()
	if s.port != 0 {
		s.log.Noticef("Ready to accept connections")
	}
	if s.tls.port != 0 {
		s.log.Noticef("Ready to accept connections tls")
	}
	if s.config.UnixSocket != "" {
		s.log.Noticef("The server is now ready to accept connections at %s", s.config.UnixSocket)
	}
	s.readyPort = cmp.Or(s.port, s.tls.port)
	s.publish()
	close(s.ready)
	s.process.TellReady()
}

func (s *Server) closeEverything() {
	s.closeListeners(listenTCP, listenTLS, listenUnix) // first: who loses its connection finds that out by connecting again
	s.managed.node.Close()
	s.managed.mover.Close()
	s.repl.checks.Close()
	s.managed.keyStats.Close()
	s.stopReplication()
	s.stopManaged()
	for _, c := range s.conns {
		s.closeConn(c)
	}
	s.buffers.Close()
	s.tls.Close()
	s.background.Wait()
	s.process.RemovePidFile(s.config.PidFile)
	s.exit = errors.Join(s.exit, s.aof.Close())
	s.dataFile.Release()
	s.keyspace.Close()
	s.repl.Close()
	s.process.StopSupervised()
}

// Ready is closed when the data set is loaded and clients are served.
func (s *Server) Ready() <-chan struct{} { return s.ready }

// Port is the TCP port on which clients are served when Ready is closed.
func (s *Server) Port() int { return s.readyPort }

// applyLimits copies what the parser needs from the configuration.
func (s *Server) applyLimits() {
	s.limits = resp.DefaultLimits()
	s.limits.MaxBulk = int(s.config.ProtoMaxBulkLen)
}
