package interop

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
)

// content is what a server holds as its clients see it, by database and key. It does not
// depend on how a server encodes, orders or digests values, so that any two servers can be
// compared.
type content map[string]string

// contentOf reads all databases. Times of hash fields are a part of it if they are asked
// for; not all servers know them.
func contentOf(t *testing.T, n *node, fieldTimes bool) content {
	t.Helper()
	all := content{}
	for db := range databases {
		c := dial(n, db)
		defer c.Close()
		keys, err := c.Keys(context.Background(), "*").Result()
		if err != nil {
			t.Fatalf("KEYS on %s: %v", n.kind, err)
		}
		for _, key := range keys {
			value := valueOf(t, c, key, fieldTimes)
			if value != "" { // else a key whose time was over between two requests
				all[fmt.Sprint(db, " ", key)] = value
			}
		}
	}
	for i, code := range librariesOf(t, n) {
		all[fmt.Sprint("library ", i)] = code
	}
	return all
}

func valueOf(t *testing.T, c *redis.Client, key string, fieldTimes bool) string {
	t.Helper()
	ctx := context.Background()
	kind := c.Type(ctx, key).Val()
	var parts []string
	var err error
	switch kind {
	case "none":
		return ""
	case "string":
		var s string
		s, err = c.Get(ctx, key).Result()
		parts = []string{strconv.Quote(withoutCount(s))}
	case "list":
		parts, err = c.LRange(ctx, key, 0, -1).Result()
	case "set":
		parts, err = c.SMembers(ctx, key).Result()
		slices.Sort(parts)
	case "zset":
		var members []redis.Z
		members, err = c.ZRangeWithScores(ctx, key, 0, -1).Result()
		for _, m := range members {
			parts = append(parts, fmt.Sprint(m.Member, "=", m.Score))
		}
	case "hash":
		parts, err = hashOf(ctx, c, key, fieldTimes)
	case "stream":
		parts, err = streamOf(ctx, c, key)
		parts = append(parts, groupsOf(t, c, key))
	default:
		t.Fatalf("%s is a %s", key, kind)
	}
	if err != nil && err != redis.Nil {
		t.Fatalf("read %s: %v", key, err)
	}
	return fmt.Sprintf("%s until %v: %s", kind, c.Do(ctx, "PEXPIRETIME", key).Val(), strings.Join(parts, " "))
}

// withoutCount takes out of a HyperLogLog the last count, which Redis stores there when it answers
// PFCOUNT, also as a replica.
func withoutCount(s string) string {
	if strings.HasPrefix(s, "HYLL") && len(s) >= 16 {
		return s[:8] + s[16:]
	}
	return s
}

func hashOf(ctx context.Context, c *redis.Client, key string, times bool) ([]string, error) {
	values, err := c.HGetAll(ctx, key).Result()
	if err != nil || len(values) == 0 {
		return nil, err
	}
	fields := slices.Sorted(maps.Keys(values))
	until := make([]int64, len(fields))
	if times {
		if until, err = c.HPExpireTime(ctx, key, fields...).Result(); err != nil {
			return nil, err
		}
	}
	var parts []string
	for i, field := range fields {
		part := field + "=" + values[field]
		if until[i] > 0 {
			part += " until " + strconv.FormatInt(until[i], 10)
		}
		parts = append(parts, part)
	}
	return parts, nil
}

func streamOf(ctx context.Context, c *redis.Client, key string) ([]string, error) {
	entries, err := c.Do(ctx, "XRANGE", key, "-", "+").Slice()
	if err != nil {
		return nil, err
	}
	info, err := c.XInfoStream(ctx, key).Result()
	if err != nil {
		return nil, err
	}
	return []string{fmt.Sprint(entries), fmt.Sprintf("(last %s, deleted up to %s, %d added)", info.LastGeneratedID, info.MaxDeletedEntryID, info.EntriesAdded)}, nil
}

// difference tells one thing that two contents differ in; "" when there is none.
func (x content) difference(y content) string {
	all := maps.Clone(x)
	maps.Copy(all, y)
	for _, key := range slices.Sorted(maps.Keys(all)) {
		a, b := x[key], y[key]
		if a == b {
			continue
		}
		at := 0
		for at < min(len(a), len(b)) && a[at] == b[at] {
			at++
		}
		kind, _, _ := strings.Cut(a+b, ":")
		return fmt.Sprintf("%s (%s) differs at byte %d:\n%q\n%q", key, kind, at, around(a, at), around(b, at))
	}
	return ""
}

func around(s string, at int) string { return s[max(0, at-100):min(len(s), at+200)] }

// holdsTheSame is agreesWith for a test that has written keys of all kinds.
func (n *node) holdsTheSame(primary *node, fieldTimes bool) {
	n.t.Helper()
	if size := n.agreesWith(primary, fieldTimes); size < len(kinds) {
		n.t.Fatalf("there are %d keys: nothing was tested", size)
	}
}

// agreesWith waits until two servers stand at one offset and hold the same, and returns how many keys
// that is. Keys and fields whose time is over go a little later than the last write.
func (n *node) agreesWith(primary *node, fieldTimes bool) (size int) {
	n.t.Helper()
	n.until("the content of "+primary.kind, func() (bool, string) {
		n.caughtUp(primary)
		there, here := contentOf(n.t, primary, fieldTimes), contentOf(n.t, n, fieldTimes)
		size = len(there)
		seen := there.difference(here)
		return seen == "", seen
	})
	return size
}

// expireShortLivedFields waits until the fields with a short TTL are gone from both servers. It precedes a handover
// to a server without field TTLs, which would keep those fields for good while they expire at the former primary.
func (n *node) expireShortLivedFields(replica *node) {
	n.t.Helper()
	n.do("SET", "last-to-expire", "", "PX", longestShortTTL)
	n.until("the short TTLs to end", func() (bool, string) { return n.do("GET", "last-to-expire") == nil, "the key exists" })
	replica.agreesWith(n, false)
}
