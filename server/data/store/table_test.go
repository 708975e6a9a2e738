package store

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"
)

func key(i int) []byte { return fmt.Appendf(nil, "key:%d", i) }

// filled is a keyspace with keys 0 to n-1 in database 0, each with itself as
// value.
func filled(t testing.TB, n int) *Keyspace {
	k := New(Options{Seed: 7})
	t.Cleanup(func() { k.Close() })
	for i := range n {
		k.DB(0).SetString(key(i), key(i), 0)
	}
	return k
}

func TestAKeyIsFoundAtEverySizeOfTheTable(t *testing.T) {
	k := filled(t, 0)
	db := k.DB(0)
	for i := range 3000 {
		db.SetString(key(i), key(i), 0)
		for j := 0; j <= i; j += 1 + i/50 {
			if _, ok := db.Find(key(j)); !ok {
				t.Fatalf("key %d is not found among %d", j, i+1)
			}
		}
	}
	for i := range 3000 {
		if !db.Delete(key(i)) {
			t.Fatalf("key %d is not there to be deleted", i)
		}
		for j := i + 1; j < 3000; j += 1 + (3000-i)/50 {
			if _, ok := db.Find(key(j)); !ok {
				t.Fatalf("key %d is not found after %d were deleted", j, i+1)
			}
		}
	}
	checkReleased(t, k)
}

func TestTheTableNeverNeedsMoreThanAFewBytesForAKey(t *testing.T) {
	k := filled(t, 0)
	db := k.DB(0)
	check := func(what string, n, limit int) {
		if d := k.DB(0).Stats(); n >= 100 && d.Table > n*limit {
			t.Fatalf("%s %d keys the table takes %d bytes, more than %d a key", what, n, d.Table, limit)
		}
	}
	for i := range 20000 {
		db.SetString(key(i), nil, 0)
		check("growing to", i+1, 10)
	}
	for i := range 20000 {
		db.Delete(key(i))
		check("shrinking to", 20000-i-1, 20)
	}
}

func TestATableHasTheExpectedSizeAtOnceAndShrinksWhenLessCame(t *testing.T) {
	const expected = 20000
	for _, come := range []int{0, 1, 1000, expected, 2 * expected} {
		t.Run(fmt.Sprintf("%d of %d keys come", come, expected), func(t *testing.T) {
			k := filled(t, 0)
			db := k.DB(0)
			db.Expect(expected)
			if size := db.space.table.buckets * splitAbove; size < expected || size > expected+splitAbove {
				t.Errorf("at first there is room for %d keys", size)
			}
			for i := range come {
				db.SetString(key(i), key(i), 0)
			}
			k.Step(1 << 20)
			if db.space.table.buckets*splitAbove < expected {
				t.Error("the table shrinks while it still expects keys")
			}
			db.Expect(0)
			for k.Step(1000) {
			}
			if buckets := db.space.table.buckets; buckets > max(1, uint64(come)/mergeBelow) {
				t.Errorf("%d keys have %d buckets in the end", come, buckets)
			}
			checkAccounts(t, k)
			for i := range come {
				if !db.Delete(key(i)) {
					t.Fatalf("key %d is not there", i)
				}
			}
			checkReleased(t, k)
		})
	}
}

func TestWhatATableThatIsInUseExpectsChangesNothing(t *testing.T) {
	k := filled(t, 100)
	before := k.DB(0).space.table.buckets
	k.DB(0).Expect(20000)
	if now := k.DB(0).space.table.buckets; now != before {
		t.Errorf("%d buckets have become %d", before, now)
	}
}

// The worst that can happen to a chain: every key is in the same bucket,
// however far the table has been split.
func TestKeysThatShareOneBucketAreKeptApart(t *testing.T) {
	k := filled(t, 0)
	db := k.DB(0)
	var keys [][]byte
	for i := 0; len(keys) < 200; i++ {
		if k.Hash(key(i))%1024 == 5 {
			keys = append(keys, key(i))
		}
	}
	for _, key := range keys {
		db.SetString(key, key, 0)
	}
	if db.space.table.longest < 150 {
		t.Fatalf("no bucket has more than %d entries: nothing is tested", db.space.table.longest)
	}
	checkAccounts(t, k)
	order := rand.New(rand.NewPCG(1, 1)).Perm(len(keys))
	for i, victim := range order {
		for _, j := range order[i:] {
			if _, ok := db.Find(keys[j]); !ok {
				t.Fatalf("%s is not found after %d keys were deleted", keys[j], i)
			}
		}
		if !db.Delete(keys[victim]) {
			t.Fatalf("%s is not there to be deleted", keys[victim])
		}
		checkAccounts(t, k)
	}
	checkReleased(t, k)
}

