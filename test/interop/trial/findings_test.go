package trial_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/trial"
	"github.com/lockstep-db/lockstep/test/rig"
)

const (
	someData = `DEBUG POPULATE 1000
		RPUSH list a b c
		XADD stream 1-1 f v
		XGROUP CREATE stream group 0
		SELECT 3
		HSET hash f v`
	someWrites = `HINCRBYFLOAT hash sum 1.5
		SELECT 0
		SET brief v PX 1
		SET long v EX 1000
		XREADGROUP GROUP group me STREAMS stream >
		MULTI
		LPOP list
		ZADD ranks 1 a
		EXEC
		PFADD visitors a b
		PFCOUNT visitors`
)

func TestTheSameDataIsFoundTheSame(t *testing.T) {
	for _, peer := range []string{rig.Redis, "valkey81", "redis88"} {
		t.Run(peer, func(t *testing.T) {
			t.Parallel()
			primary := start(t, peer, "--repl-diskless-sync", "no")
			primary.run(someData)
			primary.Must("lib", "FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() return 1 end)")
			replica := primary.startReplica(peer)

			t.Log("a replica's stream goes on in database 3 without selecting it")
			primary.run("HSET hash before yes")
			replica.awaitCaughtUp(primary)
			report := replica.try(steps{following: func() {
				primary.run(someWrites)
				replica.awaitCaughtUp(primary)
			}})
			expect(t, report, trial.Same, "a replica", "the same data in 1,006 keys", "clients send to the primary", "memory: 128Mi")

			report = primary.try(steps{following: func() { primary.run("INCR a\nINCR a\nDEL list") }})
			expect(t, report, trial.Same, "a primary")
			if f := report.Followed; f.Writes < 3 || f.Writes > 4 || f.Commands < 2 { // the key brief may expire only now
				t.Errorf("followed %+v", f)
			}
		})
	}
}

// A replica of Redis 8 empties its database at once, but counts the command only when it has freed the memory.
func TestASnapshotInTheMiddleOfAFlushIsNoDifference(t *testing.T) {
	for _, flush := range []string{"FLUSHDB", "FLUSHALL"} {
		t.Run(flush, func(t *testing.T) {
			t.Parallel()
			primary := start(t, "redis88")
			primary.run("SET other v\nSELECT 2\nDEBUG POPULATE 200000")
			replica := primary.startReplica("redis88")
			primary.run("SET k v")
			replica.awaitCaughtUp(primary)
			report := replica.try(steps{secondSnapshot: func() {
				replica.run("SELECT 2")
				primary.Send(flush)
				for deadline := time.Now().Add(rig.Deadline); replica.Text("DBSIZE") != "0" && time.Now().Before(deadline); {
				}
			}})
			expect(t, report, trial.Same)
		})
	}
}

func TestAWriteThatIsNotReplicatedIsNamed(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis)
	s.run("SET value private\nSET ttl v PXAT 9000000000000\nSET gone v\nSET type v\nXADD stream 1-1 f v\nSADD members a")
	report := s.try(steps{following: func() {
		s.runUnreplicated(`SET value confidential
			PEXPIREAT ttl 9000000001000
			DEL gone type
			RPUSH type v
			XADD stream 2-1 f v`)
		s.run("SELECT 5")
		s.runUnreplicated("HSET new\x1b[2J f v")
	}})
	expect(t, report, trial.Different, "6 differences in 7 keys",
		`string "value": the value differs`, `string "ttl": the TTL differs`, `string "gone": only Lockstep has it`,
		`list "type": the type differs`, `stream "stream": the value differs`, `hash "new\x1b[2J" in database 5: only the source has it`)
	if text := report.String(); strings.Contains(text, "private") || strings.Contains(text, "confidential") {
		t.Errorf("the report shows a value:\n%s", text)
	}
	mustNotName(t, report, "gone", "new", "127.0.0.1")
}

// Redis counts a delivery when a consumer reads its own pending entries, and does not tell its replicas.
func TestAStreamsBookkeepingIsNoFindingButItsPendingEntriesAre(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis)
	s.run("XADD jobs 1-1 f v\nXADD jobs 2-1 f v\nXGROUP CREATE jobs workers 0\nXREADGROUP GROUP workers me STREAMS jobs >")
	report := s.try(steps{following: func() { s.run("XREADGROUP GROUP workers me STREAMS jobs 0") }})
	expect(t, report, trial.Same, "delivery counts or idle consumers differ in 1 stream")

	for _, change := range []string{"XACK jobs workers 1-1", "XGROUP DELCONSUMER jobs workers me", "XGROUP SETID jobs workers 0"} {
		report = s.try(steps{following: func() { s.runUnreplicated(change) }})
		expect(t, report, trial.Different, `stream "jobs": the value differs`)
	}
}

