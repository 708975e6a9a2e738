package keystats

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/keymetrics"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/client/parttest"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/process/cpushare"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// server has a clock on which each step of a walk takes stepTime, so that a test can act between two slices.
type server struct {
	*parttest.Host
	t     *testing.T
	stats *Stats

	worked                       time.Duration
	follows, hasReplica, loading bool
	timers                       int
	warnings                     []string
}

const stepTime = 100 * time.Microsecond

func newServer(t *testing.T) *server {
	s := &server{Host: parttest.New(t, 4), t: t}
	s.stats = New(s, s.Env.Keyspace)
	s.Commands.Add(s.stats.Spec())
	return s
}

func (s *server) Loading() bool           { return s.loading }
func (s *server) Leads() bool             { return !s.follows }
func (s *server) HasClusterReplica() bool { return s.hasReplica }
func (s *server) CPU() cpushare.CPU       { return cpushare.CPU{} }
func (s *server) Elapsed() time.Duration  { return s.Host.Elapsed() + s.worked }

func (s *server) UnixMilli() int64 { // each step asks once
	s.worked += stepTime
	return s.Clock.UnixMilli
}

func (s *server) After(d time.Duration, f func()) link.Timer {
	s.timers++
	return s.Host.After(max(d, time.Millisecond), f)
}

func (s *server) Warningf(format string, args ...any) {
	s.warnings = append(s.warnings, fmt.Sprintf(format, args...))
}

func (s *server) do(format string, args ...any) string {
	return s.Do(nil, fmt.Sprintf(format, args...))
}

func (s *server) fill(prefix string, n int) {
	for i := range n {
		s.do("SET %s%d value", prefix, i)
	}
}

func (s *server) configure(groups, keys string) {
	s.Settings.KeyGroups, s.Settings.WatchedKeys = strings.Fields(groups), strings.Fields(keys)
	s.stats.Configure()
}

// count walks to the end, and calls between after each slice.
func (s *server) count(options string, between func()) *census {
	s.t.Helper()
	id := s.do("KEYSTATS START %s", options)
	r := s.stats.running()
	for r != nil && !r.ended {
		s.Pass(time.Millisecond)
		between()
	}
	if reply := s.do("KEYSTATS GET %s", id); !strings.HasPrefix(reply, "state done") {
		s.t.Fatalf("START says %q, and GET says %q", id, reply)
	}
	return r.walk.census
}

func (s *server) mustSay(want, format string, args ...any) {
	s.t.Helper()
	if got := s.do(format, args...); !strings.Contains(got, want) {
		s.t.Errorf("%s: got %q, want %q", fmt.Sprintf(format, args...), got, want)
	}
}

func nothing() {}

func TestAKeyCountsForTheFirstPatternThatMatches(t *testing.T) {
	s := newServer(t)
	s.do("HSET user:1:cart a 1")
	s.do("SET user:1 x EX 100")
	s.do("RPUSH user:2 a b c")
	s.do("SET stray x")
	s.do("SET user:%s x", strings.Repeat("long", 300))
	s.do("SET user:elsewhere x")
	s.do("MOVE user:elsewhere 2")
	c := s.count("GROUPS 2 *:cart user:*", nothing)
	size := func(name string) int64 {
		e, _ := s.Env.Keyspace.DB(0).Find([]byte(name))
		return int64(e.Size())
	}
	want := tally{
		keys: 2, bytes: size("user:1") + size("user:2"), persistentKeys: 1, persistentBytes: size("user:2"),
		types: 1<<store.TypeString | 1<<store.TypeList,
	}
	first, second := c.databases[0], c.databases[1]
	if first.groups[0].keys != 1 || first.groups[1] != want || first.groups[2].keys != 2 ||
		second.index != 2 || second.groups[1].keys != 1 {
		t.Errorf("got %+v, want user:* to be %+v", c.databases, want)
	}
	if largest := c.biggest.sorted()[0]; len(largest.name) != 256 || largest.nameBytes != 1205 {
		t.Errorf("the largest key is %+v", largest)
	}
	if c := s.count("MATCH user:?", nothing); c.databases[0].groups[0].keys != 2 || c.databases[1].groups[0].keys != 0 {
		t.Errorf("with MATCH: %+v", c.databases)
	}
}

func TestEachLastingKeyCountsOnceWhileTheTableGrowsAndShrinks(t *testing.T) {
	s := newServer(t)
	s.fill("lasting:", 5000)
	slice := 0
	c := s.count("GROUPS 1 lasting:*", func() {
		switch slice++; slice % 20 {
		case 3:
			s.fill("passing:", 30_000)
		case 9:
			for i := range 30_000 {
				s.do("DEL passing:%d", i)
			}
			for s.Env.Keyspace.Step(1 << 20) {
			}
		}
	})
	if got := c.databases[0].groups[0].keys; got != 5000 || slice < 40 {
		t.Errorf("%d of 5000 keys in %d slices", got, slice)
	}
}

