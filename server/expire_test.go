package server

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/log/aof"
	"github.com/lockstep-db/lockstep/server/reactor"
	"github.com/lockstep-db/lockstep/server/store"
)

// stillServer is a server that does not run, so that a test can set its clock.
func stillServer(t *testing.T) *Server {
	t.Helper()
	return stillServerWith(t, config.Default())
}

func stillServerWith(t *testing.T, cfg *config.Config) *Server {
	t.Helper()
	cfg.Dir = t.TempDir()
	s, err := New(Options{Config: cfg, Output: io.Discard, Embedded: true})
	if err != nil {
		t.Fatal(err)
	}
	if s.reactor, err = reactor.New(&s.clock); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		s.reactor.Close()
		s.keyspace.Close()
		s.releaseDataFile()
	})
	return s
}

// TestTheCycleLeavesAKeyItsLastMillisecond: it removed keys one millisecond before commands take them for
// expired.
func TestTheCycleLeavesAKeyItsLastMillisecond(t *testing.T) {
	s := stillServer(t)
	db := s.keyspace.DB(0)
	const at = 1_000_000
	db.SetString([]byte("k"), []byte("v"), at)
	for want, now := range []int64{at, at + 1} {
		s.clock.UnixMilli = now
		if e, ok := db.Find([]byte("k")); !ok || e.Expired(now) != (want == 1) {
			t.Fatalf("at %d the key exists: %v, has expired: %v", now, ok, !ok || e.Expired(now))
		}
		if s.expiring.keys(s, 0); db.Len() != 1-want {
			t.Errorf("at %d the cycle has left %d keys; want %d", now, db.Len(), 1-want)
		}
	}
}

// TestATransactionFailsWhenAKeyExpiresThatWasReadInItsLastMillisecond: WATCH took the key for one that had
// expired before, so EXEC went on although the client had read a value that was gone.
func TestATransactionFailsWhenAKeyExpiresThatWasReadInItsLastMillisecond(t *testing.T) {
	s := stillServer(t)
	const at = 1_000_000
	s.keyspace.DB(0).SetString([]byte("k"), []byte("v"), at)
	for _, c := range []struct {
		watched int64
		fails   bool
	}{{at, true}, {at + 1, false}} {
		client := &conn{}
		s.clock.UnixMilli = c.watched
		s.watch.add(s, client, 0, []byte("k"))
		s.clock.UnixMilli = at + 2
		if got := s.watch.anyExpired(s, client); got != c.fails {
			t.Errorf("watched at %d, a key that lives until %d has expired since: %v", c.watched, at, got)
		}
	}
}

type failingLog struct {
	commit.Log
	err error
}

func (l *failingLog) Progress() aof.Progress { return aof.Progress{Complete: true, Err: l.err} }
func (*failingLog) Append([]byte)            {}
func (*failingLog) SetBuffered(bool)         {}
func (*failingLog) SetPolicy(aof.Policy)     {}

// TestNothingExpiresWhileTheRemovalWouldBeLost: each removal made the reads of its key wait for a disk or for
// replicas that did not answer.
func TestNothingExpiresWhileTheRemovalWouldBeLost(t *testing.T) {
	s := stillServer(t)
	db := s.keyspace.DB(0)
	db.SetString([]byte("k"), []byte("v"), 1)
	disk := &failingLog{}
	s.config.AppendOnly = true
	s.core.OpenLog(disk)
	for _, step := range []struct {
		name string
		err  error
		left int
	}{
		{"the disk fails", syscall.EIO, 1},
		{"it works again", nil, 0},
	} {
		disk.err = step.err
		s.core.PollLog()
		for s.expiring.begin(s); s.expiring.timer != nil; { // on a busy machine a slice may be over before it has begun
			s.expiring.slice(s)
		}
		if mode := s.expiryFor(&conn{}, command.ReadOnly); (mode == command.ExpireHide) != (step.left == 1) {
			t.Errorf("%s: commands treat expired keys by mode %v", step.name, mode)
		}
		if got := int(db.Len()); got != step.left {
			t.Errorf("%s: %d keys are left, want %d", step.name, got, step.left)
		}
	}
}

// TestAFewExpiredKeysAreFoundAmongManyLivingOnes: samples found them only by chance, and a tenth and more of all
// keys could be expired ones for hours.
func TestAFewExpiredKeysAreFoundAmongManyLivingOnes(t *testing.T) {
	const keys, now, day = 4 * sweepLeast, 1_800_000_000_000, 86_400_000
	for name, tt := range map[string]struct{ oneIn, cycles int }{
		"a few":                     {10_000, 4},
		"many make it go on faster": {25, 2},
	} {
		t.Run(name, func(t *testing.T) {
			s := stillServer(t)
			s.clock.UnixMilli, s.env.Rand = now, rand.NewPCG(1, 2).Uint64 // its first sample has no expired key
			db, living := s.keyspace.DB(3), 0
			for i := range keys {
				at := int64(now - 1)
				if i%tt.oneIn != 0 {
					at, living = now+day, living+1
				}
				db.SetString(fmt.Append(nil, i), []byte("v"), at)
			}
			for cycle := range tt.cycles {
				if db.Len() == living {
					t.Fatalf("%d cycles have passed all keys, which is more work than they should do", cycle)
				}
				for s.expiring.keys(s, 0) { // each slice is over after one round
				}
			}
			if db.Len() != living || s.expiring.averageOf(3) < day*9/10 {
				t.Errorf("%d expired keys are left, and the others live for %d ms", db.Len()-living, s.expiring.averageOf(3))
			}
		})
	}
}

