// Package proxy forwards TCP connections, and fails in the ways that a network does.
package proxy

import (
	"net"
	"sync"
	"testing"
	"time"
)

const dialTimeout = 5 * time.Second

type state int

const (
	open state = iota
	cut
	frozen
)

// Proxy is safe for concurrent use.
type Proxy struct {
	listener net.Listener
	target   func() string
	running  sync.WaitGroup

	mu       sync.Mutex // guards what follows
	changed  sync.Cond
	state    state
	distance Distance
	links    map[*net.TCPConn]net.Conn // from the client's side to the server's
}

// Listen forwards each connection to the address that target returns at that time; empty is nowhere.
func Listen(address string, target func() string) (*Proxy, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	p := &Proxy{listener: listener, target: target, links: map[*net.TCPConn]net.Conn{}}
	p.changed.L = &p.mu
	p.running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			p.running.Go(func() { p.serve(client.(*net.TCPConn)) })
		}
	})
	return p, nil
}

// Start forwards a free port on loopback until the test ends.
func Start(t testing.TB, target string) *Proxy {
	t.Helper()
	p, err := Listen("127.0.0.1:0", func() string { return target })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

// Addr is the host:port at which it listens.
func (p *Proxy) Addr() string { return p.listener.Addr().String() }

// Port is that of Addr.
func (p *Proxy) Port() int { return p.listener.Addr().(*net.TCPAddr).Port }

// Cut closes every connection, and new ones too until Heal.
func (p *Proxy) Cut() { p.become(cut) }

// Reset is Cut, but clients get RST instead of FIN.
func (p *Proxy) Reset() {
	p.mu.Lock()
	for client := range p.links {
		_ = client.SetLinger(0) // it may be closed
	}
	p.mu.Unlock()
	p.Cut()
}

// Freeze lets nothing arrive until Heal, and tells neither side.
func (p *Proxy) Freeze() { p.become(frozen) }

// Heal lets new connections through. Those from before are gone.
func (p *Proxy) Heal() { p.become(open) }

// Close cuts it for good, and waits for its goroutines.
func (p *Proxy) Close() {
	_ = p.listener.Close() // fails only the second time
	p.Cut()
	p.running.Wait()
}

func (p *Proxy) become(s state) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state = s
	if s != frozen {
		for client, server := range p.links {
			_, _ = client.Close(), server.Close()
		}
	}
	p.changed.Broadcast()
}

func (p *Proxy) serve(client *net.TCPConn) {
	defer client.Close()
	server, err := net.DialTimeout("tcp", p.target(), dialTimeout)
	if err != nil {
		return
	}
	defer server.Close()
	p.mu.Lock()
	p.links[client] = server
	refused := p.state == cut
	p.mu.Unlock()
	if !refused {
		p.running.Go(func() { p.carry(client, server) })
		p.carry(server, client)
	}
	p.mu.Lock()
	delete(p.links, client)
	p.mu.Unlock()
}

func (p *Proxy) carry(from, far net.Conn) {
	to := p.wayTo(far)
	defer from.Close()
	defer to.Close()
	buf := make([]byte, 64<<10)
	for {
		n, err := from.Read(buf)
		p.mu.Lock()
		for p.state == frozen {
			p.changed.Wait()
		}
		p.mu.Unlock()
		if _, failed := to.Write(buf[:n]); failed != nil || err != nil {
			return
		}
	}
}
