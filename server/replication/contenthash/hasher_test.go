package contenthash

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/client/parttest"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// now is in the year 2096: later than the clock of the commands, so that keys can be expired for the hash alone.
const now = 4_000_000_000_000

type data struct {
	*parttest.Host
	t         *testing.T
	libraries [][]byte
}

func newData(t *testing.T, commands ...string) *data {
	d := &data{Host: parttest.New(t, 2), t: t}
	d.Env.Effects = nil
	d.do(commands...)
	return d
}

func (d *data) do(commands ...string) {
	d.t.Helper()
	for _, line := range commands {
		if call := d.Call(nil, line); call.Failed {
			d.t.Fatalf("%.80s: %s", line, call.Out.Buf)
		}
	}
}

func (d *data) begin(find ...KeyID) *Hasher {
	d.t.Helper()
	h, err := Begin(d.Env.Keyspace, d.libraries, Options{Salt: 7, Now: now, Find: find}, nil)
	if err != nil {
		d.t.Fatal(err)
	}
	return h
}

func (d *data) hash(find ...KeyID) (*Sums, []Key) {
	d.t.Helper()
	h := d.begin(find...)
	for !h.Step(64) {
	}
	sums, _, found := h.Result()
	return sums, found
}

func (d *data) sums() Sums {
	d.t.Helper()
	sums, _ := d.hash()
	return *sums
}

// unpacked makes the keyspace store even the smallest collections as large ones are.
func (d *data) unpacked(commands ...string) *data {
	limits := &d.Env.Keyspace.Limits
	limits.HashEntries, limits.SetEntries, limits.SetIntsetEntries, limits.SortedSetEntries, limits.StreamNodeEntries = 0, 0, 0, 0, 1
	d.do(commands...)
	return d
}

var everything = []string{
	"SET string value", "SET number 12", "SET volatile v PXAT 5000000000000",
	"RPUSH list a b 3", "SADD set a b", "SADD numbers 1 2", "ZADD zset 1.5 a -0 b", "PFADD counted a b c",
	"HSET hash f 1 g 2", "HPEXPIREAT hash 5000000000000 FIELDS 1 f",
	"XADD stream 1-1 f v", "XADD stream 2-1 f v g w", "XADD stream 3-1 f v", "XGROUP CREATE stream group 0",
	"XREADGROUP GROUP group ann COUNT 2 STREAMS stream >", "XGROUP CREATECONSUMER stream group bob",
}

// Servers of different releases compare these sums, and archives store them.
func TestTheHashStaysAsReleased(t *testing.T) {
	d := newData(t, everything...)
	d.do("SETRANGE long 200000 x")
	d.libraries = [][]byte{[]byte("#!lua name=lib\n")}
	sums, _ := d.hash()
	if got := fmt.Sprintf("%s %08x", sums.Total(), crc32.ChecksumIEEE(sums.Encode())); got != "1e0b8d680ecae75f 5f6db3bc" {
		t.Errorf("the sums are %s; another hash needs another version of the markers", got)
	}
}

func TestEachDifferenceIsFoundAndItsKeyNamed(t *testing.T) {
	for change, key := range map[string]string{
		"SETRANGE string 4 f": "string", "APPEND string \x00": "string", "INCR number": "number", "DEL string": "string", "SET extra v": "extra",
		"PERSIST volatile": "volatile", "PEXPIREAT volatile 5000000000001": "volatile", "PEXPIREAT volatile 3999999999999": "volatile",
		"LMOVE list list LEFT RIGHT": "list", "RPOP list": "list", "SREM set a": "set", "SADD numbers 3": "numbers",
		"ZINCRBY zset 1e-9 a": "zset", "ZADD zset 0 a 1.5 b": "zset", "PFADD counted d": "counted",
		"HSET hash g 3": "hash", "HPERSIST hash FIELDS 1 f": "hash", "HPEXPIREAT hash 5000000000001 FIELDS 1 f": "hash",
		"XDEL stream 3-1": "stream", "XSETID stream 9-9": "stream", "XACK stream group 1-1": "stream",
		"XCLAIM stream group bob 0 1-1 JUSTID": "stream", "XCLAIM stream group ann 0 1-1 RETRYCOUNT 5": "stream",
		"XGROUP SETID stream group 3-1": "stream", "XGROUP DELCONSUMER stream group bob": "stream",
		"XGROUP CREATE stream other $": "stream", "XNACK stream group FAIL IDS 1 1-1": "stream",
	} {
		right, wrong := newData(t, everything...), newData(t, everything...)
		wrong.do(change)
		a, b := right.sums(), wrong.sums()
		suspects := a.Suspects(&b, 16)
		_, onRight := right.hash(suspects...)
		_, onWrong := wrong.hash(suspects...)
		if named := slices.Compact(append(onRight, onWrong...)); a == b || !slices.Equal(named, []Key{{0, key}}) {
			t.Errorf("%q: equal %t, named %v, want %s", change, a == b, named, key)
		}
	}
}

