package store

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// A hash is a listpack of fields and values by turns, or, beyond
// Limits.HashEntries and HashValue, a dict, unless it is small (hash_wide.go). One whose fields have times
// is held in other forms: see hash_times.go.

// HashView is a hash as it is read. It is valid until the next mutation, and so
// are the bytes got from it.
type HashView struct {
	packed []byte
	large  *dict           // nil: packed
	times  *ranking        // of a large hash with times
	index  *listpack.Index // see Indexed
	step   int             // elements of a packed field: 2, or 3 with a time
	now    int64           // not 0: there are fields whose time is before it, which are hidden
}

// Hash is the value of an entry of TypeHash. Fields whose time has passed are still in it.
func (e Entry) Hash() HashView { return hashOf(e.arena, e.block()) }

func hashOf(a *arena, b []byte) HashView {
	switch {
	case isTimed(b[atKind]):
		return timedHashOf(a, b)
	case isObject(b[atKind]):
		return HashView{large: a.dictOf(b)}
	}
	return HashView{packed: valueOf(b), step: 2}
}

// Len is the number of fields.
func (v HashView) Len() int {
	switch {
	case v.now != 0:
		return v.lenLiving()
	case v.large != nil:
		return v.large.len()
	}
	return listpack.Len(v.packed) / v.step
}

// Indexed returns the view for a caller that is going to look up so many fields.
func (v HashView) Indexed(lookups int) HashView {
	if v.large == nil {
		v.index = listpack.NewIndex(lookups, listpack.Len(v.packed)/v.step)
	}
	return v
}

// Get is the value of a field. A number may be spelled out in scratch, which is
// grown if it holds less than 20 bytes.
func (v HashView) Get(field, scratch []byte) (value []byte, ok bool) {
	if v.large != nil {
		h := v.large.find(field)
		if h == 0 || v.now != 0 && v.hides(v.timeAt(h)) {
			return nil, false
		}
		return v.large.value(h), true
	}
	at := v.index.Find(v.packed, field, v.step-1)
	if at == 0 || v.now != 0 && v.hides(v.timeBehind(at)) {
		return nil, false
	}
	return listpack.Get(v.packed, listpack.Next(v.packed, at), scratch), true
}

// Has reports whether there is a field.
func (v HashView) Has(field []byte) bool {
	if v.now != 0 {
		_, found := v.Time(field)
		return found
	}
	if v.large != nil {
		return v.large.find(field) != 0
	}
	return v.index.Find(v.packed, field, v.step-1) != 0
}

// Each visits the fields with their values until visit returns false. visit must
// not mutate the Keyspace, and keep nothing.
func (v HashView) Each(visit func(field, value []byte) bool) {
	if v.now != 0 || v.step == 3 {
		v.EachWithTime(func(field, value []byte, _ int64) bool { return visit(field, value) })
		return
	}
	if v.large != nil {
		v.large.eachPair(visit)
		return
	}
	var digits [2][]byte
	for at := listpack.First(v.packed); at != 0; {
		var field, value []byte
		field, at = element(v.packed, at, &digits[0])
		value, at = element(v.packed, at, &digits[1])
		if !visit(field, value) {
			return
		}
	}
}

// element is spelled, and returns the position of the next element as well, 0 at the end.
func element(lp []byte, at int, digits *[]byte) (text []byte, next int) {
	if text, next, ok := listpack.Short(lp, at); ok {
		return text, next
	}
	return spelled(lp, at, digits), listpack.Next(lp, at)
}

// spelled is an element of a listpack; digits is for numbers, and made when
// there is one.
func spelled(lp []byte, at int, digits *[]byte) []byte {
	n, ok := listpack.Int(lp, at)
	if !ok {
		return listpack.Get(lp, at, nil)
	}
	*digits = appendInt(*digits, n)
	return *digits
}

// Scan visits a few fields and returns the cursor to go on with, as DB.Scan does;
// a packed hash is visited as a whole.
func (v HashView) Scan(cursor uint64, visit func(field, value []byte)) (next uint64) {
	if v.large != nil {
		return v.large.scan(cursor, func(h handle) {
			if v.now == 0 || !v.hides(v.timeAt(h)) {
				visit(v.large.name(h), v.large.value(h))
			}
		})
	}
	v.Each(func(field, value []byte) bool {
		visit(field, value)
		return true
	})
	return 0
}

// Random draws a field with its value, each with the same chance, given r. There
// must be one.
func (v HashView) Random(r uint64) (field, value []byte) {
	if v.now != 0 {
		return v.randomLiving(r)
	}
	if v.large != nil {
		h := v.large.random(r)
		return v.large.name(h), v.large.value(h)
	}
	at := listpack.Seek(v.packed, v.step*below(r, v.Len()))
	return listpack.Get(v.packed, at, nil), listpack.Get(v.packed, listpack.Next(v.packed, at), nil)
}

// HashEdit changes the hash at one key, which is created with its first field and
// removed with its last one. While it is in use nothing else may change the
// Keyspace.
type HashEdit struct{ edit }

// EditHash begins to change the hash at key, which holds a hash or nothing.
func (db *DB) EditHash(key []byte) HashEdit { return HashEdit{db.edit(key)} }

// EditHashFound is EditHash for a caller that has just looked key up, and has found e or
// nothing.
func (db *DB) EditHashFound(key []byte, e Entry, found bool) HashEdit {
	return HashEdit{db.editAfterLook(key, e, found)}
}

// Hash is the hash as it is now. There is one.
func (w *HashEdit) Hash() HashView { return hashOf(w.arena(), w.block()) }

