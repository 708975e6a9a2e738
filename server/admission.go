package server

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/shard"
)

// What package admit is asked: the command, its client, and the server's state.

// verdict decides about the command that inv is to execute for c.
func (s *Server) verdict(inv *invocation, entry admit.Entry, c *conn, spec *command.Spec, args [][]byte) admit.Verdict {
	inv.keys.Reset()
	cmd := admit.Command{Entry: entry, Class: s.classes[spec.ID()], Flags: s.flagsOf(spec, args)}
	if !entry.Nested() && !c.has(flagPrimary) {
		// Evict nothing while a script runs: it may be working on those keys.
		s.executing.outOfMemory = s.config.Maxmemory > 0 && s.scripts.run == nil && s.eviction.OutOfMemory()
	}
	state := s.state()
	if entry >= admit.ScriptCall {
		cmd = s.scripts.run.script.Calls(cmd)
		cmd.Session = s.scripts.run.c.standing()
		cmd.Class |= flagIf(state.Any(admit.AwaitsGrowth) && s.callOverdraws(spec), admit.Overdraws)
	} else {
		cmd.Session = c.standing()
	}
	if c.tx != nil && spec == s.execCommand {
		cmd.Flags = cmd.Flags&^c.tx.lacks | c.tx.flags
		if len(args) > 1 { // its conditions read keys
			cmd.Flags = cmd.Flags&^queuedExemptions | command.ReadOnly
		}
	}
	if s.shard != nil && !c.has(flagPrimary) {
		cmd.Class |= s.place(inv, entry, c, spec, args)
		cmd.Session |= flagIf(state.Any(admit.Replica) && s.mayBeByService(c), admit.ByService)
	}
	if c.has(flagStranger) && !s.introducesReplica(c, spec, args) {
		cmd.Session |= admit.OverLimit
	}
	if c.has(flagRestricted) && !c.movesSlots(spec) && s.denial(inv, entry, c, spec, args).Reason != acl.Allowed {
		cmd.Session |= admit.Forbidden
	}
	if cmd.Class&admit.Debug != 0 && s.debugAllowed(c) {
		cmd.Session |= admit.MayDebug
	}
	if state.Any(unsettled) && !entry.Nested() {
		cmd, state = s.closerLook(cmd, state, c, spec, args)
	}
	return admit.Decide(cmd, state)
}

// place finds the command's route, and says where that leads.
func (s *Server) place(inv *invocation, entry admit.Entry, c *conn, spec *command.Spec, args [][]byte) admit.Class {
	inv.route = shard.Find(spec, args, &inv.keys)
	if run := s.scripts.run; entry >= admit.ScriptCall {
		inv.route = s.shard.InScript(run.script, &run.route, spec, inv.route)
	} else if c.tx != nil && spec == s.execCommand {
		ofConditions := inv.route
		inv.route = c.tx.route
		inv.route.Join(ofConditions)
	}
	queues := entry == admit.Request && c.has(flagMulti) && s.classes[spec.ID()]&admit.Immediate == 0
	return s.shard.Place(&inv.route, spec, entry, c.db, queues)
}

// unsettled are the states in which closerLook has something to add.
const unsettled = admit.DiskFailing | admit.HandedOver | admit.Proxying | admit.LeaseExpired | admit.Unconfirmed |
	admit.AwaitsGrowth | admit.AwaitsDisk

// closerLook adds what matters only in rare states, and is too costly to find out for every command.
func (s *Server) closerLook(cmd admit.Command, state admit.State, c *conn, spec *command.Spec, args [][]byte) (admit.Command, admit.State) {
	cmd.Class |= flagIf(state.Any(admit.AwaitsGrowth) && c.overdraws(spec), admit.Overdraws)
	cmd.Class |= flagIf(state.Any(admit.DiskFailing) && s.makesRoom(c, spec, cmd.Flags), admit.FreesDisk)
	cmd.Class |= flagIf(c.arriving.under(), admit.ForPrimary) // passClientsOn has left it until it is complete
	cmd.Session |= flagIf(s.passable(c), admit.Portable)
	if state.Any(admit.AwaitsDisk) && s.aof.AdmitsWrite(c.requestBytes(spec, args)) {
		state &^= admit.AwaitsDisk
	}
	// To ask the core makes it wait for acknowledgements, so only a command that lacks the lease does.
	if admit.Decide(cmd, state|admit.LeasePending).Reason&admit.LacksLease != 0 && s.core.AwaitsLease() {
		state |= admit.LeasePending
	}
	return cmd, state
}

// requestBytes is the size of a request's arguments, and for EXEC that of its transaction.
func (c *conn) requestBytes(spec *command.Spec, args [][]byte) (bytes int) {
	if c.tx != nil && spec == c.server.execCommand {
		bytes = c.tx.bytes
	}
	for _, arg := range args {
		bytes += len(arg)
	}
	return bytes
}

