package dataset

import (
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// loadPayload restores what DUMP made under another key.
func loadPayload(t *testing.T, db *store.DB, key string, payload []byte) *store.StreamGroup {
	t.Helper()
	v, err := rdb.ParseDump(payload)
	if err != nil {
		t.Fatal(err)
	}
	if err := Load(db, []byte(key), &v, 0); err != nil {
		t.Fatal(err)
	}
	e, _ := db.Find([]byte(key))
	return db.EditStream(e).Groups()[0]
}

func TestPayloadsKeepReleasedEntries(t *testing.T) {
	ks := store.New(store.Options{Databases: 1, Seed: 1})
	defer ks.Close()
	db := ks.DB(0)
	from := largeStream(db).Groups()[0]
	e, _ := db.Find([]byte("key"))
	var enc rdb.Encoder

	if g := loadPayload(t, db, "restored", Dump(&enc, e)); !slices.Equal(g.ReleasedInOrder(), from.ReleasedInOrder()) || g.Consumer(nil) != nil {
		t.Errorf("%d entries are released, and the consumer without a name is %v; want %d and none", released(g), g.Consumer(nil), released(from))
	}

	// Other servers find them at a consumer without a name, which goes when they are known to be released.
	payload := DumpPlain(&enc, e)
	if !rdb.ReadByAll(payload) {
		t.Error("Redis 7.0 does not read the plain payload")
	}
	g := loadPayload(t, db, "plain", payload)
	if c := g.Consumer(nil); released(g) != 0 || c == nil || c.Pending() != released(from) {
		t.Fatalf("%d entries are released, and the consumer without a name is %v", released(g), c)
	}
	for _, id := range from.ReleasedInOrder() {
		g.Release(id, 2)
	}
	if g.Consumer(nil) != nil || len(g.Consumers()) != 2 {
		t.Errorf("there are %d consumers, want the two of the original", len(g.Consumers()))
	}
}

func TestAConsumerWithoutANameKeepsItsOwnEntries(t *testing.T) {
	ks := store.New(store.Options{Databases: 2, Seed: 1})
	defer ks.Close()
	s := ks.DB(0).CreateStream([]byte("key"), 0)
	g := s.AddGroup([]byte("group"), store.StreamID{}, 0)
	nameless := g.AddConsumer(nil, 7)
	for i := range uint64(9) {
		s.Append(store.StreamID{Ms: i + 1}, [][]byte{[]byte("f"), []byte("v")})
		if g.Deliver(store.StreamID{Ms: i + 1}, nameless, 100, 1); i%2 == 0 {
			g.Release(store.StreamID{Ms: i + 1}, 1)
		}
	}
	data := streamFile(t, ks.DB(0))
	l := partLoader{t: t, db: ks.DB(1)}
	l.load([]byte(data))
	if streamFile(t, ks.DB(1)) != data {
		t.Error("what was loaded is not what was written")
	}
	e, _ := ks.DB(1).Find([]byte("key"))
	loaded := e.Stream().Groups()[0]
	if c := loaded.Consumer(nil); c == nil || c.Pending() != 4 || released(loaded) != 5 {
		t.Errorf("the consumer without a name is %v, and %d entries are released; want 4 and 5", c, released(loaded))
	}
}
