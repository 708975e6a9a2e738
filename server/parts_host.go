package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/backpressure"
	"github.com/lockstep-db/lockstep/server/client/blocked"
	"github.com/lockstep-db/lockstep/server/client/observers"
	"github.com/lockstep-db/lockstep/server/client/pubsub"
	"github.com/lockstep-db/lockstep/server/client/tracking"
	"github.com/lockstep-db/lockstep/server/client/watch"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/eviction"
	"github.com/lockstep-db/lockstep/server/data/expiry"
	"github.com/lockstep-db/lockstep/server/net/proxy"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/replcheck"
	"github.com/lockstep-db/lockstep/server/report/keystats"
)

// partsHost is the server as its parts see it: accounts, pubsub, tracking, expiry, eviction, keystats, pause, proxy,
// replcheck and shard. Their Host interfaces describe the methods.
type partsHost struct{ linkHost }

// initParts makes them.
func (s *Server) initParts() {
	h := partsHost{linkHost{s}}
	s.effects.pushes.server = s
	s.managed.backpressure = backpressure.New(h)
	s.managed.keyStats = keystats.New(h, s.keyspace)
	s.pubsub = pubsub.New(h, s.keyspace)
	s.expiring = expiry.New(h, &s.env, &s.clock)
	s.eviction = eviction.New(h, &s.env, &s.clock)
	s.proxy = proxy.New(h, s.log)
	s.repl.checks = replcheck.New(h, s.keyspace, s.log)
	s.repl.checks.MakeWay = func(hashing func() bool) { s.aof.MakeWayForCheck(hashing) } // s.aof is set later
	s.pause.Host = h
	s.observers = observers.Observers{Watches: watch.New(s.keyspace, &s.clock), Blocked: blocked.New(s.expiring.Live), Tracking: tracking.New(h)}
	s.observers.Attach(&s.env)
	s.applyNotify()
	s.applyReplicaReadOnly()
}

func (s *Server) applyNotify() {
	s.pubsub.SetEvents(s.config.NotifyKeyspaceEvents, &s.env, linkHost{s}.LoadsData)
}

// applyReplicaReadOnly has a writable replica expire the keys that its own clients write.
func (s *Server) applyReplicaReadOnly() {
	if s.observers.Also = nil; !s.config.ReplicaReadOnly {
		s.observers.Also = func(db int, key []byte) {
			if c := s.executing.client; s.isReplica() && c != nil && !c.has(flagPrimary) {
				s.expiring.NoteOwn(db, key)
			}
		}
	}
	s.observers.Rehook()
}

// State keeps a stopped server still: what it removed would not be in its final snapshot.
func (h partsHost) State() admit.State { return h.s.state() | flagIf(h.s.stopped, admit.WritesPaused) }

func (h partsHost) Later(d time.Duration, f func()) { h.s.reactor.After(d, f) }

func (h partsHost) Share(usual time.Duration) (slice, rest time.Duration) {
	return h.s.reactor.Share(usual)
}

func (h partsHost) Spike(event string, took time.Duration) { h.s.telemetry.Spike(event, took) }

func (h partsHost) Turn() int64 { return h.s.stats.Turns }

func (h partsHost) Overhead() int64 {
	return h.s.memory.clients + h.s.observers.Tracking.Memory() + h.s.scriptMemory() + baseMemory
}

func (h partsHost) Evicting() {
	if h.s.isReplica() {
		h.s.core.Bypass()
	}
}

func (h partsHost) Unpaused() {
	h.s.releaseHeld() // writes that have to wait for another reason, such as MIGRATE, are held again
	h.s.observers.Blocked.SignalPutOff()
}

func (h partsHost) Recycle(buf []byte) []byte { return h.s.buffers.Empty(buf) }

func (h partsHost) Propagate(call *command.Call) (deliver bool) {
	if call.FromPrimary && h.s.replay != nil {
		return false
	}
	if n := h.s.shard; n != nil {
		n.Relay(call.Args)
		if call.Spec.Name == "publish" && !session(call).has(flagPrimary|flagShard) && !h.s.effects.pushes.forward(call) {
			return false
		}
	}
	if h.s.state().ReplicatesMessages() {
		call.ForceEffect()
	}
	return true
}

func (h partsHost) Client(id int64) tracking.Client {
	if c := h.s.conns[id]; c != nil {
		return c
	}
	return nil
}

func (h partsHost) Executing() int64 {
	if c := h.s.executing.client; c != nil {
		return c.id
	}
	return 0
}

func (h partsHost) MaxTrackedKeys() int64 { return h.s.config.TrackingTableMaxKeys }

func (h partsHost) DialSuccessor(to link.Target, then func(proxy.Socket, error)) (cancel func()) {
	return h.s.dialPeer(to, h.s.tls.proxyTurns, func(p *peerSocket, err error) { then(p, err) })
}

func (h partsHost) Offset() int64 { return h.s.repl.Offset() }

func (h partsHost) Noticef(format string, args ...any) { h.s.log.Noticef(format, args...) }

func (h partsHost) Warningf(format string, args ...any) { h.s.log.Warningf(format, args...) }

func (h partsHost) InstancePassword() string { return h.s.managed.users.password }

func (h partsHost) DisconnectIdle() {
	for _, c := range h.s.conns {
		if c.has(flagPassed) && !c.has(flagCloseAfterReply) && !h.s.proxy.Carries(c) {
			h.s.closeConn(c)
		}
	}
}
