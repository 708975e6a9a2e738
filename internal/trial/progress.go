package trial

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"
)

const (
	// A step's lines come less often as it goes on, so that an hour fills two screens of a terminal or of a pod's log.
	shortestPause = 2 * time.Second
	longestPause  = time.Minute
)

// progress tells the user what is being done. It is safe for concurrent use.
type progress struct {
	out io.Writer

	mu     sync.Mutex    // guards what follows, and the writes to out
	status func() string // of the present step; nil: none has begun
	pause  time.Duration // before the next line
	last   time.Time     // of the last line
}

func (p *progress) say(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintf(p.out, format+"\n", args...)
}

// begin announces a step. Another goroutine calls status.
func (p *progress) begin(step string, status func() string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintln(p.out, step)
	p.status, p.pause, p.last = status, shortestPause, time.Now()
}

func (p *progress) run(ctx context.Context) {
	for sleep(ctx, shortestPause/4) {
		p.tick(time.Now())
	}
}

func (p *progress) tick(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.status != nil && now.Sub(p.last) >= p.pause {
		fmt.Fprintln(p.out, "   ", p.status())
		p.pause, p.last = min(p.pause*3/2, longestPause), now
	}
}
