package server

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/client/pause"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
)

// shutdownOptions is what SHUTDOWN or a signal asked for.
type shutdownOptions struct {
	reason       string
	save, noSave bool
	now          bool   // wait neither for a successor nor for replicas
	force        bool   // stop even if the snapshot fails
	signal       string // its name; empty for a command
}

// stopping is a shutdown under way.
type stopping struct {
	shutdownOptions
	began    time.Duration
	step     stopStep
	deadline time.Duration // of the step, on the server's clock; 0: it has none
	waiters  []*conn       // clients that sent SHUTDOWN, and wait for the end
	hurries  bool          // the node may be shutting down: see shutdown_node.go

	// These two are for the primary of a cluster, while it waits for its successor.
	tookWrites  time.Duration // when it could last accept writes
	succeededAt time.Duration // when another instance was seen to take over; 0: not yet

	readersUntil  time.Duration // a replica serves up to this moment; 0: it does not wait for its readers
	lastCopy      lastCopy
	lastCopyLasts time.Duration // as of the last guardLastCopy
	standstill    standstill
	headway       headway
}

// stopStep is how far a shutdown has come. The steps follow each other in this order, and a
// shutdown may skip any of them.
type stopStep uint8

const (
	stopAwaitsSuccessor stopStep = iota // clients are served; see managed_shutdown.go
	stopAwaitsReplicas                  // writes wait until the replicas have everything
	stopAwaitsLog                       // the log on disk is getting the data that it lacks
	stopSaves                           // the final snapshot is being written
)

const errShutdown command.ReplyError = "ERR Errors trying to SHUTDOWN. Check logs."

// shutdown stops the server in order. The primary of a cluster serves until another instance has
// taken over. Then writes pause until the replicas have everything. Each of these steps takes at
// most shutdown-timeout. Then the server writes a snapshot if the configuration asks for one, and
// closes the sockets.
func (s *Server) shutdown(o shutdownOptions) error {
	if s.stopped {
		return nil // the reactor was busy, and this is a second request: the final snapshot is already written
	}
	if st := s.stopping; st != nil {
		st.force = st.force || o.force
		if o.save || o.noSave {
			st.save, st.noSave = o.save, o.noSave
		}
		if !o.endsWait(st.step) && s.scripts.run == nil {
			return nil // the caller waits as well
		}
		return s.finishShutdown()
	}
	s.log.Warningf("User requested shutdown (%s)...", o.reason)
	s.stopping = &stopping{shutdownOptions: o, began: s.clock.Elapsed(), hurries: s.managed.machine != nil && o.signal == "SIGTERM"}
	s.core.SetStopping(true)
	s.process.TellStopping()
	s.statusChanged()
	s.stopping.standstill.observe(s.repl.Replicas(), false, s.clock.Elapsed())
	s.stopping.headway = measureHeadway(s.repl.Replicas(), s.repl.Offset(), s.clock.Elapsed())
	if !o.now && s.awaitSuccessor() {
		return nil
	}
	return s.awaitReplicas()
}

// endsWait reports whether another request ends the current wait of a shutdown. A second signal
// does. The exception is SIGTERM while the server waits for a successor: a supervisor that
// repeats the signal must not turn a change of primary into an outage.
func (o shutdownOptions) endsWait(step stopStep) bool {
	switch step {
	case stopSaves:
		return false // the server waits for nothing any more
	case stopAwaitsSuccessor:
		return o.now || o.signal == "SIGINT"
	case stopAwaitsLog:
		return o.force || o.signal == "SIGINT"
	}
	return o.now || o.signal != ""
}

func (o shutdownOptions) wantsSnapshot(byDefault bool) bool {
	return o.save || (!o.noSave && byDefault)
}

// awaitReplicas holds back writes until the replicas have everything, and then finishes.
func (s *Server) awaitReplicas() error {
	st := s.stopping
	st.step, st.deadline = stopAwaitsReplicas, 0
	if st.now || st.lastCopy != notLastCopy || !s.replicasMayCatchUp() {
		return s.finishShutdown()
	}
	st.deadline = s.clock.Elapsed() + s.shutdownTimeout()
	s.pause.Begin(s.shutdownTimeout()+time.Second, false, pause.ForShutdown) // the shutdown itself ends the pause
	s.log.Noticef("Waiting for replicas before shutting down.")
	return nil
}

