package archive

import (
	"context"
	"iter"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

// parallel is a group for listings and deletions. A page of keys takes a megabyte to decode.
func parallel(ctx context.Context) (*errgroup.Group, context.Context) {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(16)
	return group, ctx
}

// Prefetch yields get(0) to get(n-1) in order. To hide a store's latency it runs as many
// at once as have sizes that add up to ahead.
func Prefetch[T any](ctx context.Context, n int, ahead int64, size func(int) int64, get func(context.Context, int) (T, error)) iter.Seq2[T, error] {
	type result struct {
		value T
		err   error
	}
	return func(yield func(T, error) bool) {
		var running sync.WaitGroup
		defer running.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		var pending []chan result
		var held int64
		for i := range n {
			for next := i + len(pending); next < min(n, i+bucket.MaxParallel) && held < ahead; next++ {
				done := make(chan result, 1)
				pending, held = append(pending, done), held+size(next)
				running.Go(func() {
					value, err := get(ctx, next)
					done <- result{value, err}
				})
			}
			if r := <-pending[0]; !yield(r.value, r.err) {
				return
			}
			pending, held = pending[1:], held-size(i)
		}
	}
}
