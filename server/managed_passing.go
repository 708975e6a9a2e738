package server

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/internal/wire"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/resp"
)

// A planned change of the primary is to cost clients no more than a moment. But each node of the
// Kubernetes cluster learns by itself where the writers' service leads now, a second or two later. So
// for a while the old primary passes its clients on: it carries bytes between a client and the
// successor, where the connection has the same user, database and names.
//
// It passes on the clients that it had as soon as they send something, and new ones with their first
// write. Those that are in the middle of something, such as a transaction or a subscription, are sent
// away as after any other change of primary.

// passing is what a former primary knows of the clients that it passes on.
type passing struct {
	to    link.Target
	until time.Duration // on clock.Elapsed, when it begins to disconnect them; 0: it passes nobody on
	open  map[*conn]*passage
	buf   []byte // for reading what the successor sends
	count int    // of those that were passed on since the handover
}

// A passage carries the bytes of one client.
type passage struct {
	s        *Server
	c        *conn
	cancel   func()      // ends the dialing; nil once that has ended
	socket   *peerSocket // nil while dialing
	greeting []byte      // what the successor has answered to the introduction; nil once that is complete
	first    []byte      // the request that was refused here
	out      []byte      // what its socket has no room for yet is out[sent:]
	sent     int
	moved    time.Duration // when bytes last moved
	owed     bool          // the successor has said nothing since the client last did
	last     bool          // nothing more is taken from the client: the passage ends when all is answered
	ending   bool          // the successor is to see the end of the requests; it then answers them, and closes
}

const (
	// passingQuiet is how long nothing has moved in a passage that can be ended without harm: clients
	// notice a closed connection before they use it again.
	passingQuiet = 20 * time.Millisecond
	// passingBusy is how long after the others a busy passage takes nothing more from its client. It ends as soon as
	// what was taken is answered: a client that got no reply could not know whether to send a request again.
	passingBusy = 500 * time.Millisecond
	// passingAnswered is how long the successor says nothing when it has probably answered everything. The replies to a
	// pipeline come in several pieces, one right after the other.
	passingAnswered = time.Millisecond
	// passingLongest is how long after the others the last ones end.
	passingLongest = 2 * time.Second
	// passingTold is how long before that the successor sends clients away that wait for keys. If the old primary
	// did so, the successor could pop an element for a client that is gone.
	passingTold = 100 * time.Millisecond
	// passingAhead is how many bytes of replies may wait for a client.
	passingAhead = 1 << 20

	passedClient = "lockstep-client" // the option of REPLCONF that introduces a client
)

// greetingDone are the answers to AUTH and to that option.
const greetingDone = "+OK\r\n+OK\r\n"

// notPassed are the states in which a client is not passed on.
const notPassed = flagClosed | flagCloseAfterReply | flagCloseNow | flagPrimary | flagReplica | flagMonitor | flagMulti |
	flagReplyOff | flagReplySkip | flagReplySkipNext | flagImporting | flagReadonly | flagUnix | flagRedirect |
	flagStranger

// passable reports whether all that the successor has to know of a client can be told.
func (s *Server) passable(c *conn) bool {
	return c.flags&(notPassed|flagAuthenticated) == flagAuthenticated && c.tx == nil && c.subs == nil && c.tracking == nil && c.replica == nil &&
		len(c.watches) == 0 && !c.session.Held() && s.managed.users.password != ""
}

// aimPassing says where the passages lead that begin from now on, when this server follows another primary.
func (s *Server) aimPassing(change commit.RoleChange) {
	to := link.Target{Host: change.Target.Host, Port: change.Target.Port, Encrypted: change.Target.Encrypted}
	if !change.Planned {
		if change.Was == instance.RoleReplica && s.passing.until != 0 {
			s.passing.to = to // the role has moved on, and the first successor would refuse the clients
		}
		return
	}
	open := s.passing.open // since an earlier handover: whoever it led to passes these clients on in turn
	if open == nil {
		open = map[*conn]*passage{}
	}
	s.passing = passing{to: to, until: s.clock.Elapsed() + lateClients, open: open, buf: make([]byte, link.ReadSize)}
	s.reactor.After(lateClients, s.endPassing)
}

