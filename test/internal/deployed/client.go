package deployed

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// A request is encoded before the clock starts: the load shares the cores with the servers.
type request struct {
	bytes   []byte
	replies int
}

func encode(commands ...[]string) request {
	return request{respclient.Encode(commands...), len(commands)}
}

// encodeWrites adds one WAIT for the whole pipeline where that is needed, which is its cheapest use.
func (c *Contestant) encodeWrites(commands ...[]string) request {
	if c.waits {
		commands = append(commands, []string{"WAIT", "1", "0"})
	}
	return encode(commands...)
}

type client struct{ *respclient.Client }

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
	cl := &client{respclient.New(conn, 4<<10)}
	if err := conn.SetDeadline(time.Now().Add(patience)); err != nil {
		return nil, err
	}
	return cl, cl.Do([]string{"AUTH", c.Password})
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
	var reply any
	for i := 0; i < len(commands) && err == nil; i++ {
		reply, err = cl.Ask(commands[i]...)
	}
	if err != nil {
		return "", fmt.Errorf("send %s to %s at %q: %w", commands[0][0], c.Name, address, err)
	}
	return inWords(reply), nil
}

// inWords is the text of a reply. Each element of an array is followed by a space.
func inWords(reply any) string {
	switch reply := reply.(type) {
	case nil:
		return ""
	case []any:
		var words strings.Builder
		for _, element := range reply {
			words.WriteString(inWords(element) + " ")
		}
		return words.String()
	}
	return fmt.Sprint(reply)
}

// do fails at the first error reply, so that no refusal is counted as work.
func (c *client) do(r request) error {
	if _, err := c.Conn.Write(r.bytes); err != nil {
		return err
	}
	return c.Await(r.replies)
}
