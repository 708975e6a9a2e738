package instance

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/internal/socket"
)

var errGoodBye = errors.New("the instance has ended the connection")

// IdleConnections is how long a Client keeps a connection that is not in use. An
// instance keeps its end longer.
const IdleConnections = 100 * time.Second

// Client talks to one instance. It is safe for concurrent use. Every call ends when
// its context does; without a deadline it waits for ever for an instance that does
// not answer.
//
// Errors are *Error when the instance has refused (see CodeOf), and
// *TransportError when it could not be asked (see FailureOf).
type Client struct {
	address string // fixed, host:port
	dialer  net.Dialer
	http    *http.Client
	deltas  bool                    // see AcceptDeltas
	reuses  bool                    // see ReuseStatuses
	wrap    func(net.Conn) net.Conn // see WrapConnections; nil: they stay as they are
	// handshakes holds a value for each TLS handshake under way.
	handshakes chan struct{}
	// silentHandshakes counts the handshakes under way that the instance has not answered in time.
	silentHandshakes atomic.Int32
}

// NewClient talks to the instance at address (host:port). The config is one that
// ClientTLS makes.
func NewClient(address string, config *tls.Config) *Client {
	return NewRenewingClient(address, func() *tls.Config { return config })
}

// NewRenewingClient is NewClient for a client that may outlive its certificate. It calls present for each new
// connection, from any goroutine.
func NewRenewingClient(address string, present func() *tls.Config) *Client {
	c := &Client{address: address, handshakes: make(chan struct{}, handshakesAtOnce)}
	c.http = &http.Client{Transport: &http.Transport{
		DialTLSContext: func(ctx context.Context, _, addr string) (net.Conn, error) {
			config := present().Clone()
			config.NextProtos = []string{"http/1.1"} // a connection for each watch, so that its end is the watch's end
			return c.dialTLS(ctx, addr, config)
		},
		MaxIdleConnsPerHost: 2,
		IdleConnTimeout:     IdleConnections,
		DisableCompression:  true,
		// Messages are small, TLS has buffers of its own, and an operator has thousands of connections.
		ReadBufferSize:  1 << 10,
		WriteBufferSize: 1 << 10,
	}}
	return c
}

// AcceptDeltas makes Watch ask for a DeltaStream, which is much cheaper to read. Successive statuses then share
// memory, so the caller must not change them. Call it before the client is used.
func (c *Client) AcceptDeltas() { c.deltas = true }

// ReuseStatuses is AcceptDeltas for a caller that keeps no status of Watch, but only copies in a StatusBuffer. A delta then
// overwrites the status before it, and allocates nothing.
func (c *Client) ReuseStatuses() { c.deltas, c.reuses = true, true }

// WrapConnections has the client use each TCP connection through the result of wrap, which must implement syscall.Conn.
// Call it before the client is used.
func (c *Client) WrapConnections(wrap func(net.Conn) net.Conn) { c.wrap = wrap }

// WithTimeout returns a context for one call, which ends when the instance has sent nothing for the timeout
// (FailureSilence). Unlike a deadline, the timeout does not count time in which this process has no CPU to send or to read.
// A call that takes 15 s longer than the timeout ends all the same (FailureLate). Call release when the call has returned.
func (c *Client) WithTimeout(parent context.Context, timeout time.Duration) (ctx context.Context, release context.CancelFunc) {
	return socket.WithTimeout(parent, timeout)
}

// Address is the host:port that the client dials.
func (c *Client) Address() string { return c.address }

// Close closes connections that are not in use.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// Dial makes a new TCP connection and closes it. So it tests whether a process
// listens there, without waiting for an answer from it.
func (c *Client) Dial(ctx context.Context) error {
	conn, err := c.dialer.DialContext(ctx, "tcp", c.address)
	if err != nil {
		return c.failed(ctx, err)
	}
	_ = conn.Close() // nothing was sent that could be lost
	return nil
}

// Status asks for one status.
func (c *Client) Status(ctx context.Context) (*Status, error) {
	return c.call(ctx, http.MethodGet, PathStatus, nil)
}

// Fence sends a FenceRequest.
func (c *Client) Fence(ctx context.Context, r FenceRequest) (*Status, error) {
	return c.post(ctx, PathFence, r)
}

// Promote sends a PromoteRequest.
func (c *Client) Promote(ctx context.Context, r PromoteRequest) (*Status, error) {
	return c.post(ctx, PathPromote, r)
}

// Follow sends a FollowRequest.
func (c *Client) Follow(ctx context.Context, r FollowRequest) (*Status, error) {
	return c.post(ctx, PathFollow, r)
}

// Lease sends a LeaseRequest.
func (c *Client) Lease(ctx context.Context, r LeaseRequest) (*Status, error) {
	return c.post(ctx, PathLease, r)
}

// Terms sends a TermsRequest.
func (c *Client) Terms(ctx context.Context, r TermsRequest) (*Status, error) {
	return c.post(ctx, PathTerms, r)
}

// Handover sends a HandoverRequest.
func (c *Client) Handover(ctx context.Context, r HandoverRequest) (*Status, error) {
	return c.post(ctx, PathHandover, r)
}

