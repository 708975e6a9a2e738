package server

import (
	"strings"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/proxy"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// After a switchover, package proxy gets the clients that the old primary had as soon as they send
// something, and new ones with their first write. Those that are in the middle of something, such as a
// transaction or a subscription, are sent away as after any other change of primary.

// notPassed are the states in which a client is not passed on.
const notPassed = flagClosed | flagCloseAfterReply | flagCloseNow | flagPrimary | flagReplica | flagMonitor | flagMulti |
	flagReplyOff | flagReplySkip | flagReplySkipNext | flagImporting | flagReadonly | flagUnix | flagRedirect |
	flagStranger | flagShard

// passable reports whether all that the successor has to know of a client can be told.
func (s *Server) passable(c *conn) bool {
	flags := c.flags
	if s.shard != nil {
		flags &^= flagReadonly | flagRedirect // some cluster clients send READONLY to primaries too, and neither matters there
	}
	return flags&(notPassed|flagAuthenticated) == flagAuthenticated && c.tx == nil && !c.Listens() && c.tracker() == nil && c.replica == nil &&
		c.watches.Len() == 0 && !c.session.Held() && s.managed.users.password != ""
}

// aimPassing says where clients are passed on to, when this server follows another primary.
func (s *Server) aimPassing(change commit.RoleChange) {
	to := link.Target{Host: change.Target.Host, Port: change.Target.Port, Encrypted: change.Target.Encrypted}
	if change.Planned {
		s.proxy.Begin(to, s.managed.lateClients.delay())
		dismissPopsOfSubscribers(s.conns)
	} else if change.Was == instance.RoleReplica {
		s.proxy.Retarget(to)
	}
}

// dismissPopsOfSubscribers closes the connections that pop elements for a host whose subscriptions are about to be closed. A worker
// of Celery then gives up all its connections without reading from them, so a job that the successor popped for it would be lost.
func dismissPopsOfSubscribers(conns map[int64]*conn) {
	hostOf := func(c *conn) string { return c.peer[:max(0, strings.LastIndexByte(c.peer, ':'))] }
	subscribes := map[string]bool{}
	for _, c := range conns {
		if c.Listens() && cameForPrimary(c) {
			subscribes[hostOf(c)] = true
		}
	}
	const blockingWrite = command.Blocking | command.Write
	for _, c := range conns {
		pops := c.lastCmd != nil && c.lastCmd.Flags&blockingWrite == blockingWrite
		if pops && subscribes[hostOf(c)] && cameForPrimary(c) && c.waiting() == 0 {
			c.flags |= flagCloseNow
			c.server.wantWrite(c)
		}
	}
}

// passOn gives c to the proxy, with the request in args unless that is nil.
func (s *Server) passOn(c *conn, args [][]byte) {
	c.flags |= flagPassed
	s.proxy.Open(c, args)
}

// passClientsOn is called after aimPassing. Requests that wait are passed on at once, as are blocked commands that
// write. Who waits to read, as XREAD does, would miss what has been written since the handover.
func (s *Server) passClientsOn() {
	for _, c := range s.conns {
		switch {
		case !cameForPrimary(c), !c.has(flagAuthenticated): // who has yet to log in does so here, like those that still come
		case c.session.Held():
			s.closeAfterReply(c) // its write has run, and the reply may yet leave
		case !s.passable(c), c.blocked != nil:
			c.flags |= flagCloseNow
			s.wantWrite(c)
		case c.arriving.under(): // a part of its request is not in c.in, so it is passed on when it is complete
		case len(c.in) > 0:
			s.passOn(c, nil)
		default:
			c.flags |= flagPassed
		}
	}
}

// keepClients ends that for a server that has become the primary again.
func (s *Server) keepClients() {
	for _, c := range s.conns {
		if !s.proxy.Carries(c) {
			c.flags &^= flagPassed
		}
	}
}

// asked reads what a passed client has sent.
func (s *Server) asked(c *conn) {
	if !s.proxy.Carries(c) {
		s.passOn(c, nil)
		return
	}
	buf := s.arrivals.room()
	if c.Encrypted() {
		buf = s.tls.plaintext
	}
	n, errno := c.Read(buf)
	if c.Pending() > 0 { // TLS itself has answered
		s.wantWrite(c)
	}
	if errno == 0 && n == 0 {
		s.proxy.HungUp(c)
		return
	}
	if s.arrived(c, n, errno) {
		s.proxy.Forward(c, buf[:n])
	}
}

// takeClient gives a connection to a client that another instance passes on to this one, its successor.
// words are those after proxy.Option.
func (s *Server) takeClient(c *conn, words [][]byte) command.ReplyError {
	m := &s.managed
	if m.machine == nil || !m.users.known || c.user.Name() != instance.ReplicationUser || c.has(flagStranger) {
		return errNoInstance
	}
	passesOnInTurn := s.core.HandedOver() || s.proxy.Accepts()
	if !m.machine.ActingPrimary() && !passesOnInTurn {
		return command.ErrReadOnly
	}
	id, dismissAfter, ok := proxy.ParseIdentity(words, s.keyspace.Databases())
	u := s.users.Find(id.User)
	if !ok || u == nil {
		return command.ErrSyntax
	}
	c.login(s, u, true)
	c.db, c.out.Proto, c.name, c.libName, c.libVer = id.DB, id.Proto, id.Name, id.LibName, id.LibVersion
	c.set(flagNoEvict, id.NoEvict)
	c.set(flagNoTouch, id.NoTouch)
	c.set(flagReadonly, id.Readonly)
	if id.Held {
		c.inLine = placeInLine{commands: c.commands + 1, passedOn: true} // the introduction has yet to be counted
	}
	c.session.Wrote = s.core.LastChange() // what it has written at the old primary is here
	for _, d := range dismissAfter {
		s.reactor.After(d, func() {
			if !c.has(flagClosed) && c.blocked != nil && c.blocked.keys != nil {
				s.unblock(c, unblockDemoted)
			}
		})
	}
	return ""
}