func TestNamesDatabasesTypesAndLibrariesCount(t *testing.T) {
	withLibrary := func(source string) *data {
		d := newData(t)
		d.libraries = [][]byte{[]byte(source)}
		return d
	}
	seen := map[string]int{}
	for i, d := range []*data{
		newData(t), newData(t, "SET a x"), newData(t, "SET b x"), newData(t, "SET a x", "MOVE a 1"), newData(t, "RPUSH a x"), newData(t, "SADD a x"),
		newData(t, "SET a x", "SET b y"), newData(t, "SET a y", "SET b x"), newData(t, "HSET a f g"), newData(t, "HSET a g f"),
		newData(t, "HSET a f 1 g 2"), newData(t, "HSET a f 2 g 1"), newData(t, "RPUSH a xy z"), newData(t, "RPUSH a x yz"),
		withLibrary("#!lua name=a\n-- 1"), withLibrary("#!lua name=a\n-- 2"),
	} {
		sums := d.sums()
		if before, twice := seen[sums.Total()]; twice {
			t.Errorf("data sets %d and %d have the same sums", before, i)
		}
		seen[sums.Total()] = i
	}
}

func TestOnlyAWrongCachedEstimateCounts(t *testing.T) {
	uncached := newData(t, "PFADD k a b c").sums()
	if newData(t, "PFADD k a b c", "PFCOUNT k").sums() != uncached {
		t.Error("a right estimate counts")
	}
	if newData(t, "PFADD k a b c", "PFCOUNT k", "SETRANGE k 8 @B").sums() == uncached {
		t.Error("a wrong estimate does not count")
	}
}

