package dataset

import (
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// TestTimesOfFieldsAreInTheFilesOfEveryDialect changes the hashes while they are spelled:
// the file has the fields and the times of the moment of the cut.
func TestTimesOfFieldsAreInTheFilesOfEveryDialect(t *testing.T) {
	for name, dialect := range map[string]rdb.Dialect{"for all": rdb.Common, "for Redis 8": rdb.ForRedis, "for Valkey 9": rdb.ForValkey} {
		t.Run(name, func(t *testing.T) {
			ks, loaded := store.New(store.Options{Databases: 1, Seed: 1}), store.New(store.Options{Databases: 1, Seed: 2})
			defer ks.Close()
			defer loaded.Close()
			sizes := []int{3, 200, 5000} // packed, whole, in parts
			for _, fields := range sizes {
				hash := ks.DB(0).EditHash(fmt.Append(nil, fields))
				for i := range fields {
					hash.Set(fmt.Append(nil, "f", i), fmt.Append(nil, i))
					if i%3 != 0 {
						hash.SetTime(fmt.Append(nil, "f", i), timeOf(i))
					}
				}
			}
			w := &partsWriter{}
			w.enc.Dialect = dialect
			cut, err := ks.Cut(w.emit)
			if err != nil {
				t.Fatal(err)
			}
			cut.Parts = w.parts
			for i := 0; !cut.Step(50); i++ {
				for _, fields := range sizes {
					changeTimes(ks.DB(0).EditHash(fmt.Append(nil, fields)), i, fields)
				}
			}
			if err := load(loaded, w.file()); err != nil {
				t.Fatal(err)
			}
			for _, fields := range sizes {
				e, ok := loaded.DB(0).Find(fmt.Append(nil, fields))
				if !ok || e.Hash().Len() != fields {
					t.Fatalf("the hash of %d fields was not loaded whole", fields)
				}
				for i := range fields {
					want := int64(0)
					if i%3 != 0 {
						want = timeOf(i)
					}
					if at, _ := e.Hash().Time(fmt.Append(nil, "f", i)); at != want {
						t.Fatalf("field %d of %d expires at %d, want %d", i, fields, at, want)
					}
				}
			}
			if w.begun != 1 {
				t.Errorf("%d hashes were spelled in parts, want 1", w.begun)
			}
		})
	}
}

// changeTimes does to a hash of so many fields what leaves none of its kinds of change out:
// a field gets another time, one loses its time, one goes, and one comes.
func changeTimes(hash store.HashEdit, i, fields int) {
	name := func(i int) []byte { return fmt.Append(nil, "f", i%fields) }
	hash.SetTime(name(fields-1-i%fields), timeOf(fields+i))
	hash.SetTime(name(7*i+1), 0)
	hash.Delete(name(11*i + 2))
	hash.Set(fmt.Append(nil, "new", i), []byte("later"))
	hash.SetTime(fmt.Append(nil, "new", i), timeOf(i))
}

func timeOf(i int) int64 { return 4102444800000 + int64(i)*1000 }