// TestExpiredKeysDoNotPileUpBehindTheSweep: keys that live for days gather at one end of the index, and short-lived
// ones at the other. While the sweep was among the former, it found no reason to hurry, however many had expired.
func TestExpiredKeysDoNotPileUpBehindTheSweep(t *testing.T) {
	const living, now, day = 8 * sweepLeast, 1_800_000_000_000, 86_400_000
	s := stillServer(t)
	s.clock.UnixMilli, s.env.Rand = now, rand.NewPCG(1, 2).Uint64
	db := s.keyspace.DB(0)
	cycle := func() {
		for s.expiring.keys(s, 0) {
		}
	}
	for i := range living {
		db.SetString(fmt.Append(nil, i), nil, now+day)
	}
	cycle()
	for i := range living / 4 {
		db.SetString(fmt.Append(nil, "short", i), nil, now-1)
	}
	cycle() // to the end of the sweep
	cycle()
	if left := db.Len() - living; left != 0 {
		t.Errorf("%d expired keys are left beside %d living ones", left, living)
	}
}

// TestASliceEndsBetweenDatabases: the cycle only looked at the clock within a database, so a few expired keys in each of
// thousands held all clients up.
func TestASliceEndsBetweenDatabases(t *testing.T) {
	s := stillServer(t)
	s.clock.UnixMilli = 1_800_000_000_000
	databases := s.keyspace.Databases()
	for i := range databases {
		s.keyspace.DB(i).SetString([]byte("k"), nil, s.clock.UnixMilli-1)
	}
	for want := databases - 1; want >= 0; want-- {
		// Each slice is over after one round.
		if more := s.expiring.keys(s, -1); s.keyspace.Len() != want || more != (want > 0) {
			t.Fatalf("a slice has left %d keys, and says that there are more: %v; want %d", s.keyspace.Len(), more, want)
		}
	}
}

// TestTheSearchForFieldsGoesOnWhereItHasStopped: each slice began at the first database. With thousands of them its
// time was over before it reached the last ones, whose fields stayed.
func TestTheSearchForFieldsGoesOnWhereItHasStopped(t *testing.T) {
	s := stillServer(t)
	s.clock.UnixMilli = 1_800_000_000_000
	first, last := s.keyspace.DB(0), s.keyspace.DB(s.keyspace.Databases()-1)
	addExpired := func(db *store.DB) {
		hash := db.EditHash([]byte("hash"))
		hash.Set([]byte("field"), []byte("v"))
		hash.SetTime([]byte("field"), s.clock.UnixMilli-1)
	}
	addExpired(last)
	s.expiring.fields(s, -1) // the time is over when it finds the field
	addExpired(first)
	if s.expiring.fields(s, math.MaxInt64); first.Len() != 1 || last.Len() != 0 {
		t.Fatalf("the next slice has left %d hashes in the first database and %d in the last; want 1 and 0", first.Len(), last.Len())
	}
	for s.expiring.begin(s); s.expiring.timer != nil; {
		s.expiring.slice(s)
	}
	if first.Len() != 0 {
		t.Error("the next tick has not gone back to the first database")
	}
}

// TestThousandsOfQuietDatabasesTakeTurns: each cycle sampled and swept all of them, which kept an idle server busy.
func TestThousandsOfQuietDatabasesTakeTurns(t *testing.T) {
	const rest, cycles = 4, 20
	cfg := config.Default()
	cfg.Databases = rest * quietPerCycle
	s := stillServerWith(t, cfg)
	s.clock.UnixMilli = 1_800_000_000_000
	for i := range cfg.Databases {
		s.keyspace.DB(i).SetString([]byte("k"), nil, s.clock.UnixMilli+1000)
	}
	run := func(cycles int) (visits int) {
		for range cycles {
			for s.expiring.keys(s, -1) { // each slice is over after one round
				visits++
			}
		}
		return visits
	}
	if visits := run(cycles); visits > cycles*cfg.Databases/3 {
		t.Errorf("%d cycles have made %d visits to %d databases", cycles, visits, cfg.Databases)
	}
	s.clock.UnixMilli += 2000
	if run(rest + 1); s.keyspace.Len() > 0 {
		t.Errorf("%d expired keys are left", s.keyspace.Len())
	}
}
