package keycopy

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

var update = flag.Bool("update", false, "write commands.txt anew")

func TestTheListOfCommandsIsCurrent(t *testing.T) {
	var names []string
	c := servertest.Start(t).Client(t)
	for _, listed := range c.Do("COMMAND", "LIST").([]any) {
		name := listed.(string)
		flags := c.Do("COMMAND", "INFO", name).([]any)[0].([]any)[2].([]any)
		if slices.Contains(flags, any("write")) || slices.Contains([]string{"publish", "spublish", "pfcount"}, name) {
			name += replicatedMark
		}
		names = append(names, name)
	}
	slices.Sort(names)
	want := strings.Join(names, "\n") + "\n"
	if *update {
		if err := os.WriteFile("commands.txt", []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if commandList != want {
		t.Error("commands.txt is outdated: run this test with -update")
	}
}

func TestPodsAreThoseOfTheOperator(t *testing.T) {
	for _, p := range append(slices.Clone(pods), podFor(5<<30), podFor(100<<30)) {
		cluster := &v1alpha1.LockstepCluster{}
		cluster.Spec.MemoryPlan = v1alpha1.MemoryDense
		cluster.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(quantity(p.limit))}
		cluster.Spec.Storage.Size = *resource.NewQuantity((3*p.data+1023)/1024<<30, resource.BinarySI)
		v1alpha1.SetDefaults(cluster)
		_, rest, _ := strings.Cut(desired.Config(cluster), "\nmaxmemory ")
		var maxmemory int64
		if _, err := fmt.Sscan(rest, &maxmemory); err != nil || maxmemory>>20 != p.data {
			t.Errorf("a limit of %s gives maxmemory %dMi, not %dMi (%v)", quantity(p.limit), maxmemory>>20, p.data, err)
		}
	}
}

func fileWith(t *testing.T, header, entries string) string {
	t.Helper()
	path, content := filepath.Join(t.TempDir(), "dump.rdb"), []byte(header+entries)
	if err := os.WriteFile(path, rdb.AppendEOF(content, rdb.Checksum(0, content)), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// mixedEntries are a hash with a template, two arrays, an expired string, and a string in database 20.
const mixedEntries = "\xf2\x00\x01\x01f\x20\x04hash\x00\x01v" + "\x1c\x02a1\x01\x00\x00\x03\x01x" + "\x1c\x02a2\x01\x00\x00\x03\x01x" +
	"\xfc\x01\x00\x00\x00\x00\x00\x00\x00\x00\x03old\x01v" + "\xfe\x14\x00\x04last\x01v"

func says(t *testing.T, r *Report, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(r.String(), part) {
			t.Errorf("the report lacks %q:\n%s", part, r)
		}
	}
}

func TestCheckNamesAllKeysOfAFileThatLockstepLacks(t *testing.T) {
	r, err := Check(t.Context(), Options{From: fileWith(t, "REDIS0023", mixedEntries)})
	if err != nil || r.Migratable() || len(r.Warnings) != 1 {
		t.Fatalf("%+v, %v", r, err)
	}
	says(t, r, "can store 3", "an array (2 found)", `"a1"`, `"a2"`, "databases to 21", "at least 128Mi")
	if _, err := Check(t.Context(), Options{From: fileWith(t, "REDIS0023", "\x2a\x03new")}); !strings.Contains(fmt.Sprint(err), `"new"`) {
		t.Errorf("an unknown type gives %v", err)
	}
}

func TestCheckEstimatesTheMemoryAndChangesNothing(t *testing.T) {
	source := servertest.Start(t)
	c := source.Client(t)
	c.Do("EVAL", "for i=1,20000 do redis.call('set',i,string.rep('v',i%900),'ex',9999) redis.call('hset','h'..i%50,i,i) end", "0")
	before := c.Info("everything")
	r, err := Check(t.Context(), Options{From: source.Addr})
	if err != nil || !r.Migratable() || r.Keys != 20050 || len(r.Warnings) > 0 {
		t.Fatalf("%+v, %v", r, err)
	}
	if used, _ := strconv.ParseInt(before["used_memory_dataset"], 10, 64); r.Bytes < used*9/10 || r.Bytes > used*11/10 {
		t.Errorf("the estimate is %d bytes, and the server uses %d", r.Bytes, used)
	}
	c.AwaitInfo("persistence", "rdb_changes_since_last_save", before["rdb_changes_since_last_save"])
}

func TestCheckOfRedis88NamesArraysAndTheirCommands(t *testing.T) {
	source := servertest.StartBinary(t, rig.Peer(t, "redis88"))
	c := source.Client(t)
	c.Do("SET", "k", "v")
	c.Do("SELECT", "2")
	c.Do("ARSET", "readings", "0", "a")
	c.Do("ARSET", "readings", "9", "1.5")
	r, err := Check(t.Context(), Options{From: source.Addr})
	if err != nil || r.Migratable() || len(r.Commands) != 1 {
		t.Fatalf("%+v, %v", r, err)
	}
	says(t, r, "can store 1", `"readings" in database 2`, "ARSET (calls: 2)")
}

func TestAFileIsCopied(t *testing.T) {
	dir := t.TempDir()
	source, to := servertest.Start(t, "--dir", dir).Client(t), servertest.Start(t)
	target := to.Client(t)
	source.Do("EVAL", "for i=1,1200 do redis.call('set',i,i) redis.call('rpush','list',string.rep('e',i)) end", "0")
	source.Do("FUNCTION", "LOAD", "#!lua name=work\nredis.register_function('f', function() return 1 end)")
	for _, line := range []string{"SELECT 3", "HSET h a 1 b 2", "HPEXPIREAT h 4102444800000 FIELDS 1 a", "PEXPIREAT h 4102444800777",
		"XADD s 1-1 f v", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >", "XNACK s g FAIL IDS 1 1-1", "SAVE"} {
		source.Do(strings.Fields(line)...)
	}
	target.Do("SET", "1", "newer")
	target.Do("FUNCTION", "LOAD", "#!lua name=work\nredis.register_function('f', function() return 2 end)")
	o := Options{From: filepath.Join(dir, "dump.rdb"), To: to.Addr, KeepExisting: true}
	if done := succeeds(t, o); done.Copied != 1202 || done.Kept != 1 || done.Compared != 1202 {
		t.Errorf("%+v", done)
	}
	target.Must("newer", "GET", "1")
	target.Must("2", "FCALL", "f", "0")
	o.KeepExisting = false
	fails(t, o, "add -replace")
	o.Replace = true
	succeeds(t, o)
	target.Must("1", "GET", "1")
	target.Must("1", "FCALL", "f", "0")
	target.Do("SELECT", "3")
	for _, line := range []string{"HPEXPIRETIME h FIELDS 2 a b", "PEXPIRETIME h", "XPENDING s g - + 9", "XINFO GROUPS s"} {
		if got, want := target.Raw(strings.Fields(line)...), source.Raw(strings.Fields(line)...); got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
		}
	}
}

func TestAFileThatCannotBeCopiedWhole(t *testing.T) {
	to := servertest.Start(t, "--databases", "21")
	target, path := to.Client(t), fileWith(t, "REDIS0017", mixedEntries)
	fails(t, Options{From: fileWith(t, "REDIS0017", mixedEntries+"\x00\x01k\x3f"), To: to.Addr}, "nothing was copied")
	fails(t, Options{From: path, To: servertest.Start(t).Addr}, "database 20")
	fails(t, Options{From: path, To: to.Addr, Prune: true}, "need a server")
	fails(t, Options{From: "missing.rdb", To: to.Addr}, "no such file")
	target.Must("0", "DBSIZE")
	target.Do("SET", "old", "stays")
	fails(t, Options{From: path, To: to.Addr, Replace: true},
		`2 values of the file are of types that Lockstep lacks, the first of them "a1": an array`)
	target.Must("v", "HGET", "hash", "f")
	target.Must("stays", "GET", "old")
}
