package controllers

import (
	"context"
	"slices"
	"sync"
	"time"
)

// A lost node or rack may have held the primaries of many clusters, and the API server is busy
// with its pods in the same moment. If all elections shared what is left of it, each would end
// when the last one does. So they take turns: the last one ends no later, and the others sooner.

const (
	// electionsAtOnce keeps the API server at work while some elections wait for their instances.
	electionsAtOnce = 3
	// longestStill is how long an election waits for others of which none ends. Those may hang.
	longestStill = 600 * time.Millisecond
	// longestQueued is how long it waits in all. The API server may be far away and not busy at all.
	longestQueued = 1500 * time.Millisecond
)

// electionQueue is the elections that can take a step, in the order in which they began. The zero
// value is ready for use.
type electionQueue struct {
	mu     sync.Mutex // guards what follows
	queued []*pass
	moved  chan struct{} // closed when one leaves; nil while nobody waits for that
}

// enter adds the election of a pass, returns when it is its turn, and reports whether it had to
// wait. One that is there already has had its turn.
func (q *electionQueue) enter(ctx context.Context, p *pass) (waited bool) {
	q.mu.Lock()
	if !slices.Contains(q.queued, p) {
		q.queued = append(q.queued, p)
		waited = len(q.queued) > electionsAtOnce
	}
	q.mu.Unlock()
	if waited {
		q.await(ctx, func() bool { return slices.Index(q.queued, p) < electionsAtOnce })
	}
	return waited
}

// leave removes the election of a pass, if it is there.
func (q *electionQueue) leave(p *pass) {
	q.mu.Lock()
	defer q.mu.Unlock()
	at := slices.Index(q.queued, p)
	if at < 0 {
		return
	}
	q.queued = slices.Delete(q.queued, at, at+1)
	if q.moved != nil {
		close(q.moved)
		q.moved = nil
	}
}

// giveWay returns when there is no election.
func (q *electionQueue) giveWay(ctx context.Context) {
	q.await(ctx, func() bool { return len(q.queued) == 0 })
}

// await returns when a condition holds, which it checks under the mutex, or when it has waited too long.
func (q *electionQueue) await(ctx context.Context, holds func() bool) {
	ctx, cancel := context.WithTimeout(ctx, longestQueued)
	defer cancel()
	q.mu.Lock()
	defer q.mu.Unlock()
	for !holds() && ctx.Err() == nil {
		if q.moved == nil {
			q.moved = make(chan struct{})
		}
		moved := q.moved
		q.mu.Unlock()
		select {
		case <-moved:
		case <-ctx.Done():
		case <-time.After(longestStill):
			cancel()
		}
		q.mu.Lock()
	}
}
