package cloud

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	"gocloud.dev/blob"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

// S3, Google and Azure list by key, so a listing can begin and end in the middle of a folder. Other stores list by age
// (rclone 1.73), by encrypted names (Storj), or in no order. Once a key has come before a
// smaller one, each listing reads all that it could concern, and sorts that.

const pageSize = 1000

// listing is a request for keys. They are relative to cloud.prefix.
type listing struct {
	prefix, delimiter string
	startAt           string // may be ignored
	firstPage         int    // how many keys to ask for at first
}

// pages yields what the store lists, in its order.
func (c *cloud) pages(ctx context.Context, l listing) iter.Seq2[[]string, error] {
	options := &blob.ListOptions{Prefix: c.prefix + l.prefix, Delimiter: l.delimiter, BeforeList: func(as func(any) bool) error {
		if l.startAt != "" {
			c.driver.Load().startAt(as, c.prefix+l.startAt)
		}
		return nil
	}}
	return func(yield func([]string, error) bool) {
		for token, size := blob.FirstPageToken, cmp.Or(l.firstPage, pageSize); len(token) > 0; size = pageSize {
			var page []*blob.ListObject
			this := token
			err := c.do(ctx, "list /"+options.Prefix, func(ctx context.Context, d *driver) (err error) {
				page, token, err = d.ListPage(ctx, this, size, options)
				return err
			})
			keys := make([]string, len(page))
			for i, object := range page {
				keys[i] = strings.TrimPrefix(object.Key, c.prefix)
			}
			if !yield(keys, err) || err != nil {
				return
			}
		}
	}
}

// sorted returns all keys of a listing that are wanted.
func (c *cloud) sorted(ctx context.Context, l listing, wanted func(key string) bool) (keys []string, _ error) {
	for page, err := range c.pages(ctx, l) {
		if err != nil {
			return nil, err
		}
		keys = append(keys, slices.DeleteFunc(page, func(key string) bool { return !wanted(key) })...)
	}
	slices.Sort(keys)
	return slices.Compact(keys), nil
}

func (c *cloud) Folders(ctx context.Context, folder string) ([]string, error) {
	isFolder := func(key string) bool { return key != folder && strings.HasSuffix(key, "/") }
	names, err := c.sorted(ctx, listing{prefix: folder, delimiter: "/"}, isFolder)
	for i, key := range names {
		names[i] = strings.TrimSuffix(strings.TrimPrefix(key, folder), "/")
	}
	return names, err
}

func (c *cloud) List(ctx context.Context, q bucket.Query) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		given, last := 0, q.After
		give := func(key string) (more bool) {
			given, last = given+1, key
			return (q.Before == "" || key < q.Before) && yield(key, nil) && given != q.Limit
		}
		if !c.unordered.Load() {
			ordered, err := c.listInOrder(ctx, q, give)
			if err != nil {
				yield("", err)
			}
			if ordered || err != nil {
				return
			}
			if !c.unordered.Swap(true) {
				c.log.Warn("the store does not list objects in the order of their keys, so each listing reads a whole folder, " +
					"which is slow for a large archive")
			}
		}
		keys, err := c.sorted(ctx, listing{prefix: prefixOf(q)}, func(key string) bool { return key > q.After })
		if err == nil && given > 0 && slices.Index(keys, last) != given-1 {
			err = fmt.Errorf("list /%s%s: %w", c.prefix, q.Folder, bucket.ErrUnordered)
		}
		if err != nil {
			yield("", err)
			return
		}
		for _, key := range keys[given:] {
			if !give(key) {
				return
			}
		}
	}
}

// listInOrder gives the keys behind q.After for as long as the store lists them in ascending order.
func (c *cloud) listInOrder(ctx context.Context, q bucket.Query, give func(key string) (more bool)) (ordered bool, _ error) {
	l, previous := listing{prefix: prefixOf(q), firstPage: min(q.Limit, pageSize)}, ""
	if q.After != "" {
		// Begin just before the bound, at a name that no object has. A store that lists by age would go on behind the
		// object itself, and never show the greater keys that it has listed earlier.
		l.startAt = strings.ToValidUTF8(q.After[:len(q.After)-1], "")
		if l.firstPage > 0 {
			l.firstPage = min(l.firstPage+1, pageSize)
		}
	}
	for page, err := range c.pages(ctx, l) {
		if err != nil {
			return false, err
		}
		goesBack := len(page) > 0 && page[0] < previous
		if goesBack || !slices.IsSorted(page) {
			return false, nil
		}
		for _, key := range page {
			previous = key
			if key > q.After && !give(key) {
				return true, nil
			}
		}
	}
	return true, nil
}

// prefixOf returns what all keys of a query begin with.
func prefixOf(q bucket.Query) string {
	n := 0
	for n < min(len(q.After), len(q.Before)) && q.After[n] == q.Before[n] {
		n++
	}
	if n <= len(q.Folder) {
		return q.Folder
	}
	return strings.ToValidUTF8(q.After[:n], "")
}
