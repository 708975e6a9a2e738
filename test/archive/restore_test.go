package archive_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/bucket/directory"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/checks"
)

// pipeline sends commands in one write.
func pipeline(c *servertest.Client, commands string) {
	c.Write([]byte(commands))
	for range strings.Count(commands, "\n") {
		c.Receive()
	}
}

func TestARestoreStopsJustBeforeAFlush(t *testing.T) {
	for name, start := range map[string]func(testing.TB, ...string) *servertest.Instance{"Lockstep": servertest.Start, "Redis": servertest.StartRedis} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source, l := start(t, "--repl-diskless-sync-delay", "0"), newDirectory(t)
			c, a := source.Client(t), l.begin(source, "--interval", "1h")
			pipeline(c, strings.Repeat("INCR n\n", 100)+"FLUSHALL\nINCR n\nMULTI\nINCR n\nFLUSHDB\nEXEC\nSET n after\n")
			c.Must("0", "WAIT", "1", "1200") // the archiver acknowledges once a second
			c.Must("OK", "SET", "n", "last")
			a.stop()

			l.restore().Must("last", "GET", "n")
			l.restore("--before-flush").Must("1", "GET", "n")
			l.restore("--before-flush", "--rdb").Must("1", "GET", "n")
			listings, err := l.list()
			must(t, err)
			if flushes := listings[0].Flushes; len(flushes) != 2 || flushes[0].Command != "FLUSHALL" {
				t.Fatalf("flushes: %v", flushes)
			}
			l.restore("--until", listings[0].Flushes[0].Time.Format(time.RFC3339Nano)).Must("100", "GET", "n")
		})
	}
}

func TestATimeInAnIdlePeriodIsReached(t *testing.T) {
	t.Parallel()
	source, l := startServer(t), newDirectory(t)
	l.begin(source)
	source.Client(t).Must("OK", "SET", "k", "v")
	idle := time.Now().Add(500 * time.Millisecond)
	servertest.Until(t, "heartbeats are archived", func() error {
		listings, err := l.list()
		return unless(err == nil && listings[0].Ranges[0].To.After(idle), listings)
	})
	l.restore("--until", idle.Format(time.RFC3339Nano)).Must("v", "GET", "k")
}

func TestARecreatedClusterSharesTheLocation(t *testing.T) {
	t.Parallel()
	source, l := startServer(t), newDirectory(t)
	l.expect(control.Empty, "", "restore", t.TempDir(), "--allow-empty")
	l.expect(control.NoBackup, "", "restore", t.TempDir())
	source.Client(t).Must("OK", "SET", "k", "v")
	l.begin(source, "--archive", "first", "--backup", "release").stop()
	l.begin(startServer(t), "--archive", "second").stop()

	l.expect(control.AmbiguousArchive, "second (", "restore", t.TempDir())
	l.expect(control.TargetUnreachable, "first", "restore", t.TempDir(), "--archive", "typo", "--allow-empty")
	l.expect(control.TargetUnreachable, "release", "restore", t.TempDir(), "--backup", "typo")
	l.restore("--archive", "first").Must("v", "GET", "k")
	l.restore("--backup", "release").Must("v", "GET", "k")
}

// formatOne copies an archive that must stay readable. Its history: SET n 1 in database 3,
// a base, INCR n, a key that has expired since, a failover, INCR n, the base "named",
// INCR n, FLUSHALL, SET n after.
func formatOne(t *testing.T) location {
	l := newDirectory(t)
	must(t, os.CopyFS(l.url, os.DirFS("testdata/format-1")))
	return l
}

func TestFormatOneStaysReadable(t *testing.T) {
	t.Parallel()
	l := formatOne(t)
	for flag, want := range map[string]string{"--rdb": "after", "--before-flush": "4", "--backup=named": "3"} {
		c := l.restore(flag)
		c.Must("OK", "SELECT", "3")
		c.Must(want, "GET", "n")
	}
	l.expect(control.Verified, "give the digest", "verify")
	l.expect(control.TargetUnreachable, "nearest that can be restored: 2026-", "restore", t.TempDir(), "--until=2100-01-01T00:00:00Z")
	l.expect(control.TargetUnreachable, "nearest that can be restored: 2026-", "restore", t.TempDir(), "--until=2020-01-01T00:00:00Z")
	l.expect(control.Failed, "--until", "restore", t.TempDir(), "--until=")

	must(t, os.WriteFile(l.objects("archive.json")[0], []byte(`{"format":2}`), 0o600))
	l.expect(control.Failed, "use a newer", "verify")
}

func TestABaseIsACompressedRDBFile(t *testing.T) {
	t.Parallel()
	object, err := os.ReadFile(formatOne(t).objects("base/*/*-named/*.rdb.zst")[0])
	must(t, err)
	z, err := zstd.NewReader(nil)
	must(t, err)
	defer z.Close()
	plain, err := z.DecodeAll(object, nil)
	must(t, err)
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "dump.rdb"), plain, 0o600))
	c := servertest.StartRedis(t, "--dir", dir).Client(t)
	c.Must("OK", "SELECT", "3")
	c.Must("3", "GET", "n")
}

