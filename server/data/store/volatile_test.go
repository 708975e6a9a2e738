package store

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

func TestAKeyThatComesAndGoesCostsTheVolatileIndexNoNewPage(t *testing.T) {
	a := newArena()
	defer a.close()
	v := volatileIndex{arena: a}
	for _, border := range []int{0, dropIndexes, segmentIndexes} {
		for v.count < border {
			v.add(1)
		}
		i := v.add(1)
		cell := v.cell(i)
		if v.remove(i); cell[0] == 0 {
			t.Errorf("the page of place %d was given back at once", i)
		}
	}
	first := v.segments[0].mem
	for v.count > 0 {
		v.remove(uint32(v.count - 1))
	}
	if len(v.segments) != 1 || first[spanSize] != 0 || first[chunkSize-indexWidth] != 0 {
		t.Errorf("an empty index keeps more than one span, in %d segments", len(v.segments))
	}
	v.release()
}

// TestASweepFindsWhatHadExpiredWhenItBegan changes keys and their times between its steps, in every way that
// moves a cell or may leave a hint untrue.
func TestASweepFindsWhatHadExpiredWhenItBegan(t *testing.T) {
	k := New(Options{Databases: 1})
	defer k.Close()
	db, rng := k.DB(0), rand.New(rand.NewPCG(1, 2))
	now := int64(hintMask<<hintShift - 20_000) // hints soon come round
	times, overdue := map[string]int64{}, map[string]bool{}
	forget := func(key string) { delete(times, key); delete(overdue, key) }
	change := func() {
		key, at := fmt.Sprint(rng.IntN(500)), now+rng.Int64N(1<<rng.IntN(34))-50
		if rng.IntN(8) == 0 {
			at = 0
		}
		_, exists := times[key]
		switch other := fmt.Sprint(rng.IntN(500)); rng.IntN(4) {
		case 0:
			db.Delete([]byte(key))
			forget(key)
			return
		case 1:
			if !db.SetExpire([]byte(key), at) {
				return
			}
		case 2:
			if !exists || other == key {
				return
			}
			db.Rename([]byte(key), []byte(other))
			at = times[key]
			forget(key)
			key = other
		default:
			db.SetString([]byte(key), make([]byte, rng.IntN(100)), at)
		}
		forget(key)
		times[key] = at
	}
	for range 2000 {
		now += rng.Int64N(1 << rng.IntN(26))
		for key, at := range times {
			if at != 0 && at < now {
				overdue[key] = true
			}
		}
		for ended := false; !ended; {
			var due []string
			_, ended = db.SweepVolatile(now, 1+rng.IntN(50), func(e Entry) { due = append(due, string(e.Key())) })
			for _, key := range due {
				if times[key] == 0 || times[key] >= now {
					t.Fatalf("at %d a key is visited that expires at %d", now, times[key])
				}
				db.Delete([]byte(key))
				forget(key)
			}
			for range 5 {
				change()
			}
		}
		for key := range overdue {
			t.Fatalf("a sweep at %d has missed a key that expired at %d", now, times[key])
		}
	}
}

func TestASweepNeedsNoEntryOfAKeyThatLivesOn(t *testing.T) {
	k := New(Options{Databases: 1})
	defer k.Close()
	const keys, now, year = segmentIndexes + 100, 1_800_000_000_000, 365 * 86_400_000
	db := k.DB(0)
	for i := range int64(keys) {
		db.SetString(fmt.Append(nil, i), nil, now+1000+i*(year/keys))
	}
	calls := func() (n int) {
		for ended := false; !ended; n++ {
			_, ended = db.SweepVolatile(now, keys, func(Entry) { t.Fatal("a living key is visited") })
		}
		return n
	}
	calls() // it corrects the hints that are too far ahead
	if n := calls(); n != 2 {
		t.Errorf("%d calls, want one for each segment", n)
	}
}

// TestASweepFindsAKeyWhoseLifeWasExtendedForWeeks: nobody sweeps on a replica. The hint of a session that was in use for
// 25 days came round, and after a promotion the key stayed for hours beyond its time.
func TestASweepFindsAKeyWhoseLifeWasExtendedForWeeks(t *testing.T) {
	const began, minute, round = 1_800_000_000_000, 60_000, (hintMask + 1) << hintShift
	key := []byte("session")
	for name, extend := range map[string]func(*DB, int64){
		"EXPIRE": func(db *DB, at int64) { db.SetExpire(key, at) },
		"SET":    func(db *DB, at int64) { db.SetString(key, nil, at) },
	} {
		k := New(Options{Databases: 1})
		defer k.Close()
		db, at := k.DB(0), int64(began)
		db.SetString(key, nil, at)
		for at < began+round-60*minute {
			at += minute
			extend(db, at)
		}
		found := false
		db.SweepVolatile(at+1, 1, func(Entry) { found = true })
		if !found {
			t.Errorf("%s: the sweep has missed the key", name)
		}
	}
}

// A key whose time was almost a whole number of rounds ago stayed in memory for hours, because its hint seemed to lie ahead.
func TestASweepFindsAKeyThatExpiredRoundsAgo(t *testing.T) {
	const now, hour, round = 1_800_000_000_000, 3_600_000, (hintMask + 1) << hintShift
	k := New(Options{Databases: 1})
	defer k.Close()
	db, key := k.DB(0), []byte("key")
	for _, sweep := range []string{"the first sweep", "a later sweep"} {
		db.SetString(key, nil, now-3*round+hour)
		found := false
		db.SweepVolatile(now, 1, func(Entry) { found = true })
		if !found {
			t.Errorf("%s has missed the key", sweep)
		}
		db.Delete(key)
	}
}
