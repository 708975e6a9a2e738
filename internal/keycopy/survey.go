package keycopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/internal/slots"
)

// survey finds the shards and the databases, and refuses a source that cannot have the data.
func (j *job) survey(ctx context.Context) error {
	if err := j.findShards(ctx); err != nil {
		return err
	}
	targets, err := j.target.primaries(ctx)
	if err != nil {
		return err
	}
	for _, e := range j.shards {
		if e.before, err = e.info(ctx); err != nil {
			return err
		}
		if err := j.findDatabases(ctx, e); err != nil {
			return err
		}
		if err := cmp.Or(j.admit(e, targets), j.checkDatabases(ctx, e.String(), e.before.keyspace())); err != nil {
			return err
		}
	}
	return j.checkConsent(ctx, targets)
}

func (j *job) findShards(ctx context.Context) (err error) {
	if j.slots, err = j.source.slotMap(ctx); err != nil {
		return err
	}
	j.shards = []*end{j.source}
	if j.SingleShard {
		return nil
	}
	if j.shards, err = j.source.shards(ctx); err != nil {
		return fmt.Errorf("%v: %w", j.source, err)
	}
	return nil
}

// checkDatabases refuses a source with keys in a database that the target does not have, before half of it is copied. keys
// are their numbers by database.
func (j *job) checkDatabases(ctx context.Context, source string, keys map[int]int64) error {
	c := j.target.client(0)
	defer c.Close()
	// The highest database comes first, so that the advice covers all of them.
	for _, db := range slices.Backward(slices.Sorted(maps.Keys(keys))) {
		if db == 0 || keys[db] == 0 {
			continue
		}
		if err := c.Do(ctx, "SELECT", db).Err(); answered(err) {
			return fmt.Errorf("%s has %d keys in database %d, which %v refuses (%w), so nothing was copied: %s",
				source, keys[db], db, j.target, err, j.adviceForDatabase(ctx, db, err))
		}
	}
	return nil
}

// adviceForDatabase is the remedy for a target that refuses to select a database.
func (j *job) adviceForDatabase(ctx context.Context, db int, refusal error) string {
	switch slotMap, _ := j.target.slotMap(ctx); { // without an answer, the target counts as a single server
	case redis.HasErrorPrefix(refusal, "NOPERM"):
		return "allow +select at the target"
	case slotMap != "":
		return "shards have only database 0, so MOVE the keys there"
	case redis.HasErrorPrefix(refusal, "DB index"):
		return fmt.Sprintf("set the target's directive databases to %d or more", db+1)
	}
	return "check the target's address and password"
}

func (j *job) admit(shard *end, targets []*end) error {
	state, keys := shard.before, shard.before.keys()
	j.done.Expected += keys
	switch {
	case state["run_id"] != "" && slices.ContainsFunc(targets, func(e *end) bool { return e.before["run_id"] == state["run_id"] }):
		return fmt.Errorf("%v and %v are the same server", shard, j.target)
	case state["master_link_status"] != "down":
	case keys == 0, state["master_link_down_since_seconds"] == "-1", state["master_sync_in_progress"] == "1":
		return fmt.Errorf("%v is a replica that has no copy of its primary: name the primary, or wait for master_link_status:up. If what it has is all that is left, send it REPLICAOF NO ONE", shard)
	default:
		j.warnOfGap("%v is a replica that has lost its primary, and may lack the last writes", shard)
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
	if len(listed) == 0 {
		count, err := e.countDatabases(ctx)
		if redis.HasErrorPrefix(err, "NOPERM") {
			e.hidesDatabases = true
			j.warnOfGap("only database 0 of %v was looked at: %v", e, err)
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
		return []*end{e}, e.holdsAllSlots(ctx, c, err)
	}
	if err != nil {
		return nil, err
	}
	primaries, served := map[string]slots.Set{}, 0
	for _, r := range ranges {
		if len(r.Nodes) > 0 && 0 <= r.Start && r.Start <= r.End && r.End < slots.Count {
			address := r.Nodes[0].Addr
			primaries[address] = primaries[address].Union(slots.Set{{First: slots.Slot(r.Start), Last: slots.Slot(r.End)}})
			served += r.End - r.Start + 1
		}
	}
	if served < slots.Count {
		return nil, fmt.Errorf("its cluster serves only %d of %d slots: repair it%s", served, slots.Count, e.orOneByOne())
	}
	// A proxy may name an address that is out of reach. But where a primary has no slots, e may lead to that one.
	if len(primaries) == 1 && len(primaryNode.FindAllString(c.ClusterNodes(ctx).Val(), 2)) < 2 {
		return []*end{e}, nil
	}
	var all []*end
	for _, address := range slices.Sorted(maps.Keys(primaries)) {
		shard := e.sibling(address)
		shard.slots, all = primaries[address], append(all, shard)
	}
	return all, nil
}

// primaryNode matches the flags of a live primary in CLUSTER NODES.
var primaryNode = regexp.MustCompile(` (myself,)?master `)

func (e *end) orOneByOne() string {
	if e.name != "source" {
		return ""
	}
	return ", or copy each shard with -single-shard"
}

// holdsAllSlots tells a server by itself from a node that only refuses to name its cluster: that redirects most keys.
func (e *end) holdsAllSlots(ctx context.Context, c *redis.Client, refusal error) error {
	probes := make([]string, 64)
	for i := range probes {
		probes[i] = strconv.Itoa(i)
	}
	replies, err := askEach(ctx, c, probes, "PTTL")
	if slices.ContainsFunc(replies, func(r *redis.Cmd) bool { return redirected(r.Err()) }) {
		return fmt.Errorf("it is one of several shards, and refuses CLUSTER SLOTS (%w): allow that%s", refusal, e.orOneByOne())
	}
	return err
}
