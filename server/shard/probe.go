package shard

import (
	"bytes"
	"fmt"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// A fixed map has one address for each node, and says nothing of its state. So a node asks the others for what its
// clients need beyond that: whether a replica has data, and the port for the other kind of connection, TLS or plain.
// The answers change only what clients are told. In a set, the operator's map has all of this.

// StatusQuery is the value of Option that asks for a node's Status.
const StatusQuery = "status"

const (
	// ProbePeriod is how often to call Probe, and so how soon a replica is listed once it has its data.
	ProbePeriod = 200 * time.Millisecond
	// servingPeriod is how often a node is asked that serves. Its exit closes the connection, which is noticed at once.
	servingPeriod = time.Second
	// probeTimeout is after how long a silent node counts as down. It is Redis' default cluster-node-timeout.
	probeTimeout = 15 * time.Second
	// longestAnswer bounds what is buffered of a server that is no Lockstep, in bytes.
	longestAnswer = 4096

	statusFormat = "SHARD serving=%t other-port=%d"
)

// nodeStatus is what is known of a node of a fixed map.
type nodeStatus struct {
	serving   bool   // it answers, and has its shard's data
	otherPort int    // for TLS if the map has plain ports, and the reverse; 0: none
	ip        string // at which it was reached; empty before that
}

// Status is this server's answer to StatusQuery.
func (n *Node) Status() string { return fmt.Sprintf(statusFormat, n.host.HasData(), n.otherPort()) }

// mapHasTLSPorts reports whether the addresses in the map are for TLS.
func (n *Node) mapHasTLSPorts() bool {
	cfg := n.host.Config()
	return cfg.TLSPort != 0 && (cfg.TLSReplication || cfg.Managed || cfg.Port == 0)
}

// otherPort is this server's. Behind NAT it is not known how clients reach it.
func (n *Node) otherPort() int {
	switch cfg := n.host.Config(); {
	case cfg.Managed, cfg.ReplicaAnnouncePort != 0:
		return 0
	case n.mapHasTLSPorts():
		return cfg.Port
	default:
		return cfg.TLSPort
	}
}

// statusOf takes a node that is not asked for one that serves.
func (n *Node) statusOf(a slots.Address) nodeStatus {
	status := nodeStatus{serving: true}
	if p := n.probes[a]; p != nil {
		status = p.status
	}
	if a == n.self {
		status.serving, status.otherPort = n.host.HasData(), n.otherPort()
	}
	return status
}

// portFor returns the port of a node for a client that uses TLS, or for one that does not.
func (n *Node) portFor(a slots.Address, encrypted bool) int {
	if other := n.statusOf(a).otherPort; other != 0 && encrypted != n.mapHasTLSPorts() {
		return other
	}
	return a.Port
}

// Probe asks the nodes of a fixed map that are due.
func (n *Node) Probe() {
	for _, s := range n.slots.Shards {
		for i, a := range s.Nodes {
			if p := n.probes[a]; p != nil {
				p.tick()
			} else if isName(a.Host) || (a != n.self && (i > 0 || n.otherPort() != 0)) {
				n.probes[a] = &probe{node: n, to: a}
				n.probes[a].tick()
			}
		}
	}
}

// probe is the connection on which one node is asked.
type probe struct {
	node    *Node
	to      slots.Address
	status  nodeStatus
	cancel  func()      // ends the dialing; nil: there is none
	socket  link.Socket // nil: not connected
	in      []byte      // the beginning of a reply
	awaited int         // replies; the last one is the answer
	askedAt time.Duration
}

func (p *probe) tick() {
	now := p.node.host.Now()
	switch waited := now - p.askedAt; {
	case p.cancel != nil, p.awaited > 0:
		if waited > probeTimeout {
			p.close()
		}
	case p.socket == nil:
		p.askedAt = now
		p.cancel = p.node.host.DialShard(instance.Endpoint{Host: p.to.Host, Port: p.to.Port}, p.dialed)
	case !p.status.serving, waited >= servingPeriod:
		p.ask(nil, 0)
	}
}

func (p *probe) dialed(socket link.Socket, err error) {
	p.cancel = nil
	if err != nil {
		return
	}
	p.socket, p.status.ip = socket, p.node.host.PeerIP(socket)
	if socket.SetReadable(p.read) != nil {
		p.close()
		return
	}
	p.ask(login(p.node.host))
}

// ask sends the query behind some other commands.
func (p *probe) ask(commands []byte, count int) {
	commands = resp.AppendCommand(commands, []byte("REPLCONF"), []byte(Option), []byte(StatusQuery))
	p.awaited, p.askedAt = count+1, p.node.host.Now()
	if n, _ := p.socket.Write(commands); n != len(commands) { // nothing else is under way, so there is room
		p.close()
	}
}

func (p *probe) read() {
	buf := p.node.readBuffer()
	n, errno := p.socket.Read(buf)
	if errno == syscall.EAGAIN {
		return
	}
	if errno != 0 || n <= 0 || len(p.in)+n > longestAnswer {
		p.close()
		return
	}
	p.in = append(p.in, buf[:n]...)
	for p.awaited > 0 {
		line, rest, whole := bytes.Cut(p.in, []byte("\r\n"))
		if !whole {
			return
		}
		p.in = rest
		p.awaited--
		if p.awaited == 0 {
			p.hear(string(line))
		}
	}
}

// hear lists a node that does not answer the query, such as one that refuses the login.
func (p *probe) hear(reply string) {
	if _, err := fmt.Sscanf(reply, "+"+statusFormat, &p.status.serving, &p.status.otherPort); err != nil {
		p.status.serving, p.status.otherPort = true, 0
	}
}

func (p *probe) close() {
	if p.cancel != nil {
		p.cancel()
	}
	if p.socket != nil {
		p.socket.Close()
	}
	p.cancel, p.socket, p.in, p.awaited, p.status.serving = nil, nil, nil, 0, false
}
