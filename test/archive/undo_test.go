package archive_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

func (l location) search(flags ...string) (found control.Findings) {
	l.t.Helper()
	cmd := l.command(append([]string{"search", "--json", "--from", l.url}, flags...)...)
	cmd.Stderr = l.t.Output()
	out, err := cmd.Output()
	must(l.t, errors.Join(err, json.Unmarshal(out, &found)))
	return found
}

func (l location) restoreKeys(into *servertest.Instance, want control.KeyCounts, flags ...string) {
	l.t.Helper()
	if got := l.expect(control.Restored, "", append([]string{"restore-keys", "--into", "redis://" + into.Addr}, flags...)...); *got.Keys != want {
		l.t.Fatalf("%q: %s; want %+v", flags, got.Message, want)
	}
}

func TestALoopOfDeletionsIsFoundAndUndone(t *testing.T) {
	t.Parallel()
	source, l := startServer(t), newDirectory(t)
	c := source.Client(t)
	pipeline(c, "SET user:1 elsewhere\nSELECT 20\nSELECT 2\nRPUSH draft a b\n")
	l.begin(source)
	fill(c, "user:", 300)
	pipeline(c, "RENAME draft \"user:\\x1b list\"\nSET other 1\nDEL other\n")
	digest, before := c.Text("DEBUG", "DIGEST"), moment()
	c.Must("1", "UNLINK", "absent", "user:\x1b list")
	for i := range 300 {
		pipeline(c, fmt.Sprintf("DEL user:%d\nINCR visits\n", i+1))
	}
	c.Must("OK", "SET", "user:7", "newer")
	l.settle(c)

	found := l.search("--match", "user:*", "--command", "del,unlink")
	if w := found.Writes; found.Total != 301 || len(w) != 20 || w[0].DB != 2 || !slices.Equal(w[0].Keys, []string{`"user:\x1b list"`}) {
		t.Fatalf("found %+v", found)
	}
	for flag, want := range map[string]int64{"--until=" + before: 1, "--since=" + before: 300, "--db=0": 0, "--since=7d": 301} {
		if got := l.search("--command=DEL", flag).Total; got != want {
			t.Errorf("%s: %d writes, want %d", flag, got, want)
		}
	}
	until := "--until=" + stamp(found.Writes[0].Time)
	l.restoreKeys(source, control.KeyCounts{Created: 300, Kept: 2}, until, "--match=user:*", "--dry-run")
	c.Must("2", "DBSIZE")
	l.restoreKeys(source, control.KeyCounts{Created: 300, Kept: 1}, until, "--match=user:*", "--db=2")
	c.Must("newer", "GET", "user:7")
	l.restoreKeys(source, control.KeyCounts{Replaced: 1}, until, "--match=user:7", "--replace")
	c.Must("300", "GETDEL", "visits")
	c.Must(digest, "DEBUG", "DIGEST")

	other := startServer(t, "--maxmemory", "1")
	l.expect(control.Failed, "refused 302 keys", "restore-keys", "--into=redis://"+other.Addr, until, "--match=*", "--allow-eviction")
	follow(t, other, source)
	l.expect(control.Failed, "name the primary", "restore-keys", "--into=redis://"+other.Addr, until, "--match=*", "--dry-run")
}

func TestExpiredKeysAreCountedOrShifted(t *testing.T) {
	t.Parallel()
	source, l := startServer(t), newDirectory(t)
	c := source.Client(t)
	l.begin(source)
	pipeline(c, "SET short v PX 4000\nSET long v PXAT 9000000000000\nHSET hash f v\nHPEXPIRE hash 4000 FIELDS 1 f\nFLUSHALL\nSET timer v PX 4000\nSET short newer\n")
	l.settle(c)
	servertest.Until(t, "the TTLs run out", func() error { return unless(c.Text("EXISTS", "timer") == "0", "not yet") })
	l.restoreKeys(source, control.KeyCounts{Created: 1, Expired: 2}, "--before-flush", "--match=*", "--replace")
	c.Must("9000000000000", "PEXPIRETIME", "long")
	c.Must("newer", "GETDEL", "short")
	l.restoreKeys(source, control.KeyCounts{Created: 2, Kept: 1}, "--before-flush", "--match=*", "--shift-ttls")
	c.Must("v", "HGET", "hash", "f")
	c.Must("1", "PERSIST", "short")
}

