package schedule

import (
	"context"
	"sync"
	"time"
)

const (
	dialsAtOnce = 32
	// dialHold is how long a dial keeps others waiting at most: an instance that does not answer costs no CPU.
	dialHold = 250 * time.Millisecond
)

// Dials lets status streams be opened in turn. After a start or an outage of the network there are thousands. All at
// once, each TLS handshake would take longer than its timeout, and be begun again for ever.
type Dials struct{ turns chan struct{} }

// NewDials returns Dials of which none is under way.
func NewDials() Dials { return Dials{make(chan struct{}, dialsAtOnce)} }

// Begin waits for a turn, or until ctx ends. end may be called more than once.
func (d Dials) Begin(ctx context.Context) (end func()) {
	select {
	case d.turns <- struct{}{}:
	case <-ctx.Done():
		return func() {}
	}
	end = sync.OnceFunc(func() { <-d.turns })
	time.AfterFunc(dialHold, end)
	return end
}
