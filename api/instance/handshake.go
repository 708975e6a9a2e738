package instance

import (
	"context"
	"crypto/tls"
	"net"
	"time"

	"github.com/lockstep-db/lockstep/internal/socket"
)

// net/http goes on with a dial whose request has timed out, and keeps the connection for the next one. If every retry
// added a handshake, a machine that is too busy to complete one in time would never catch up.
const (
	// handshakesAtOnce is one for the watch stream and one for requests.
	handshakesAtOnce = 2
	// handshakeTimeout is as long as a server waits.
	handshakeTimeout = 5 * time.Second
)

// requestEnd is the context key of a request's Done channel, since a dial inherits only the values of its context.
type requestEnd struct{}

// connect opens the TCP connection for a request.
func (c *Client) connect(ctx context.Context, address string) (net.Conn, error) {
	if timeout := socket.TimeoutOf(ctx); timeout != nil {
		return socket.Dial(ctx, address, timeout.Duration, timeout.ConnectSilent)
	}
	return c.dialer.DialContext(ctx, "tcp", address)
}

// handshake waits for its turn as long as the request lasts. Once begun, it may outlast the request.
func (c *Client) handshake(ctx context.Context, conn *tls.Conn, raw *socket.Conn) error {
	if err := c.awaitHandshakeTurn(ctx); err != nil {
		return err
	}
	defer func() { <-c.handshakes }()
	limit := handshakeTimeout
	if timeout := socket.TimeoutOf(ctx); timeout != nil {
		limit += timeout.Duration // the socket gets the chance to report silence first
		defer c.watchHandshake(raw, timeout)()
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return conn.HandshakeContext(ctx)
}

// watchHandshake ends the request if the instance does not answer the handshake, and counts that handshake as silent until
// stop is called.
func (c *Client) watchHandshake(raw *socket.Conn, timeout *socket.Timeout) (stop func()) {
	silent := false // the handshake's own reads call the function below, so there is no other goroutine
	stopWatch := raw.Watch(timeout.Duration, func() {
		silent = true
		c.silentHandshakes.Add(1)
		timeout.ConnectSilent()
	})
	return func() {
		stopWatch()
		if silent {
			c.silentHandshakes.Add(-1)
		}
	}
}

// awaitHandshakeTurn takes one of the turns. A waiting request has no socket to watch, so it goes by the handshakes that
// hold the turns.
func (c *Client) awaitHandshakeTurn(ctx context.Context) error {
	ended, _ := ctx.Value(requestEnd{}).(<-chan struct{})
	timeout := socket.TimeoutOf(ctx)
	for {
		var expired <-chan time.Time
		if timeout != nil {
			expired = time.After(max(timeout.Duration, time.Millisecond))
		}
		select {
		case c.handshakes <- struct{}{}:
			return nil
		case <-ended:
			return context.Canceled
		case <-expired:
			if c.silentHandshakes.Load() > 0 {
				timeout.ConnectSilent()
			}
		}
	}
}