func TestACachesFlushesHideNoFlushall(t *testing.T) {
	t.Parallel()
	source, l := startServer(t), newDirectory(t)
	c := source.Client(t)
	l.begin(source)
	pipeline(c, "SET k v\nFLUSHALL\nSELECT 9\n"+strings.Repeat("FLUSHDB\n", 25))
	if listing := l.settle(c); listing.Flushes[0].Command != "FLUSHALL" || !listing.MoreFlushes {
		t.Errorf("listed %+v", listing)
	}
	if result := l.expect(control.Restored, "FLUSHALL at", "restore", t.TempDir(), "--before-flush"); result.Flush.Command != "FLUSHDB" {
		t.Errorf("it chose %+v", result.Flush)
	}
	if found := l.search("--match=k", "--db=0"); found.Total != 2 {
		t.Errorf("found %+v, want SET and FLUSHALL", found)
	}
}

func TestAnUndoEvictsNothingUnasked(t *testing.T) {
	t.Parallel()
	source, l := startServer(t), newDirectory(t)
	c := source.Client(t)
	l.begin(source)
	write := func(prefix, count, size string) {
		c.Do("EVAL", "for i = 1, ARGV[2] do redis.call('SET', ARGV[1] .. i, string.rep('x', ARGV[3])) end", "0", prefix, count, size)
	}
	write("blob:", "300", "100000")
	before := moment()
	c.Must("OK", "FLUSHALL")
	write("order:", "500", "10000")
	l.settle(c)
	undo := func(outcome control.Outcome, message string, flags ...string) control.Result {
		t.Helper()
		return l.expect(outcome, message, append([]string{"restore-keys", "--into", "redis://" + source.Addr, "--until", before}, flags...)...)
	}
	c.Must("OK", "CONFIG", "SET", "repl-backlog-size", "1mb", "maxmemory", "20mb")
	undo(control.Failed, "it would refuse the rest", "--match=blob:*")
	c.Must("OK", "CONFIG", "SET", "maxmemory-policy", "allkeys-lru")
	undo(control.Restored, "the restore would be refused", "--match=blob:*", "--dry-run")
	undo(control.Failed, "it would evict about", "--match=blob:*")
	c.Must("500", "DBSIZE")

	t.Log("what fits is restored, and a replaced key counts only by its growth")
	undo(control.Restored, "restored 90 keys", "--match=blob:??")
	undo(control.Restored, "90 of them replace", "--match=blob:??", "--replace")
	c.Must("590", "DBSIZE")

	if got := undo(control.Restored, "the server evicted", "--match=blob:*", "--allow-eviction"); got.Keys.Evicted == 0 {
		t.Errorf("%+v", got.Keys)
	}
}

func TestASearchGoesByWhatAWriteChanges(t *testing.T) {
	t.Parallel()
	source, l := startServer(t), newDirectory(t)
	c := source.Client(t)
	pipeline(c, "HSET user:h f 1\nSADD user:s m\nSET moved v\nSET original v\n")
	l.begin(source)
	pipeline(c, "HEXPIRE user:h 100 FIELDS 1 f\nSUNIONSTORE report user:s\nMOVE moved 3\nCOPY original copy DB 4\nSWAPDB 5 6\n")
	l.settle(c)
	for flags, want := range map[string]string{
		"--match=user:*":             "0 HPEXPIREAT [user:h], 0 SWAPDB []",
		"--command=hpexpireat":       "0 HPEXPIREAT [user:h]",
		"--match=report --db=0":      "0 SUNIONSTORE [report]",
		"--db=3":                     "3 MOVE [moved]",
		"--db=0 --command=MOVE,COPY": "0 MOVE [moved]",
		"--db=4":                     "4 COPY [copy]",
		"--db=6":                     "0 SWAPDB []",
		"--match=original --db=0":    "",
	} {
		var got []string
		for _, w := range l.search(strings.Fields(flags)...).Writes {
			got = append(got, fmt.Sprint(w.DB, " ", w.Command, " ", w.Keys))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: %q, want %q", flags, got, want)
		}
	}
}

