package link_test

import (
	"math"
	"strconv"
	"strings"
	"syscall"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// An attempt is one to connect to a primary.
type attempt struct {
	s         *server
	address   string
	then      func(link.Socket, error)
	cancelled bool
}

func (s *server) Dial(to link.Target, then func(link.Socket, error)) (cancel func()) {
	a := &attempt{s: s, address: to.String(), then: then}
	s.attempts = append(s.attempts, a)
	return func() { a.cancelled = true }
}

// follow makes the server a replica, and connects it to a primary that the test plays.
func (s *server) follow() *primary {
	s.t.Helper()
	s.Follow(link.Target{Host: "10.0.0.1", Port: 6379})
	return s.reached()
}

// reached lets the newest attempt succeed.
func (s *server) reached() *primary {
	s.t.Helper()
	if len(s.attempts) == 0 {
		s.t.Fatal("the server calls no primary")
	}
	a := s.attempts[len(s.attempts)-1]
	s.attempts = nil
	p := &primary{wire: wire{room: math.MaxInt}, s: s}
	s.turn(func() { a.then(p, nil) })
	return p
}

// A primary is a connection to one, whose words the test says.
type primary struct {
	wire
	s        *server
	sent     []byte // and not yet read
	over     bool   // and nothing comes after it
	stream   string // how it describes its stream to instances of its cluster
	readable func()
}

func (p *primary) Read(b []byte) (int, syscall.Errno) {
	if len(p.sent) == 0 && !p.over {
		return 0, syscall.EAGAIN
	}
	n := copy(b, p.sent)
	p.sent = p.sent[n:]
	return n, 0
}

func (p *primary) SetReadable(f func()) error {
	p.readable = f
	return nil
}

func (p *primary) SetWritable(func()) error { return nil }
func (p *primary) Close()                   { p.closed, p.readable = true, nil }

// sends sends bytes to the server, which reads them if it wants to.
func (p *primary) sends(text string) {
	p.sent = append(p.sent, text...)
	for (len(p.sent) > 0 || p.over) && p.readable != nil {
		p.s.turn(p.readable)
	}
	p.s.pass(0)
}

// hangsUp ends the connection.
func (p *primary) hangsUp() {
	p.over = true
	p.sends("")
}

// heard returns the commands that the server has sent since the last call.
func (p *primary) heard() (commands []string) {
	p.s.t.Helper()
	parser, in := resp.Parser{}, []byte(p.got())
	for len(in) > 0 {
		args, n, err := parser.Next(in)
		if err != nil || n == 0 {
			p.s.t.Fatalf("the server said %q, which is no whole command: %v", in, err)
		}
		words := make([]string, len(args))
		for i, a := range args {
			words[i] = string(a)
		}
		if len(words) > 0 { // a newline is only a sign of life
			commands = append(commands, strings.Join(words, " "))
		}
		in = in[n:]
	}
	return commands
}

// greets goes through the handshake, and returns what the server asks for.
func (p *primary) greets() (ask string) {
	p.s.t.Helper()
	for {
		said := p.heard()
		if len(said) == 0 {
			p.s.t.Fatal("the server asks for nothing")
		}
		for _, command := range said {
			switch {
			case command == "PING":
				p.sends("+PONG\r\n")
			case strings.HasPrefix(command, "REPLCONF lockstep-hello"):
				p.sends("+OK " + p.stream + "\r\n")
			case strings.HasPrefix(command, "REPLCONF"):
				p.sends("+OK\r\n")
			default:
				return command
			}
		}
	}
}

// copies goes through the handshake and a full copy of a data set, at an offset of a history.
func (p *primary) copies(history string, offset int64, commands ...string) {
	p.s.t.Helper()
	p.greets()
	snapshot := strings.Join(commands, "\n")
	p.sends("+FULLRESYNC " + history + " " + decimal(offset) + "\r\n$" + decimal(int64(len(snapshot))) + "\r\n" + snapshot)
	if !p.s.Uplink().Connected() {
		p.s.t.Fatalf("the server did not take the copy: %s", p.s.Uplink().LastError())
	}
	p.got()
}

func decimal(n int64) string { return strconv.FormatInt(n, 10) }

// An intake is a snapshot that arrives.
type intake struct {
	s         *server
	snapshot  string
	abandoned bool
}

func (in *intake) Write(p []byte) { in.snapshot += string(p) }
func (in *intake) Abandon()       { in.abandoned = true }

func (in *intake) Full(resume func()) bool {
	if in.s.slowDisk == nil {
		return false
	}
	in.s.slowDisk = resume
	return true
}

func (in *intake) Complete(tail *link.Tail, done func(error)) {
	in.s.tail = tail
	in.s.After(0, func() {
		if !in.abandoned {
			done(in.s.damaged)
		}
	})
}

func (in *intake) Replace(done func(link.Loaded, error)) {
	in.s.loading, in.s.data = true, nil
	in.s.After(0, func() {
		var err error
		if in.s.inLoad != nil {
			err = in.s.inLoad()
		}
		in.s.loading, in.s.data = false, strings.Split(in.snapshot, "\n")
		done(link.Loaded{Keys: int64(len(in.s.data))}, err)
	})
}

// commands are those of a primary.
type commands struct{ s *server }

func (s *server) Execute(string, link.Socket) link.Commands { return commands{s} }

func (commands) Received(int) {}
func (commands) End()         {}

// Execute knows every command but NEWEST.
func (c commands) Execute(args [][]byte, _ int, offset int64) error {
	words := make([]string, len(args))
	for i, a := range args {
		words[i] = string(a)
	}
	switch words[0] {
	case "NEWEST":
		return &link.Diverged{What: instance.Divergence{Command: "NEWEST", Offset: offset}, Text: "unknown command"}
	case "REPLCONF":
		c.s.Uplink().Acknowledge()
	case "PING":
	default:
		c.s.data = append(c.s.data, strings.Join(words, " "))
	}
	return nil
}