func TestExpiredAndHiddenKeysAreNeitherCountedNorNamed(t *testing.T) {
	s := newServer(t)
	s.do("SET shown x")
	s.do("SET hidden x")
	s.do("SET expired x PX 5")
	s.Clock.UnixMilli += 10
	s.Env.Keyspace.Shard()
	slot := slots.Of([]byte("hidden"))
	s.Env.Keyspace.Hide(slots.Set{{First: slot, Last: slot}})
	c := s.count("SAMPLE 10", nothing)
	reply := s.do("KEYSTATS GET %s", s.stats.requests[0].id)
	if c.databases[0].groups[0].keys != 1 || c.unseen.keys != 2 || strings.Contains(reply, "hidden") || strings.Contains(reply, "expired") {
		t.Errorf("got %s", reply)
	}
	s.configure("", "0:shown 0:hidden 0:expired 1:shown")
	got := s.stats.Usage().Watched
	if len(got) != 2 || got[0].Length != 1 || got[1].Name != "expired" || got[1].Length != 0 || s.Env.Keyspace.Len() != 3 {
		t.Errorf("a shard reports %+v, and has %d keys", got, s.Env.Keyspace.Len())
	}
}

func TestASampleSeesFewLargeKeysAndEstimatesBytes(t *testing.T) {
	s := newServer(t)
	s.fill("small:", 50_000)
	for i := range 3 {
		s.do("SETRANGE large:%d 200000 x", i)
	}
	c := s.count("SAMPLE 4096", nothing)
	large, estimate := 0, 0.0
	for _, key := range c.bySize.kept {
		estimate += max(float64(key.size), c.bySize.threshold)
		if strings.HasPrefix(key.name, "large") {
			large++
		}
	}
	total := float64(c.databases[0].groups[0].bytes)
	if len(c.byCount.kept) != 2048 || len(c.bySize.kept) != 2048 || large != 3 || math.Abs(estimate/total-1) > 0.15 { // 6 standard errors
		t.Errorf("%d and %d names, %d large ones, %.0f of %.0f bytes", len(c.byCount.kept), len(c.bySize.kept), large, estimate, total)
	}
}

func TestOnlyAReplacedDatabaseIsCountedAgain(t *testing.T) {
	for replace, want := range map[string]string{
		"FLUSHALL": "", "FLUSHDB": "", "SWAPDB 0 1": "db1:2000", "SWAPDB 2 3": "db0:2000", "a full resync": "",
	} {
		s, steps := newServer(t), 0
		s.fill("k", 2000)
		census := s.count("SAMPLE 100", func() {
			steps++
			switch {
			case steps != 2:
			case replace == "a full resync":
				s.Env.Keyspace.TakeBeside()
			default:
				s.do("%s", replace)
			}
		})
		got, keys := "", int64(0)
		for _, db := range census.databases {
			got, keys = got+fmt.Sprintf("db%d:%d", db.index, db.groups[0].keys), keys+db.groups[0].keys
		}
		sampled := len(census.byCount.kept)
		if got != want || census.visited != keys || sampled != min(int(keys), 50) {
			t.Errorf("after %s: %q, with %d keys visited and %d sampled; want %q", replace, got, census.visited, sampled, want)
		}
	}
}

// An application that cleared its cache's database every few seconds never got these metrics.
func TestFlushesOfAnotherDatabaseDoNotEndACount(t *testing.T) {
	s := newServer(t)
	s.fill("k", 2000)
	s.do("SWAPDB 0 1")
	census := s.count("", func() {
		s.Env.Keyspace.DB(0).Clear()
		s.Env.Keyspace.DB(3).Clear()
	})
	if census.visited != 2000 {
		t.Errorf("%d keys were visited", census.visited)
	}
}

func TestACountThatKeepsFailingIsLoggedAndKeepsTheLastMetrics(t *testing.T) {
	s := newServer(t)
	s.fill("k", 2000)
	s.do("SWAPDB 0 1")
	s.fill("k", 2000)
	s.configure("k*", "")
	s.Pass(walkPeriod - time.Minute)
	complete := s.stats.Usage().Groups
	for s.stats.periodic.walk == nil {
		s.Pass(10 * time.Millisecond)
	}
	for s.stats.periodic.walk != nil {
		s.do("SWAPDB 0 1")
		s.Pass(10 * time.Millisecond)
	}
	if s.stats.Usage().Groups != complete || len(s.warnings) != 1 || !strings.Contains(s.warnings[0], "SWAPDB") {
		t.Errorf("the metrics are %+v, and the log has %q", s.stats.Usage().Groups, s.warnings)
	}
}