func TestTwentyDifferencesAreNamedAndAllAreCounted(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis)
	report := s.try(steps{following: func() { s.run("DEBUG POPULATE 5000") }})
	expect(t, report, trial.Different, "5,000 differences", "and 4,980 more")
}

// The source runs LPUSH by the name RPUSH, so to the trial Lockstep's RPUSH has a fault.
func TestAFaultInOneCommandIsFound(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis, "--rename-command", "RPUSH", "", "--rename-command", "LPUSH", "RPUSH")
	report := s.try(steps{following: func() { s.run("SET other v\nRPUSH queue a b") }})
	expect(t, report, trial.Different, "1 difference in 2 keys", `list "queue": the value differs`, "LPUSH (1 call, under another name")
}

func TestAnObstacleHidesNoOther(t *testing.T) {
	const unloadable = "#!lua name=picky\nif redis.REDIS_VERSION_NUM < 0x80000 then redis.old() end\n" +
		"redis.register_function('f', function() return 1 end)"
	t.Run("in the first snapshot", func(t *testing.T) {
		t.Parallel()
		s := start(t, "redis88")
		s.run("ARSET readings 0 a\nARLEN readings\nARSET more 0 a")
		s.Must("picky", "FUNCTION", "LOAD", unloadable)
		report := s.try(nil, forLong)
		expect(t, report, trial.Different, "made 1 snapshot,", "Delete the keys that", "nothing was compared",
			"an array (2 found)", `"readings"`, `"more"`,
			"ARSET (2 calls)", "ARLEN (1 call)", `library "picky"`)
		mustNotName(t, report, "readings", "picky")
	})
	t.Run("in the stream", func(t *testing.T) {
		t.Parallel()
		s := start(t, "redis88")
		report := s.try(steps{following: func() {
			s.run("ARSET readings 0 a\nSET after v\nARDEL readings 0\nARSET readings 0 a\nCONFIG RESETSTAT")
			s.runUnreplicated("SET lost v")
		}})
		expect(t, report, trial.Different, "could not apply 2 calls of ARSET", "1 call of ARDEL", `"readings"`,
			"1 difference in 2 keys", `"lost": only the source has it`)
		mustNotName(t, report, "readings", "lost")
	})
}

func TestTheSpecHasWhatOnlyTheStreamAndTheSettingsShow(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis, "--databases", "32", "--maxmemory", "200mb", "--maxmemory-policy", "allkeys-lru")
	s.run("ACL SETUSER jobs on >p ~queue:* +@list")
	report := s.try(nil)
	expect(t, report, trial.Same, `config: {maxmemory-policy: "allkeys-lru", databases: "32"}`, "memory: 512Mi", `{name: "jobs"`)
	mustNotName(t, report, "jobs", "queue")

	s.run("ACL SETUSER default -config|get")
	report = s.try(steps{following: func() { s.run("SELECT 20\nRPUSH jobs x\nLPOP jobs\nSELECT 0") }})
	expect(t, report, trial.Same, `config: {maxmemory-policy: "allkeys-lru", databases: "21"}`, "allow +config|get")
}

func mustNotName(t *testing.T, report trial.Report, names ...string) {
	t.Helper()
	anonymous := report.Anonymous()
	encoded, err := json.Marshal(anonymous)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if both := fmt.Sprint(anonymous, string(encoded)); strings.Contains(both, name) {
			t.Errorf("the anonymous report names %s:\n%s", name, both)
		}
	}
}

func TestAnIdleSourceIsLeftAsItWas(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis)
	s.run(someData)
	digest, changes := s.Text("DEBUG", "DIGEST"), s.number("rdb_changes_since_last_save")
	s.run("CONFIG RESETSTAT")

	expect(t, s.try(nil), trial.Same, "the source made 2 snapshots", "any write, because the source had none")

	s.mustBeAlone()
	sent := slices.Sorted(maps.Keys(s.Info("commandstats")))
	const byTheTest, byTheTrial = "client|list config|resetstat", "acl|list command|info config|get hello info ping psync replconf"
	for _, field := range sent {
		if name := strings.TrimPrefix(field, "cmdstat_"); !slices.Contains(strings.Fields(byTheTest+" "+byTheTrial), name) {
			t.Errorf("the source has got %s", name)
		}
	}
	s.Must(digest, "DEBUG", "DIGEST")
	for field, want := range map[string]int{"rdb_changes_since_last_save": changes, "sync_full": 2, "total_forks": 2, "keyspace_hits": 0} {
		if got := s.number(field); got != want {
			t.Errorf("%s is %d, want %d", field, got, want)
		}
	}
}