// flagsOf returns the flags by which a command is judged.
func (s *Server) flagsOf(spec *command.Spec, args [][]byte) command.Flags {
	if spec.Categories&command.CatScripting != 0 {
		return s.scriptFlags(spec, args)
	}
	return spec.Flags
}

// standing is what sets c apart, whatever its command.
func (c *conn) standing() admit.Session {
	switch {
	case c.flags&^(flagRestricted|flagPassword|flagUnix) == flagAuthenticated && !c.Listens():
		return 0
	case c.has(flagPrimary):
		return admit.FromStream | flagIf(c.has(flagMulti), admit.InMulti)
	}
	return flagIf(c.has(flagReplica), admit.FromReplica) | flagIf(c.has(flagMonitor), admit.Monitoring) |
		flagIf(c.has(flagMulti), admit.InMulti) | flagIf(c.Listens() && !c.RESP3(), admit.Subscribed) |
		flagIf(c.server.awaitsLogin(c), admit.Anonymous) | flagIf(c.followsRedirects(), admit.FollowsRedirects) | flagIf(c.has(flagShard), admit.FromShard) |
		flagIf(c.has(flagReadonly), admit.ReadsReplicas) | flagIf(c.has(flagImporting), admit.ImportSource)
}

// followsRedirects reports whether c gets REDIRECT. A shard has MOVED instead.
func (c *conn) followsRedirects() bool { return c.has(flagRedirect) && c.server.shard == nil }

// state is what holds for the server. It uses the time of this iteration of the event loop, because
// the core checks the lease again before replies leave.
func (s *Server) state() admit.State {
	cfg, now := s.config, s.leaseTime()
	state := admit.Observe(s.core, now) | s.pause.State() |
		flagIf(s.migrating > 0 || s.aof.HoldsWrites() || s.saver.HoldsWrites() || s.repl.promotion.HoldsWrites(), admit.Congested) |
		flagIf(s.eviction.HoldsWrites(), admit.Throttled) |
		flagIf(s.aof.PacesWrites(), admit.AwaitsDisk) |
		flagIf(s.loader.Loading(), admit.Loading) |
		flagIf(s.scripts.run != nil && s.scripts.run.slow, admit.Busy) |
		flagIf(s.executing.outOfMemory, admit.OutOfMemory) |
		flagIf(s.managed.backpressure.Waiting(), admit.AwaitsGrowth) |
		flagIf(s.aof.Full() != nil, admit.VolumeFull) |
		flagIf(s.saver.Failed() && cfg.StopWritesOnBgsaveError && len(cfg.Save) > 0, admit.SaveFailed) |
		flagIf(cfg.MinReplicasToWrite > 0 && cfg.MinReplicasMaxLag > 0 && s.repl.Good() < cfg.MinReplicasToWrite, admit.FewReplicas) |
		flagIf(s.managed.users.awaited, admit.UsersUnknown)
	if state.Any(admit.MayLag|admit.Following) && !s.repl.freshness.Fresh(now) && cfg.ReplicaServeStaleData != "yes" {
		wasFresh := s.repl.freshness.WasFresh()
		state |= flagIf(wasFresh, admit.Outdated) | flagIf(!wasFresh, admit.Unproven)
	}
	if !state.Any(admit.Following) {
		// A former primary is fenced again by the next election, and its successor passes the clients on in turn.
		betweenPrimaries := state.Any(admit.Fenced) && s.proxy.Accepts() && s.managed.machine.Role() == instance.RoleReplica
		return state | flagIf(cfg.ImportMode, admit.Importing) | flagIf(betweenPrimaries, admit.Proxying) |
			flagIf(s.refusesForLastCopy(), admit.FewReplicas)
	}
	return state | flagIf(cfg.ReplicaReadOnly && !cfg.Managed, admit.ReadOnlyReplica) |
		flagIf(s.repl.Stale() && cfg.ReplicaServeStaleData == "no", admit.Stale) |
		flagIf(s.shard != nil && !s.hasData(), admit.Unsynced) |
		flagIf(state.Any(admit.Replica) && s.managed.copies.Excluded(), admit.Excluded) |
		flagIf(s.repl.failover.state == replication.FailoverInProgress, admit.FailingOver) |
		flagIf(!state.Any(admit.Relay) && s.proxy.Accepts(), admit.Proxying) // if the role has come back, there is no successor
}

// leaseTime is the moment for which a command needs the lease. A slow script moves the clock, but all
// commands of a transaction or a script count as of its beginning: it must not fail half-way.
func (s *Server) leaseTime() time.Duration {
	c := s.executing.client
	if c != nil && c.tx != nil && c.tx.gated != 0 {
		return c.tx.gated
	}
	if run := s.scripts.run; run != nil && run.c == c {
		return run.gated
	}
	return s.clock.Mono
}

func flagIf[T admit.State | admit.Session | admit.Class](condition bool, flag T) T {
	if condition {
		return flag
	}
	return 0
}
