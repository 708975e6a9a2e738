package server

import (
	"bytes"
	"cmp"
	"fmt"
	"net/netip"
	"syscall"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/shard"
	"github.com/lockstep-db/lockstep/server/shard/move"
	"github.com/lockstep-db/lockstep/server/shard/transfer"
)

// The server as the packages shard and transfer see it. Their Host interfaces describe the methods.

// initShard makes both, and finds the server's place in lockstep-slots, which has the ports that replicas use.
func (s *Server) initShard() error {
	h, cfg, port := partsHost{linkHost{s}}, s.config, s.config.Port
	s.managed.node, s.managed.mover = shard.New(h), transfer.New(h, &s.env, s.log)
	if len(cfg.Slots) == 0 {
		return nil
	}
	if port == 0 || cfg.TLSReplication {
		port = cfg.TLSPort
	}
	s.shard = s.managed.node
	if err := s.shard.Fix(cmp.Or(cfg.ReplicaAnnouncePort, port)); err != nil {
		return err
	}
	cfg.ReplicaOf = s.shard.Primary()
	s.keyspace.Shard()
	return nil
}

func (h partsHost) DialShard(to instance.Endpoint, then func(link.Socket, error)) (cancel func()) {
	target := link.Target{Host: to.Host, Port: to.Port}
	if to.TLS {
		secure := h.s.tls.Configs().Peers.Clone()
		secure.ServerName = cmp.Or(to.Name, secure.ServerName)
		target.Login = &link.Login{TLS: secure}
	}
	return h.s.dialPeer(target, nil, func(p *peerSocket, err error) { then(p, err) })
}

func (h partsHost) PeerIP(socket link.Socket) string {
	switch address, _ := syscall.Getpeername(socket.(*peerSocket).FD); a := address.(type) {
	case *syscall.SockaddrInet4:
		return netip.AddrFrom4(a.Addr).String()
	case *syscall.SockaddrInet6:
		return netip.AddrFrom16(a.Addr).Unmap().String()
	}
	return ""
}

func (h partsHost) Encrypted(call *command.Call) bool { return session(call).Encrypted() }

func (h partsHost) HasData() bool { return h.s.hasData() }

// hasData counts a replica's data from before its restart, as Valkey does.
func (s *Server) hasData() bool {
	u := s.repl.Uplink()
	return u == nil || (s.repl.Whole() && (u.WasUp() || s.repl.Offset() > 0))
}

func (h partsHost) AwaitingSnapshot() (addresses []slots.Address) {
	for _, f := range h.s.repl.Replicas() {
		if f.Progress().Phase == replication.WaitingSnapshot && !f.SnapshotOnly() {
			host, port := f.Address()
			addresses = append(addresses, slots.Address{Host: host, Port: port})
		}
	}
	return addresses
}

func (h partsHost) ShardLogin() (user, password string) {
	if cfg := h.s.config; !cfg.Managed {
		return cmp.Or(cfg.MasterUser, instance.DefaultUser), cfg.MasterAuth
	}
	return instance.ShardUser, h.s.managed.users.shardPassword
}

func (h partsHost) Core() *commit.Core { return h.s.core }

func (h partsHost) Commands() *command.Table { return h.s.commands }

func (h partsHost) Tap(f func([][]byte)) { h.s.effects.tap = f }

func (h partsHost) Libraries() [][]byte { return h.s.functions.Sources() }

func (h partsHost) MayBuffer() int64 { return h.s.saver.MayAwaitDisk() }

func (h partsHost) Memory() (used, limit int64) {
	return h.s.eviction.Excess() + h.s.config.Maxmemory, h.s.config.Maxmemory
}

func (h partsHost) Apply(within *command.Call, args [][]byte) error {
	s, c, inv := h.s, session(within), h.s.executing.queued
	spec, err := s.commands.Resolve(args, true)
	if err != nil || !spec.Has(command.Write) || spec.Name == transfer.Command || spec.Name == slots.LedgerCommand {
		return fmt.Errorf("it does not take the command %.40q; give both shards the same image", args[0])
	}
	before := len(c.out.Buf)
	defer s.buffers.Cut(&c.out, before)
	s.prepare(c, inv, args, 0, 0)
	inv.keys.Reset()
	s.executeUnlogged(c, inv, spec)
	if inv.Args, inv.Unreplicated = nil, false; inv.Failed {
		return fmt.Errorf("%s has failed: %.200s", spec.FullName(), bytes.Trim(c.out.Buf[before:], "-\r\n"))
	}
	s.effects.Effect(0, args)
	return nil
}

// SlotsChanged does nothing without an operator. Such a server only keeps the ledger, for its snapshots.
func (h partsHost) SlotsChanged(was, is move.View) {
	s := h.s
	if !s.config.Managed || !was.Sharded && !is.Sharded {
		return
	}
	s.statusChanged()
	if !is.Sharded { // a failover has lost the first assignment
		s.shard = nil
		s.keyspace.Unshard()
		return
	}
	s.shard = s.managed.node
	s.shard.See(is)
	s.core.KeepSyncing()
	s.keyspace.Shard()
	s.keyspace.Hide(slots.All().Minus(is.Served))
	if !s.keyspace.Counted() {
		s.reactor.After(0, s.storeWork) // DBSIZE and moves depend on the count, so it does not wait for the cron
	}
	if len(is.Served.Minus(was.Served)) > 0 {
		s.observers.Revealed.ChangedMany() // a read would show that the slots are here, which a failover could undo
	}
	if leaving := was.Served.Minus(is.Served); len(leaving) > 0 {
		s.observers.Leaving(keys.InSlots(leaving))
	}
	if gone := was.Served.Union(was.Doubted).Minus(is.Served.Union(is.Doubted)); len(gone) > 0 {
		s.reactor.After(0, func() { s.redirectWaiting(keys.InSlots(gone)) }) // a command may be running now
	}
	if was.Pausing && !is.Pausing {
		s.resumeRequests()
	}
}

// redirectWaiting sends subscribers and blocked clients after their slots.
func (s *Server) redirectWaiting(gone keys.Set) {
	s.pubsub.CloseShardChannels(gone)
	s.beginNow()
	for _, waiting := range s.observers.Blocked.ClientsOf(gone) {
		waiting.Retry()
	}
}