func TestASearchSaysWhatCouldNotMatch(t *testing.T) {
	t.Parallel()
	dir, l := t.TempDir(), newDirectory(t)
	source := startServer(t, "--appendonly", "no", "--dir", dir)
	c, a := source.Client(t), l.begin(source)
	pipeline(c, "SET kept 1\nSAVE\n")
	snapshot, err := os.ReadFile(filepath.Join(dir, "dump.rdb"))
	must(t, err)
	pipeline(c, "SET victim 1\nDEL victim\n")
	abandoned := l.settle(c).Histories[0].ID[:12]
	a.stop()
	dir = t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "dump.rdb"), snapshot, 0o600))
	source = startServer(t, "--appendonly", "no", "--dir", dir)
	l.run(source).await("following")
	source.Client(t).Must("OK", "SET", "later", "1")
	l.settle(source.Client(t))

	if found := l.search("--match=victim"); found.Total != 0 || !strings.Contains(strings.Join(found.Warnings, ""), abandoned) {
		t.Errorf("found %+v", found)
	}
	if found := l.search("--match=victim", "--history", abandoned); found.Total != 2 {
		t.Errorf("found %+v", found)
	}
	if found := l.search("--command=expire"); !strings.Contains(strings.Join(found.Warnings, ""), "PEXPIREAT in the place of EXPIRE") {
		t.Errorf("found %+v", found)
	}
	for name, want := range map[string]string{"DLE": "not a write command", "GET": "only reads"} {
		if out, err := l.command("search", "--from", l.url, "--command", name).CombinedOutput(); err == nil || !strings.Contains(string(out), want) {
			t.Errorf("%s: %v: %s", name, err, out)
		}
	}
}

func TestOneFixedShardIsNotTakenForTheWholeKeyspace(t *testing.T) {
	t.Parallel()
	s, l := shards.Start(t, shards.Plain), newDirectory(t)
	l.begin(s.Low).await("one shard")
	c := s.Low.Client(t)
	c.Must("OK", "SET", "b", "v")
	before := moment()
	c.Must("1", "DEL", "b")
	l.settle(c)
	l.expect(control.Failed, "1 matching key is in slots that",
		"restore-keys", "--into", "redis://"+s.High.Addr, "--match=*", "--until", before)
	l.restoreKeys(s.Low, control.KeyCounts{Created: 1}, "--match=*", "--until", before)
}

func TestAFlushBeforeAMissingObjectIsNamed(t *testing.T) {
	t.Parallel()
	source, l := startServer(t), newDirectory(t)
	c, a := source.Client(t), l.begin(source)
	pipeline(c, "SET k v\nFLUSHALL\n")
	l.settle(c)
	untilFlush := len(l.objects("log/*/*"))
	for range 3 {
		c.Must("OK", "SET", "later", "v")
		l.settle(c)
	}
	a.stop()
	must(t, os.Remove(l.objects("log/*/*")[untilFlush]))
	refusal := l.expect(control.Damaged, "the FLUSHALL at", "restore", t.TempDir(), "--before-flush")
	_, until, _ := strings.Cut(refusal.Message, "restore with --until ")
	l.restore("--until", until).Must("v", "GET", "k")
}
