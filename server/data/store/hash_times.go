package store

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// The fields of a hash may have times at which they expire. The first time that a field
// gets makes the hash a timed one: a listpack in which the time follows each field and
// its value (0 for none), or a timedDict. Such an entry says when the next of its fields
// expires, 8 bytes in front of the listpack or behind the number of the object, and is
// listed by that (schedule.go). Hashes that never had a time pay nothing.

// MaxFieldTime is the latest time that a field may have, in Unix milliseconds: the year
// 4199, as in Redis.
const MaxFieldTime = 1<<46 - 1

const (
	kindTimedPacked = byte(TypeHash)<<4 | byte(EncodingListpackEx)
	kindTimedLarge  = byte(TypeHash)<<4 | byte(EncodingHashtableEx)

	nextSize = 8 // bytes of the time of the field that expires next
)

func isTimed(kind byte) bool {
	return kind == kindTimedPacked || kind == kindTimedWide || kind == kindTimedLarge
}

// nextTime is where the entry at b has the earliest time of its fields.
func nextTime(b []byte) []byte {
	value := valueOf(b)
	if b[atKind] == kindTimedLarge {
		return value[objectRefSize:]
	}
	return value[:nextSize]
}

// nextTimeOf is the earliest time of the fields of a timed hash, 0 if none has one.
func nextTimeOf(b []byte) int64 { return int64(binary.LittleEndian.Uint64(nextTime(b))) }

func timedHashOf(a *arena, b []byte) HashView {
	if b[atKind] == kindTimedLarge {
		t := a.timedDictOf(b)
		return HashView{large: &t.dict, times: &t.times}
	}
	return HashView{packed: valueOf(b)[nextSize:], step: 3}
}

// HashAt is the value of an entry of TypeHash without the fields whose time has passed
// at now, in Unix milliseconds.
func (e Entry) HashAt(now int64) HashView {
	b := e.block()
	v := hashOf(e.arena, b)
	if e.HasExpiredFields(now) {
		v.now = now
	}
	return v
}

// HasExpiredFields reports whether the value is a hash and the time of a field has passed at now.
func (e Entry) HasExpiredFields(now int64) bool {
	b := e.block()
	if !isTimed(b[atKind]) {
		return false
	}
	next := nextTimeOf(b)
	return next != 0 && next < now
}

// AllFieldsExpired reports whether the value is a hash and the time of every field has passed.
func (e Entry) AllFieldsExpired(now int64) bool {
	return e.HasExpiredFields(now) && e.HashAt(now).Len() == 0
}

// hides reports whether a field with a time is hidden.
func (v HashView) hides(at int64) bool { return at != 0 && at < v.now }

// timeAt is the time of the field at h of a large hash.
func (v HashView) timeAt(h handle) int64 { return expiryOf(v.large.table.arena.block(h)) }

// timeBehind is the time of the packed field at a position.
func (v HashView) timeBehind(at int) int64 {
	n, _ := listpack.Int(v.packed, listpack.Skip(v.packed, at, 2))
	return n
}

// Time is the time at which a field expires in Unix milliseconds, 0 for never; found is
// false if there is no such field.
func (v HashView) Time(field []byte) (at int64, found bool) {
	if v.large != nil {
		h := v.large.find(field)
		if h == 0 {
			return 0, false
		}
		at = v.timeAt(h)
	} else {
		pos := v.index.Find(v.packed, field, v.step-1)
		if pos == 0 {
			return 0, false
		}
		if v.step == 3 {
			at = v.timeBehind(pos)
		}
	}
	if v.now != 0 && v.hides(at) {
		return 0, false
	}
	return at, true
}

// lenLiving is the number of fields that are not hidden.
func (v HashView) lenLiving() int {
	if v.large != nil {
		return v.large.len() - v.times.partition(func(score float64, _ handle) bool { return timeOfScore(score) < v.now })
	}
	n := 0
	v.eachTimed(func(_, _ []byte, _ int64) bool {
		n++
		return true
	})
	return n
}