// Expect says that these fields and values, by turns, are going to be set, so
// that the form that they need is found and room is made at once. Like Redis it
// takes all fields for new ones: too many for a packed hash make it a large one.
func (w *HashEdit) Expect(pairs [][]byte) {
	l := w.limits()
	if w.isLarge() {
		return
	}
	long := slices.ContainsFunc(pairs, func(p []byte) bool { return len(p) > l.HashValue })
	if n := len(pairs) / 2; n > l.HashEntries || long && (n > wideFields || textSize(pairs) > wideBytes) {
		w.enlarge()
	} else if len(pairs) > 2 {
		w.expect(pairs)
	}
}

// ExpectMany is Expect for n fields that come one after the other, not at hand yet.
func (w *HashEdit) ExpectMany(n int) {
	if n > w.limits().HashEntries {
		w.enlarge()
	}
}

// SetAll is Set for fields and values by turns, and returns how many of the fields are new.
func (w *HashEdit) SetAll(pairs [][]byte) (added int) {
	if len(pairs) > 2 && w.createHash(pairs) {
		return len(pairs) / 2
	}
	w.Expect(pairs)
	d := w.dict()
	if d != nil && d.len() == 0 {
		d.table.expect(len(pairs) / 2)
		defer d.fit()
	}
	for i := 0; i < len(pairs); i += 2 {
		if d != nil && i%(2*PrefetchBatch) == 0 {
			d.prefetch(pairs[i:], 2)
		}
		if w.Set(pairs[i], pairs[i+1]) {
			added++
		}
	}
	return added
}

// Set gives a field a value and reports whether the field is new. A time that the field
// had is taken away.
func (w *HashEdit) Set(field, value []byte) (added bool) {
	if w.isTimed() {
		return w.setTimed(field, value, false)
	}
	w.makeRoomFor(field, value)
	if d := w.dict(); d != nil {
		if h := w.arena().adopt(len(field), value); h != 0 {
			return d.putAdopted(field, h, len(value))
		}
		return d.put(field, value)
	}
	f, v := listpack.Encode(field), listpack.Encode(value)
	if w.h == 0 {
		w.createListpack(TypeHash, f, v)
	} else {
		lp := w.packed()
		if at := f.Find(lp, 0, 1); at != 0 {
			w.replace(lp, listpack.Next(lp, at), v)
			w.reform(field, value, false)
			return false
		}
		at, size := len(lp)-1, f.Size()
		lp = w.splice(at, 0, size+v.Size())
		f.Put(lp[at:])
		v.Put(lp[at+size:])
		listpack.Spliced(lp, 2)
	}
	w.reform(field, value, true)
	return true
}

// Modify is Update with a value that change makes of the present one, or of missing if there is no such
// field. It does nothing and returns false if change refuses. scratch is as for HashView.Get. change must not
// use the Keyspace, nor return its bytes.
func (w *HashEdit) Modify(field, missing, scratch []byte, change func(was []byte) (value []byte, ok bool)) bool {
	was, at := missing, 0 // at: where the value is in a listpack of pairs, which spares a second search
	if w.isLarge() || w.isTimed() {
		if value, found := w.Hash().Get(field, scratch); found {
			was = value
		}
	} else if w.h != 0 {
		lp := w.packed()
		if at = listpack.Find(lp, 0, field, 1); at != 0 {
			at = listpack.Next(lp, at)
			was = listpack.Get(lp, at, scratch)
		}
	}
	value, ok := change(was)
	switch {
	case !ok:
	case at != 0:
		w.replace(w.packed(), at, listpack.Encode(value))
		w.reform(field, value, false)
	default:
		w.Update(field, value)
	}
	return ok
}

// replace puts v in the place of the element at a position of lp.
func (w *HashEdit) replace(lp []byte, at int, v listpack.Element) {
	was, size := listpack.EntrySize(lp, at), v.Size()
	if was != size {
		lp = w.splice(at, was, size)
		listpack.Spliced(lp, 0)
	}
	v.Put(lp[at:])
}

// Delete removes a field and reports whether it was there.
func (w *HashEdit) Delete(field []byte) bool {
	if w.h == 0 {
		return false
	}
	if w.isTimed() {
		return w.deleteTimed(field)
	}
	if d := w.dict(); d != nil {
		removed := d.remove(field)
		if d.len() == 0 {
			w.remove()
		}
		return removed
	}
	lp := w.packed()
	at := listpack.Find(lp, 0, field, 1)
	if at == 0 {
		return false
	}
	if listpack.Len(lp) == 2 {
		w.remove()
		return true
	}
	value := listpack.Next(lp, at)
	listpack.Spliced(w.splice(at, value-at+listpack.EntrySize(lp, value), 0), -2)
	return true
}

// enlarge makes the hash a dict, if it is none.
func (w *HashEdit) enlarge() {
	if w.dict() != nil {
		return
	}
	if w.isTimed() {
		w.enlargeTimed()
		return
	}
	d := w.db.ks.newDict()
	if w.h != 0 {
		w.Hash().Each(func(field, value []byte) bool {
			d.put(field, value)
			return true
		})
	}
	w.setObject(TypeHash, EncodingHashtable, d)
}

// SetHashPacked gives key a hash in the form of a listpack that is known to be
// sound and to hold no field twice, with the expiry time as for SetString. Beyond
// Limits.HashEntries it becomes a large one.
func (db *DB) SetHashPacked(key, packed []byte, expireAt int64) Entry {
	e := db.setPacked(key, TypeHash, EncodingListpack, packed, expireAt)
	if listpack.Len(packed)/2 <= db.ks.Limits.HashEntries {
		return e
	}
	w := db.EditHash(key)
	w.enlarge()
	return w.Entry()
}
