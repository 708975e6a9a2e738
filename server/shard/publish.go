package shard

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Option is the option of REPLCONF by which a node says that the messages on this connection have been
// sent to every shard, and must not be forwarded again.
const Option = "lockstep-shard"

const (
	// mostQueued is how many bytes of messages may wait for one shard before further ones are dropped.
	mostQueued = 8 << 20
	// redialAfter is for how long messages for a shard that cannot be reached are dropped without a new attempt.
	redialAfter = 100 * time.Millisecond
)

// peer is the way to another primary, or to a replica. Messages arrive at most once, and in order.
type peer struct {
	node     *Node
	to       instance.Endpoint
	cancel   func()      // ends the dialing; nil: there is none
	socket   link.Socket // nil: not connected
	awaited  []byte      // what it has yet to answer to the greeting
	out      []byte      // messages that wait for that, or for room
	owed     int64       // messages that it has not answered
	redialAt time.Duration
	failing  bool // the log says so
}

// Forward sends a client's PUBLISH to the other primaries, whose streams bring it to their replicas. It
// reports whether this server is to deliver the message itself; a replica gets it from its primary.
func (n *Node) Forward(channel, message []byte) (deliver bool) {
	for _, p := range n.peers {
		p.publish([]byte("PUBLISH"), channel, message)
	}
	return n.view.Primary || n.slots == nil
}

// Relay sends a PUBLISH or SPUBLISH to this primary's replicas that wait for a full resync. Their stream begins with
// the snapshot, and so will not have the message.
func (n *Node) Relay(args [][]byte) {
	if len(n.replicas) == 0 {
		return
	}
	for _, from := range n.host.AwaitingSnapshot() {
		if p := n.replicaAt(from); p != nil {
			p.publish(args...)
		}
	}
}

// replicaAt finds the replica of the map that has connected from a host, and has announced a port; nil if that is not
// clear. The host may differ from the one in the map, so it only decides between replicas with the same port.
func (n *Node) replicaAt(from slots.Address) (found *peer) {
	samePort := 0
	for a, p := range n.replicas {
		if a.Port != from.Port {
			continue
		}
		if strings.EqualFold(a.Host, from.Host) || n.statusOf(a).ip == from.Host {
			return p
		}
		found = p
		samePort++
	}
	if samePort != 1 {
		return nil
	}
	return found
}

func (p *peer) publish(args ...[]byte) {
	n := p.node
	if len(p.out) >= mostQueued || n.host.Now() < p.redialAt {
		n.dropped++
		return
	}
	p.out = resp.AppendCommand(p.out, args...)
	p.owed++
	if p.socket != nil {
		p.sendSoon()
	} else if p.cancel == nil {
		p.cancel = n.host.DialShard(p.to, p.dialed)
	}
}

// setPeers keeps the connections to those primaries that it has had before.
func (n *Node) setPeers(all []instance.Endpoint) {
	n.peers = slices.DeleteFunc(n.peers, func(p *peer) bool {
		i := slices.Index(all, p.to)
		if i >= 0 {
			all = slices.Delete(all, i, i+1)
		} else {
			n.dropped += p.owed
			p.close()
		}
		return i < 0
	})
	for _, to := range all {
		n.peers = append(n.peers, &peer{node: n, to: to})
	}
}

// Greeting returns the commands with which a connection to another shard begins. Each is answered with OK.
func Greeting(d Dialer) (commands []byte, count int) {
	commands, count = login(d)
	return resp.AppendCommand(commands, []byte("REPLCONF"), []byte(Option), []byte("yes")), count + 1
}

func login(d Dialer) (commands []byte, count int) {
	user, password := d.ShardLogin()
	if password == "" {
		return nil, 0
	}
	return resp.AppendCommand(nil, []byte("AUTH"), []byte(user), []byte(password)), 1
}

func (p *peer) dialed(socket link.Socket, err error) {
	if p.cancel = nil; err == nil {
		p.socket = socket
		err = socket.SetReadable(p.read)
	}
	if err != nil {
		p.fail(err)
		return
	}
	greeting, count := Greeting(p.node.host)
	p.awaited = bytes.Repeat([]byte("+OK\r\n"), count)
	if n, _ := socket.Write(greeting); n != len(greeting) { // a new socket has room for it
		p.fail(io.ErrShortWrite)
	}
}

// sendSoon writes in the next iteration of the event loop, so that a pipeline's messages share a system
// call. None leaves before the greeting is accepted: the peer would forward it again, without end.
func (p *peer) sendSoon() {
	if len(p.awaited) == 0 {
		_ = p.socket.SetWritable(p.send) // a broken socket reports itself to read
	}
}

func (p *peer) send() {
	switch n, errno := p.socket.Write(p.out); {
	case errno == syscall.EAGAIN:
	case errno != 0:
		p.fail(errno)
	default:
		if p.out = p.out[n:]; len(p.out)+p.socket.Pending() == 0 {
			p.out = nil
			_ = p.socket.SetWritable(nil)
		}
	}
}

// read takes the answers. That to a message is a number, on one line.
func (p *peer) read() {
	buf := p.node.readBuffer()
	n, errno := p.socket.Read(buf)
	switch got := buf[:max(0, n)]; {
	case errno == syscall.EAGAIN:
	case errno != 0 || n == 0:
		p.fail(errors.New("it has closed the connection"))
	case len(p.awaited) > 0 && bytes.HasPrefix(p.awaited, got):
		p.awaited = p.awaited[n:]
		p.sendSoon()
	case len(p.awaited) > 0 || slices.Contains(got, '-'):
		p.fail(refusal(got))
	default:
		p.owed, p.failing = p.owed-int64(bytes.Count(got, []byte{'\n'})), false
	}
}

// refusal advises on the login only if the replies have an error code that is about it.
func refusal(replies []byte) error {
	for _, code := range []string{"-NOAUTH", "-WRONGPASS", "-NOPERM"} {
		if bytes.Contains(replies, []byte(code)) {
			return fmt.Errorf("it answers %.200q; with lockstep-slots, masterauth and masteruser must allow REPLCONF and PUBLISH there", replies)
		}
	}
	return fmt.Errorf("it answers %.200q", replies)
}

func (p *peer) fail(err error) {
	if n := p.node; p.owed > 0 { // otherwise it has only closed an idle connection
		if !p.failing {
			n.host.Warningf("Messages of PUBLISH do not reach %s:%d: %v", p.to.Host, p.to.Port, err)
		}
		n.dropped, p.failing, p.redialAt = n.dropped+p.owed, true, n.host.Now()+redialAfter
	}
	p.close()
}

func (p *peer) close() {
	if p.cancel != nil {
		p.cancel()
	}
	if p.socket != nil {
		p.socket.Close()
	}
	*p = peer{node: p.node, to: p.to, redialAt: p.redialAt, failing: p.failing}
}
