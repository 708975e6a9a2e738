package server

import (
	"runtime/debug"
	"time"

	"github.com/lockstep-db/lockstep/server/process/idle"
)

const (
	// Work that can wait gets so much time at once, or more in a long turn (Reactor.Share). The clock
	// decides: a unit of the store's Step may take 100 ns, or three times as long when nothing that it
	// touches is in the processor's caches.
	storeSlice     = 500 * time.Microsecond
	storeStepUnits = 1000 // between two looks at the clock
	// How many producers of streams, and how many of their entries, are checked for old ones at a
	// time.
	producersPerCron = 1000
	// The store gives free memory back with a half-life of about fifteen seconds: one part in so
	// many, each giveBackInterval.
	giveBackPart     = 200
	giveBackInterval = 100 * time.Millisecond
	// statsInterval is the spacing of the samples behind instantaneous rates.
	statsInterval = 100 * time.Millisecond
)

// periodic is the state of the periodic work.
type periodic struct {
	idle.Pacer
	gaveBack time.Duration // on the clock: when free memory was last given back
	swept    time.Duration // on the clock: when the heap was last looked at
	clients  []*conn       // that clientsCron has not looked at in this round
}

// startCron begins the periodic work.
func (s *Server) startCron() {
	s.telemetry.Configure()
	s.managed.keyStats.Configure()
	s.reactor.After(time.Millisecond, s.cron)
	s.every(s.cronPeriod, s.cron)
}

func (s *Server) cronPeriod() time.Duration { return time.Second / time.Duration(max(1, s.config.Hz)) }

// every runs periodic work that may be less frequent while the server is idle: see settle.
func (s *Server) every(period func() time.Duration, fn func()) {
	s.periodic.Next = func(d time.Duration, fn func()) idle.Timer { return s.reactor.Next(d, fn) }
	s.periodic.Every(period, fn)
}

func (s *Server) cron() {
	if s.cronPaused {
		return
	}
	begun := s.clock.Elapsed()
	defer func() { s.stats.CronTime += s.clock.Elapsed() - begun }()
	if !s.loader.Loading() {
		s.expiring.Tick()
		s.keyspace.ForgetProduced(s.clock.UnixMilli, producersPerCron)
		s.dataFile.Tick()
		s.saver.SaveIfDue()
		s.aof.Tick()
		s.managed.backpressure.Tick()
	}
	s.giveBack()
	s.storeWork()
	s.sweep()
	s.clientsCron()
	s.observers.Tracking.Trim()
	s.observers.Tracking.Sweep()
	s.sampleRates()
	s.memory.sample(s)
	s.aof.SampleMemory()
	s.expectReaders()
	s.shutdownCron()
	s.applyTimeSlice()
}

// sweepAbove is how much memory of large requests and replies may be garbage. The collector alone
// would keep it for minutes.
const sweepAbove = 64 << 20

// sweep returns garbage, such as large buffers, to the system, outside the reactor.
func (s *Server) sweep() {
	s.buffers.Tick()
	slack := false
	if s.clock.Mono-s.periodic.swept >= time.Second {
		s.periodic.swept, slack = s.clock.Mono, s.process.Heap.Slack()
	}
	if !slack && s.dropped < sweepAbove || s.process.Embedded {
		return
	}
	s.dropped = 0
	s.background.Go(debug.FreeOSMemory)
}

// giveBack returns a part of the store's free memory to the system.
func (s *Server) giveBack() {
	if now := s.clock.Elapsed(); now-s.periodic.gaveBack >= giveBackInterval*9/10 {
		s.periodic.gaveBack = now
		s.keyspace.GiveBack(giveBackPart / int(s.periodic.Stretch(giveBackInterval)/giveBackInterval))
	}
}

// storeWork gives the keyspace a slice of time for deferred work, and further ones while there is
// any.
func (s *Server) storeWork() {
	if s.storeTimer != nil {
		return // its timer continues
	}
	slice, rest := s.reactor.Share(storeSlice)
	for until := s.clock.Elapsed() + slice; s.keyspace.Step(storeStepUnits); {
		if s.clock.Elapsed() > until {
			s.storeTimer = s.reactor.After(rest, func() {
				s.storeTimer = nil
				s.storeWork()
			})
			return
		}
	}
}

func (s *Server) sampleRates() {
	s.stats.Sample(s.clock.Elapsed(), statsInterval, s.repl.input, s.repl.output)
}

// clientsCron checks a part of the connections, so that it checks each about once a second.
func (s *Server) clientsCron() {
	if len(s.periodic.clients) == 0 {
		for _, c := range s.conns {
			s.periodic.clients = append(s.periodic.clients, c)
		}
	}
	n := min(len(s.periodic.clients), max(5, len(s.conns)/int(time.Second/s.periodic.Stretch(s.cronPeriod()))))
	part := s.periodic.clients[len(s.periodic.clients)-n:]
	for i, c := range part {
		part[i] = nil
		if !c.has(flagClosed) {
			s.clientCron(c)
		}
	}
	s.periodic.clients = s.periodic.clients[:len(s.periodic.clients)-n]
}

// idle is how long ago a connection was last in use. It is not measured on the wall clock:
// when that is set, no client may seem to be idle.
func (s *Server) idle(c *conn) time.Duration { return s.clock.Mono - c.lastUsed }

func (s *Server) clientCron(c *conn) {
	idle := s.clientsHeard - c.lastUsed // a later request may be waiting for its turn
	if t := s.config.Timeout; t > 0 && idle > time.Duration(t)*time.Second && c.blocked == nil && !c.Listens() &&
		c.flags&(flagPrimary|flagReplica|flagMonitor|flagPaused|flagPutOff) == 0 && !c.session.Pending() && !c.session.Held() {
		s.log.Verbosef("Closing idle client %s", c.peer)
		s.closeConn(c)
		return
	}
	if c.isHeld() && c.has(flagReadStopped) && c.readsAhead() {
		s.readOn(c)
	}
	if len(c.out.Loans) > 0 {
		s.buffers.WeighLoans(&c.out)
	}
	s.checkOutputLimit(c)
	if s.idle(c) > time.Second { // a client that has stopped reading does not keep pages from the others
		s.buffers.Shrink(&c.out)
	} else {
		s.buffers.Fit(&c.out)
	}
	s.measure(c)
	if idle > 2*time.Second && len(c.out.Buf) == 0 && len(c.in) == 0 {
		c.out.Buf, c.out.Loans, c.in = nil, nil, nil // an idle client costs no buffers
	}
}
