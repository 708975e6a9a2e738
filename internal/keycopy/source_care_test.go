package keycopy

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// noise does not compress, so its DUMP is as long as it is.
func noise(bytes int) string {
	value := make([]byte, bytes)
	_, _ = rand.NewChaCha8([32]byte{}).Read(value) // never fails
	return string(value)
}

// leaveFree sets a server's maxmemory so many bytes above what it uses.
func leaveFree(c *servertest.Client, bytes int) {
	used, _ := strconv.Atoi(c.Info("memory")["used_memory"])
	c.Must("OK", "CONFIG", "SET", "maxmemory", strconv.Itoa(used+bytes))
}

// checkAndCopy runs both on a source, and returns their warnings.
func checkAndCopy(t *testing.T, o Options, wantKeys int64) string {
	t.Helper()
	report, err := Check(t.Context(), o)
	if err != nil || report.Keys != wantKeys {
		t.Fatalf("the check has seen %d of %d keys: %v", report.Keys, wantKeys, err)
	}
	o.To = servertest.Start(t).Addr
	done := succeeds(t, o)
	if done.Compared != wantKeys {
		t.Errorf("%d of %d keys have arrived", done.Compared, wantKeys)
	}
	return strings.Join(append(report.Warnings, done.Warnings...), "\n")
}

func TestANearlyFullSourceKeepsItsKeys(t *testing.T) {
	const free = 5 << 20
	manyValues := func(c *servertest.Client) {
		value := noise(40_000)
		for i := range 400 {
			c.Must("OK", "SET", fmt.Sprint("key", i), value)
		}
	}
	for _, tc := range []struct {
		name, peer, rules string
		fill              func(*servertest.Client)
	}{
		{"Valkey", "valkey91", "+@all", manyValues},
		{"Redis", "redis86", "+@all", manyValues},
		{"without INFO", "valkey91", "+@all -info", manyValues},
		{"without MEMORY USAGE", "valkey91", "+@all -memory", manyValues},
		{"values above the free memory", "valkey91", "+@all", func(c *servertest.Client) {
			for i := range 3 {
				c.Must("OK", "SET", fmt.Sprint("key", i), noise(free+1<<20))
			}
		}},
		{"lists that begin with small elements", "redis86", "+@all", func(c *servertest.Client) {
			c.Must("OK", "CONFIG", "SET", "list-max-listpack-size", "1")
			for i := range 12 {
				c.Do("RPUSH", fmt.Sprint("key", i), "a", "b", "c", "d", "e", "f", noise(1<<20))
			}
		}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			source := servertest.StartBinary(t, rig.Peer(t, tc.peer), "--maxmemory-policy", "allkeys-lru")
			filler, c := source.Client(t), source.Client(t)
			tc.fill(filler)
			filler.Close() // its buffers would be freed later, and leave more room
			c.AwaitInfo("clients", "connected_clients", "1")
			c.Must("OK", strings.Fields("ACL SETUSER u on >p ~* "+tc.rules)...)
			leaveFree(c, free)
			warnings := checkAndCopy(t, Options{From: "redis://u:p@" + source.Addr}, c.Do("DBSIZE").(int64))
			if evicted := c.Info("stats")["evicted_keys"]; evicted != "0" {
				t.Errorf("the source has evicted %s keys", evicted)
			}
			if strings.Contains(warnings, "evicted") != strings.Contains(tc.rules, "-info") {
				t.Errorf("the warnings are %q", warnings)
			}
		})
	}
}

// Without free memory, a source of any size was read 32 KiB at a time, without a word.
func TestAFullSourceIsReadInLargePartsOrWithAWarning(t *testing.T) {
	const keys, bytesEach = 10_000, 10_000
	for policy, wantSlow := range map[string]bool{"allkeys-lru": false, "noeviction": true} {
		t.Run(policy, func(t *testing.T) {
			source := servertest.StartBinary(t, rig.Peer(t, "valkey91"), "--maxmemory-policy", policy, "--enable-debug-command", "yes")
			c := source.Client(t)
			c.Must("OK", "DEBUG", "POPULATE", strconv.Itoa(keys), "k", strconv.Itoa(bytesEach))
			leaveFree(c, 0)
			parts := 0
			report, err := Check(t.Context(), Options{From: source.Addr, Progress: func(Result) { parts++ }})
			if err != nil {
				t.Fatal(err)
			}
			warned := strings.Contains(fmt.Sprint(report.Warnings), "small batches")
			if isSlow := parts > 2*mostParts; isSlow != wantSlow || warned != wantSlow {
				t.Errorf("%d parts, with the warnings %q", parts, report.Warnings)
			}
		})
	}
}

func TestEvictionsAtTheSourceAreAWarning(t *testing.T) {
	source := servertest.Start(t, "--maxmemory-policy", "allkeys-lru")
	c := source.Client(t)
	o := Options{From: source.Addr, To: servertest.Start(t).Addr, Progress: func(Result) {
		c.Must("OK", "CONFIG", "SET", "maxmemory", "1")
		c.Must("0", "DBSIZE")
		c.Must("OK", "CONFIG", "SET", "maxmemory", "0")
	}}
	fill(c, 3, 1)
	if report, err := Check(t.Context(), o); err != nil || !strings.Contains(fmt.Sprint(report.Warnings), "has evicted 3 keys") {
		t.Errorf("the check warns of %q: %v", report.Warnings, err)
	}
	fill(c, 3, 1)
	if done := succeeds(t, o); !strings.Contains(fmt.Sprint(done.Warnings), "has evicted 3 keys") {
		t.Errorf("the copy warns of %q", done.Warnings)
	}
}

// documentedRules are the permissions that docs/reference/migration.md lists.
const documentedRules = "+@read +info +select +client|no-touch +command|info +function|list +cluster|slots"

func TestTheKeysOfTheSourceDoNotCountAsUsed(t *testing.T) {
	const idleSeconds = 1000
	for _, peer := range []string{"valkey91", "redis86"} {
		t.Run(peer, func(t *testing.T) {
			source := servertest.StartBinary(t, rig.Peer(t, peer))
			c, o := source.Client(t), Options{From: "redis://u:p@" + source.Addr, Prune: true}
			c.Must("OK", "SET", "a", "1")
			c.Must("OK", "RESTORE", "a", "0", c.Text("DUMP", "a"), "REPLACE", "IDLETIME", strconv.Itoa(idleSeconds))
			c.Must("OK", strings.Fields("ACL SETUSER u on >p ~* "+documentedRules)...)
			if warnings := checkAndCopy(t, o, 1); warnings != "" {
				t.Errorf("the warnings are %q", warnings)
			}
			if idle := c.Do("OBJECT", "IDLETIME", "a").(int64); idle < idleSeconds {
				t.Errorf("the key has been idle for %d s", idle)
			}
			c.Must("OK", "ACL", "SETUSER", "u", "-client|no-touch")
			if warnings := checkAndCopy(t, o, 1); strings.Count(warnings, "+client|no-touch") != 2 {
				t.Errorf("without the permission, the warnings are %q", warnings)
			}
		})
	}
}
