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
	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// replState is this server's Node, with the parts of replication that concern clients and
// data. The reactor owns it, except for work and ctx.
type replState struct {
	*link.Node

	ctx    context.Context // ends with the server
	cancel context.CancelFunc
	work   sync.WaitGroup // goroutines that dial, parse or write files

	primary   *primaryStream // the commands that the primary sends; nil: there is no link
	savedTail savedTail      // since the last promotion
	tailBytes int64          // the length of that tail, with what could not be saved
	marks     []streamMark   // of the log in memory, oldest first; only in a cluster

	snapshot *runningSnapshot // being written
	load     *snapshot.Load   // being read
	loads    loadStats

	wantAcks bool      // the server appends a GETACK to the stream at the end of this turn
	waiters  []*waiter // in no order
	failover failover

	input, output int64 // bytes of replication links
}

func (s *Server) initReplication() {
	r := &s.repl
	r.ctx, r.cancel = context.WithCancel(context.Background())
	host := linkHost{s}
	o := link.Options{Host: host, Clock: host, Logger: s.log, NewID: randomID, Leads: s.config.ReplicaOf == nil && !s.config.Managed}
	if s.config.Managed {
		o.Role = host
	}
	r.Node = link.New(o)
	if s.config.ReplicaOf != nil {
		s.log.setRole('S')
	}
}

// nothingLoaded is called when the server starts without data.
func (s *Server) nothingLoaded() {
	if s.config.Managed {
		s.repl.Keep()
	}
}

// adoptPosition continues the stream at the position that the loaded snapshot names. gone are the
// keys that the load left out because they had expired: replicas that continue from that position
// still have them.
func (s *Server) adoptPosition(at snapshot.Position, gone []expiredKey) {
	if !at.Known() {
		s.nothingLoaded()
		return
	}
	s.repl.Resume(at.ID, at.Offset, at.DB)
	for _, k := range gone {
		s.effects.Effect(k.db, [][]byte{command.RemovalWord(s.env.LazyExpire), k.key})
	}
}

// startReplication is called once the data set is loaded.
func (s *Server) startReplication() {
	s.reactor.Every(time.Second, s.replicationCron)
	if a := s.config.ReplicaOf; a != nil && !s.config.Managed {
		s.followTarget(link.Target{Host: a.Host, Port: a.Port})
	}
}

// stopReplication drops every link and waits for the goroutines.
func (s *Server) stopReplication() {
	r := &s.repl
	r.cancel()
	s.cancelLoad()
	s.abortSnapshot()
	r.Leave("the server stops")
	r.DropReplicas("the server stops")
	r.work.Wait()
}

// replicationCron does the work that replication needs once a second.
func (s *Server) replicationCron() {
	s.repl.Tick()
	s.watchQuorum()
	s.settleWaiters()
	s.failoverCron()
}

// resizeWindow changes repl-backlog-size while running.
func (s *Server) resizeWindow(capacity int64) {
	s.config.ReplBacklogSize = capacity
	s.repl.Resize(capacity)
	s.limitLog()
}

// isReplica reports whether the server follows another one.
func (s *Server) isReplica() bool { return s.repl.Follows() }

// appendToLog appends commands to the stream, or all parts of one in a row.
// link.Node.FeedReplicas sends them to the replicas at the end of the turn.
func (s *Server) appendToLog(p []byte) {
	if !s.repl.Records() {
		return
	}
	s.repl.Append(p)
	if s.executing.client != nil {
		s.executing.client.writeOffset = s.repl.Offset()
	}
}

// askForAcks asks the replicas for an acknowledgement at once, if a client waits for it.
func (s *Server) askForAcks() {
	if s.repl.wantAcks {
		s.repl.wantAcks = false
		if len(s.repl.Feeds()) > 0 && !s.pause.active {
			s.appendToLog(replication.GetAck)
			s.expectAck(len(s.repl.waiters))
		}
	}
}

// expectAck has the reactor spin for an acknowledgement if only a few clients wait for it. When there are more,
// something else is always to be done meanwhile.
func (s *Server) expectAck(clients int) {
	const few = 4
	if clients <= few {
		s.reactor.Expect()
	}
}

func hostPort(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

// promoteHistory makes this server a primary.
func (s *Server) promoteHistory() {
	apart := s.aof.bypassed || s.offStream()
	// An election takes a log with the new name for one that has all of the old stream. So what
	// this turn has applied goes before that name.
	s.commitLog()
	s.repl.Promote()
	if s.aof.bypassed = false; apart && s.aof.log != nil {
		if s.aof.rewrite.running {
			s.abortSnapshot() // the log would refuse it in the end
		}
		s.abandonLog() // new writes build on data that its files would not bring back
	}
	s.repl.savedTail, s.repl.tailBytes = savedTail{}, 0 // from now on the status is about this term as the primary
	s.log.setRole('M')
	s.statusChanged()
}

// setReplicaOf is a client's REPLICAOF, which CONFIG REWRITE keeps.
func (s *Server) setReplicaOf(t link.Target) {
	s.config.ReplicaOf = &config.Address{Host: t.Host, Port: t.Port}
	s.followTarget(t)
}

// followTarget makes this server a replica of t.
func (s *Server) followTarget(t link.Target) {
	wasReplica := !s.repl.Leads()
	if !wasReplica {
		s.aof.unreadable = false // a replica has met damage, which may be older than this server's divergent tail
	}
	s.repl.Follow(t)
	s.log.setRole('S')
	s.managed.yieldedAt = 0
	// While the target of a FAILOVER may still refuse, clients wait for what will come of it.
	if s.repl.failover.state != replication.FailoverInProgress {
		s.releaseHeld() // the primary is known now, so the clients can be redirected
		s.dismissWaiters(wasReplica)
	}
	s.statusChanged()
}

// replicationStatus fills in the status of replication, except the write rate.
func (s *Server) replicationStatus(st *instance.Status) {
	s.repl.Describe(st, s.clock.Elapsed())
	s.diskStatus(st)
	st.TailBytes = s.repl.tailBytes
	if t := s.repl.savedTail; t.file != "" {
		st.SavedTail = &instance.SavedTail{File: t.file, Bytes: t.bytes}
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
