package growth

import (
	"context"
	"sync"
)

// turns has one lock for each namespace. The zero value is ready for use.
type turns struct {
	byNamespace sync.Map // of chan struct{}, which holds a value during a turn
}

// take waits for the namespace's turn. Unlike a mutex, it lets a failover interrupt the wait.
func (t *turns) take(ctx context.Context, namespace string) (end func(), err error) {
	stored, _ := t.byNamespace.LoadOrStore(namespace, make(chan struct{}, 1))
	turn := stored.(chan struct{})
	select {
	case turn <- struct{}{}:
		return func() { <-turn }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}
