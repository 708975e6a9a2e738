// Package proxy carries a former primary's clients to its successor.
//
// A switchover is to cost clients no more than a moment. But each node of the Kubernetes cluster
// learns by itself where the writers' Service leads now, up to 10 s later. So for a while the
// old primary carries bytes between a client and the successor, where the connection has the same
// user, database and names. Package admit says which requests begin that.
//
// The reactor owns a Proxy. It knows no commands, and sees sockets and time through its Host.
//
//   - Who is proxied. Clients that were connected, with the next thing that they send; new ones, with their first write,
//     transaction, script or PUBLISH, since a reader may have come for a replica. MULTI waits during the handover, so that a
//     pipelined transaction goes there whole. Commands that wait to pop or read for a group (BLPOP, XREADGROUP) keep waiting
//     there, with their full timeout. At the end their connections are closed without a reply, since workers of Celery and rq
//     (test/findings/planned-failover-ends-idle-workers.sh) connect again then, but end when they get an error such as Redis
//     sends.
//   - Who is not. Clients within a transaction, with subscriptions, watched or tracked keys or replies that are turned off, and
//     those that wait in XREAD: the new primary could not be told all of it. Their connections are closed, as after any other
//     change: go-redis would keep a transaction at the old primary
//     (test/findings/go-redis-transactions-stay-with-an-old-primary.sh) for ever. The connections that pop for a host with
//     subscriptions are closed too: Celery gives up all its connections when one ends, and would not read a job that was popped
//     meanwhile. A WAIT that is already waiting gets UNBLOCKED.
//   - When. Only after a switchover, whose writes wait for the successor for up to 15 s, which a slow API server may need. A
//     freeze of 2 s ends that wait. What lies in the sockets of a frozen primary that wakes up is refused as before: its
//     clients have long given up, and may have written something newer elsewhere.
package proxy

import (
	"time"

	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Client is a connection whose requests belong to the successor.
type Client interface {
	Identity() Identity
	// TakeInput returns and forgets what it has sent that was not executed.
	TakeInput() []byte
	// Deliver adds to its replies, of which Unsent bytes wait.
	Deliver(reply []byte)
	Unsent() int
	SetReading(on bool)
	CloseAfterReply()
	// Disconnect closes it at once, which calls End.
	Disconnect()
}

// Socket is a connection to the successor.
type Socket interface {
	link.Socket
	CloseWrite()
}

// Host is the server as a Proxy sees it.
type Host interface {
	Elapsed() time.Duration
	// Later calls f after d.
	Later(d time.Duration, f func())
	// DialSuccessor calls then once, later, unless cancel is called before.
	DialSuccessor(to link.Target, then func(Socket, error)) (cancel func())
	// InstancePassword is that of instance.ReplicationUser.
	InstancePassword() string
	// DisconnectIdle closes the clients that were to be passed on, and have sent nothing since.
	DisconnectIdle()
}

// Proxy is what a former primary knows of the clients that it passes on.
type Proxy struct {
	host  Host
	log   link.Logger
	to    link.Target
	until time.Duration // when it begins to disconnect them; 0: it passes nobody on
	// latest is as far as extend moves until.
	latest time.Duration
	open   map[Client]*passage
	buf    []byte // for reading what the successor sends
	count  int    // of those that were passed on since the handover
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
	// passingStep is how far ahead the end of the passing is at any time.
	passingStep = 3 * time.Second
	// passingAhead is how many bytes of replies may wait for a client.
	passingAhead = 1 << 20
)

// New returns a proxy that passes nobody on.
func New(host Host, log link.Logger) *Proxy {
	return &Proxy{host: host, log: log, open: map[Client]*passage{}}
}

// Begin takes clients for a successor during d. Those of an earlier handover stay where they are:
// whoever it led to passes them on in turn.
func (x *Proxy) Begin(to link.Target, d time.Duration) {
	x.to, x.latest, x.buf, x.count = to, x.host.Elapsed()+d, make([]byte, link.ReadSize), 0
	x.until = min(x.host.Elapsed()+passingStep, x.latest)
	x.extend(x.latest)
}

// extend moves the end towards latest in small steps, so that a freeze ends the passing: the clients of a frozen process
// have given up, and what they have sent must not run at the successor.
func (x *Proxy) extend(latest time.Duration) {
	switch now := x.host.Elapsed(); {
	case latest != x.latest: // there was another handover since
	case !x.Accepts():
		x.host.DisconnectIdle()
		x.windDown()
	case now+passingStep < latest:
		x.until = now + passingStep
		x.host.Later(passingStep/8, func() { x.extend(latest) })
	default:
		x.until = latest
		x.host.Later(latest-now, func() { x.extend(latest) })
	}
}

// Stop brings the end forward to now.
func (x *Proxy) Stop() {
	if x.Accepts() {
		x.until = x.host.Elapsed()
		x.latest = x.until
		x.extend(x.latest)
	}
}

// Retarget is called when the role has moved on, so that the first successor would refuse clients.
func (x *Proxy) Retarget(to link.Target) { x.to = to }

// Active reports whether clients are still passed on, or may be.
func (x *Proxy) Active() bool { return x.until != 0 }

// Accepts reports whether further clients may be.
func (x *Proxy) Accepts() bool { return x.Active() && x.host.Elapsed() < x.until }

// Carries reports whether c is between Open and End.
func (x *Proxy) Carries(c Client) bool { return x.open[c] != nil }

// Open connects a client with the successor, which gets the request in args, unless that is nil, and
// then the client's input.
func (x *Proxy) Open(c Client, args [][]byte) {
	c.SetReading(false)
	p := &passage{proxy: x, c: c, greeting: []byte{}, moved: x.host.Elapsed()}
	if args != nil {
		p.first = resp.AppendCommand(nil, args...)
	}
	x.open[c] = p
	x.count++
	p.cancel = x.host.DialSuccessor(x.to, p.dialed)
}

// Forward passes on what a client that it carries has sent.
func (x *Proxy) Forward(c Client, sent []byte) { x.open[c].send(sent) }

// HungUp is called when such a client will send no more. It may still be reading.
func (x *Proxy) HungUp(c Client) { x.open[c].finish() }

// End ends what belongs to a client that was passed on.
func (x *Proxy) End(c Client) {
	p := x.open[c]
	if p == nil {
		return
	}
	delete(x.open, c)
	if p.cancel != nil {
		p.cancel()
	}
	if p.socket != nil {
		p.socket.Close()
	}
}

// windDown disconnects each client when nothing moves: by now, they find the successor by themselves.
func (x *Proxy) windDown() {
	now, again := x.host.Elapsed(), passingQuiet/2
	over := now - x.until
	if over < 0 {
		return // there was another handover since
	}
	for c, p := range x.open {
		switch {
		case over >= passingLongest:
			c.Disconnect()
		case p.ending:
		case p.quiet(now, passingQuiet), p.last && p.quiet(now, passingAnswered):
			p.finish()
		case over >= passingBusy:
			p.last, again = true, passingAnswered
			c.SetReading(false)
		}
	}
	if len(x.open) > 0 {
		x.host.Later(again, x.windDown)
		return
	}
	if x.count > 0 {
		x.log.Noticef("%d clients were passed on to %s until they could find it by themselves", x.count, x.to)
	}
	x.until, x.buf, x.count = 0, nil, 0
}