// Watch calls each with every status that the instance sends, until the context
// ends, each returns an error (which Watch returns unchanged), the stream breaks,
// or nothing has arrived for longer than silence; sensible values are above
// WatchInterval. It never returns nil.
//
// FailureOf tells how the stream ended: Closed and Reset by the other side's
// kernel, Ended by its process, Silence without any sign.
func (c *Client) Watch(ctx context.Context, silence time.Duration, each func(*Status) error) error {
	ctx, release := socket.WithTimeout(ctx, silence)
	defer release()

	body, err := c.open(ctx, http.MethodGet, PathWatch, nil)
	if err == nil {
		socket.TimeoutOf(ctx).Answered()
		defer func() { _ = body.Close() }() // read only
		lines := bufio.NewScanner(body)
		lines.Buffer(make([]byte, 0, 2<<10), maxStatusLineBytes)
		var last *Status
		var buffer *StatusBuffer
		for lines.Scan() {
			if buffer == nil || !c.reuses {
				buffer = &StatusBuffer{}
			}
			status, err := decodeLine(buffer, last, lines.Bytes())
			if err != nil {
				return &TransportError{c.address, FailureProtocol, err}
			}
			last = status
			if err := each(status); err != nil {
				return err
			}
		}
		if err = lines.Err(); err == nil {
			err = errGoodBye
		}
	}
	return c.failed(ctx, err)
}

func (c *Client) post(ctx context.Context, path string, request any) (*Status, error) {
	body, err := json.Marshal(request)
	if err != nil {
		return nil, fmt.Errorf("encode request: %w", err)
	}
	return c.call(ctx, http.MethodPost, path, body)
}

func (c *Client) call(ctx context.Context, method, path string, request []byte) (*Status, error) {
	body, err := c.open(ctx, method, path, request)
	if err != nil {
		return nil, c.failed(ctx, err)
	}
	defer func() { _ = body.Close() }() // read only
	answer, err := io.ReadAll(io.LimitReader(body, maxStatusLineBytes))
	if err != nil {
		return nil, c.failed(ctx, err)
	}
	status, err := decodeStatus(answer)
	if err != nil {
		return nil, &TransportError{c.address, FailureProtocol, err}
	}
	return status, nil
}

// open sends a request and returns the body of a good answer. A refusal is
// returned as *Error.
func (c *Client) open(ctx context.Context, method, path string, request []byte) (io.ReadCloser, error) {
	ctx = context.WithValue(ctx, requestEnd{}, ctx.Done())
	if timeout := socket.TimeoutOf(ctx); timeout != nil {
		ctx = httptrace.WithClientTrace(ctx, watchConnection(timeout))
	}
	r, err := http.NewRequestWithContext(ctx, method, "https://"+c.address+path, bytes.NewReader(request))
	if err != nil {
		return nil, err
	}
	r.Close = path == PathWatch // the end of the connection is the end of the stream
	if path == PathWatch && c.deltas {
		r.Header.Set("Accept", deltaStreamV2)
		r.Header.Add("Accept", DeltaStream)
	}
	r.Header.Set(LevelHeader, Level)
	if request != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	answer, err := c.http.Do(r)
	if err != nil {
		return nil, err
	}
	if answer.StatusCode == http.StatusOK {
		return answer.Body, nil
	}
	defer func() { _ = answer.Body.Close() }() // read only
	text, err := io.ReadAll(io.LimitReader(answer.Body, maxStatusLineBytes))
	if err != nil {
		return nil, err
	}
	refusal := &Error{}
	if err := json.Unmarshal(text, refusal); err != nil || refusal.Code == "" {
		return nil, fmt.Errorf("%s %s: %s: %.200q", method, path, answer.Status, text)
	}
	return nil, refusal
}

// watchConnection applies a timeout to whichever connection net/http picks for a request.
func watchConnection(timeout *socket.Timeout) *httptrace.ClientTrace {
	return &httptrace.ClientTrace{
		GetConn: func(string) { timeout.Detach() }, // called again if an idle connection turns out to be closed
		GotConn: func(got httptrace.GotConnInfo) { timeout.Attach(got.Conn.(endingConn).socket.Conn) },
	}
}

// failed wraps every error that is not an *Error in a *TransportError.
func (c *Client) failed(ctx context.Context, err error) error {
	var refusal *Error
	if errors.As(err, &refusal) {
		return refusal
	}
	failure := classify(ctx, err)
	if timeout := socket.TimeoutOf(ctx); timeout != nil && timeout.Overran(handshakeTimeout) && endsSlowClient(failure) {
		failure = FailureLate
	}
	return &TransportError{c.address, failure, err}
}

func decodeStatus(text []byte) (*Status, error) {
	// Unknown fields are ignored, not refused: during an update the other side may
	// be the newer one.
	status := &Status{}
	if err := json.Unmarshal(text, status); err != nil {
		return nil, fmt.Errorf("decode status: %w", err)
	}
	return status, nil
}

func (c *Client) dialTLS(ctx context.Context, addr string, config *tls.Config) (net.Conn, error) {
	raw, err := c.connect(ctx, addr)
	if err != nil {
		return nil, err
	}
	if c.wrap != nil {
		raw = c.wrap(raw)
	}
	watched := &socketConn{Conn: &socket.Conn{Conn: raw}}
	conn := tls.Client(watched, config)
	if err := c.handshake(ctx, conn, watched.Conn); err != nil {
		_ = raw.Close() // the handshake's error says more
		return nil, err
	}
	return endingConn{conn, watched}, nil
}

// socketConn sees the end of the connection as the kernel reports it.
type socketConn struct {
	*socket.Conn
	ended atomic.Bool // the other side has sent FIN
}

func (c *socketConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if errors.Is(err, io.EOF) {
		c.ended.Store(true)
	}
	return n, err
}

// endingConn tells how a connection ended. A living process says good-bye in TLS
// before it closes the socket; a socket that ends without a good-bye was closed by
// the kernel. crypto/tls reports io.EOF for both.
type endingConn struct {
	net.Conn
	socket *socketConn
}

func (c endingConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if errors.Is(err, io.EOF) && !c.socket.ended.Load() {
		return n, errGoodBye
	}
	return n, err
}
