package expiry

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/client/parttest"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/process/config"
)

func newCycle(h *parttest.Host) *Cycle { return New(h, &h.Env, &h.Clock) }

// TestTheCycleLeavesAKeyItsLastMillisecond: it removed keys one millisecond before commands take them for
// expired.
func TestTheCycleLeavesAKeyItsLastMillisecond(t *testing.T) {
	s := newCycle(parttest.New(t, 16))
	db := s.env.Keyspace.DB(0)
	const at = 1_000_000
	db.SetString([]byte("k"), []byte("v"), at)
	for want, now := range []int64{at, at + 1} {
		s.clock.UnixMilli = now
		if e, ok := db.Find([]byte("k")); !ok || e.Expired(now) != (want == 1) {
			t.Fatalf("at %d the key exists: %v, has expired: %v", now, ok, !ok || e.Expired(now))
		}
		if s.keys(0); db.Len() != 1-want {
			t.Errorf("at %d the cycle has left %d keys; want %d", now, db.Len(), 1-want)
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
			s := newCycle(parttest.New(t, 16))
			s.clock.UnixMilli, s.env.Rand = now, rand.NewPCG(1, 2).Uint64 // its first sample has no expired key
			db, living := s.env.Keyspace.DB(3), 0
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
				for s.keys(0) { // each slice is over after one round
				}
			}
			if db.Len() != living || s.AverageTTL(3) < day*9/10 {
				t.Errorf("%d expired keys are left, and the others live for %d ms", db.Len()-living, s.AverageTTL(3))
			}
		})
	}
}

// TestExpiredKeysDoNotPileUpBehindTheSweep: keys that live for days gather at one end of the index, and short-lived
// ones at the other. While the sweep was among the former, it found no reason to hurry, however many had expired.
func TestExpiredKeysDoNotPileUpBehindTheSweep(t *testing.T) {
	const living, now, day = 8 * sweepLeast, 1_800_000_000_000, 86_400_000
	s := newCycle(parttest.New(t, 16))
	s.clock.UnixMilli, s.env.Rand = now, rand.NewPCG(1, 2).Uint64
	db := s.env.Keyspace.DB(0)
	cycle := func() {
		for s.keys(0) {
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
	s := newCycle(parttest.New(t, 16))
	s.clock.UnixMilli = 1_800_000_000_000
	databases := s.env.Keyspace.Databases()
	for i := range databases {
		s.env.Keyspace.DB(i).SetString([]byte("k"), nil, s.clock.UnixMilli-1)
	}
	for want := databases - 1; want >= 0; want-- {
		// Each slice is over after one round.
		if more := s.keys(-1); s.env.Keyspace.Len() != want || more != (want > 0) {
			t.Fatalf("a slice has left %d keys, and says that there are more: %v; want %d", s.env.Keyspace.Len(), more, want)
		}
	}
}

// TestTheSearchForFieldsGoesOnWhereItHasStopped: each slice began at the first database. With thousands of them its
// time was over before it reached the last ones, whose fields stayed.
func TestTheSearchForFieldsGoesOnWhereItHasStopped(t *testing.T) {
	s := newCycle(parttest.New(t, 16))
	s.clock.UnixMilli = 1_800_000_000_000
	first, last := s.env.Keyspace.DB(0), s.env.Keyspace.DB(s.env.Keyspace.Databases()-1)
	addExpired := func(db *store.DB) {
		hash := db.EditHash([]byte("hash"))
		hash.Set([]byte("field"), []byte("v"))
		hash.SetTime([]byte("field"), s.clock.UnixMilli-1)
	}
	addExpired(last)
	s.fields(-1) // the time is over when it finds the field
	addExpired(first)
	if s.fields(math.MaxInt64); first.Len() != 1 || last.Len() != 0 {
		t.Fatalf("the next slice has left %d hashes in the first database and %d in the last; want 1 and 0", first.Len(), last.Len())
	}
	for s.begin(); s.unfinished; {
		s.slice()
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
	s := newCycle(parttest.New(t, cfg.Databases))
	s.clock.UnixMilli = 1_800_000_000_000
	for i := range cfg.Databases {
		s.env.Keyspace.DB(i).SetString([]byte("k"), nil, s.clock.UnixMilli+1000)
	}
	run := func(cycles int) (visits int) {
		for range cycles {
			for s.keys(-1) { // each slice is over after one round
				visits++
			}
		}
		return visits
	}
	if visits := run(cycles); visits > cycles*cfg.Databases/3 {
		t.Errorf("%d cycles have made %d visits to %d databases", cycles, visits, cfg.Databases)
	}
	s.clock.UnixMilli += 2000
	if run(rest + 1); s.env.Keyspace.Len() > 0 {
		t.Errorf("%d expired keys are left", s.env.Keyspace.Len())
	}
}

func TestAReplicaExpiresOnlyWhatItsOwnClientsWrote(t *testing.T) {
	h := parttest.New(t, 1)
	h.Is = admit.Following | admit.Passive
	e, db := newCycle(h), h.Env.Keyspace.DB(0)
	db.SetString([]byte("own"), nil, 1)
	db.SetString([]byte("replicated"), nil, 1)
	e.NoteOwn(0, []byte("own"))
	for range 100 { // on a busy machine its time may be over before it has begun
		e.Tick()
	}
	if _, live := e.Live(keys.Name{Key: "replicated"}); live || e.Own() != 0 || len(h.Effects) != 1 || !strings.HasSuffix(h.Effects[0], " own") {
		t.Errorf("live: %v; %d keys are remembered; effects: %q", live, e.Own(), h.Effects)
	}
}