// randomLiving is Random where fields are hidden. Mostly these are few, or will be gone
// soon.
func (v HashView) randomLiving(r uint64) (field, value []byte) {
	if v.large != nil {
		for range 100 {
			r = mix(r + golden)
			if h := v.large.random(r); !v.hides(v.timeAt(h)) {
				return v.large.name(h), v.large.value(h)
			}
		}
	}
	i := below(r, v.lenLiving())
	v.Each(func(f, val []byte) bool {
		if i == 0 {
			field, value = bytes.Clone(f), bytes.Clone(val) // numbers are spelled out in passing
		}
		i--
		return i >= 0
	})
	return field, value
}

// eachTimed is Each with the times, for a packed hash that has some.
func (v HashView) eachTimed(visit func(field, value []byte, at int64) bool) {
	var digits [2][]byte
	for pos := listpack.First(v.packed); pos != 0; {
		value := listpack.Next(v.packed, pos)
		time := listpack.Next(v.packed, value)
		at, _ := listpack.Int(v.packed, time)
		if !v.hides(at) && !visit(spelled(v.packed, pos, &digits[0]), spelled(v.packed, value, &digits[1]), at) {
			return
		}
		pos = listpack.Next(v.packed, time)
	}
}

// EachWithTime is Each with the time of every field, 0 for none.
func (v HashView) EachWithTime(visit func(field, value []byte, at int64) bool) {
	switch {
	case v.large != nil:
		v.large.each(func(h handle) bool {
			at := v.timeAt(h)
			return v.hides(at) || visit(v.large.name(h), v.large.value(h), at)
		})
	case v.step == 3:
		v.eachTimed(visit)
	default:
		v.Each(func(field, value []byte) bool { return visit(field, value, 0) })
	}
}

// EachExpired visits up to n fields whose time is before now, in Unix milliseconds. visit
// must not mutate the Keyspace, and keep nothing.
func (v HashView) EachExpired(now int64, n int, visit func(field []byte)) {
	v.EachTime(func(field []byte, at int64) bool {
		if at < now {
			visit(field)
			n--
		}
		return n > 0 && (at < now || v.large == nil) // a large one has them in order
	})
}

// TimedLen is the number of fields that have a time, hidden ones included.
func (v HashView) TimedLen() int {
	if v.times != nil {
		return v.times.count
	}
	n := 0
	v.EachTime(func([]byte, int64) bool {
		n++
		return true
	})
	return n
}

// EachTime visits the fields that have a time, hidden ones included, in an order of its own,
// until visit returns false. visit must not mutate the Keyspace, and keep nothing.
func (v HashView) EachTime(visit func(field []byte, at int64) bool) {
	if v.times != nil {
		v.times.walk(0, v.times.count, false, func(it item) bool {
			return visit(v.large.name(it.member), timeOfScore(it.score))
		})
		return
	}
	if v.step != 3 {
		return
	}
	v.now = 0
	v.eachTimed(func(field, _ []byte, at int64) bool { return at == 0 || visit(field, at) })
}

func (w *HashEdit) isTimed() bool { return w.h != 0 && isTimed(w.block()[atKind]) }

// HasTimes reports whether any field has a time.
func (w *HashEdit) HasTimes() bool { return w.isTimed() && nextTimeOf(w.block()) != 0 }

// Update is Set for a field that keeps its time.
func (w *HashEdit) Update(field, value []byte) (added bool) {
	if w.isTimed() {
		return w.setTimed(field, value, true)
	}
	return w.Set(field, value)
}

// Time is HashView.Time of the hash as it is now, if there is one.
func (w *HashEdit) Time(field []byte) (at int64, found bool) {
	if w.h == 0 {
		return 0, false
	}
	return w.Hash().Time(field)
}

// SetTime has a field expire at a time in Unix milliseconds, 0 for never, and tells
// whether there is such a field.
func (w *HashEdit) SetTime(field []byte, at int64) (found bool) {
	w.SetTimes([][]byte{field}, at, func(_ int, _ int64, there bool) bool {
		found = there
		return true
	})
	return found
}

