package dataset

import (
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/store"
)

func TestManyConsumersAreEncodedInParts(t *testing.T) {
	ks := store.New(store.Options{Databases: 1})
	defer ks.Close()
	g := ks.DB(0).CreateStream([]byte("s"), 0).AddGroup([]byte("g"), store.StreamID{}, 0)
	for i := range 3 * wholeUpTo {
		g.AddConsumer(fmt.Append(nil, "pod-", i), 1)
	}
	e, _ := ks.DB(0).Find([]byte("s"))
	if !Large(e) {
		t.Fatal("the stream does not count as large")
	}
	var enc rdb.Encoder
	more := Begin(&enc, e, rdb.NoAccess)
	for done := false; !done; {
		enc.Buf = enc.Buf[:0]
		done = more(100)
		if len(enc.Buf) > 100*32 {
			t.Fatalf("a part of 100 elements has %d bytes", len(enc.Buf))
		}
	}
}