func TestOneWalkRunsAtATimeAndEndsWhenNobodyAsks(t *testing.T) {
	s := newServer(t)
	s.fill("k", 2000)
	s.configure("k*", "")
	s.Pass(2 * time.Millisecond)
	first := s.do("KEYSTATS START")
	if s.stats.periodic.walk != nil {
		t.Error("the periodic walk goes on")
	}
	s.mustSay("has visited 0 of 2000 keys", "KEYSTATS START")
	s.mustSay("state running", "KEYSTATS GET %s", first)
	s.Pass(patience - time.Second)
	second := s.do("KEYSTATS START")
	s.mustSay("state done visited :2000", "KEYSTATS GET %s", first)
	s.mustSay("OK", "KEYSTATS STOP %s", second)
	s.mustSay("no such walk", "KEYSTATS GET %s", second)
	s.Pass(patience + time.Second)
	s.mustSay("no such walk", "KEYSTATS GET %s", first)
	if s.stats.Usage().Groups == nil {
		t.Error("the periodic walk has not resumed")
	}
}

func TestBadQuestionsAreRefused(t *testing.T) {
	s := newServer(t)
	for options, want := range map[string]string{
		"MATCH": string(command.ErrSyntax), "COLOR red": string(command.ErrSyntax), "SAMPLE -1": "0 to 16384",
		"SAMPLE 99999999999": "0 to 16384",
		"GROUPS 2 a":         "as many patterns", "GROUPS 65" + strings.Repeat(" a", 65): "0 to 64", "GROUPS 2 a a": "twice",
		"GROUPS 1 " + strings.Repeat("a", 257): "1 to 256 bytes", "MATCH " + strings.Repeat("a", 257): "1 to 256 bytes",
	} {
		s.mustSay(want, "KEYSTATS START %s", options)
	}
	if s.timers != 0 {
		t.Error("a refused question has begun a walk")
	}
}

func TestGroupsAreCountedWhereNoClientWritesAndWithOnePercentOfTheTime(t *testing.T) {
	s := newServer(t)
	s.fill("k", 20_000)
	s.configure("", "0:k1")
	if s.timers != 0 {
		t.Error("there is a timer without groups")
	}
	s.hasReplica = true
	s.configure("k* absent*", "0:k1")
	s.Pass(time.Hour)
	if s.worked != 0 {
		t.Error("a primary with a replica has walked")
	}

	s.follows = true
	for s.stats.periodic.walk == nil {
		s.Pass(time.Millisecond)
	}
	began := s.Elapsed()
	for s.stats.periodic.last == nil {
		s.Pass(time.Millisecond)
	}
	if share := float64(s.worked) / float64(s.Elapsed()-began); share > 0.01 {
		t.Errorf("the walk has taken %.3f of the time", share)
	}
	usage := s.stats.Usage()
	groups := usage.Groups.Groups
	if groups[0].Keys != 20_000 || groups[1] != (keymetrics.Group{Pattern: "absent*"}) || usage.Watched != nil {
		t.Errorf("a replica reports %+v and %+v", groups, usage.Watched)
	}
	s.follows = false
	if usage := s.stats.Usage(); usage.Groups != nil || len(usage.Watched) != 1 {
		t.Errorf("after its promotion it reports %+v", usage)
	}
}

func TestAStreamReportsItsFirstGroupsAndNoUnknownLag(t *testing.T) {
	s := newServer(t)
	for i := range 5 {
		s.do("XADD orders %d-1 f v", i+1)
	}
	for i := range 40 {
		s.do("XGROUP CREATE orders g%02d 0", i)
	}
	s.do("XREADGROUP GROUP g00 worker COUNT 4 STREAMS orders >")
	s.do("XREADGROUP GROUP g01 worker COUNT 1 STREAMS orders >")
	s.configure("", "0:orders 9:orders")
	groups := s.stats.Usage().Watched[0].Groups
	if len(groups) != 32 || groups[0].Pending != 4 || *groups[0].Lag != 1 || *groups[31].Lag != 5 {
		t.Errorf("got %+v", groups)
	}
	s.do("XDEL orders 3-1")
	if lag := s.stats.Usage().Watched[0].Groups[1].Lag; lag != nil {
		t.Errorf("behind a deleted entry the lag is %d", *lag)
	}
	want := []string{
		`The watched key "orders" has no metrics: there is no database 9`,
		`The watched stream "orders" has 40 consumer groups. Only the first 32 by name have metrics`,
	}
	if !slices.Equal(s.warnings, want) {
		t.Errorf("the log has %q", s.warnings)
	}
}
