package store

import (
	"bytes"
	"slices"
)

// Frozen is a large collection as it was when Entry.Freeze was called, while it goes on
// changing. It needs no copy of the collection. A hash, a set or a sorted set emits an
// element just before that changes, unless the walk has passed it. A list or a stream
// leaves the node that is about to change to the frozen one and continues with a copy.
//
// A collection that loses its key in the meantime is released only after Thaw.
type Frozen struct {
	arena        *arena
	object       uint32
	orphaned     bool // no entry refers to the object any more
	withheld     int  // bytes that would be free if it were not frozen
	settledBytes int  // about what settled takes, and the lost times of a frozenTimes

	// Of a hash, a set or a sorted set.
	length  int
	emit    func(Element)
	settled map[string]struct{} // elements ahead of the walk that it must skip, because they were emitted already or are new
	next    uint64              // of the table of a hash or set: the position that the walk has come to
	done    bool                // the walk is over
	begun   bool                // of a sorted set: the walk has left out or emitted all from this one on
	score   float64
	member  []byte
	times   *frozenTimes // of a hash; nil: they are not kept

	list   *listObject
	stream *Stream
	left   []handle // blocks of nodes that only the frozen list or stream has any more
}

// An Element is one of a hash, a set or a sorted set. Its bytes are valid until the
// Keyspace changes.
type Element struct {
	Name     []byte  // of the field, or the member
	Value    []byte  // of a field
	ExpireAt int64   // of a field, in Unix milliseconds; 0: never
	Score    float64 // of a member of a sorted set
}

// Freeze keeps the collection of an entry, which must be an object and not be frozen yet,
// as it is now. emit gets each element of a hash, a set or a sorted set once, from More or
// from a mutation, in any order; it must not call the Keyspace.
func (e Entry) Freeze(emit func(Element)) *Frozen {
	o := &e.arena.objects
	f := &Frozen{arena: e.arena, object: objectNumber(e.block()), emit: emit, settled: map[string]struct{}{}}
	switch obj := o.byNumber[f.object].(type) {
	case *dict:
		f.length, obj.frozen = obj.len(), f
	case *timedDict:
		f.length, obj.frozen = obj.len(), f
	case *sortedSet:
		f.length, obj.frozen = obj.ranking.count, f
	case *listObject:
		f.freezeList(obj)
	case *Stream:
		f.freezeStream(obj)
	}
	if o.frozen == nil {
		o.frozen = map[uint32]*Frozen{}
	}
	o.frozen[f.object] = f
	return f
}

// Len is the number of elements that emit gets in all.
func (f *Frozen) Len() int { return f.length }

// List and Stream are the frozen value, for reading, until Thaw.
func (f *Frozen) List() List      { return List{object: f.list} }
func (f *Frozen) Stream() *Stream { return f.stream }

// Thaw ends it. Nothing is emitted any more.
func (f *Frozen) Thaw() {
	o := &f.arena.objects
	if o.frozen[f.object] != f {
		return
	}
	switch obj := o.byNumber[f.object].(type) {
	case *dict:
		obj.frozen = nil
	case *timedDict:
		obj.frozen = nil
	case *sortedSet:
		obj.frozen = nil
	case *listObject:
		obj.frozen = nil
		for i := range obj.nodes() {
			obj.nodes()[i].kept = false
		}
	case *Stream:
		obj.frozen = nil
		for _, b := range obj.nodes.blocks {
			for i := range b.vals {
				b.vals[i].kept = false
			}
		}
	}
	for _, h := range f.left {
		f.arena.free(h)
	}
	delete(o.frozen, f.object)
	o.withheld -= f.withheld
	o.settled -= f.settledBytes
	if f.times != nil {
		o.settled -= f.times.walk.settledBytes
	}
	if f.orphaned {
		o.remove(f.object)
	}
	*f = Frozen{arena: f.arena, object: f.object, done: true}
}

// keep takes over the block of a node that the list or stream no longer has.
func (f *Frozen) keep(node handle) {
	f.left = append(f.left, node)
	f.withhold(f.arena.capacity(node))
}

func (f *Frozen) withhold(bytes int) {
	f.withheld += bytes
	f.arena.objects.withheld += bytes
}

// More emits about n elements of a hash, a set or a sorted set, and reports whether these
// were the last.
func (f *Frozen) More(n int) (done bool) {
	switch obj := f.arena.objects.byNumber[f.object].(type) {
	case *dict:
		f.walkTable(&obj.members, n)
	case *timedDict:
		f.walkTable(&obj.members, n)
	case *sortedSet:
		f.walkRanking(&obj.ranking, &obj.members, n, f.emit)
	}
	return f.done
}

