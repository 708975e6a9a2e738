package keyrestore

import (
	"log/slog"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/bucket/directory"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/restore"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }

// newJob restores into a new server. The archive has the key n in database 3, with the value "after".
func newJob(t *testing.T) (Job, *servertest.Client) {
	bucket, err := directory.Open("../../../test/archive/testdata/format-1", false)
	if err != nil {
		t.Fatal(err)
	}
	server := servertest.Start(t)
	client := server.Client(t)
	client.Must("OK", "SELECT", "3")
	return Job{
		From: restore.Location{Bucket: bucket, Log: slog.New(slog.DiscardHandler)}, Into: control.Source{Address: server.Addr},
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

func TestAKeyIsRestoredUnderAnotherName(t *testing.T) {
	for _, tt := range []struct {
		name, pattern, as string
		replace           bool
		want              string // n, old and old:n
	}{
		{"one name for one key", "n", "old", true, "[present after <nil>]"},
		{"a key of the new name is kept", "n", "old", false, "[present taken <nil>]"},
		{"a star stands for the key's name", "[n]", "old:*", true, "[present taken after]"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			job, client := newJob(t)
			client.Must("OK", "MSET", "n", "present", "old", "taken")
			job.Keys.Patterns, job.As, job.Replace = []string{tt.pattern}, tt.as, tt.replace
			if _, err := job.Run(t.Context()); err != nil {
				t.Fatal(err)
			}
			client.Must(tt.want, "MGET", "n", "old", "old:n")
		})
	}
}

func TestSeveralKeysDoNotGetOneName(t *testing.T) {
	for patterns, refused := range map[string]bool{"n": false, `n\*`: false, "n*": true, "n?": true, "[mn]": true, "m n": true} {
		job, _ := newJob(t)
		job.Keys.Patterns, job.As = strings.Fields(patterns), "old"
		if _, err := job.Run(t.Context()); (err != nil) != refused {
			t.Errorf("--match %s: %v", patterns, err)
		}
	}
}

func TestARenamedKeyGoesToTheShardOfItsNewName(t *testing.T) {
	job := Job{As: "{b}:*", Keys: restore.Keys{Patterns: []string{"*"}}}
	keyspace := store.New(store.Options{Databases: 1})
	defer keyspace.Close()
	keyspace.DB(0).SetString([]byte("a"), []byte("v"), 0)
	e, _ := keyspace.DB(0).Find([]byte("a"))
	only := func(key string) slots.Set {
		set, err := slots.ParseSet(strconv.Itoa(int(slots.Of([]byte(key)))))
		if err != nil {
			t.Fatal(err)
		}
		return set
	}
	for shard, want := range map[string]bool{"a": false, "b": true} {
		if s := (&sender{Job: job, archived: only("a"), taken: only(shard)}); s.chosen(e) != want {
			t.Errorf("for the shard of %s, chosen is %v", shard, !want)
		}
	}
}
