package trial

import (
	"errors"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// test/interop/trial has the tests with real servers.

func TestWhenTwoSidesOfAKeyDiffer(t *testing.T) {
	key := func(value uint64, expireAt int64) summary {
		const now = 100
		expired := expireAt != 0 && expireAt <= now
		return summary{kind: store.TypeString, value: server.ValueHash{Sum: value}, expireAt: expireAt, expired: expired}
	}
	for _, tt := range []struct {
		name         string
		ours, theirs summary
		want         Aspect
	}{
		{"they are equal", key(1, 200), key(1, 200), ""},
		{"one side has yet to delete an expired key", key(1, 100), summary{}, ""},
		{"both have expired", key(1, 50), key(2, 100), ""},
		{"only one has expired", key(1, 100), key(1, 101), InTTL},
		{"only one has a TTL", key(1, 0), key(1, 200), InTTL},
		{"the values differ", key(1, 0), key(2, 0), InValue},
		{"Lockstep lacks it", summary{}, key(1, 0), OnlyAtSource},
		{"the source lacks it", key(1, 0), summary{}, OnlyInLockstep},
	} {
		if got := differ(tt.ours, tt.theirs); got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestWhichPositionsASourceContinues(t *testing.T) {
	promoted := parseState("master_replid:new\r\nmaster_replid2:old\r\nmaster_repl_offset:500\r\nsecond_repl_offset:301\r\n" +
		"repl_backlog_first_byte_offset:101\r\n")
	for from, want := range map[position]error{
		{"new", 100}: nil, {"new", 500}: nil, {"old", 300}: nil,
		{"new", 99}: errBacklog, {"new", 501}: errOtherHistory, {"old", 301}: errOtherHistory, {"other", 200}: errOtherHistory,
	} {
		if got := promoted.cannotContinue(from); !errors.Is(got, want) {
			t.Errorf("from %v: %v, want %v", from, got, want)
		}
	}
}

func TestWhichSourcesAreUnfit(t *testing.T) {
	for info, want := range map[string]string{
		"redis_version:7.0.0\nrole:master":                                                 "",
		"redis_version:6.2.14\nrole:master":                                                "older than Redis 7.0",
		"redis_version:8.0.0\nloading:1":                                                   "loading",
		"redis_version:8.0.0\nrole:slave\nmaster_link_status:down":                         "disconnected",
		"redis_version:8.0.0\nrole:slave\nmaster_link_status:up\nmin_slaves_good_slaves:0": "",
		"redis_version:7.2.4\nvalkey_version:9.1.0\nserver_mode:sentinel":                  "Sentinel",
	} {
		err := parseState(info).unfit(Options{})
		if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: %v, want %q", info, err, want)
		}
	}
}

func TestAShardsReportSaysWhatItStandsFor(t *testing.T) {
	r := Report{Verdict: Same, Followed: &Followed{}, Compared: &Compared{}}
	r.describeSource(parseState("redis_version:7.2.4\nvalkey_version:9.1.0\ncluster_enabled:1\ndb0:keys=1200,expires=0\ndb3:keys=34"))
	for _, want := range []string{"Valkey 9.1.0, a primary in a cluster with 1,234 keys", "other shards"} {
		if !strings.Contains(r.String(), want) {
			t.Errorf("%q is missing in\n%v", want, r)
		}
	}
}

func TestFilesInMemoryCountAsMemory(t *testing.T) {
	const data = 1 << 30
	space := Space{Memory: 2 * data, Disk: 3 * data}
	if err := space.tooSmallFor(data); err != nil {
		t.Error(err)
	}
	space.DiskIsMemory = true
	if space.tooSmallFor(data) == nil {
		t.Error("the data and two snapshots fit into twice the data's memory")
	}
	space.memoryLimit = space.Memory
	if space.besideFiles(0).lacks(data, 0) != nil || space.besideFiles(data).lacks(data, 0) == nil {
		t.Error("the files that are written already do not count against the container's limit")
	}
}

func FuzzParseState(f *testing.F) {
	f.Add("redis_version:8.6.3\r\nused_memory:1\r\nmem_clients_normal:99999999999999999999\r\ndb0:keys=1\r\n")
	f.Fuzz(func(t *testing.T, info string) {
		if s := parseState(info); s.dataBytes < 0 || s.offset < 0 {
			t.Errorf("%q gives %+v", info, s)
		}
	})
}
