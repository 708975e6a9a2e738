package bucket

import (
	"context"
	"iter"
	"strings"
)

// Within returns the objects below one folder of b as a bucket. Closing it leaves b open.
func Within(b Bucket, folder string) Bucket { return within{b, folder + "/"} }

type within struct {
	outer  Bucket
	prefix string
}

func (w within) Put(ctx context.Context, key string, data []byte) error {
	return w.outer.Put(ctx, w.prefix+key, data)
}

func (w within) Get(ctx context.Context, key string) ([]byte, error) {
	return w.outer.Get(ctx, w.prefix+key)
}

func (w within) List(ctx context.Context, q Query) iter.Seq2[string, error] {
	q.Folder = w.prefix + q.Folder
	for _, bound := range []*string{&q.After, &q.Before} {
		if *bound != "" {
			*bound = w.prefix + *bound
		}
	}
	return func(yield func(string, error) bool) {
		for key, err := range w.outer.List(ctx, q) {
			if !yield(strings.TrimPrefix(key, w.prefix), err) {
				return
			}
		}
	}
}

func (w within) Folders(ctx context.Context, folder string) ([]string, error) {
	return w.outer.Folders(ctx, w.prefix+folder)
}

func (w within) Delete(ctx context.Context, key string) error {
	return w.outer.Delete(ctx, w.prefix+key)
}

func (within) Close() error { return nil }
