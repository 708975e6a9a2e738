package keycopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"
)

// survey finds the shards and the databases, and refuses a source that cannot have the data.
func (j *job) survey(ctx context.Context) error {
	source, err := newEnd("source", j.From, j.FromPassword)
	if err != nil {
		return err
	}
	if j.target, err = newEnd("target", j.To, j.ToPassword); err != nil {
		return err
	}
	j.source = source
	if j.slots, err = source.slotMap(ctx); err != nil {
		return err
	}
	if j.shards = []*end{source}; !j.SingleShard {
		if j.shards, err = source.shards(ctx); err != nil {
			return fmt.Errorf("%v: %w", source, err)
		}
	}
	for _, e := range append([]*end{j.target}, j.shards...) {
		if e.before, err = e.info(ctx); err != nil {
			return err
		}
		if err := j.findDatabases(ctx, e); err != nil {
			return err
		}
	}
	for _, shard := range j.shards {
		if err := j.admit(shard); err != nil {
			return err
		}
	}
	return j.confirmPrune()
}

func (j *job) admit(shard *end) error {
	state, keys := shard.before, shard.before.keys()
	j.done.Expected += keys
	switch {
	case state["run_id"] != "" && state["run_id"] == j.target.before["run_id"]:
		return fmt.Errorf("%v and %v are the same server", shard, j.target)
	case state["master_link_status"] != "down":
	case keys == 0, state["master_link_down_since_seconds"] == "-1", state["master_sync_in_progress"] == "1":
		return fmt.Errorf("%v is a replica that has no copy of its primary: name the primary, or wait for master_link_status:up. If what it has is all that is left, send it REPLICAOF NO ONE", shard)
	default:
		j.warn("%v is a replica that has lost its primary, and may lack the last writes", shard)
	}
	return nil
}

// findDatabases always includes database 0, since not every compatible server lists it.
func (j *job) findDatabases(ctx context.Context, e *end) error {
	state, err := e.info(ctx)
	if err != nil {
		return err
	}
	listed := state.keyspace()
	if len(listed) == 0 && (e != j.target || j.Prune) {
		count, err := e.countDatabases(ctx)
		if redis.HasErrorPrefix(err, "NOPERM") {
			j.warn("only database 0 of %v was looked at: %v", e, err)
		} else if err != nil {
			return fmt.Errorf("%v: %w", e, err)
		}
		for db := range count {
			listed[db] = 0
		}
	}
	listed[0] = 0
	e.databases = slices.Sorted(maps.Keys(listed))
	return nil
}

// countDatabases finds the first number that SELECT refuses. A server that refuses none ignores the command.
func (e *end) countDatabases(ctx context.Context) (count int, err error) {
	c := e.client(0)
	defer c.Close()
	const most = 1 << 20
	count = sort.Search(most, func(db int) bool {
		refusal := c.Do(ctx, "SELECT", db).Err()
		if !answered(refusal) || redis.HasErrorPrefix(refusal, "NOPERM") {
			err = cmp.Or(err, refusal)
		}
		return refusal != nil
	})
	return count % most, err
}

const clusterSlots = 16384

var errSlotsMoved = errors.New("slots of the source have moved during the copy, so keys may be missing: copy again when its resharding or failover is over")

// slotMap says which primary has which slots; empty for a server that does not tell.
func (e *end) slotMap(ctx context.Context) (string, error) {
	c := e.client(0)
	defer c.Close()
	ranges, err := c.ClusterSlots(ctx).Result() //nolint:staticcheck // as in shards
	if err != nil && !answered(err) {
		return "", fmt.Errorf("%v: %w", e, err)
	}
	var lines []string
	for _, r := range ranges {
		if len(r.Nodes) > 0 {
			lines = append(lines, fmt.Sprintln(r.Start, r.End, cmp.Or(r.Nodes[0].ID, r.Nodes[0].Addr)))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, ""), nil
}

// checkSlots fails if keys may have moved to a shard that was scanned already.
func (j *job) checkSlots(ctx context.Context) error {
	now, err := j.source.slotMap(ctx)
	if err == nil && now != j.slots {
		return errSlotsMoved
	}
	return err
}

// shards returns the primaries of the Redis Cluster to which a server belongs, or else the server.
func (e *end) shards(ctx context.Context) ([]*end, error) {
	c := e.client(0)
	defer c.Close()
	ranges, err := c.ClusterSlots(ctx).Result() //nolint:staticcheck // Redis before 7.0 has no CLUSTER SHARDS
	if answered(err) {
		return []*end{e}, holdsAllSlots(ctx, c, err)
	}
	if err != nil {
		return nil, err
	}
	primaries, slots := map[string]bool{}, 0
	for _, r := range ranges {
		if len(r.Nodes) > 0 {
			primaries[r.Nodes[0].Addr], slots = true, slots+r.End-r.Start+1
		}
	}
	if slots < clusterSlots {
		return nil, fmt.Errorf("its cluster serves only %d of %d slots: repair it, or copy each node with -single-shard", slots, clusterSlots)
	}
	if len(primaries) == 1 { // a proxy may name an address that is out of reach
		return []*end{e}, nil
	}
	var all []*end
	for _, address := range slices.Sorted(maps.Keys(primaries)) {
		all = append(all, e.sibling(address))
	}
	return all, nil
}

// holdsAllSlots tells a server by itself from a node that only refuses to name its cluster: that redirects most keys.
func holdsAllSlots(ctx context.Context, c *redis.Client, refusal error) error {
	probes := make([]string, 64)
	for i := range probes {
		probes[i] = strconv.Itoa(i)
	}
	replies, err := askEach(ctx, c, probes, "PTTL")
	if slices.ContainsFunc(replies, func(r *redis.Cmd) bool { return redirected(r.Err()) }) {
		return fmt.Errorf("it is one of several shards, and refuses CLUSTER SLOTS (%w): allow that, or copy each shard with -single-shard", refusal)
	}
	return err
}