// passClientsOn is called after that. Requests that wait are passed on at once, as are blocked commands that
// write. Who waits to read, as XREAD does, would miss what has been written since the handover.
func (s *Server) passClientsOn() {
	for _, c := range s.conns {
		switch {
		case !cameForPrimary(c), !c.has(flagAuthenticated): // who has yet to log in does so here, like those that still come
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
		if s.passing.open[c] == nil {
			c.flags &^= flagPassed
		}
	}
}

// successor says where a write belongs that this server refuses: to a successor that is not known yet,
// or to one to which the client can be passed on.
func (s *Server) successor(c *conn) (later, known bool) {
	if !s.passable(c) {
		return false, false
	}
	if s.repl.Follows() {
		// A primary that is moving in follows, too. If the role has come back to it, it has no successor.
		return false, s.clock.Elapsed() < s.passing.until && !s.managed.machine.ActingPrimary()
	}
	return s.core.HandedOver(), false
}

// belongsToSuccessor handles a request that this server refuses, or that may come to a write that it refuses. It
// returns false when the server cannot help the client, and otherwise whether to present the request again.
func (s *Server) belongsToSuccessor(c *conn, args [][]byte) (helped, again bool) {
	later, known := s.successor(c)
	switch {
	case later:
		s.holdForPrimary(c)
	case known:
		s.passOn(c, args)
	}
	return later || known, later
}

// mayNeedPrimary reports whether a command that no gate refuses at a replica may need the primary: scripts may
// write, which nobody knows before they do, and are loaded for that. WAIT is about an earlier write. Subscribers
// have gone to the primary.
func mayNeedPrimary(spec *command.Spec) bool {
	switch spec.Name {
	case "eval", "evalsha", "fcall", "wait", "waitaof", "publish", "spublish":
		return true
	case "load", "exists":
		return spec.Parent() != nil && spec.Parent().Name == "script"
	}
	return false
}

// passOn connects a client with the successor, which gets the request in args, unless that is nil, and then
// what is in c.in.
func (s *Server) passOn(c *conn, args [][]byte) {
	c.flags |= flagPassed
	s.readOff(c)
	p := &passage{s: s, c: c, greeting: []byte{}, moved: s.clock.Elapsed()}
	if args != nil {
		p.first = resp.AppendCommand(nil, args...)
	}
	s.passing.open[c] = p
	s.passing.count++
	p.cancel = s.dialPeer(s.passing.to, p.dialed)
}

func (p *passage) dialed(socket *peerSocket, err error) {
	p.cancel = nil
	if err == nil {
		p.socket = socket
		err = socket.SetReadable(p.answered)
	}
	if err != nil {
		p.refuse(err.Error())
		return
	}
	c := p.c
	hello := resp.AppendCommand(nil, []byte("AUTH"), []byte(instance.ReplicationUser), []byte(p.s.managed.users.password))
	hello = resp.AppendCommand(hello, []byte("REPLCONF"), []byte(passedClient), []byte(c.user.Name()), strconv.AppendInt(nil, int64(c.db), 10),
		strconv.AppendInt(nil, int64(max(c.out.Proto, 2)), 10), c.chosen(), []byte(c.name), []byte(c.libName), []byte(c.libVer),
		strconv.AppendInt(nil, (p.s.passing.until-p.s.clock.Elapsed()).Milliseconds(), 10))
	p.send(hello)
}

// passedFlags are what a client has chosen for its connection and keeps, with the letters of CLIENT LIST. The next
// primary may be of another version, whose connFlags have other values.
var passedFlags = []struct {
	flag   connFlags
	letter byte
}{{flagNoEvict, 'e'}, {flagNoTouch, 'T'}}

// chosen spells those of a client.
func (c *conn) chosen() (letters []byte) {
	for _, f := range passedFlags {
		if c.has(f.flag) {
			letters = append(letters, f.letter)
		}
	}
	return letters
}

// refuse sends a client away that cannot be passed on.
func (p *passage) refuse(why string) {
	s, c := p.s, p.c
	s.log.Verbosef("Client %s cannot be passed on to %s: %s", c.peer, s.passing.to, why)
	s.endPassage(c)
	c.in = nil
	c.out.Error(string(command.ErrReadOnly))
	s.closeAfterReply(c)
}

// admitted sends what the client had sent before, now that the successor knows it.
func (p *passage) admitted() {
	first, more := p.first, p.c.in
	p.greeting, p.first, p.c.in = nil, nil, nil
	p.out = append(first, more...)
	p.moved, p.owed = p.s.clock.Elapsed(), len(p.out) > 0
	p.flush()
}

// asked reads what a passed client has sent.
func (s *Server) asked(c *conn) {
	p := s.passing.open[c]
	if p == nil {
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
		p.finish() // it may still be reading
		return
	}
	if s.arrived(c, n, errno) {
		p.send(buf[:n])
	}
}

// send passes bytes to the successor, and stops reading from the client while there is no room.
func (p *passage) send(b []byte) {
	p.moved, p.owed = p.s.clock.Elapsed(), p.greeting == nil
	p.out = append(p.out, b...)
	p.flush()
}

func (p *passage) flush() {
	if p.s.clock.Elapsed() >= p.s.passing.until+passingLongest {
		// A process that was frozen sees its sockets before its timers. The client has long given up, and
		// may have written something newer at the successor.
		p.s.closeConn(p.c)
		return
	}
	n, errno := p.socket.Write(p.out[p.sent:])
	if errno != 0 && errno != syscall.EAGAIN {
		p.ended()
		return
	}
	if errno == 0 {
		p.sent += n
	}
	if p.sent == len(p.out) {
		p.sent, p.out = 0, p.out[:0]
		if cap(p.out) > wire.KeepIn {
			p.out = nil
		}
	}
	if full := len(p.out) > 0 || p.socket.Pending() > 0; full {
		p.s.readOff(p.c)
		_ = p.socket.SetWritable(p.flush) // a broken socket reports itself
	} else {
		_ = p.socket.SetWritable(nil)
		switch {
		case p.ending:
			p.socket.CloseWrite()
		case p.greeting == nil && !p.last:
			p.s.readOn(p.c)
		}
	}
}

// finish ends a passage when the successor has answered all that it was sent. Silence does not show that:
// of two writes, the second may wait for a disk or a replica.
func (p *passage) finish() {
	switch {
	case p.greeting != nil: // it has got no request yet
		p.s.closeConn(p.c)
	case !p.ending:
		p.last, p.ending = true, true
		p.s.readOff(p.c)
		p.flush()
	}
}

// answered reads what the successor has sent.
func (p *passage) answered() {
	s, c := p.s, p.c
	buf := s.passing.buf
	n, errno := p.socket.Read(buf)
	switch {
	case errno == syscall.EAGAIN:
		return
	case errno != 0 || n == 0:
		p.ended()
		return
	}
	p.moved, p.owed = s.clock.Elapsed(), false
	if p.greeting != nil {
		p.greeting = append(p.greeting, buf[:n]...)
		switch got := string(p.greeting); {
		case got == greetingDone:
			p.admitted()
		case len(got) >= len(greetingDone) || got != greetingDone[:len(got)]:
			p.refuse(fmt.Sprintf("it answers %.100q", got))
		}
		return
	}
	c.out.Buf = append(c.out.Buf, buf[:n]...)
	s.wantWrite(c)
	if c.waiting() > passingAhead {
		_ = p.socket.SetReadable(nil)
		p.resume()
	}
}

// resume reads more from the successor as soon as the client has taken most of what there was.
func (p *passage) resume() {
	switch {
	case p.s.passing.open[p.c] != p:
	case p.c.waiting() > passingAhead/2:
		p.s.reactor.After(time.Millisecond, p.resume)
	default:
		_ = p.socket.SetReadable(p.answered)
	}
}

// ended sends the client away with the replies that it was given.
func (p *passage) ended() {
	if p.greeting != nil {
		p.refuse("it has closed the connection")
		return
	}
	p.s.endPassage(p.c)
	p.s.closeAfterReply(p.c)
}

// endPassage ends what belongs to a client that was passed on.
func (s *Server) endPassage(c *conn) {
	p := s.passing.open[c]
	if p == nil {
		return
	}
	delete(s.passing.open, c)
	if p.cancel != nil {
		p.cancel()
	}
	if p.socket != nil {
		p.socket.Close()
	}
}

// endPassing disconnects the clients that were to be passed on, each when nothing moves: by now, they
// find the successor by themselves.
func (s *Server) endPassing() {
	now := s.clock.Elapsed()
	if s.passing.until == 0 || now < s.passing.until {
		return // of an earlier handover
	}
	for _, c := range s.conns {
		if c.has(flagPassed) && !c.has(flagCloseAfterReply) && s.passing.open[c] == nil {
			s.closeConn(c)
		}
	}
	s.endPassages()
}

func (s *Server) endPassages() {
	now, again := s.clock.Elapsed(), passingQuiet/2
	over := now - s.passing.until
	if over < 0 {
		return // there was another handover since
	}
	for c, p := range s.passing.open {
		switch {
		case over >= passingLongest:
			s.closeConn(c)
		case p.ending:
		case p.quiet(now, passingQuiet), p.last && p.quiet(now, passingAnswered):
			p.finish()
		case over >= passingBusy:
			p.last, again = true, passingAnswered
			s.readOff(c)
		}
	}
	if len(s.passing.open) > 0 {
		s.reactor.After(again, s.endPassages)
		return
	}
	if s.passing.count > 0 {
		s.log.Noticef("%d clients were passed on to %s until they could find it by themselves", s.passing.count, s.passing.to)
	}
	s.passing = passing{}
}

// quiet reports whether nothing has moved in a passage for so long, and no reply is on its way.
func (p *passage) quiet(now, long time.Duration) bool {
	return !p.owed && len(p.out) == 0 && p.c.waiting() == 0 && now-p.moved >= long
}

// takeClient gives a connection to a client that another instance passes on to this one, its successor.
// words are what dialed sends.
func (s *Server) takeClient(c *conn, words [][]byte) command.ReplyError {
	m := &s.managed
	if m.machine == nil || !m.users.known || c.user.Name() != instance.ReplicationUser || c.has(flagStranger) {
		return errNoInstance
	}
	if !m.machine.ActingPrimary() && !s.core.HandedOver() { // one that has just handed over passes the client on in turn
		return command.ErrReadOnly
	}
	const count = 8
	if len(words) != count {
		return command.ErrSyntax
	}
	u := s.users.Find(string(words[0]))
	db, ok1 := parseInt(words[1])
	proto, ok2 := parseInt(words[2])
	left, ok3 := parseInt(words[7])
	if u == nil || u.Name() == instance.ReplicationUser || !ok1 || !ok2 || !ok3 || db < 0 || db >= int64(s.keyspace.Databases()) || proto < 2 || proto > 3 {
		return command.ErrSyntax
	}
	c.login(s, u, true)
	c.db, c.out.Proto = int(db), int(proto)
	for _, f := range passedFlags {
		c.set(f.flag, bytes.IndexByte(words[3], f.letter) >= 0)
	}
	c.name, c.libName, c.libVer = string(words[4]), string(words[5]), string(words[6])
	c.cursors = []string{"scan", "hscan", "sscan", "zscan"}
	c.session.Wrote = s.core.LastChange() // what it has written at the old primary is here
	tell := func() {
		if !c.has(flagClosed) && c.blocked != nil && c.blocked.keys != nil {
			s.unblock(c, unblockDemoted)
		}
	}
	end := time.Duration(left) * time.Millisecond
	s.reactor.After(end-passingTold, tell)
	s.reactor.After(end+passingLongest-passingTold, tell) // who has begun to wait since then
	return ""
}

// foreignCursor implements command.Env.ForeignCursor. A client that was passed on cannot know that the server
// has changed. Each command counts by itself, because clients scan a hash in the middle of scanning keys.
func (s *Server) foreignCursor(call *command.Call) bool {
	c := s.executing.client // also of a script
	if c == nil {
		return false
	}
	at := slices.Index(c.cursors, call.Spec.Name)
	if at >= 0 {
		c.cursors = slices.Delete(c.cursors, at, at+1)
	}
	return at >= 0
}
