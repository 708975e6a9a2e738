package archive_test

import (
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestAnAwkwardStore(t *testing.T) {
	t.Parallel()
	var seen sync.Map
	first := func(what string) bool {
		_, again := seen.LoadOrStore(what, true)
		return !again
	}
	for name, intercept := range map[string]func(http.ResponseWriter, *http.Request) bool{
		"is in another region": func(w http.ResponseWriter, r *http.Request) bool {
			w.Header().Set("X-Amz-Bucket-Region", "eu-west-1")
			return !strings.Contains(r.Header.Get("Authorization"), "/eu-west-1/") && refuse(w, http.StatusMovedPermanently, "PermanentRedirect")
		},
		"cuts each download off once": func(w http.ResponseWriter, r *http.Request) bool {
			if r.Method != http.MethodGet || !first(r.URL.Path) {
				return false
			}
			w.Header().Set("Content-Length", "1000")
			return refuse(w, http.StatusOK, "")
		},
		"leaves an upload unanswered": func(_ http.ResponseWriter, r *http.Request) bool { return uploadsLog(r) && first("hang") && hang(r) },
		"has the marker in Glacier": func(w http.ResponseWriter, r *http.Request) bool {
			return strings.HasSuffix(r.URL.Path, "archive.json") && refuse(w, http.StatusForbidden, "InvalidObjectState")
		},
		"has no conditional writes": func(w http.ResponseWriter, r *http.Request) bool {
			conditional := r.Header.Get("If-None-Match") != ""
			if conditional && !first("condition") {
				t.Errorf("%s is sent twice", r.URL.Path)
			}
			return conditional && refuse(w, http.StatusNotImplemented, "NotImplemented")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if log := roundTrip((&fakeS3{intercept: intercept}).start(t)).log.String(); strings.Count(log, "taking a base") != 1 {
				t.Error("it took a second snapshot")
			}
		})
	}
}

func TestAKillBetweenParallelUploadsLeavesNoHole(t *testing.T) {
	t.Parallel()
	var stuck atomic.Value
	var healed atomic.Bool
	s := &fakeS3{intercept: func(_ http.ResponseWriter, r *http.Request) bool {
		return uploadsLog(r) && !healed.Load() && (stuck.CompareAndSwap(nil, r.URL.Path) || stuck.Load() == r.URL.Path) && hang(r)
	}}
	source, l := startServer(t), s.start(t)
	c, a := source.Client(t), l.begin(source)
	servertest.Until(t, "later segments overtake one", func() error {
		c.Do("INCR", "n")
		return unless(len(s.below("default/log/")) >= 3, "they have not")
	})
	a.kill()
	healed.Store(true)
	l.expect(control.Verified, "", "verify")
	l.run(source)
	if listing := l.settle(c); len(listing.Bases) != 1 || len(listing.Damage) > 0 {
		t.Errorf("the hole was not filled: %+v", listing)
	}
	l.restore().Must(c.Text("GET", "n"), "GET", "n")
}

func TestAnArchiverProvesThatItCanWrite(t *testing.T) {
	t.Parallel()
	var readOnly atomic.Bool
	l := (&fakeS3{intercept: func(w http.ResponseWriter, r *http.Request) bool {
		return readOnly.Load() && r.Method == http.MethodPut && refuse(w, http.StatusForbidden, "AccessDenied")
	}}).start(t)
	l.archiveKeys(startServer(t), "k", 1)
	readOnly.Store(true)
	operator := l.startManaged()
	operator.until("it is refused", func(s control.Status) bool {
		return s.Unproven && strings.Contains(s.StoreError, "store: AccessDenied")
	})
	readOnly.Store(false)
	operator.until("it has written", func(s control.Status) bool { return !s.Unproven })
}

func TestAKilledRestoreBlocksTheServerAndCanBeRepeated(t *testing.T) {
	t.Parallel()
	var asked atomic.Bool
	l, dir := (&fakeS3{intercept: func(_ http.ResponseWriter, r *http.Request) bool {
		// Only a restore lists the root, and does so first.
		return r.URL.Query().Has("delimiter") && r.URL.Query().Get("prefix") == "" && !asked.Swap(true) && hang(r)
	}}).start(t), t.TempDir()
	l.archiveKeys(startServer(t), "k", 10)
	job := l.command("restore", "--from", l.url, dir)
	must(t, job.Start())
	servertest.Until(t, "the restore waits for the store", func() error { return unless(asked.Load(), "it has not asked") })
	must(t, job.Process.Kill())
	must(t, unless(job.Wait() != nil, "the restore was not killed"))
	for range 2 {
		p := &process{t: t, cmd: servertest.Command(t, servertest.FreePort(t), "--dir", dir, "--appendonly", "yes")}
		p.cmd.Stdout, p.cmd.Stderr, p.wait = &p.log, &p.log, sync.OnceValue(p.cmd.Wait)
		must(t, p.cmd.Start())
		t.Cleanup(p.kill)
		must(t, unless(p.await("repeat the restore").wait() != nil, "the server exited with status 0"))
	}
	l.expect(control.Restored, "", "restore", dir)
	startServer(t, "--dir", dir).Client(t).Must("10", "DBSIZE")
}
