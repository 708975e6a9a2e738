package keyrestore

import (
	"log/slog"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/bucket/directory"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/restore"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }

// newJob restores into a new server. The archive has the key n in database 3, with the value "after".
func newJob(t *testing.T) (Job, *servertest.Client) {
	store, err := directory.Open("../../../test/archive/testdata/format-1", false)
	if err != nil {
		t.Fatal(err)
	}
	server := servertest.Start(t)
	client := server.Client(t)
	client.Must("OK", "SELECT", "3")
	return Job{
		From: restore.Location{Bucket: store, Log: slog.New(slog.DiscardHandler)}, Into: control.Source{Address: server.Addr},
		Keys: restore.Keys{Patterns: []string{"n"}}, Scratch: t.TempDir(),
	}, client
}

func TestAKeyThatExistsIsReplacedOnlyOnRequest(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*Job)
		want   string
	}{
		{"by default", func(*Job) {}, "present"},
		{"with Replace", func(j *Job) { j.Replace = true }, "after"},
		{"in a dry run", func(j *Job) { j.Replace, j.DryRun = true, true }, "present"},
		{"by another pattern", func(j *Job) { j.Replace, j.Keys.Patterns = true, []string{"other"} }, "present"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			job, client := newJob(t)
			client.Must("OK", "SET", "n", "present")
			tt.change(&job)
			if _, err := job.Run(t.Context()); err != nil {
				t.Fatal(err)
			}
			client.Must(tt.want, "GET", "n")
		})
	}
}

func TestKeysThatDoNotFitAreSentOnlyIfEvictionIsAllowed(t *testing.T) {
	job, client := newJob(t)
	client.Must("OK", "CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", "1")
	result, err := job.Run(t.Context())
	if stats := client.Info("commandstats"); err == nil || stats["cmdstat_restore"] != "" {
		t.Errorf("the result is %q (%v), and the server has got RESTORE: %s", result.Message, err, stats["cmdstat_restore"])
	}
	job.AllowEviction = true
	_, _ = job.Run(t.Context()) // the server refuses the key, because no eviction can make room for it
	if client.Info("commandstats")["cmdstat_restore"] == "" {
		t.Error("with AllowEviction, the server has got no RESTORE")
	}
}
