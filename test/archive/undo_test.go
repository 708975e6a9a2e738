package archive_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/servertest"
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
	l.expect(control.Failed, "refused 302 keys", "restore-keys", "--into=redis://"+other.Addr, until, "--match=*")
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
