package proxy

import (
	"fmt"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// A passage carries the bytes of one client.
type passage struct {
	proxy    *Proxy
	c        Client
	cancel   func() // ends the dialing; nil once that has ended
	socket   Socket // nil while dialing
	greeting []byte // what the successor has answered to the introduction; nil once that is complete
	first    []byte // the request that was refused here
	out      []byte // what its socket has no room for yet is out[sent:]
	sent     int
	moved    time.Duration // when bytes last moved
	owed     bool          // the successor has said nothing since the client last did
	last     bool          // nothing more is taken from the client: the passage ends when all is answered
	ending   bool          // the successor is to see the end of the requests; it then answers them, and closes
}

// greetingDone are the answers to AUTH and to the introduction.
const greetingDone = "+OK\r\n+OK\r\n"

func (p *passage) dialed(socket Socket, err error) {
	p.cancel = nil
	if err == nil {
		p.socket = socket
		err = socket.SetReadable(p.answered)
	}
	if err != nil {
		p.refuse(err.Error())
		return
	}
	x := p.proxy
	hello := resp.AppendCommand(nil, []byte("AUTH"), []byte(instance.ReplicationUser), []byte(x.host.InstancePassword()))
	p.send(p.c.Identity().introduce(hello, x.latest-x.host.Elapsed()))
}

// refuse sends a client away that cannot be passed on.
func (p *passage) refuse(why string) {
	x, c := p.proxy, p.c
	x.log.Verbosef("Client %s cannot be passed on to %s: %s", c.Identity().Peer, x.to, why)
	x.End(c)
	c.TakeInput()
	c.Deliver([]byte("-" + command.ErrReadOnly + "\r\n"))
	c.CloseAfterReply()
}

// admitted sends what the client had sent before, now that the successor knows it.
func (p *passage) admitted() {
	p.out = append(p.first, p.c.TakeInput()...)
	p.greeting, p.first = nil, nil
	p.moved, p.owed = p.proxy.host.Elapsed(), len(p.out) > 0
	p.flush()
}

// send passes bytes to the successor, and stops reading from the client while there is no room.
func (p *passage) send(b []byte) {
	p.moved, p.owed = p.proxy.host.Elapsed(), p.greeting == nil
	p.out = append(p.out, b...)
	p.flush()
}

func (p *passage) flush() {
	if p.proxy.host.Elapsed() >= p.proxy.until+passingLongest {
		// A process that was frozen sees its sockets before its timers. The client has long given up, and
		// may have written something newer at the successor.
		p.c.Disconnect()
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
		if cap(p.out) > link.ReadSize {
			p.out = nil
		}
	}
	if full := len(p.out) > 0 || p.socket.Pending() > 0; full {
		p.c.SetReading(false)
		_ = p.socket.SetWritable(p.flush) // a broken socket reports itself
	} else {
		_ = p.socket.SetWritable(nil)
		switch {
		case p.ending:
			p.socket.CloseWrite()
		case p.greeting == nil && !p.last:
			p.c.SetReading(true)
		}
	}
}

// finish ends a passage when the successor has answered all that it was sent. Silence does not show that:
// of two writes, the second may wait for a disk or a replica.
func (p *passage) finish() {
	switch {
	case p.greeting != nil: // it has got no request yet
		p.c.Disconnect()
	case !p.ending:
		p.last, p.ending = true, true
		p.c.SetReading(false)
		p.flush()
	}
}

// answered reads what the successor has sent.
func (p *passage) answered() {
	c, buf := p.c, p.proxy.buf
	n, errno := p.socket.Read(buf)
	switch {
	case errno == syscall.EAGAIN:
		return
	case errno != 0 || n == 0:
		p.ended()
		return
	}
	p.moved, p.owed = p.proxy.host.Elapsed(), false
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
	c.Deliver(buf[:n])
	if c.Unsent() > passingAhead {
		_ = p.socket.SetReadable(nil)
		p.resume()
	}
}

// resume reads more from the successor as soon as the client has taken most of what there was.
func (p *passage) resume() {
	switch {
	case p.proxy.open[p.c] != p:
	case p.c.Unsent() > passingAhead/2:
		p.proxy.host.Later(time.Millisecond, p.resume)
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
	p.proxy.End(p.c)
	p.c.CloseAfterReply()
}

// quiet reports whether nothing has moved in a passage for so long, and no reply is on its way.
func (p *passage) quiet(now, long time.Duration) bool {
	return !p.owed && len(p.out) == 0 && p.c.Unsent() == 0 && now-p.moved >= long
}