// That is how a server without XNACK passes a released entry on.
func TestAReleasedEntryEqualsOneAtAConsumerWithoutAName(t *testing.T) {
	pending := []string{"XADD s 1-1 f v", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >"}
	released, nameless := newData(t, pending...), newData(t, pending...)
	released.do("XNACK s g FAIL IDS 1 1-1")
	if released.sums() == nameless.sums() {
		t.Error("a released entry equals one that was not released")
	}
	e, _ := nameless.Env.Keyspace.DB(0).Find([]byte("s"))
	g := e.Stream().Group([]byte("g"))
	g.Deliver(store.StreamID{Ms: 1, Seq: 1}, g.AddConsumer(nil, 5), 0, 1)
	if released.sums() != nameless.sums() {
		t.Error("the two forms differ")
	}
}

func TestWhatMayRightlyDifferDoesNotCount(t *testing.T) {
	want := newData(t, everything...).sums()
	if newData(t).unpacked(everything...).sums() != want {
		t.Error("the encodings count")
	}
	for _, changes := range [][]string{
		{"SET expired v PXAT 4000000000000"},
		{"HSET hash expired v", "HPEXPIREAT hash 4000000000000 FIELDS 1 expired"},
		{"HSET empty expired v", "HPEXPIREAT empty 4000000000000 FIELDS 1 expired"},
		{"PFCOUNT counted"},
		{"PFDEBUG TODENSE counted"},
		{"SETRANGE number 0 1"},
		{"XCLAIM stream group ann 0 1-1 TIME 5 JUSTID"},
	} {
		d := newData(t, everything...)
		d.do(changes...)
		if d.sums() != want {
			t.Errorf("%q counts", changes)
		}
	}
}

// large makes a key of each type that is hashed in parts.
func large(t *testing.T) *data {
	d := newData(t, "SETRANGE string 3000000 x", "XGROUP CREATE stream group 0 MKSTREAM")
	for i := 1; i <= 5000; i++ {
		for _, line := range []string{
			"RPUSH list #", "SADD set m#", "ZADD zset # m#", "HSET hash f# v#", "HPEXPIREAT hash 5000000000# FIELDS 1 f#", "XADD stream #-1 f v#",
			"XREADGROUP GROUP group " + []string{"ann", "bob"}[i%2] + " STREAMS stream >", "SET key# v",
		} {
			d.do(strings.ReplaceAll(line, "#", fmt.Sprint(i)))
		}
	}
	return d
}

func TestLargeKeysAreHashedInShortStepsAsTheyWereAtTheCut(t *testing.T) {
	whole := large(t).begin()
	whole.cut.Parts = nil
	for !whole.Step(64) {
	}
	want, keys, _ := whole.Result()

	d, random := large(t), rand.New(rand.NewPCG(1, 1))
	h := d.begin()
	for done := false; !done; {
		for _, line := range []string{
			"SETRANGE string # y", "LSET list 2000 #", "LMOVE list list LEFT RIGHT", "SREM set m#", "SADD set n#", "ZINCRBY zset -77 m#", "HSET hash f# w",
			"HPERSIST hash FIELDS 1 f#", "XDEL stream #-1", "XACK stream group #-1", "XCLAIM stream group eve 0 #-1", "DEL key#", "SET new# v",
		} {
			d.do(strings.ReplaceAll(line, "#", fmt.Sprint(1+random.IntN(5000))))
		}
		done = h.Step(64)
		if limit := 64 + 1 + pieceBytes/elementBytes; h.pass.work > limit {
			t.Fatalf("a step did the work of %d elements, want at most %d", h.pass.work, limit)
		}
	}
	if got, gotKeys, _ := h.Result(); *got != *want || gotKeys != keys || keys != 5006 {
		t.Errorf("sums %s of %d keys, want %s of %d", got.Total(), gotKeys, want.Total(), keys)
	}
}

func TestAnotherCutTakesThePlaceOfTheHashers(t *testing.T) {
	d, yielded := newData(t, everything...), false
	if _, err := Begin(d.Env.Keyspace, nil, Options{}, func() { yielded = true }); err != nil {
		t.Fatal(err)
	}
	d.do("SET string changed")
	emitted := 0
	cut, err := d.Env.Keyspace.Cut(func(int, store.Entry) { emitted++ })
	if err != nil || !yielded {
		t.Fatalf("error %v, yielded %t", err, yielded)
	}
	if _, err := Begin(d.Env.Keyspace, nil, Options{}, func() {}); err == nil {
		t.Error("a hasher has taken the place of another cut")
	}
	if !cut.Step(1000) || emitted != d.Env.Keyspace.Len() {
		t.Errorf("the cut has emitted %d of %d keys", emitted, d.Env.Keyspace.Len())
	}
}

func TestSomeKeysAreSingledOutHoweverManyDiffer(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	for _, differing := range []int{1, 3, 100, 10_000, 1_000_000} {
		right, wrong := &Sums{salt: 5}, &Sums{salt: 5}
		changed := map[KeyID]bool{}
		for i := range 1000 + differing {
			id, hash := idOf(random.Uint64()), random.Uint64()
			right.add(id, hash)
			if i < differing {
				changed[id] = true
				hash++
			}
			wrong.add(id, hash)
		}
		suspects := right.Suspects(wrong, 16)
		if len(suspects) < min(differing, 10) || slices.ContainsFunc(suspects, func(id KeyID) bool { return !changed[id] }) {
			t.Errorf("%d keys differ, and the suspects are %v", differing, suspects)
		}
	}
}