func (s *Server) shutdownTimeout() time.Duration {
	return time.Duration(s.config.ShutdownTimeout) * time.Second
}

// shutdownCron checks whether the current step of a shutdown is done, or its time is over.
func (s *Server) shutdownCron() {
	st := s.stopping
	if st == nil || s.stopped {
		return
	}
	now := s.clock.Elapsed()
	st.standstill.observe(s.repl.Replicas(), s.repl.Behind(), now)
	// Nobody is here to take an error: cancelShutdown has told those who wait.
	if hasVolume := s.managed.lastCopyFor == 0; st.hurries && hasVolume && s.hurry(now) {
		return
	}
	switch st.step {
	case stopAwaitsSuccessor:
		if !s.mayBeSucceeded() {
			_ = s.awaitReplicas()
		}
	case stopAwaitsReplicas:
		if !s.repl.Behind() || now >= st.deadline || st.standstill.hasLasted(s.shutdownTimeout(), now) {
			_ = s.finishShutdown()
		}
	case stopAwaitsLog:
		if why := s.logFailure(); why != nil && !s.config.Managed {
			_ = s.exitUnlessUnsaved(why)
		} else if why != nil || !s.lacksLog() {
			_ = s.finishShutdown()
		}
	}
}

// lacksLog reports whether a start would find old data or none in the log on disk, because it has no
// base, or its files lack acknowledged writes. A replica of a cluster need not care: others have its data.
func (s *Server) lacksLog() bool {
	if !s.config.AppendOnly || s.loader.Loading() || s.repl.Receiving() || s.core.OffStream() {
		return false
	}
	if m := s.managed.machine; m != nil && !m.ActingPrimary() {
		return false
	}
	s.aof.Drain()
	return !s.core.LogIsComplete() || s.core.Unfiled() > 0
}

// logFailure is why the log cannot get the data that a shutdown waits for; nil: it still may.
func (s *Server) logFailure() error {
	if p := s.aof.Progress(); p.Complete || p.Start != aof.LacksNothing { // no new base will come
		if s.clock.Elapsed() < s.stopping.deadline {
			return nil
		}
		return s.core.Failure()
	}
	return s.core.BaseFailure()
}

func (s *Server) finishShutdown() error {
	st := s.stopping
	if st.step < stopAwaitsLog && !st.force && s.lacksLog() {
		// A log that waits for room tries again before the deadline.
		st.step, st.deadline = stopAwaitsLog, s.clock.Elapsed()+2*live.Retry
		s.core.SetBaseFailure(nil) // the disk may work by now: another attempt begins at once, and decides
		s.log.Noticef("Writing the append-only file before exiting, because it does not have all data yet.")
		return nil
	}
	if !s.isReplica() {
		logReplicas(s.log.Noticef, s.repl.Replicas(), s.repl.Offset())
	}
	save := st.wantsSnapshot(s.dataFile.SavesByItself()) && !s.loader.Loading()
	if !save || !s.saver.SavesEarly() {
		s.saver.Abort()
	}
	if err := s.saveRefusal(); save && err != nil {
		s.log.Warningf("Not saving before exiting: %v", err)
		save = false // waiting would not complete the data set
	}
	if save {
		s.log.Noticef("Saving the final RDB snapshot before exiting.")
	}
	if s.managed.machine != nil {
		return s.leaveCluster(save)
	}
	var err error
	if save {
		err = s.saver.SaveInForeground(s.stopping != nil)
	}
	return s.exitUnlessUnsaved(err)
}

// exitUnlessUnsaved ends the reactor after this turn. If the final snapshot has failed,
// the server goes on instead and returns err, unless the shutdown is forced.
func (s *Server) exitUnlessUnsaved(err error) error {
	if err != nil {
		s.log.Warningf("Error trying to save the DB: %v", err)
		if !s.stopping.force {
			s.cancelShutdown()
			return err
		}
	}
	s.log.Warningf("Lockstep is now ready to exit, bye bye...")
	s.stopped = true
	s.reactor.Again()
	return nil
}