func TestARestoreNeverReplacesData(t *testing.T) {
	t.Parallel()
	l, dir := formatOne(t), t.TempDir()
	l.expect(control.Restored, "", "restore", dir, "--for=a")
	l.expect(control.HoldsData, "", "restore", dir, "--for=b")
	l.expect(control.HoldsData, "", "restore", dir)
	must(t, os.RemoveAll(l.url))
	l.expect(control.Restored, "", "restore", dir, "--for=a")
	l.expect(control.Failed, "", "restore", t.TempDir(), "--allow-empty")
}

func TestTheDrillNamesADamagedObject(t *testing.T) {
	t.Parallel()
	l := formatOne(t)
	for _, path := range append(l.objects("base/*/*/*"), l.objects("log/*/*-flush.*")...) {
		good, err := os.ReadFile(path)
		must(t, err)
		flipped := bytes.Clone(good)
		flipped[len(good)/3] ^= 1
		for _, bad := range [][]byte{flipped, good[:len(good)/2]} {
			must(t, os.WriteFile(path, bad, 0o600))
			l.expect(control.Damaged, strings.TrimPrefix(path, l.url+"/"), "verify", "--recent")
		}
		must(t, os.WriteFile(path, good, 0o600))
	}
}

func TestAMissingObjectFailsTheRestore(t *testing.T) {
	t.Parallel()
	l, dir := formatOne(t), t.TempDir()
	must(t, os.Remove(l.objects("log/*/*-flush.*")[0]))
	l.expect(control.Damaged, "is missing", "restore", dir)
	l.expect(control.Damaged, "is missing", "restore", dir, "--before-flush")
	l.expect(control.Damaged, "is missing", "verify")
}

func TestTheDrillNoticesALogThatDoesNotLeadToTheNextBase(t *testing.T) {
	t.Parallel()
	l := formatOne(t)
	store, err := directory.Open(l.url, false)
	must(t, err)
	a := archive.Archive{Bucket: store, Name: "default"}
	catalog, err := a.Outline(t.Context())
	must(t, err)
	span := catalog.Ranges()[0]
	span, err = a.Expand(t.Context(), span, span.Bases[0], archive.Mark{Offset: span.End()})
	must(t, err)
	for _, s := range span.Log {
		index, stream, err := a.ReadSlice(t.Context(), archive.Slice{Segment: s.Segment, From: s.Segment.From, To: s.Segment.To})
		must(t, err)
		must(t, store.Delete(t.Context(), "default/"+s.Segment.Key()))
		object, err := s.Segment.Encode(index, bytes.ReplaceAll(stream, []byte("INCR"), []byte("DECR")))
		must(t, errors.Join(err, a.Write(t.Context(), object)))
	}
	l.expect(control.DigestMismatch, "", "verify")
}

func TestTheDrillComparesWithThePrimarysSums(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]string{"none": "", "a TTL": "EXPIRE session 200000", "a pending entry": "XACK stream group 1-1"} {
		t.Run(name, func(t *testing.T) {
			source, l := startServer(t), newDirectory(t)
			c := source.Client(t)
			c.Must("OK", "SET", "session", "v", "EX", "100000")
			c.Must("OK", "XGROUP", "CREATE", "stream", "group", "0", "MKSTREAM")
			l.begin(source)
			c.Must("1-1", "XADD", "stream", "1-1", "f", "v")
			c.Must("[[stream [[1-1 [f v]]]]]", "XREADGROUP", "GROUP", "group", "ann", "STREAMS", "stream", ">")
			if fault != "" {
				c.Must("1", append([]string{"DEBUG", "DIVERGE"}, strings.Fields(fault)...)...)
			}
			l.settle(c)
			l.expect(control.Verified, "has no consistency check", "verify")

			checks.Await(t, c, c.Text("REPLCHECK", "START"))
			l.settle(c)
			if fault == "" {
				l.expect(control.Verified, "it matches the primary's consistency check", "verify")
			} else {
				l.expect(control.DigestMismatch, "differ from the primary's data", "verify")
			}
		})
	}
}

func TestBadFlagsAreExplainedWithoutSecrets(t *testing.T) {
	t.Parallel()
	l, source := newDirectory(t), startServer(t)
	for flag, want := range map[string]string{
		"--source=redis://:hunter2%x@" + source.Addr: "percent-encoded",
		"--to=file://key:hunter2@/dir":               "credentials",
		"--to=file://" + l.url + "?secret=hunter2":   "unknown parameter",
		"--schedule=0 0 30 2 *":                      "never comes",
		"--retention=-1h":                            "30d",
		"--archive=a/b":                              "not valid",
		"--interval=0":                               "100ms",
	} {
		out, err := l.command("run", "--source=redis://"+source.Addr, "--to", l.url, flag).CombinedOutput()
		if text := fmt.Sprintf("%v: %s", err, out); err == nil || !strings.Contains(text, want) || strings.Contains(text, "hunter2") {
			t.Errorf("%s: %s, want %q", flag, text, want)
		}
	}
}

func TestARestoredSnapshotHasItsPosition(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	end := formatOne(t).expect(control.Restored, "", "restore", dir, "--in-place", "--rdb").Position
	data, err := os.ReadFile(filepath.Join(dir, "dump.rdb"))
	must(t, err)
	if c, err := snapshot.Examine(bytes.NewReader(data)); c.Position != (snapshot.Position{ID: end.ID, Offset: end.Offset, DB: 3}) {
		t.Errorf("it is at %+v (%v), want %+v in database 3", c.Position, err, end)
	}
}