// SetTimes is SetTime for the fields that allow agrees to. It asks allow about each in turn, also about
// missing ones, with the index in fields and the time so far. allow must not use the Keyspace.
func (w *HashEdit) SetTimes(fields [][]byte, at int64, allow func(i int, was int64, found bool) bool) {
	i := 0
	for ; i < len(fields) && !w.isTimed(); i++ {
		if _, found := w.Time(fields[i]); allow(i, 0, found) && found && at != 0 {
			w.makeTimed()
			w.SetTime(fields[i], at)
		}
	}
	if i == len(fields) {
		return
	}
	var changed bool
	var first int64 // the earliest of the times that were replaced
	change := func(was int64, found bool) bool {
		if !allow(i, was, found) || !found || was == at {
			return false
		}
		changed, first = true, earlier(first, was)
		return true
	}
	if w.isLarge() {
		for t := w.arena().timedDictOf(w.block()); i < len(fields); i++ {
			t.setTimeIf(fields[i], at, change)
		}
	} else {
		for ; i < len(fields); i++ {
			w.setPackedTimeIf(fields[i], at, change)
		}
	}
	if changed {
		w.timeChanged(first, at)
	}
}

// earlier is the earlier of two times, of which 0 is never.
func earlier(a, b int64) int64 {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// setPackedTimeIf is timedDict.setTimeIf for a packed hash.
func (w *HashEdit) setPackedTimeIf(field []byte, at int64, change func(was int64, found bool) bool) {
	lp := w.triples()
	var was int64
	pos := listpack.Find(lp, 0, field, 2)
	if pos != 0 {
		pos = listpack.Skip(lp, pos, 2)
		was, _ = listpack.Int(lp, pos)
	}
	if change(was, pos != 0) {
		w.exchange(pos, listpack.EncodeInt(at))
	}
}

// triples is the listpack of a timed hash.
func (w *HashEdit) triples() []byte { return w.packed()[nextSize:] }

// persistAt takes the time of the packed field at a position away.
func (w *HashEdit) persistAt(pos int) {
	lp := w.triples()
	time := listpack.Skip(lp, pos, 2)
	if was, _ := listpack.Int(lp, time); was != 0 {
		w.exchange(time, listpack.EncodeInt(0))
		w.timeChanged(was, 0)
	}
}

// exchange puts e in the place of the element at a position of the triples.
func (w *HashEdit) exchange(pos int, e listpack.Element) {
	lp := w.triples()
	if was, size := listpack.EntrySize(lp, pos), e.Size(); was != size {
		lp = w.splice(nextSize+pos, was, size)[nextSize:]
		listpack.Spliced(lp, 0)
	}
	e.Put(lp[pos:])
}

// makeTimed makes room for times in a hash that has had none.
func (w *HashEdit) makeTimed() {
	if w.isLarge() {
		a := w.arena()
		n, d := objectNumber(w.block()), w.dict()
		a.objects.byNumber[n] = &timedDict{dict: *d, times: ranking{arena: a, object: n}}
		w.locate()
		want := shapeOf(w.block())
		want.val = objectRefSize + nextSize
		w.h = w.db.space.reshape(w.at, w.h, want, 0)
		b := w.block()
		b[atKind] = kindTimedLarge
		clear(nextTime(b))
		return
	}
	encoding := EncodingListpackEx
	if isWide(w.block()[atKind]) {
		encoding = encodingWideEx
	}
	pairs, none := w.packed(), listpack.EncodeInt(0)
	fields := listpack.Len(pairs) / 2
	var room [512]byte // most hashes need no garbage
	size := nextSize + len(pairs) + fields*none.Size()
	value := slices.Grow(room[:0], size)[:size]
	lp := value[nextSize:]
	from, to := listHeader, listHeader
	for range fields {
		end := listpack.Next(pairs, from)
		end += listpack.EntrySize(pairs, end)
		to += copy(lp[to:], pairs[from:end])
		to += none.Put(lp[to:])
		from = end
	}
	lp[to] = pairs[from] // the end mark
	listpack.SetHeader(lp, len(lp), 3*fields)
	w.setPacked(TypeHash, encoding, value)
}

// enlargeTimed makes a packed hash with times a large one.
func (w *HashEdit) enlargeTimed() {
	v := HashView{packed: bytes.Clone(w.triples()), step: 3}
	d := w.db.ks.newDict()
	v.Each(func(field, value []byte) bool {
		d.put(field, value)
		return true
	})
	w.setObject(TypeHash, EncodingHashtable, d)
	w.makeTimed()
	v.EachTime(func(field []byte, at int64) bool { return w.SetTime(field, at) })
}

// setTimed is Set and Update for a hash with times.
func (w *HashEdit) setTimed(field, value []byte, keep bool) (added bool) {
	w.makeRoomFor(field, value)
	if w.isLarge() {
		t := w.arena().timedDictOf(w.block())
		if keep && t.overwrite(field, value) {
			return false
		}
		was := t.setTime(field, 0)
		added = t.put(field, value)
		if keep && was != 0 {
			t.setTime(field, was)
		} else {
			w.timeChanged(was, 0)
		}
		return added
	}
	lp := w.triples()
	if pos := listpack.Find(lp, 0, field, 2); pos != 0 {
		w.exchange(listpack.Next(lp, pos), listpack.Encode(value))
		if !keep {
			w.persistAt(pos)
		}
		w.reform(field, value, false)
		return false
	}
	elements := [...]listpack.Element{listpack.Encode(field), listpack.Encode(value), listpack.EncodeInt(0)}
	pos, size := len(lp)-1, 0
	for _, e := range elements {
		size += e.Size()
	}
	lp = w.splice(nextSize+pos, 0, size)[nextSize:]
	for _, e := range elements {
		pos += e.Put(lp[pos:])
	}
	listpack.Spliced(lp, len(elements))
	w.reform(field, value, true)
	return true
}

// deleteTimed is Delete for a hash with times.
func (w *HashEdit) deleteTimed(field []byte) bool {
	if w.isLarge() {
		t := w.arena().timedDictOf(w.block())
		was, removed := t.remove(field)
		w.timeChanged(was, 0)
		if t.len() == 0 {
			w.remove()
		}
		return removed
	}
	lp := w.triples()
	pos := listpack.Find(lp, 0, field, 2)
	if pos == 0 {
		return false
	}
	if listpack.Len(lp) == 3 {
		w.remove()
		return true
	}
	time := listpack.Next(lp, listpack.Next(lp, pos))
	was, _ := listpack.Int(lp, time)
	end := time + listpack.EntrySize(lp, time)
	listpack.Spliced(w.splice(nextSize+pos, end-pos, 0)[nextSize:], -3)
	w.timeChanged(was, 0)
	return true
}

// timeChanged is called when a field's time has changed, 0 for none. It updates the time
// in the entry at which the next field expires.
func (w *HashEdit) timeChanged(was, now int64) {
	next := nextTimeOf(w.block())
	switch {
	case was == now:
		return
	case now != 0 && (next == 0 || now < next):
		next = now
	case was == next:
		next = w.earliest()
	default:
		return
	}
	if b := w.block(); next != nextTimeOf(b) {
		w.db.space.unschedule(w.h)
		binary.LittleEndian.PutUint64(nextTime(b), uint64(next))
		w.db.space.schedule(w.h)
	}
}

// earliest is the earliest time of a field, 0 if none has one.
func (w *HashEdit) earliest() (first int64) {
	if w.isLarge() {
		return w.arena().timedDictOf(w.block()).earliest()
	}
	lp := w.triples()
	for pos := listpack.Skip(lp, listpack.First(lp), 2); pos != 0; pos = listpack.Skip(lp, pos, 3) {
		at, _ := listpack.Int(lp, pos)
		first = earlier(first, at)
	}
	return first
}
