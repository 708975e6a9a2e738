package snapshot

import (
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// rehearsalBytes is the memory after which a Rehearsal forgets its keys, some 170,000 short ones. A single value may
// take as much again. The old data set is still in memory, so there is no room for more.
const rehearsalBytes = 4 << 20

// A Rehearsal runs the code of a load on the records that Check reads, with a keyspace of its own. So it refuses what
// only a load notices: a key or an element that occurs twice, a stream whose parts do not fit together, a damaged note.
//
// Its memory is bounded. It misses a key whose first occurrence it has forgotten, and a fault beyond the first
// megabytes of a value. A Rehearsal belongs to one goroutine.
type Rehearsal struct {
	scratch *store.Keyspace
	load    Load
}

// NewRehearsal returns a Rehearsal for a server with so many databases. The caller must Close it.
func NewRehearsal(databases int) *Rehearsal {
	r := &Rehearsal{}
	r.begin(databases)
	return r
}

func (r *Rehearsal) begin(databases int) {
	r.scratch = store.New(store.Options{Databases: databases})
	r.load = Load{options: LoadOptions{Access: func(rdb.Access) uint32 { return 0 }}}
	for i := range databases {
		r.load.options.Into = append(r.load.options.Into, r.scratch.DB(i))
	}
}

// Close gives the memory back.
func (r *Rehearsal) Close() { r.scratch.Close() }

// forget begins again with an empty keyspace.
func (r *Rehearsal) forget() {
	databases := r.scratch.Databases()
	r.Close()
	r.begin(databases)
}

// Take returns the error with which a load would refuse the next record. It is the keep of Check.
func (r *Rehearsal) Take(rec *rdb.Record) error {
	isValue := rec.Kind == rdb.KindEntry || rec.Kind == rdb.KindMore
	isNote := rec.Kind == rdb.KindAux && isApplied(rec.Key)
	if !isValue && !isNote {
		return nil
	}
	if rec.Kind == rdb.KindEntry && r.scratch.Entries() > rehearsalBytes {
		r.forget()
	}
	it := itemOf(rec)
	if isValue && it.value.Type == rdb.TypeString {
		if rec.Kind == rdb.KindMore {
			return nil
		}
		it.value = rdb.Value{Type: rdb.TypeString} // any bytes make a string, so only its key matters
	}
	if r.scratch.Entries()+len(rec.Key)+len(it.value.Data) > 2*rehearsalBytes {
		r.forget()
		r.load.leftOut = true // the remaining parts of this value
		return nil
	}
	return r.load.applyItem(&it, rec.Key)
}
