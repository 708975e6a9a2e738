package store

import (
	"strconv"

	"github.com/lockstep-db/lockstep/server/data/store/intset"
	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// A set of integers is an intset up to Limits.SetIntsetEntries; another one is a
// listpack up to Limits.SetEntries and SetValue; a larger one is a dict. A small one with a long
// member is wide, as a hash is (hash_wide.go).

const kindWideSet = byte(TypeSet)<<4 | byte(encodingWide)

// SetView is a set as it is read. It is valid until the next mutation, and so are
// the bytes got from it.
type SetView struct {
	encoding Encoding // EncodingListpack also if it is wide
	wide     bool
	packed   []byte
	large    *dict
	index    *listpack.Index // see Indexed
}

// Set is the value of an entry of TypeSet.
func (e Entry) Set() SetView { return setOf(e.arena, e.block()) }

func setOf(a *arena, b []byte) SetView {
	switch encoding := Encoding(b[atKind] & 15); encoding {
	case EncodingHashtable:
		return SetView{encoding: encoding, large: a.dictOf(b)}
	case encodingWide:
		return SetView{encoding: EncodingListpack, wide: true, packed: valueOf(b)}
	default:
		return SetView{encoding: encoding, packed: valueOf(b)}
	}
}

// Encoding is how Redis would hold the set.
func (v SetView) Encoding() Encoding {
	if v.wide {
		return EncodingHashtable
	}
	return v.encoding
}

// Indexed returns the view for a caller that is going to look up so many members.
func (v SetView) Indexed(lookups int) SetView {
	if v.encoding == EncodingListpack {
		v.index = listpack.NewIndex(lookups, v.Len())
	}
	return v
}

// Len is the number of members.
func (v SetView) Len() int {
	switch v.encoding {
	case EncodingIntset:
		return intset.Len(v.packed)
	case EncodingListpack:
		return listpack.Len(v.packed)
	}
	return v.large.len()
}

// Has reports whether member is in the set.
func (v SetView) Has(member []byte) bool { return v.has(member) }

// has is Has without a copy of the view.
func (v *SetView) has(member []byte) bool {
	if v.large != nil {
		return v.large.find(member) != 0
	}
	return v.locate(member) != 0
}

// Each visits the members until visit returns false. visit must not mutate the
// Keyspace, and keep nothing.
func (v SetView) Each(visit func(member []byte) bool) {
	var digits []byte
	switch v.encoding {
	case EncodingIntset:
		for i := range intset.Len(v.packed) {
			digits = appendInt(digits, intset.Get(v.packed, i))
			if !visit(digits) {
				return
			}
		}
	case EncodingListpack:
		for at := listpack.First(v.packed); at != 0; {
			var member []byte
			if member, at = element(v.packed, at, &digits); !visit(member) {
				return
			}
		}
	default:
		v.large.eachName(visit)
	}
}

// Scan visits a few members and returns the cursor to go on with, as DB.Scan
// does; a packed set is visited as a whole.
func (v SetView) Scan(cursor uint64, visit func(member []byte)) (next uint64) {
	if v.large != nil {
		return v.large.scan(cursor, func(h handle) { visit(v.large.name(h)) })
	}
	v.Each(func(member []byte) bool {
		visit(member)
		return true
	})
	return 0
}

// Random draws a member, each with the same chance, given r. There must be one.
func (v SetView) Random(r uint64) []byte {
	if v.large != nil {
		return v.large.name(v.large.random(r))
	}
	i := below(r, v.Len())
	if v.encoding == EncodingIntset {
		return appendInt(nil, intset.Get(v.packed, i))
	}
	return listpack.Get(v.packed, listpack.Seek(v.packed, i), nil)
}

// fitsListpack reports whether a set that is a listpack stays one with another member.
func (l *Limits) fitsListpack(lp, member []byte) bool {
	return listpack.Len(lp) < l.SetEntries && len(member) <= l.SetValue && len(lp)+len(member) <= maxPacked
}

// fitsIntset reports whether an intset stays one with another integer.
func (l *Limits) fitsIntset(set []byte) bool {
	return intset.Len(set) < l.SetIntsetEntries && len(set) <= maxPacked
}

// fitsWide reports whether a set of n members in so many bytes can be a wide one with another member.
func (l *Limits) fitsWide(n, bytes int, member []byte) bool {
	return n < min(l.SetEntries, wideFields) && bytes+len(member) <= wideBytes
}

// becomesListpack reports whether an intset becomes a listpack with a member that is no integer.
func (l *Limits) becomesListpack(set, member []byte) bool {
	n, longest := intset.Len(set), len(member)
	if n > 0 {
		longest = max(longest, intLen(intset.Get(set, 0)), intLen(intset.Get(set, n-1)))
	}
	return n < l.SetEntries && longest <= l.SetValue && len(set)+len(member) <= maxPacked
}

// toDict is a dict of all members, with room for as many as are expected in all, if that is more.
func (v SetView) toDict(k *Keyspace, expected int) *dict {
	d := k.newDict()
	d.table.expect(max(v.Len(), expected))
	defer d.table.expect(0)
	v.Each(func(member []byte) bool {
		d.put(member, nil)
		return true
	})
	return d
}

// toListpack is a listpack of all members of an intset.
func (v SetView) toListpack() []byte {
	lp := listpack.New()
	for i := range intset.Len(v.packed) {
		lp = listpack.AppendInt(lp, intset.Get(v.packed, i))
	}
	return lp
}

// SetEdit changes the set at one key, which is created with its first member and
// removed with its last one. While it is in use nothing else may change the
// Keyspace.
type SetEdit struct{ edit }

// EditSet begins to change the set at key, which holds a set or nothing.
func (db *DB) EditSet(key []byte) SetEdit { return SetEdit{edit: db.edit(key)} }

// EditSetFound is EditSet for a caller that has just looked key up, and has found e or
// nothing.
func (db *DB) EditSetFound(key []byte, e Entry, found bool) SetEdit {
	return SetEdit{edit: db.editAfterLook(key, e, found)}
}

// Set is the set as it is now. There is one.
func (w *SetEdit) Set() SetView { return setOf(w.arena(), w.block()) }

// enlarge makes a dict of a set that is packed or missing.
func (w *SetEdit) enlarge() {
	if w.h == 0 {
		w.setObject(TypeSet, EncodingHashtable, w.db.ks.newDict())
	} else {
		w.setObject(TypeSet, EncodingHashtable, w.Set().toDict(w.db.ks, 0))
	}
}

// ExpectMany says that n members are going to be added one after the other:
// when there are too many for any packed set, it begins as a large one.
func (w *SetEdit) ExpectMany(n int) {
	if l := w.limits(); w.h == 0 && n > max(l.SetEntries, l.SetIntsetEntries) {
		w.enlarge()
	}
}

// Add adds a member and reports whether it is new.
func (w *SetEdit) Add(member []byte) (added bool) {
	if d := w.dict(); d != nil {
		return d.put(member, nil)
	}
	n, isInt := listpack.ParseInt(member)
	if w.h == 0 {
		w.begin(member, n, isInt)
		return true
	}
	v := w.Set()
	if v.encoding == EncodingIntset && isInt {
		return w.addInt(v, n)
	}
	if v.encoding == EncodingListpack && listpack.Find(v.packed, 0, member, 0) != 0 {
		return false
	}
	w.addText(&v, member)
	return true
}

// addText adds a new member to the packed set v, which is not an intset after that.
func (w *SetEdit) addText(v *SetView, member []byte) {
	l := w.limits()
	var wide bool
	if v.encoding == EncodingIntset {
		wide = !l.becomesListpack(v.packed, member)
	} else {
		wide = v.wide || !l.fitsListpack(v.packed, member)
	}
	if wide && !l.fitsWide(v.Len(), len(v.packed), member) {
		w.enlarge()
		w.dict().put(member, nil)
		return
	}
	if v.encoding == EncodingIntset {
		w.setPacked(TypeSet, EncodingListpack, v.toListpack())
	}
	if wide {
		w.block()[atKind] = kindWideSet
	}
	e, at := listpack.Encode(member), len(w.packed())-1
	lp := w.splice(at, 0, e.Size())
	e.Put(lp[at:])
	listpack.Spliced(lp, 1)
}

// begin creates the set with its first member.
func (w *SetEdit) begin(member []byte, n int64, isInt bool) {
	switch l := w.limits(); {
	case isInt && l.SetIntsetEntries > 0:
		intset.Fill(w.create(byte(TypeSet)<<4|byte(EncodingIntset), intset.HeaderSize+intset.WidthOf(n)), n)
	case l.SetEntries > 0 && len(member) <= l.SetValue:
		w.createListpack(TypeSet, listpack.Encode(member))
	case l.fitsWide(0, listpack.Empty, member):
		w.createListpack(TypeSet, listpack.Encode(member))
		w.block()[atKind] = kindWideSet
	default:
		w.enlarge()
		w.dict().put(member, nil)
	}
}

// addInt adds to an intset.
func (w *SetEdit) addInt(v SetView, n int64) (added bool) {
	i, found := intset.Find(v.packed, n)
	if found {
		return false
	}
	if !w.limits().fitsIntset(v.packed) {
		w.enlarge()
		return w.dict().put(strconv.AppendInt(nil, n, 10), nil)
	}
	width, count := intset.Width(v.packed), v.Len()
	if intset.WidthOf(n) > width {
		wider, _ := intset.Add(append([]byte(nil), v.packed...), n)
		w.setPacked(TypeSet, EncodingIntset, wider)
		return true
	}
	set := w.splice(intset.HeaderSize+i*width, 0, width)
	intset.Put(set, i, n)
	intset.SetLen(set, count+1)
	return true
}

// Remove removes a member and reports whether it was there.
func (w *SetEdit) Remove(member []byte) bool {
	if w.h == 0 {
		return false
	}
	if d := w.dict(); d != nil {
		removed := d.remove(member)
		if d.len() == 0 {
			w.remove()
		}
		return removed
	}
	v := w.Set()
	at := v.locate(member)
	if at != 0 {
		w.cut(v, at)
	}
	return at != 0
}

// locate is the position of a member in the bytes of a packed set, 0 if it is not there.
func (v *SetView) locate(member []byte) int {
	if v.encoding == EncodingListpack {
		return v.index.Find(v.packed, member, 0)
	}
	if n, ok := listpack.ParseInt(member); ok {
		if i, found := intset.Find(v.packed, n); found {
			return intset.HeaderSize + i*intset.Width(v.packed)
		}
	}
	return 0
}

// sizeAt is how many bytes the member at a position of a packed set takes.
func (v *SetView) sizeAt(at int) int {
	if v.encoding == EncodingIntset {
		return intset.Width(v.packed)
	}
	return listpack.EntrySize(v.packed, at)
}

// SetSetPacked gives key a set in the form of an intset or a listpack, as
// encoding says, that is known to be sound, not empty and without a member
// twice, with the expiry time as for SetString. Beyond Limits it becomes a large
// one.
func (db *DB) SetSetPacked(key []byte, encoding Encoding, packed []byte, expireAt int64) Entry {
	e := db.setPacked(key, TypeSet, encoding, packed, expireAt)
	limit := db.ks.Limits.SetEntries
	if encoding == EncodingIntset {
		limit = db.ks.Limits.SetIntsetEntries
	}
	v := e.Set()
	if v.Len() <= limit {
		return e
	}
	return db.setObject(key, TypeSet, EncodingHashtable, v.toDict(db.ks, 0), keepExpiry)
}
