package server

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/pause"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/disk/promotion"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/freshness"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/relay"
	"github.com/lockstep-db/lockstep/server/replication/replcheck"
)

// replState is this server's Node, with the parts of replication that concern clients and
// data. The reactor owns it, except for work and ctx.
type replState struct {
	*link.Node // for reading and loading; s.core changes it

	ctx    context.Context // ends with the server
	cancel context.CancelFunc
	work   sync.WaitGroup // goroutines that dial, parse or write files

	primary *primaryStream // the commands that the primary sends; nil: there is no link

	checks         *replcheck.Checker
	replayedChecks *replcheck.Replay // nil: a replay passes over consistency checks, as at a start

	failover  failover
	freshness *freshness.Keeper
	promotion promotion.Keeper

	input, output int64 // bytes of replication links
}

func (s *Server) initReplication(disk aof.FS) {
	r, host := &s.repl, linkHost{s}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	s.core = commit.New(commit.Options{Host: host, Logger: s.log, NewID: randomID, Ledger: s.managed.ledger, BootID: s.runID})
	s.aof = live.New(live.Options{Host: host, Core: s.core, Logger: s.log, FS: disk, Context: r.ctx, Work: &r.work, Background: &s.background})
	r.Node, s.managed.machine = s.core.Node(), s.core.Machine()
	s.managed.relay = relay.New(host, s.core, s.log, &s.managed.running)
	r.WallClock = func() int64 { return s.clock.UnixMilli }
	r.SnapshotSize = func() int64 { return int64(s.keyspace.Entries()) }
	r.freshness = freshness.New(r.Node, s.managed.machine, s.managed.relay)
	if s.config.Managed {
		s.core.SetLogin(instance.ReplicationUser, "")
		s.restoreUsers()
	}
	if s.config.ReplicaOf != nil {
		s.log.SetRole('S')
	}
}

// startReplication is called once the data set is loaded.
func (s *Server) startReplication() {
	s.reactor.Every(time.Second, s.replicationCron)
	if a := s.config.ReplicaOf; a != nil && !s.config.Managed {
		s.core.ReplicaOf(link.Target{Host: a.Host, Port: a.Port})
	}
}

// stopReplication drops every link and waits for the goroutines.
func (s *Server) stopReplication() {
	r := &s.repl
	r.cancel()
	s.loader.Cancel()
	s.saver.Abort()
	s.core.Disconnect()
	r.work.Wait()
}

// replicationCron does the work that replication needs once a second.
func (s *Server) replicationCron() {
	s.core.Tick()
	s.failoverCron()
}

// resizeWindow changes repl-backlog-size while running.
func (s *Server) resizeWindow(capacity int64) {
	s.config.ReplBacklogSize = capacity
	s.repl.Resize(capacity)
	s.aof.ApplyLimits()
}

// isReplica reports whether the server follows another one.
func (s *Server) isReplica() bool { return s.repl.Follows() }

// appendToLog appends commands to the stream, or all parts of one in a row.
func (s *Server) appendToLog(p []byte) {
	if t, c := s.core.Append(p), s.executing.client; t != 0 && c != nil {
		c.session.Wrote = t
	}
}

func hostPort(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

// setReplicaOf is a client's REPLICAOF, which CONFIG REWRITE keeps.
func (s *Server) setReplicaOf(t link.Target) {
	s.config.ReplicaOf = &config.Address{Host: t.Host, Port: t.Port}
	s.core.ReplicaOf(t)
}

// RoleChanged implements commit.Host: it does to clients what a transition means for them.
func (h linkHost) RoleChanged(change commit.RoleChange) {
	s := h.s
	if change.To == commit.Yielded {
		s.effects.pushes.release() // the successor's last acknowledgement may have come in this event-loop iteration
	}
	s.effects.pushes.giveUp()
	s.observers.Tail = nil
	s.managed.relay.RoleChanged(s.managed.alive, change)
	if m := &s.managed; m.machine != nil && change.To == commit.Primary {
		s.repl.freshness.WasCurrent(s.clock.Mono, s.clock.Mono)
		m.mover.Promoted(m.machine.RoleEpoch(), m.slotFloor)
	} else {
		m.mover.Demoted()
	}
	switch change.To {
	case commit.Primary:
		s.receiver.ForgetTail() // from now on the status is about this term as the primary
		s.repl.promotion.Leads()
		s.log.SetRole('M')
		s.keepClients()
		s.releaseHeld() // clients may wait for a successor, which this server has turned out to be itself
	case commit.Relay:
		s.keepClients()
		s.beganToFollow(change)
	case commit.Replica:
		s.repl.promotion.Follows(change.Target.String())
		s.aimPassing(change)
		s.beganToFollow(change)
		if change.Was == instance.RolePrimary {
			s.moveClients(change.Planned)
		}
	case commit.Fenced:
		s.dismissWaiters(!change.Led) // nobody will acknowledge to this instance any more
	case commit.Yielded:
		s.pause.End(pause.ByClient) // the clients have to move to the successor
	case commit.Retired:
		s.pause.End(pause.ByClient, pause.ForShutdown)
	case commit.Unassigned, commit.RelayPaused:
	}
}

func (s *Server) beganToFollow(change commit.RoleChange) {
	if change.Led {
		s.aof.TryReadingAgain()
	}
	if change.Led && !s.config.Managed {
		handsOver := change.Target.TakeOver != nil
		s.repl.freshness.Demoted(s.clock.Mono, linkHost{s}.DataIsEmpty() && !handsOver)
	}
	s.log.SetRole('S')
	// While the target of a FAILOVER may still refuse, clients wait for what will come of it.
	if s.repl.failover.state != replication.FailoverInProgress {
		s.releaseHeld() // the primary is known now, so the clients can be redirected
		s.dismissWaiters(!change.Led)
	}
}

// loadProgress returns how much of the data set has been loaded at startup.
func (s *Server) loadProgress() *instance.Progress {
	done, total := s.loadedBytes()
	p := &instance.Progress{DoneBytes: done}
	if total > 0 {
		p.TotalBytes = &total
	}
	return p
}

// randomID draws 40 hex digits.
func randomID() string {
	var b [20]byte
	rand.Read(b[:])
	return hex.EncodeToString(b[:])
}
