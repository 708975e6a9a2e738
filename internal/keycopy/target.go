package keycopy

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/internal/slots"
)

// target is where keys go: one server, or shards between which slots may move meanwhile.
type target struct {
	*end // as To names it

	known   map[string]*end // by address
	owners  [slots.Count]*end
	clients map[database]*redis.Client
}

type database struct {
	server *end
	number int
}

func newTarget(e *end) *target {
	return &target{end: e, known: map[string]*end{}, clients: map[database]*redis.Client{}}
}

func (t *target) close() {
	for _, c := range t.clients {
		_ = c.Close() // all replies were read
	}
}

// primaries returns those that have slots now, or the one server.
func (t *target) primaries(ctx context.Context) ([]*end, error) {
	all, err := t.shards(ctx)
	if err != nil {
		return nil, fmt.Errorf("%v: %w", t, err)
	}
	for i, found := range all {
		if all[i], err = t.meet(ctx, found); err != nil {
			return nil, err
		}
		for slot := range found.slots.Each() {
			t.owners[slot] = all[i]
		}
	}
	return all, nil
}

// meet notes the state of a server before anything is written to it.
func (t *target) meet(ctx context.Context, e *end) (_ *end, err error) {
	if t.known[e.options.Addr] == nil {
		if e.before, err = e.info(ctx); err != nil {
			if e != t.end && !answered(err) {
				err = fmt.Errorf("%w; %s announces this shard: run the copy where its address can be reached", err, t.options.Addr)
			}
			return nil, err
		}
		t.known[e.options.Addr] = e
	}
	return t.known[e.options.Addr], nil
}

// sender is pipelineOfValues on some database.
type sender func(ctx context.Context, commands [][]any) ([]*redis.Cmd, error)

// retryPause is short beside the half second for which a move may hold a slot.
const retryPause = 50 * time.Millisecond

// in returns a sender of commands whose first argument is their only key. No reply is a redirect.
func (t *target) in(db int) sender {
	return func(ctx context.Context, commands [][]any) ([]*redis.Cmd, error) {
		replies := make([]*redis.Cmd, len(commands))
		again, err := t.attempt(ctx, db, commands, replies)
		for pause, deadline := time.Duration(0), time.Now().Add(timeout); again != nil && err == nil; pause = retryPause {
			if time.Now().After(deadline) {
				return nil, fmt.Errorf("a slot has not been served for %v (%w): copy again when all shards are healthy", timeout, again)
			}
			time.Sleep(pause)
			again, err = t.attempt(ctx, db, commands, replies)
		}
		return replies, err
	}
}

// attempt sends the commands that have no reply yet. again is why some still have none.
func (t *target) attempt(ctx context.Context, db int, commands [][]any, replies []*redis.Cmd) (again, err error) {
	slot := func(i int) slots.Slot { return slots.Of([]byte(commands[i][1].(string))) }
	shares, places := map[*end][][]any{}, map[*end][]int{}
	for i, command := range commands {
		if replies[i] == nil {
			owner := cmp.Or(t.owners[slot(i)], t.end)
			shares[owner], places[owner] = append(shares[owner], command), append(places[owner], i)
		}
	}
	for owner, share := range shares {
		got, err := pipelineOfValues(ctx, t.clientOf(database{owner, db}), share)
		if err != nil {
			return nil, err
		}
		for k, i := range places[owner] {
			if !unserved(got[k].Err()) {
				replies[i] = got[k]
				continue
			}
			again = got[k].Err()
			if words := strings.Fields(again.Error()); len(words) == 3 && words[0] == "MOVED" {
				if t.owners[slot(i)], err = t.meet(ctx, owner.sibling(words[2])); err != nil {
					return nil, err
				}
			}
		}
	}
	return again, nil
}

// unserved includes ASK, which ends when Redis Cluster has moved the rest of the slot.
func unserved(err error) bool { return redirected(err) || redis.HasErrorPrefix(err, "TRYAGAIN") }

func (t *target) clientOf(d database) *redis.Client {
	if t.clients[d] == nil {
		t.clients[d] = d.server.client(d.number)
	}
	return t.clients[d]
}

// load gives every primary the function libraries, also one that gets its first slots meanwhile.
func (t *target) load(ctx context.Context, libraries []redis.Library) error {
	loaded := map[*end]bool{}
	for more := len(libraries) > 0; more; {
		primaries, err := t.primaries(ctx)
		if err != nil {
			return err
		}
		more = false
		for _, e := range primaries {
			if loaded[e] {
				continue
			}
			loaded[e], more = true, true
			for _, library := range libraries {
				if err := t.clientOf(database{e, 0}).FunctionLoadReplace(ctx, library.Code).Err(); err != nil {
					return fmt.Errorf("load the function library %s into %v: %w", library.Name, e, err)
				}
			}
		}
	}
	return nil
}

// checkKept fails if a server may have lost keys after they were compared.
func (t *target) checkKept(ctx context.Context) error {
	primaries, err := t.primaries(ctx)
	for _, e := range primaries {
		now, err := e.info(ctx)
		switch evicted := now.growth("evicted_keys", e.before); {
		case err != nil:
			return err
		case evicted > 0:
			return fmt.Errorf("%v has evicted %d keys during the copy: raise its maxmemory, and copy again", e, evicted)
		case now["run_id"] != e.before["run_id"]:
			return fmt.Errorf("%v was restarted or replaced during the copy: copy again", e)
		}
	}
	return err
}