// cancelShutdown returns to normal service, and answers the clients whose SHUTDOWN has failed with that.
func (s *Server) cancelShutdown() {
	waiters := s.stopping.waiters
	s.pause.End(pause.ForShutdown)
	s.stopping = nil
	s.core.SetStopping(false)
	s.saver.CancelFinal()
	s.statusChanged()
	for _, c := range waiters {
		if c.blocked != nil {
			s.answer(c, func() { c.out.Error(string(errShutdown)) })
		}
	}
}

func (s *Server) cmdShutdown(call *command.Call) {
	o := shutdownOptions{reason: "SHUTDOWN command"}
	abort := false
	for _, arg := range call.Args[1:] {
		switch {
		case foldIs(arg, "nosave"):
			o.noSave = true
		case foldIs(arg, "save"):
			o.save = true
		case foldIs(arg, "now"):
			o.now = true
		case foldIs(arg, "force"):
			o.force = true
		case foldIs(arg, "abort"):
			abort = true
		case foldIs(arg, "safe"): // only a primary of Redis Cluster is ever unsafe to stop
		case foldIs(arg, "failover"):
			call.Fail("ERR SHUTDOWN FAILOVER is only supported in cluster mode.")
			return
		default:
			call.Fail(errSyntax)
			return
		}
	}
	if abort && len(call.Args) > 2 || o.save && o.noSave {
		call.Fail(errSyntax)
		return
	}
	if abort {
		s.abortShutdown(call)
		return
	}
	if run := s.scripts.run; run != nil {
		if !o.noSave {
			// A script is only half done, so the data set is not consistent enough to save.
			call.Fail(run.busy())
			return
		}
		if !o.force && s.lacksLog() {
			s.log.Warningf("Not shutting down: the append-only file does not have all data yet, and cannot get it while a script runs. SHUTDOWN NOSAVE FORCE exits without that data.")
			call.Fail(errShutdown)
			return
		}
		o.now = true // timers wait for the script, so no wait would ever end
	}
	c := session(call)
	if err := s.shutdown(o); err != nil {
		call.Fail(errShutdown)
		return
	}
	if !s.stopped && !c.has(flagMulti) {
		s.stopping.waiters = append(s.stopping.waiters, c)
		s.blockConn(c, "shutdown", nil, func(why unblockReason) {
			if why == unblockError || why == unblockTimeout {
				c.out.Error(string(errShutdown))
			}
		})
	}
}

func (s *Server) abortShutdown(call *command.Call) {
	if s.stopping == nil {
		call.Fail("ERR No shutdown in progress.")
		return
	}
	s.cancelShutdown()
	s.log.Noticef("Shutdown manually aborted")
	call.Out.OK()
}

// Signal handles SIGTERM or SIGINT of the process. Any goroutine may call it; before Run has
// begun, it waits for that.
func (s *Server) Signal(name string) {
	select {
	case <-s.begun:
	case <-s.ended:
		return
	}
	s.signals.lastIsSIGINT.Store(false) // a script must not take this one for a repeated SIGINT meanwhile
	s.signals.count.Add(1)
	s.signals.lastIsSIGINT.Store(name == "SIGINT")
	s.reactor.Post(func() {
		s.signals.count.Add(-1)
		words := s.config.ShutdownOnSigterm
		if name == "SIGINT" {
			words = s.config.ShutdownOnSigint
		}
		o := shutdownOptions{reason: fmt.Sprintf("received %s", name), signal: name}
		for _, w := range words {
			switch w {
			case "save":
				o.save = true
			case "nosave":
				o.noSave = true
			case "now":
				o.now = true
			case "force":
				o.force = true
			}
		}
		if err := s.shutdown(o); err != nil {
			s.log.Warningf("%s received but errors trying to shut down the server, check the logs for more information", name)
		}
	})
}
