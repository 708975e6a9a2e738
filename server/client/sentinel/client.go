package sentinel

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/server/net/resp"
)

const (
	// mostRequest is the size of the longest request, in bytes. The longest of any use has a password.
	mostRequest = 16 << 10
	// mostEvents is how many may wait for a subscriber before it is disconnected.
	mostEvents = 16
	// ioTime is how long a client may take to log in, and to read a reply.
	ioTime = 10 * time.Second
	// tlsRecord is the first byte of a TLS handshake, and of no command.
	tlsRecord = 0x16
)

// client is one connection.
type client struct {
	*Sentinel
	conn   net.Conn
	hangUp context.CancelFunc
	events chan event

	mu       sync.Mutex // guards the rest
	out      resp.Writer
	loggedIn bool
	quits    bool
	name     string
	topics   [2][]string // channels and patterns
}

func (s *Sentinel) serve(ctx context.Context, conn net.Conn) {
	ctx, hangUp := context.WithCancel(ctx)
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	var pushing sync.WaitGroup
	defer pushing.Wait()
	defer hangUp()

	c := &client{Sentinel: s, hangUp: hangUp, events: make(chan event, mostEvents), out: resp.Writer{Proto: 2}}
	if c.loggedIn = s.Anonymous || s.Instance.Admits("default", nil); !c.loggedIn {
		_ = conn.SetReadDeadline(time.Now().Add(ioTime)) // a broken connection fails at the next read
	}
	if c.conn = s.secure(conn); c.conn == nil {
		return
	}
	defer s.setSubscribed(c, false)
	pushing.Go(func() { c.push(ctx) })
	c.read()
}

// peeked is a connection whose first byte was read already.
type peeked struct {
	net.Conn
	all io.Reader
}

func (p peeked) Read(b []byte) (int, error) { return p.all.Read(b) }

// secure tells by the first byte whether a client encrypts. It returns nil for one that may not go on.
func (s *Sentinel) secure(conn net.Conn) net.Conn {
	var first [1]byte
	if _, err := io.ReadFull(conn, first[:]); err != nil {
		return nil
	}
	conn = peeked{conn, io.MultiReader(bytes.NewReader(first[:]), conn)}
	switch config, plaintext := s.Instance.TLS(); {
	case first[0] == tlsRecord && config != nil:
		return tls.Server(conn, config)
	case first[0] != tlsRecord && (plaintext || s.Anonymous):
		return conn
	case config != nil:
		_, _ = conn.Write([]byte("-ERR this port needs TLS, which most clients switch on separately for Sentinel\r\n"))
	}
	return nil
}

func (c *client) read() {
	parser, in := resp.Parser{}, make([]byte, 0, 512)
	for !c.quits {
		args, used, err := parser.Next(in)
		if err == nil && used == 0 && max(len(in), parser.Need()) > mostRequest {
			err = fmt.Errorf("a request to Sentinel has at most %d bytes", mostRequest)
		}
		switch {
		case err != nil:
			c.reply(func() { c.out.Error("ERR " + err.Error()) })
			return
		case used == 0:
			in = slices.Grow(in, 256)
			n, err := c.conn.Read(in[len(in):cap(in)])
			if in = in[:len(in)+n]; err != nil && n == 0 {
				return
			}
			continue
		case len(args) > 0:
			c.reply(func() { c.execute(strings.ToLower(string(args[0])), args[1:]) })
		}
		in = in[:copy(in, in[used:])]
	}
}

// reply sends what write appends to out.
func (c *client) reply(write func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	write()
	_ = c.conn.SetWriteDeadline(time.Now().Add(ioTime)) // the write fails too then
	if _, err := c.conn.Write(c.out.Buf); err != nil {
		c.hangUp()
	}
	c.out.Buf = c.out.Buf[:0]
}

func (c *client) strings(all ...string) {
	for _, s := range all {
		c.out.BulkString(s)
	}
}