// TestTailsAreCompactedWithTheEntriesAmongWhichTheyLie in several databases, one of which is being
// copied by a cut.
func TestTailsAreCompactedWithTheEntriesAmongWhichTheyLie(t *testing.T) {
	const keys = 18_000 // for each database: shortly before the number of buckets doubles
	k := New(Options{Databases: 3, Seed: 8})
	defer k.Close()
	m := newModel(3)
	for i := range keys {
		for db := range 2 {
			k.DB(db).SetString(key(i), []byte("short"), 0)
			m.set(db, string(key(i)), "short", 0)
		}
	}
	tails := func(s *space) map[handle]bool {
		at := map[handle]bool{}
		for i := range s.table.buckets {
			if b := s.table.bucket(i); b.linked() {
				at[b.handle(linkSlot)] = true
			}
		}
		return at
	}
	spaces := [2]*space{k.DB(0).space, k.DB(1).space}
	before := [2]map[handle]bool{tails(spaces[0]), tails(spaces[1])}
	// Longer values leave the spans in which the smallest tails are.
	for i := range keys {
		for db := range 2 {
			if i%8 != 0 {
				long := string(bytes.Repeat([]byte{'x'}, 60))
				k.DB(db).SetString(key(i), []byte(long), 0)
				m.set(db, string(key(i)), long, 0)
			}
		}
	}
	cut := beginCut(t, k, m)
	k.DB(1).Clear()
	clear(m.dbs[1])
	for range 1 << 20 {
		if !k.Step(500) {
			break
		}
	}
	for db, s := range spaces {
		moved := 0
		for h := range tails(s) {
			if !before[db][h] {
				moved++
			}
		}
		if moved < 100 {
			t.Errorf("%d of %d tails of database %d have moved: nothing is tested", moved, len(before[db]), db)
		}
	}
	checkAccounts(t, k)
	checkEqual(t, k, m)
	for !cut.step(100) {
	}
	checkEqual(t, k, m)
}

func TestScanVisitsEveryKeyThatStaysWhileTheTableGrowsAndShrinks(t *testing.T) {
	for _, c := range []struct {
		name         string
		before       int // keys that come and go
		during       func(db *DB, step int)
		mostlyOnce   bool
		stayingFirst int
	}{
		{"nothing changes", 0, func(*DB, int) {}, true, 5000},
		{"the table grows", 0, func(db *DB, step int) {
			for i := range 15 {
				db.SetString(fmt.Appendf(nil, "new:%d:%d", step, i), nil, 0)
			}
		}, true, 1000},
		{"the table shrinks", 20000, func(db *DB, step int) {
			for i := range 50 {
				db.Delete(fmt.Appendf(nil, "gone:%d", step*50+i))
			}
		}, true, 1000},
		{"the table grows, then shrinks, again and again", 0, func(db *DB, step int) {
			for i := range 200 {
				name := fmt.Appendf(nil, "flap:%d", i+step%7*200)
				if step/7%2 == 0 {
					db.SetString(name, nil, 0)
				} else {
					db.Delete(name)
				}
			}
		}, true, 300},
		{"the staying keys are overwritten by longer values", 0, func(db *DB, step int) {
			for i := range 20 {
				db.SetString(fmt.Appendf(nil, "stay:%d", (step*20+i)%1000), make([]byte, step), 0)
			}
		}, true, 1000},
	} {
		t.Run(c.name, func(t *testing.T) {
			k := New(Options{Seed: 3})
			defer k.Close()
			db := k.DB(0)
			for i := range c.stayingFirst {
				db.SetString(fmt.Appendf(nil, "stay:%d", i), nil, 0)
			}
			for i := range c.before {
				db.SetString(fmt.Appendf(nil, "gone:%d", i), nil, 0)
			}
			seen := map[string]int{}
			cursor := uint64(0)
			for step := range 100000 {
				cursor = db.Scan(cursor, func(e Entry) { seen[string(e.Key())]++ })
				if cursor == 0 {
					break
				}
				c.during(db, step)
			}
			if cursor != 0 {
				t.Fatal("the scan does not end")
			}
			for i := range c.stayingFirst {
				if n := seen[fmt.Sprintf("stay:%d", i)]; n != 1 {
					t.Fatalf("key %d, which stayed, was visited %d times", i, n)
				}
			}
		})
	}
}

func TestScanTakesAnyCursorThatAClientMayInvent(t *testing.T) {
	k := filled(t, 1000)
	for _, cursor := range []uint64{1, 1 << 20, 1 << 63, ^uint64(0), 0x123456789abcdef} {
		end := cursor
		for range 2000 {
			if end = k.DB(0).Scan(end, func(Entry) {}); end == 0 {
				break
			}
		}
		if end != 0 {
			t.Errorf("the scan from %d does not end", cursor)
		}
	}
	if next := k.DB(1).Scan(5, func(Entry) { t.Error("an empty database has an entry") }); next != 0 {
		t.Errorf("the scan of an empty database goes on at %d", next)
	}
}

func TestARandomEntryIsAnyEntryWithTheSameChance(t *testing.T) {
	for _, n := range []int{1, 2, 10, 100, 333} {
		t.Run(fmt.Sprint(n, " keys"), func(t *testing.T) {
			k := filled(t, n)
			const draws = 1000
			seen := map[string]int{}
			rng := rand.New(rand.NewPCG(4, 5))
			for range draws * n {
				e, ok := k.DB(0).RandomEntry(rng.Uint64())
				if !ok {
					t.Fatal("no entry found")
				}
				seen[string(e.Key())]++
			}
			checkEven(t, seen, n, draws)
		})
	}
	k := filled(t, 0)
	if _, ok := k.DB(0).RandomEntry(1); ok {
		t.Error("an empty database has an entry")
	}
}

