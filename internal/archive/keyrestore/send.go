package keyrestore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/slots"
)

const (
	// A batch is small enough not to hold up the server's other clients.
	batchKeys     = 256
	batchBytes    = 1 << 20
	replyTimeout  = time.Minute
	shownExamples = 3
	shownValues   = 20
)

type item struct {
	key, payload string
	expireAt     int64 // Unix milliseconds; 0: never
	size         int64 // bytes of memory in a Lockstep server
}

// presence is what the server has under a key.
type presence struct {
	exists bool
	size   int64 // bytes of memory; 0 if that does not matter, or the server does not say
}

// sender pipelines keys to the server, and counts what became of them.
type sender struct {
	Job
	asOf     int64
	origin   string    // where the keys come from, for people
	taken    slots.Set // that the server serves
	archived slots.Set // of the part that is being sent
	before   memory    // at the beginning
	unsent   int64     // bytes that a dry run would have sent by now
	client   *redis.Client
	batch    []item
	bytes    int

	counts       control.KeyCounts
	elsewhere    int64 // matching keys of slots that the server does not serve
	warnings     []string
	examples     []string
	values       []control.Value
	refused      int64
	firstRefusal error
}

// connect makes a client that does not retry: a repeated RESTORE would count its own key as kept.
func (j Job) connect(db int) *redis.Client { return j.connectTo(j.Into, db) }

func (j Job) connectTo(server control.Source, db int) *redis.Client {
	return redis.NewClient(&redis.Options{
		Addr: server.Address, Username: server.User, Password: server.Password, TLSConfig: j.TLS, DB: db,
		Protocol: 2, DisableIdentity: true, MaxRetries: -1, ReadTimeout: replyTimeout, WriteTimeout: replyTimeout,
	})
}

func (s *sender) add(ctx context.Context, it item) error {
	if len(it.payload) >= batchBytes { // it goes alone, so that its refusal takes no other key along
		if err := s.flush(ctx); err != nil {
			return err
		}
	}
	if s.batch, s.bytes = append(s.batch, it), s.bytes+len(it.payload); len(s.batch) < batchKeys && s.bytes < batchBytes {
		return nil
	}
	return s.flush(ctx)
}

// lookUp asks which keys of a batch exist.
func (s *sender) lookUp(ctx context.Context, client *redis.Client, batch []item) ([]presence, error) {
	pipe := client.Pipeline()
	exists, sizes := make([]*redis.IntCmd, len(batch)), make([]*redis.IntCmd, len(batch))
	for i, it := range batch {
		exists[i] = pipe.Exists(ctx, it.key)
		if s.Replace && s.before.limit > 0 {
			sizes[i] = pipe.MemoryUsage(ctx, it.key)
		}
	}
	_, failure := pipe.Exec(ctx)
	present := make([]presence, len(batch))
	for i := range batch {
		if err := exists[i].Err(); err != nil {
			return nil, fmt.Errorf("look for existing keys: %w", err)
		}
		present[i].exists = exists[i].Val() > 0
		if sizes[i] != nil {
			present[i].size = sizes[i].Val()
		}
	}
	// MEMORY USAGE fails for a missing key, and may be forbidden.
	if failure != nil && !slices.ContainsFunc(sizes, func(size *redis.IntCmd) bool { return size != nil && size.Err() != nil }) {
		return nil, fmt.Errorf("look for existing keys: %w", failure)
	}
	return present, nil
}

// flush asks first which keys exist, so that it sends no value in vain.
func (s *sender) flush(ctx context.Context) error {
	batch, pipe := s.batch, s.client.Pipeline()
	s.batch, s.bytes = nil, 0
	present, err := s.lookUp(ctx, s.client, batch)
	if err != nil {
		return err
	}
	if err := s.checkBatch(ctx, batch, present); err != nil {
		return err
	}
	replies := map[int]*redis.Cmd{}
	for i, it := range batch {
		switch existed := present[i].exists; {
		case existed && !s.Replace:
			s.counts.Kept++
		case s.DryRun:
			s.count(it, existed)
		case s.Replace:
			replies[i] = pipe.Do(ctx, "RESTORE", it.key, it.expireAt, it.payload, "ABSTTL", "REPLACE")
		default:
			replies[i] = pipe.Do(ctx, "RESTORE", it.key, it.expireAt, it.payload, "ABSTTL")
		}
	}
	_, failure := pipe.Exec(ctx)
	for i, reply := range replies {
		switch err := cmp.Or(reply.Err(), failure); {
		case reply.Val() == "OK":
			s.count(batch[i], present[i].exists)
		case redis.HasErrorPrefix(err, "BUSYKEY"): // a client has made it meanwhile
			s.counts.Kept++
		default: // also a closed connection, which is how a server refuses too large a value
			s.refused++
			s.firstRefusal = cmp.Or(s.firstRefusal, fmt.Errorf("%.100q: %w", batch[i].key, err))
		}
	}
	return nil
}

func (s *sender) count(it item, existed bool) {
	if existed {
		s.counts.Replaced++
	} else {
		s.counts.Created++
	}
	if len(s.examples) < shownExamples {
		s.examples = append(s.examples, fmt.Sprintf("%.60q", it.key))
	}
}
