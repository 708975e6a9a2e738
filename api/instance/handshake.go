package instance

import (
	"context"
	"crypto/tls"
	"time"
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

// handshake waits for its turn as long as the request lasts. Once begun, it may outlast the request.
func (c *Client) handshake(ctx context.Context, conn *tls.Conn) error {
	ended, _ := ctx.Value(requestEnd{}).(<-chan struct{})
	select {
	case c.handshakes <- struct{}{}:
		defer func() { <-c.handshakes }()
	case <-ended:
		return context.Canceled
	}
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	return conn.HandshakeContext(ctx)
}
