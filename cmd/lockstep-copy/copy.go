package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// result is what has been done, also when an error has ended it.
type result struct{ copied, deleted int }

// batch is how many keys travel at once: enough to hide the time on the network, and few
// enough for their values to fit into memory.
const batch = 100

// copyAll copies all databases and the function libraries. Keys that one of the servers refuses
// do not end it; the error names the first of them.
func copyAll(ctx context.Context, from, to string, prune bool) (done result, err error) {
	source, err := newEnd("source", from)
	if err != nil {
		return done, err
	}
	target, err := newEnd("target", to)
	if err != nil {
		return done, err
	}
	databases, err := source.databases(ctx)
	if err != nil {
		return done, err
	}
	if prune {
		more, err := target.databases(ctx)
		if err != nil {
			return done, err
		}
		for db := range more {
			databases[db] = true
		}
	}
	unread, refused := refusals{by: source}, refusals{by: target}
	for db := range databases {
		if err := copyDatabase(ctx, db, prune, &done, &unread, &refused); err != nil {
			return done, fmt.Errorf("database %d: %w", db, err)
		}
	}
	if err := copyFunctions(ctx, source, target); err != nil {
		return done, err
	}
	return done, errors.Join(unread.err(), refused.err())
}

func copyDatabase(ctx context.Context, db int, prune bool, done *result, unread, refused *refusals) error {
	from, to := unread.by.client(db), refused.by.client(db)
	defer from.Close()
	defer to.Close()
	err := eachBatch(ctx, from, func(keys []string) error {
		values, err := read(ctx, from, keys, unread)
		if err != nil {
			return fmt.Errorf("read from the source: %w", err)
		}
		n, err := write(ctx, to, values, refused)
		done.copied += n
		if err != nil {
			return fmt.Errorf("write to the target: %w", err)
		}
		return nil
	})
	if err != nil || !prune {
		return err
	}
	return eachBatch(ctx, to, func(keys []string) error {
		n, err := deleteMissing(ctx, from, to, keys)
		done.deleted += n
		return err
	})
}

// eachBatch visits all keys of a database, some perhaps more than once.
func eachBatch(ctx context.Context, c *redis.Client, visit func(keys []string) error) error {
	for cursor := uint64(0); ; {
		keys, next, err := c.Scan(ctx, cursor, "", batch).Result()
		if err != nil {
			return fmt.Errorf("SCAN: %w", err)
		}
		if len(keys) > 0 {
			if err := visit(keys); err != nil {
				return err
			}
		}
		if cursor = next; cursor == 0 {
			return nil
		}
	}
}

type value struct {
	key, payload string
	ttl          time.Duration // 0: the key does not expire
}

// read leaves out keys that have gone since they were named.
func read(ctx context.Context, from *redis.Client, keys []string, unread *refusals) ([]value, error) {
	payloads, ttls := make([]*redis.StringCmd, len(keys)), make([]*redis.Cmd, len(keys))
	_, err := pipeline(ctx, from, func(p redis.Pipeliner) {
		for i, key := range keys {
			payloads[i], ttls[i] = p.Dump(ctx, key), p.Do(ctx, "PTTL", key)
		}
	})
	if err != nil {
		return nil, err
	}
	var values []value
	for i, key := range keys {
		payload, err := payloads[i].Result()
		ttl, ttlErr := ttls[i].Int64()
		if err == nil {
			err = ttlErr
		}
		switch {
		case errors.Is(err, redis.Nil) || ttl == -2:
			continue
		case answered(err):
			unread.add(key, err)
			continue
		case err != nil:
			return nil, fmt.Errorf("%q: %w", key, err)
		case ttl == 0: // of its last millisecond
			ttl = 1
		}
		values = append(values, value{key, payload, time.Duration(max(ttl, 0)) * time.Millisecond})
	}
	return values, nil
}

func write(ctx context.Context, to *redis.Client, values []value, refused *refusals) (written int, err error) {
	replies, err := pipeline(ctx, to, func(p redis.Pipeliner) {
		for _, v := range values {
			p.RestoreReplace(ctx, v.key, v.ttl, v.payload)
		}
	})
	if err != nil {
		return 0, err
	}
	for i, reply := range replies {
		switch err := reply.Err(); {
		case err == nil:
			written++
		case answered(err):
			refused.add(values[i].key, err)
		default:
			return written, err
		}
	}
	return written, nil
}

// pipeline sends commands at once. Without an error each of them has its own reply, which may be a
// refusal. A server may also refuse the connection, for its password or its database: then no command
// was sent, and none of them has an error.
func pipeline(ctx context.Context, c *redis.Client, queue func(redis.Pipeliner)) ([]redis.Cmder, error) {
	p := c.Pipeline()
	queue(p)
	replies, err := p.Exec(ctx)
	if answered(err) && slices.ContainsFunc(replies, func(r redis.Cmder) bool { return errors.Is(r.Err(), err) }) {
		return replies, nil
	}
	return replies, err
}

// answered says whether an error is a server's answer, so that the connection can go on.
func answered(err error) bool {
	var said redis.Error
	return errors.As(err, &said)
}

func deleteMissing(ctx context.Context, from, to *redis.Client, keys []string) (deleted int, err error) {
	found, err := from.Pipelined(ctx, func(p redis.Pipeliner) error {
		for _, key := range keys {
			p.Exists(ctx, key)
		}
		return nil
	})
	if err != nil {
		return 0, fmt.Errorf("read from the source: %w", err)
	}
	var missing []string
	for i, key := range keys {
		if found[i].(*redis.IntCmd).Val() == 0 {
			missing = append(missing, key)
		}
	}
	if len(missing) == 0 {
		return 0, nil
	}
	n, err := to.Unlink(ctx, missing...).Result()
	if err != nil {
		return 0, fmt.Errorf("delete from the target: %w", err)
	}
	return int(n), nil
}

// copyFunctions copies the function libraries, which Redis has since 7.0.
func copyFunctions(ctx context.Context, source, target *end) error {
	from, to := source.client(0), target.client(0)
	defer from.Close()
	defer to.Close()
	libraries, err := from.FunctionList(ctx, redis.FunctionListQuery{WithCode: true}).Result()
	if answered(err) && strings.Contains(err.Error(), "unknown command") {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the function libraries: %w", err)
	}
	for _, library := range libraries {
		if err := to.FunctionLoadReplace(ctx, library.Code).Err(); err != nil {
			return fmt.Errorf("load the function library %s: %w", library.Name, err)
		}
	}
	return nil
}

// refusals are the keys that a server did not give, or did not take.
type refusals struct {
	by    *end
	count int
	first error
}

func (r *refusals) add(key string, err error) {
	if r.count++; r.first == nil {
		r.first = fmt.Errorf("%q: %w", key, err)
	}
}

func (r *refusals) err() error {
	if r.count == 0 {
		return nil
	}
	return fmt.Errorf("the %s refused %d keys, the first of them %w", r.by.name, r.count, r.first)
}
