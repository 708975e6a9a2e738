package keycopy

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

func checked(t *testing.T, from string) *Report {
	t.Helper()
	r, err := Check(t.Context(), Options{From: from})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestWhatTheSourceDoesNotShowIsNotGood(t *testing.T) {
	source := servertest.StartBinary(t, rig.Peer(t, "redis86"))
	c := source.Client(t)
	c.Must("OK", "SET", "k", "v")
	c.Must("l", "FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() end)")
	for rules, missing := range map[string][]string{
		documentedRules:        nil,
		"+@all -@dangerous":    {"Commands: not checked", "allow +info"},
		"+@read":               {"Commands: not checked", "other than 0: allow +select", "allow +function|list"},
		"+@all -function|list": {"allow +function|list"},
		"+@all -command":       {"renamed commands: allow +command|info"},
	} {
		c.Must("OK", strings.Fields("ACL SETUSER u reset on >p ~* "+rules)...)
		r := checked(t, "redis://u:p@"+source.Addr)
		complete := missing == nil
		if r.Migratable() != complete || r.HasObstacles() || (len(r.Unchecked) == 0) != complete {
			t.Errorf("%s: migratable: %v\n%s", rules, r.Migratable(), r)
		}
		says(t, r, missing...)
	}
}

func TestCheckNamesTheSettingsAndUsersOfASource(t *testing.T) {
	source := servertest.StartBinary(t, rig.Peer(t, rig.Redis), "--maxmemory", "200mb", "--maxmemory-policy", "allkeys-lru")
	c := source.Client(t)
	c.Must("OK", "CONFIG", "SET", "notify-keyspace-events", "Ex")
	c.Must("OK", "ACL", "SETUSER", "jobs", "on", ">p", "~queue:*", "+@list")
	says(t, checked(t, source.Addr), `config: {maxmemory-policy: "allkeys-lru", notify-keyspace-events: "xE"}`, "at least 512Mi",
		`{name: "jobs", rules: "~queue:* -@all +@list", passwordSecret`, "the options of commands")
}

func TestCheckNamesWhatOnlyTheNewestServersHave(t *testing.T) {
	for peer, steps := range map[string][]string{
		"redis812": {"SET a 1", "BLESS SET a NO-EVICT", "CONFIG RESETSTAT", "BLESS protects"},
		"valkey92": {"ACL SETROLE reader ~* +get", "ACL SETUSER ann on >p role=reader", "CONFIG RESETSTAT", `the ACL roles "reader"`},
	} {
		t.Run(peer, func(t *testing.T) {
			source := servertest.StartBinary(t, rig.Peer(t, peer))
			c := source.Client(t)
			for _, step := range steps[:3] {
				c.Do(strings.Fields(step)...)
			}
			for range 2 { // the first check must leave nothing that the second objects to
				r := checked(t, source.Addr)
				says(t, r, steps[3], "Lockstep lacks none")
				if r.Migratable() {
					t.Errorf("migratable:\n%s", r)
				}
			}
		})
	}
}

func TestCheckNamesRenamedCommandsInUse(t *testing.T) {
	for _, peer := range []string{rig.Redis, "redis86", "valkey91"} {
		t.Run(peer, func(t *testing.T) {
			source := servertest.StartBinary(t, rig.Peer(t, peer), "--rename-command", "FLUSHDB", "wipe",
				"--rename-command", "CONFIG", "settings", "--rename-command", "PUBLISH", "tell", "--rename-command", "FLUSHALL", "unused")
			c := source.Client(t)
			c.Do("settings", "GET", "port")
			r := checked(t, source.Addr)
			says(t, r, "CONFIG GET (calls: 1; clients must")
			if !r.Migratable() || len(r.Renamed) != 1 {
				t.Errorf("no renamed command that replicas get was used, and the report is:\n%s", r)
			}
			c.Must("OK", "wipe")
			c.Must("0", "tell", "channel", "message")
			r = checked(t, source.Addr)
			says(t, r, "FLUSHDB (calls: 1; each call would stop replication", "PUBLISH (calls: 1; each")
			if r.Migratable() {
				t.Error("the source counts as migratable")
			}
		})
	}
}

func TestCheckLoadsTheLibraries(t *testing.T) {
	dir := t.TempDir()
	source := servertest.StartBinary(t, rig.Peer(t, "valkey91"), "--dir", dir)
	c := source.Client(t)
	c.Must("good", "FUNCTION", "LOAD", `#!lua name=good
		local v = server.VALKEY_VERSION_NUM + 0
		server.register_function('f', function() end)`)
	if r := checked(t, source.Addr); !r.Migratable() {
		t.Errorf("with a library that loads, the report is:\n%s", r)
	}
	c.Must("picky", "FUNCTION", "LOAD", `#!lua name=picky
		if server.SERVER_NAME == 'valkey' then server.register_function('g', function() end) end`)
	c.Must("OK", "SAVE")
	for _, from := range []string{source.Addr, filepath.Join(dir, "dump.rdb")} {
		r := checked(t, from)
		says(t, r, `picky: "No functions registered"`)
		if r.Migratable() || len(r.Libraries) != 1 {
			t.Errorf("%s counts as migratable, or the good library as bad:\n%s", from, r)
		}
	}
}

func TestALibraryLoadsInTheCheckAsInTheServer(t *testing.T) {
	source := servertest.Start(t)
	c := source.Client(t)
	c.Must(scriptRedisVersion, "EVAL", "return redis.REDIS_VERSION", "0")
	c.Must("l", "FUNCTION", "LOAD", "#!LUA name=l\nredis.register_function('f', function() end)")
	if r := checked(t, source.Addr); !r.Migratable() {
		t.Errorf("the report is:\n%s", r)
	}
}

func TestTheReportNamesModulesAndReplicas(t *testing.T) {
	c := checker{job: &job{}, report: &Report{}}
	shard, _ := newEnd("source", "old:6379", "")
	shard.before = parseInfo("role:slave\r\nmodule:name=search,ver=1\r\nmodule:name=vectorset,ver=1\r\n")
	c.noteBlindSpots(shard)
	says(t, c.report, `the module "search"`, "old:6379 is a replica")
	if len(c.report.Notes) != 2 || !c.report.Migratable() {
		t.Errorf("migratable: %v\n%s", c.report.Migratable(), c.report)
	}
}