func (f *Frozen) walkTable(m *members, n int) {
	for n > 0 && !f.done {
		n--
		if m.table.buckets > 0 {
			f.arena.fetched = m.table.fetchAfter(f.next)
			f.next = m.table.walk(f.next, func(h handle) {
				n--
				if f.skip(m.name(h)) {
					return
				}
				f.emit(m.element(h))
			})
		}
		f.done = f.next == 0 || m.table.buckets == 0
	}
}

// skip reports whether the walk leaves an element out, which it comes to once.
func (f *Frozen) skip(name []byte) bool {
	if len(f.settled) == 0 {
		return false
	}
	_, settled := f.settled[string(name)]
	if settled {
		delete(f.settled, string(name))
		f.countSettled(-len(name) - settledOverhead)
	}
	return settled
}

// settledOverhead is about what a map takes for a name beside its bytes.
const settledOverhead = 40

// settle has the walk leave an element out.
func (f *Frozen) settle(name []byte) {
	f.settled[string(name)] = struct{}{}
	f.countSettled(len(name) + settledOverhead)
}

func (f *Frozen) countSettled(bytes int) {
	f.settledBytes += bytes
	f.arena.objects.settled += bytes
}

func (m *members) element(h handle) Element {
	b := m.table.arena.block(h)
	return Element{Name: keyOf(b), Value: valueOf(b), ExpireAt: expiryOf(b)}
}

// changing is called before an element of a hash or a set is added, changed or removed. h is 0
// for a new element, and stays is false for one that is about to be removed.
func (f *Frozen) changing(m *members, hash uint64, name []byte, h handle, stays bool) {
	if f.done || position(hash) < f.next {
		return
	}
	if _, settled := f.settled[string(name)]; settled {
		if !stays {
			f.skip(name) // the walk will not come to it
		}
		return
	}
	if h != 0 {
		f.emit(m.element(h))
	}
	if stays {
		f.settle(name)
	}
}

// walkRanking goes from the highest score to the lowest. A Redis that loads the snapshot then
// adds each member in front of the others, which is its fastest case.
func (f *Frozen) walkRanking(r *ranking, m *members, n int, emit func(Element)) {
	if f.done {
		return
	}
	rank := r.count
	if f.begun {
		rank = r.rank(f.score, f.member)
	}
	n = min(n, rank)
	var last item
	r.walk(rank-1, n, true, func(it item) bool {
		last = it
		if name := m.name(it.member); !f.skip(name) {
			emit(Element{Name: name, Score: it.score})
		}
		return true
	})
	if n > 0 {
		f.begun, f.score, f.member = true, last.score, append(f.member[:0], m.name(last.member)...)
	}
	f.done = n == rank
}

// behind reports whether the walk has come past the place of a member with a score.
func (f *Frozen) behind(score float64, member []byte) bool {
	switch {
	case f.done:
		return true
	case !f.begun:
		return false
	case score != f.score:
		return score > f.score
	}
	return bytes.Compare(member, f.member) >= 0
}

// scoring is called before a sorted set adds a member or gives it another score, now. was
// is nil for a new one.
func (f *Frozen) scoring(member []byte, was *float64, now float64) {
	if f.done {
		return
	}
	if _, settled := f.settled[string(member)]; settled {
		return
	}
	if was != nil && !f.behind(*was, member) {
		f.emit(Element{Name: member, Score: *was})
	}
	if !f.behind(now, member) {
		f.settle(member)
	}
}

// leaving is called before a sorted set removes a member.
func (f *Frozen) leaving(member []byte, score float64) {
	if f.done {
		return
	}
	if f.skip(member) || f.behind(score, member) {
		return
	}
	f.emit(Element{Name: member, Score: score})
}

func (f *Frozen) freezeList(l *listObject) {
	for i := range l.nodes() {
		l.nodes()[i].kept = true
	}
	l.frozen = f
	f.list = &listObject{arena: l.arena, dir: slices.Clone(l.nodes()), last: len(l.nodes()), end: l.end}
}

func (f *Frozen) freezeStream(s *Stream) {
	for _, b := range s.nodes.blocks {
		for i := range b.vals {
			b.vals[i].kept = true
		}
	}
	s.frozen = f
	f.stream = &Stream{ks: s.ks, StreamState: s.StreamState, nodes: s.nodes.clone(), groups: s.groups.share(), asFrozen: newSavedStates(f)}
	f.stream.groupBytes, f.stream.producers = s.groupBytes, s.producers.share()
}
