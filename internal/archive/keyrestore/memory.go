package keyrestore

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// A server at its maxmemory answers RESTORE with OK, and evicts live keys to make up for it. So the keys are measured
// before the first is sent, and the server is asked again before each batch: its clients write meanwhile.

// memory is what a server says of its memory, in bytes.
type memory struct {
	used, limit int64 // as eviction counts; a limit of 0 is none
	policy      string
	evicted     int64 // keys, since it started
}

func readMemory(ctx context.Context, client *redis.Client) (memory, error) {
	info, err := client.Info(ctx).Result()
	if err != nil {
		return memory{}, fmt.Errorf("ask for its memory: %w", err)
	}
	fields := map[string]string{}
	for line := range strings.Lines(info) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		fields[name] = value
	}
	number := func(name string) int64 {
		n, _ := strconv.ParseInt(fields[name], 10, 64) // a server without the field has no limit, and evicts nothing
		return n
	}
	return memory{
		used: number("used_memory") - number("mem_not_counted_for_evict"), limit: number("maxmemory"),
		policy: fields["maxmemory_policy"], evicted: number("evicted_keys"),
	}, nil
}

// shortage says what it would cost to add so many bytes; nil if they fit.
func (m memory) shortage(needed int64) error {
	free := max(0, m.limit-m.used)
	if m.limit == 0 || needed <= free {
		return nil
	}
	cost := fmt.Sprintf("it would evict about %s of other keys", human.Bytes(needed-free))
	if m.policy == "noeviction" {
		cost = "it would refuse the rest, and the writes of its clients"
	}
	return fmt.Errorf("the keys need about %s, and the server has %s free below its maxmemory of %s: with the policy %s, %s",
		human.Bytes(needed), human.Bytes(free), human.Bytes(m.limit), m.policy, cost)
}

// withAdvice adds what to do about a shortage.
func withAdvice(shortage error) error {
	return fmt.Errorf("%w. Raise maxmemory, choose fewer keys, or accept that with --%s", shortage, control.FlagAllowEviction)
}

// watchMemory notes the server's state before anything is sent. A user who may not call INFO gets a warning.
func (s *sender) watchMemory(ctx context.Context) error {
	client := s.connect(0)
	defer client.Close()
	m, err := readMemory(ctx, client)
	if _, refused := errors.AsType[redis.Error](err); refused {
		s.warnings = append(s.warnings, "nothing checked whether the keys fit below maxmemory, or whether others were evicted: allow the user INFO")
		return nil
	}
	s.before = m
	return err
}

// checkFit fails if the chosen keys of one archive do not fit. A dry run, or one that may evict, only warns.
func (s *sender) checkFit(ctx context.Context, past *store.Keyspace) error {
	if s.before.limit == 0 {
		return nil
	}
	needed := s.unsent
	for db := range s.databases(past) {
		bytes, err := s.measure(ctx, db)
		if err != nil {
			return fmt.Errorf("database %d: %w", db.Index(), err)
		}
		needed += bytes
	}
	if s.DryRun {
		s.unsent = needed
	}
	client := s.connect(0)
	defer client.Close()
	m, err := readMemory(ctx, client)
	switch shortage := m.shortage(needed); {
	case err != nil, shortage == nil:
		return err
	case s.AllowEviction:
		s.warnings = append(s.warnings, shortage.Error())
	case s.DryRun:
		s.warnings = append(s.warnings, "the restore would be refused: "+withAdvice(shortage).Error())
	default:
		return withAdvice(shortage)
	}
	return nil
}

// measure returns by how many bytes the chosen keys of a database would make the server grow.
func (s *sender) measure(ctx context.Context, db *store.DB) (needed int64, err error) {
	client := s.connect(db.Index())
	defer client.Close()
	var batch []item
	add := func() {
		var present []presence
		if present, err = s.lookUp(ctx, client, batch); err == nil {
			needed += s.growth(batch, present)
		}
		batch = batch[:0]
	}
	now := time.Now().UnixMilli()
	db.Each(func(e store.Entry) bool {
		if s.chosen(e) && (s.ShiftTTLs || !expired(e, now)) {
			batch = append(batch, item{key: string(s.nameOf(e.Key())), size: int64(e.Size())})
		}
		if len(batch) == batchKeys {
			add()
		}
		return err == nil
	})
	if err == nil {
		add()
	}
	return needed, err
}

// growth is by how many bytes a batch makes the server grow; negative if it replaces larger values.
func (s *sender) growth(batch []item, present []presence) (bytes int64) {
	for i, it := range batch {
		if !present[i].exists || s.Replace {
			bytes += it.size - present[i].size
		}
	}
	return bytes
}

// checkBatch fails if the server has no room for a batch any more, or has begun to evict.
func (s *sender) checkBatch(ctx context.Context, batch []item, present []presence) error {
	needed := s.growth(batch, present)
	if s.before.limit == 0 || s.DryRun || s.AllowEviction || needed <= 0 {
		return nil
	}
	m, err := readMemory(ctx, s.client)
	switch shortage := m.shortage(needed); {
	case err != nil:
		return err
	case m.evicted > s.before.evicted:
		return withAdvice(errors.New("stopped, because the server has begun to evict keys"))
	case shortage != nil:
		return withAdvice(fmt.Errorf("stopped before the next %d keys: %w", len(batch), shortage))
	}
	return nil
}

// countEvictions returns how many keys the server has evicted since watchMemory, for whatever reason.
func (s *sender) countEvictions(ctx context.Context) (int64, error) {
	if s.before.limit == 0 || s.DryRun {
		return 0, nil
	}
	client := s.connect(0)
	defer client.Close()
	m, err := readMemory(ctx, client)
	return max(0, m.evicted-s.before.evicted), err
}
