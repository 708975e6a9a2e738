package socket

import (
	"context"
	"errors"
	"sync"
	"time"
)

// The causes with which the context of a Timeout ends.
var (
	// ErrSilent means that the socket has shown the peer's silence.
	ErrSilent = errors.New("the peer has sent nothing in time")
	// ErrLate means that the request has taken far too long, although the socket has shown no silence.
	ErrLate = errors.New("the request has not completed in time; this process may be short of CPU")
)

// lateAfter is how much longer than its timeout a request may take in all. The bound ends the waits that no socket can
// judge, such as a DNS lookup. At a CPU limit of 20 millicores, 15 seconds are 300 ms of CPU time.
const lateAfter = 15 * time.Second

// Timeout is the timeout of one request. The timeout applies separately to the connect, the handshake, and each read.
type Timeout struct {
	Duration time.Duration           // how long the peer may be silent
	began    time.Time               // when the request began
	cancel   context.CancelCauseFunc // ends the request's context
	late     *time.Timer             // ends the request with ErrLate

	mu        sync.Mutex // guards what follows
	stopWatch func()     // stops watching the request's connection; nil while connecting
	answered  bool       // the peer has begun to answer
}

// timeoutKey is the context key of a request's Timeout.
type timeoutKey struct{}

// WithTimeout returns a context that ends with the cause ErrSilent or ErrLate. Only a client that looks for the Timeout in
// the context can report silence, as instance.Client does. Call release when the request has ended.
func WithTimeout(parent context.Context, d time.Duration) (ctx context.Context, release context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(parent)
	t := &Timeout{Duration: d, began: time.Now(), cancel: cancel}
	t.late = time.AfterFunc(d+lateAfter, func() { cancel(ErrLate) })
	return context.WithValue(ctx, timeoutKey{}, t), func() {
		t.late.Stop()
		t.Detach()
		cancel(nil)
	}
}

// TimeoutOf returns the Timeout of a request; nil if the request has none.
func TimeoutOf(ctx context.Context) *Timeout {
	t, _ := ctx.Value(timeoutKey{}).(*Timeout)
	return t
}

// Attach watches the connection on which the request is about to be sent. Silence on that connection ends the request with
// ErrSilent.
func (t *Timeout) Attach(conn *Conn) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stopWatch = conn.Watch(t.Duration, func() { t.cancel(ErrSilent) })
}

// Detach stops watching the connection, as when the request is retried on another one.
func (t *Timeout) Detach() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stopWatch != nil {
		t.stopWatch()
		t.stopWatch = nil
	}
}

// ConnectSilent ends the request with ErrSilent, because the request's connect or handshake gets no answer. ConnectSilent
// does nothing if the request has meanwhile got another connection from the pool.
func (t *Timeout) ConnectSilent() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stopWatch == nil {
		t.cancel(ErrSilent)
	}
}

// Answered records that the peer has begun to answer. From now on only silence ends the request, so a stream may last.
func (t *Timeout) Answered() {
	t.late.Stop()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.answered = true
}

// Overran reports whether the request has had no answer for longer than both limit and its timeout. If the socket has
// shown no silence in that time, this process has caused the delay.
func (t *Timeout) Overran(limit time.Duration) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !t.answered && time.Since(t.began) >= max(limit, t.Duration)
}