// checkEven makes sure that n keys have each been drawn about want times. The
// standard deviation is about the root of want; six of them never happen.
func checkEven(t *testing.T, seen map[string]int, n, want int) {
	t.Helper()
	if len(seen) != n {
		t.Fatalf("%d different keys drawn, want %d", len(seen), n)
	}
	for key, times := range seen {
		if d := times - want; d*d > 36*want {
			t.Errorf("key %s was drawn %d times, expected about %d", key, times, want)
		}
	}
}

func TestVolatileKeysAreSampledWithTheSameChanceAndNeverTwiceAtOnce(t *testing.T) {
	k := filled(t, 1000)
	db := k.DB(0)
	const volatile = 60
	for i := range volatile {
		db.SetExpire(key(i*16), int64(i+1))
	}
	rng := rand.New(rand.NewPCG(6, 7))
	for _, n := range []int{1, 7, 20} {
		seen := map[string]int{}
		const rounds = 6000
		for range rounds {
			atOnce := map[string]bool{}
			got := db.SampleVolatile(rng.Uint64(), n, func(e Entry) {
				if _, ok := e.ExpireAt(); !ok {
					t.Fatalf("key %s never expires", e.Key())
				}
				atOnce[string(e.Key())] = true
				seen[string(e.Key())]++
			})
			if got != n || len(atOnce) != n {
				t.Fatalf("sampled %d, different ones %d, want %d", got, len(atOnce), n)
			}
		}
		checkEven(t, seen, volatile, rounds*n/volatile)
	}
	if got := db.SampleVolatile(1, 1000, func(Entry) {}); got != volatile {
		t.Errorf("a sample larger than the database has %d, want %d", got, volatile)
	}
	if got := k.DB(1).SampleVolatile(1, 10, func(Entry) {}); got != 0 {
		t.Errorf("a sample of an empty database has %d", got)
	}
}

// When a sample ended within a bucket, keys in use hid those behind them from eviction: they stayed for ever, and a
// cache missed a third more often.
func TestNoKeyIsHiddenFromSamples(t *testing.T) {
	const keys, rounds, n = 1000, 20_000, 5
	db := filled(t, keys).DB(0)
	rng := rand.New(rand.NewPCG(8, 9))
	seen, total := map[string]int{}, 0
	for range rounds {
		got := db.Sample(rng.Uint64(), n, func(e Entry) { seen[string(e.Key())]++ })
		if total += got; got < n {
			t.Fatalf("sampled %d, want %d or more", got, n)
		}
	}
	for i := range keys {
		if times, mean := seen[string(key(i))], total/keys; times < mean/2 {
			t.Fatalf("key %s was sampled %d times, and the mean is %d", key(i), times, mean)
		}
	}
}

func TestPrefetchChangesNothingWhateverItIsAskedFor(t *testing.T) {
	for _, n := range []int{0, 1, 2000} {
		k := filled(t, n)
		var hashes []Hash
		for i := range 3000 {
			hashes = append(hashes, k.Hash(key(i)))
		}
		for i := range hashes {
			k.DB(0).Prefetch(hashes[i:])
		}
		k.DB(0).Prefetch(nil)
		if k.DB(0).Len() != n {
			t.Errorf("%d keys, there were %d", k.DB(0).Len(), n)
		}
		checkAccounts(t, k)
	}
}

// A client that copies keys page by page of SCAN adds them in the order of their positions, and one that deletes
// them so leaves the last ones together. Both crowd a few buckets for a while, and each draw of a random key
// takes as many attempts as the table believes its longest bucket to have entries.
func TestDrawsAreCheapAgainAfterKeysCameOrWentInTheOrderOfAScan(t *testing.T) {
	const n = 40_000
	k := filled(t, n)
	from, to := k.DB(0), k.DB(1)
	var keys [][]byte
	for cursor, more := uint64(0), true; more; more = cursor != 0 {
		cursor = from.Scan(cursor, func(e Entry) { keys = append(keys, bytes.Clone(e.Key())) })
	}
	check := func(db *DB, what string) (longest int) {
		table := &db.space.table
		for i := range table.buckets {
			longest = max(longest, table.visit(i, func(handle) {}))
		}
		if table.longest < longest || table.longest > max(64, 2*longest) {
			t.Fatalf("%s the longest bucket has %d entries, and draws reckon with %d", what, longest, table.longest)
		}
		return longest
	}
	var most [2]int
	for i, key := range keys {
		to.SetString(key, nil, 0)
		if i%100 != 0 {
			from.Delete(key)
		}
		if i%97 == 0 || i == n-1 {
			most[0] = max(most[0], check(from, fmt.Sprintf("after %d deletions", i)))
			most[1] = max(most[1], check(to, fmt.Sprintf("after %d copies", i)))
		}
	}
	if min(most[0], most[1]) < 130 {
		t.Errorf("no buckets had more than %d entries: nothing is tested", most)
	}
}
