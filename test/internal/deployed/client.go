package deployed

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/server/resp"
)

// A request is encoded before the clock starts: the load shares the cores with the servers.
type request struct {
	bytes   []byte
	replies int
}

func encode(commands ...[]string) request {
	var w resp.Writer
	for _, args := range commands {
		w.Array(len(args))
		for _, a := range args {
			w.BulkString(a)
		}
	}
	return request{w.Buf, len(commands)}
}

// encodeWrites adds one WAIT for the whole pipeline where that is needed, which is its cheapest use.
func (c *Contestant) encodeWrites(commands ...[]string) request {
	if c.waits {
		commands = append(commands, []string{"WAIT", "1", "0"})
	}
	return encode(commands...)
}

type client struct {
	conn net.Conn
	in   *bufio.Reader
	last []byte // the last reply; the elements of an array are followed by a space each
}

// dial returns a client that is logged in. Its connection is closed when the context ends.
func (c *Contestant) dial(ctx context.Context, address string) (*client, error) {
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = socket.Close() })
	conn := socket
	if c.TLS != nil {
		conn = tls.Client(socket, c.TLS)
	}
	cl := &client{conn: conn, in: bufio.NewReader(conn)}
	if err := conn.SetDeadline(time.Now().Add(patience)); err != nil {
		return nil, err
	}
	return cl, cl.do(encode([]string{"AUTH", c.Password}))
}

// dialMany connects clients to the primary.
func (c *Contestant) dialMany(ctx context.Context, n int) (all []*client, err error) {
	all, primary := make([]*client, n), c.Primary()
	for i := 0; i < n && err == nil; i++ {
		all[i], err = c.dial(ctx, primary)
	}
	return all, err
}

// ask sends commands over a connection of their own, and returns the last reply.
func (c *Contestant) ask(ctx context.Context, address string, commands ...[]string) (string, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	cl, err := c.dial(ctx, address)
	if err == nil {
		err = cl.do(encode(commands...))
	}
	if err != nil {
		return "", fmt.Errorf("send %s to %s at %q: %w", commands[0][0], c.Name, address, err)
	}
	return string(cl.last), nil
}

// do fails at the first error reply, so that no refusal is counted as work.
func (c *client) do(r request) error {
	if _, err := c.conn.Write(r.bytes); err != nil {
		return err
	}
	return c.receive(r.replies)
}

func (c *client) receive(replies int) (err error) {
	for i := 0; i < replies && err == nil; i++ {
		c.last = c.last[:0]
		err = c.readReply()
	}
	return err
}

func (c *client) readReply() error {
	line, err := c.in.ReadSlice('\n')
	if err != nil {
		return err
	}
	if len(line) < len("+\r\n") || line[0] == '-' {
		return fmt.Errorf("the server replies %q", line)
	}
	kind, text := line[0], line[1:len(line)-2]
	if kind != '$' && kind != '*' {
		c.last = append(c.last, text...)
		return nil
	}
	n, err := strconv.Atoi(string(text))
	if err != nil || n < 0 {
		return err
	}
	if kind == '$' {
		at := len(c.last)
		c.last = slices.Grow(c.last, n+2)[:at+n]
		_, err = io.ReadFull(c.in, c.last[at:at+n+2])
		return err
	}
	for ; n > 0 && err == nil; n-- {
		err = c.readReply()
		c.last = append(c.last, ' ')
	}
	return err
}
