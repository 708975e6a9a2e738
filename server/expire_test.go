package server

import (
	"io"
	"testing"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/reactor"
)

// stillServer is a server that does not run, so that a test can set its clock.
func stillServer(t *testing.T) *Server {
	t.Helper()
	cfg := config.Default()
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
	s.expiring.averageTTL = make([]int64, s.keyspace.Databases())
	db := s.keyspace.DB(0)
	const at = 1_000_000
	db.SetString([]byte("k"), []byte("v"), at)
	for want, now := range []int64{at, at + 1} {
		s.clock.UnixMilli = now
		if e, ok := db.Find([]byte("k")); !ok || e.Expired(now) != (want == 1) {
			t.Fatalf("at %d the key exists: %v, has expired: %v", now, ok, !ok || e.Expired(now))
		}
		if _, due := s.expiring.round(s, db); due != want {
			t.Errorf("at %d the cycle removed %d keys; want %d", now, due, want)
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

// TestNothingExpiresWhileTheRemovalWouldBeLost: each removal made the reads of its key wait for a disk or for
// replicas that did not answer.
func TestNothingExpiresWhileTheRemovalWouldBeLost(t *testing.T) {
	s := stillServer(t)
	db := s.keyspace.DB(0)
	db.SetString([]byte("k"), []byte("v"), 1)
	for _, step := range []struct {
		name         string
		disk, quorum bool
		left         int
	}{
		{"the disk fails", true, false, 1},
		{"too few replicas answer", false, true, 1},
		{"both work again", false, false, 0},
	} {
		s.aof.failed, s.quorum.stuck = step.disk, step.quorum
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
