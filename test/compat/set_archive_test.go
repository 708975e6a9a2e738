package compat

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
	"github.com/lockstep-db/lockstep/test/rig"
)

// shardArchiver is the archiver of one shard of the set big. The test is its operator.
type shardArchiver struct {
	*rig.Process
	t          *testing.T
	shard      *shards.Shard
	client     control.Client
	assignment control.Assignment
}

func archiveShard(t *testing.T, program, location string, s *shards.Shard) *shardArchiver {
	t.Helper()
	ca, certs := instancetest.New(t), t.TempDir()
	ca.WriteServer(certs)
	a := &shardArchiver{t: t, shard: s, client: control.Client{
		HTTP: &http.Client{Transport: &http.Transport{TLSClientConfig: ca.ClientTLS()}}, Address: "127.0.0.1:" + strconv.Itoa(rig.FreePort(t)),
	}}
	a.assignment = control.Assignment{
		Sources:           []control.Source{{Address: s.Primary.Addr, User: instance.ReplicationUser, Password: "within-" + s.Name}},
		SnapshotOnPrimary: true, Set: control.Set{Name: "big", ID: "one"},
	}
	a.Process = rig.Start(t, exec.Command(program, "run", "--to", filepath.Join(location, s.Name), "--archive", "one-"+s.Name,
		"--interval", "100ms", "--retention", "0", "--listen", a.client.Address, "--tls-dir", certs), "")
	a.awaitCurrent(time.Now())
	return a
}

// awaitCurrent returns when the archive's log goes beyond a time.
func (a *shardArchiver) awaitCurrent(at time.Time) {
	a.t.Helper()
	c := a.shard.Client()
	servertest.Until(a.t, "the archive of "+a.shard.Name+" is current", func() error {
		c.Do("PUBLISH", "tick", "") // sooner than a heartbeat
		st, err := a.client.Assign(a.t.Context(), a.assignment)
		if err == nil && !slices.ContainsFunc(st.Ranges, func(r control.Range) bool { return r.To.After(at) && r.To.After(r.From) }) {
			return fmt.Errorf("the status is %+v", st)
		}
		return err
	})
}

// storedSetArchives describes the archives of a set, and the directories of its shards.
type storedSetArchives struct {
	Times  map[string]string // by the value that all keys had then
	Shards []storedShard
}

// record archives a set while write runs. mark gives all keys a value, and notes the time.
func (a storedSetArchives) record(t *testing.T, program, location string, set *shards.Managed, write func(mark func(value string))) {
	archivers := []*shardArchiver{archiveShard(t, program, location, set.Shards[0]), archiveShard(t, program, location, set.Shards[1])}
	write(func(value string) {
		fillSet(t, set, value)
		at := afterAllWrites(set)
		for _, archiver := range archivers {
			archiver.awaitCurrent(at)
		}
		a.Times[value] = at.UTC().Format(time.RFC3339Nano)
	})
	for _, archiver := range archivers {
		archiver.Stop(t)
	}
}

func writeSetArchives(t *testing.T, r release, dir string) storedSetArchives {
	set, a := releasedSet(t, r, true), storedSetArchives{Times: map[string]string{}}
	a.record(t, r.program(t, control.Program), filepath.Join(dir, "location"), set, func(mark func(string)) {
		move := set.Plan(set.Shards[0], set.Shards[1], moving)
		for _, step := range moveSteps {
			step.take(move)
			mark(step.name)
		}
	})
	a.Shards = storeSet(t, set, dir)
	return a
}

// The archives follow a set through a move. The present archiver restores the time of each step, both before and
// after it has continued the archives.
func TestStoredArchivesOfASetOpenWholeAndAreContinued(t *testing.T) {
	if testing.Short() {
		t.Skip("restores many times: run make test-compat")
	}
	forReleasesSince(t, firstWithShards, func(t *testing.T, r release) {
		dir, a := stored(t, r, "set-archives", writeSetArchives)
		location, set := filepath.Join(dir, "location"), shards.StartManaged(t, shards.Options{AOF: true})
		set.Plan(set.Shards[0], set.Shards[1], moving) // takes the ID of the stored move
		resumeSet(t, set, dir, a.Shards)
		t.Run("as released", func(t *testing.T) { a.restoreAll(t, location, set) })
		a.record(t, rig.Program(t, control.Program), location, set, func(mark func(string)) {
			set.Move(set.Shards[1], set.Shards[0], moving)
			mark("moved back")
		})
		t.Run("continued", func(t *testing.T) { a.restoreAll(t, location, set) })
	})
}

func (a storedSetArchives) restoreAll(t *testing.T, location string, set *shards.Managed) {
	archiver := rig.Program(t, control.Program)
	if len(a.Times) < len(moveSteps) {
		t.Fatalf("the times are %v, want one for each step", a.Times)
	}
	for _, s := range set.Shards {
		run(t, present, archiver, "verify", "--from", filepath.Join(location, s.Name))
	}
	for value, at := range a.Times {
		until, into := "--until="+at, servertest.Start(t)
		run(t, present, archiver, "plan", "--from", location, "--set=big", until)
		run(t, present, archiver, "restore-keys", "--from", location, "--set=big", until, "--match=*", "--into=redis://"+into.Addr)
		c := into.Client(t)
		c.Must(fmt.Sprint(shardKeys), "DBSIZE")
		for i := range shardKeys {
			c.Must(value, "GET", fmt.Sprint("key", i))
		}
		for _, s := range set.Shards { // as the operator restores a set
			dir := t.TempDir()
			run(t, present, archiver, "restore", "--from", filepath.Join(location, s.Name), "--shard-of=one", until, dir)
			servertest.Start(t, "--dir", dir, "--appendonly", "yes").Client(t).Must(value, "GET", keyThatStays(set, s))
		}
	}
}

// afterAllWrites returns a time that is later than every timestamp in a set's streams. A step of a move puts a stream's
// clock ahead of the machine's, so that the step is later than the other shard's last write.
func afterAllWrites(set *shards.Managed) time.Time {
	millis := streamclock.TickEnd(time.Now().UnixMilli())
	for _, s := range set.Shards {
		millis = max(millis, s.Primary.Status().Shard.LedgerTime)
	}
	return time.UnixMilli(millis + streamclock.Tick)
}

// keyThatStays returns a key that is in a shard at all times.
func keyThatStays(set *shards.Managed, s *shards.Shard) string {
	moved, _ := slots.ParseSet(moving) // a constant
	for i := 0; ; i++ {
		if key := fmt.Sprint("key", i); set.Owner(key) == s && !moved.Has(slots.Of([]byte(key))) {
			return key
		}
	}
}
