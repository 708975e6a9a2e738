package store

import (
	"github.com/lockstep-db/lockstep/server/data/store/intset"
	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// SetBuilder is a set that belongs to no key yet: the result of a union, say. It
// ends with Store or Discard.
type SetBuilder struct {
	k        *Keyspace
	v        SetView
	expected int // members for which a dict gets room at once
}

// NewSet makes an empty set as Redis begins one whose first member it does not
// know: EncodingIntset, EncodingListpack or EncodingHashtable.
func (k *Keyspace) NewSet(encoding Encoding) *SetBuilder {
	b := &SetBuilder{k: k, v: SetView{encoding: encoding}}
	switch encoding {
	case EncodingIntset:
		b.v.packed = intset.New()
	case EncodingListpack:
		b.v.packed = listpack.New()
	default:
		b.v.large = k.newDict()
	}
	return b
}

// Set is the set as it is now.
func (b *SetBuilder) Set() SetView { return b.v }

// Len is the number of members.
func (b *SetBuilder) Len() int { return b.v.Len() }

// Add adds a member and reports whether it is new. member is not kept.
func (b *SetBuilder) Add(member []byte) (added bool) {
	if b.v.large != nil {
		return b.v.large.put(member, nil)
	}
	if b.v.index == nil {
		b.v = b.v.Indexed(b.Len()) // as many more may well come
	}
	if b.v.locate(member) != 0 {
		return false
	}
	b.AddNew(member)
	return true
}

// AddNew is Add for a member that is not in the set.
func (b *SetBuilder) AddNew(member []byte) {
	l, v := &b.k.Limits, &b.v
	switch v.encoding {
	case EncodingIntset:
		n, isInt := listpack.ParseInt(member)
		if isInt && l.fitsIntset(v.packed) {
			v.packed, _ = intset.Add(v.packed, n)
			return
		}
		if !isInt && l.becomesListpack(v.packed, member) {
			*v = SetView{encoding: EncodingListpack, packed: listpack.Append(v.toListpack(), member)}
			return
		}
	case EncodingListpack:
		if l.fitsListpack(v.packed, member) {
			v.packed = listpack.Append(v.packed, member)
			return
		}
	}
	if v.large == nil {
		*v = SetView{encoding: EncodingHashtable, large: v.toDict(b.k, b.expected)}
	}
	v.large.insert(member, 0)
}

// Remove removes a member and reports whether it was there.
func (b *SetBuilder) Remove(member []byte) bool {
	if b.v.large != nil {
		return b.v.large.remove(member)
	}
	at := b.v.locate(member)
	if at == 0 {
		return false
	}
	if b.v.encoding == EncodingIntset {
		n, _ := listpack.ParseInt(member)
		b.v.packed, _ = intset.Remove(b.v.packed, n)
	} else {
		b.v.packed, b.v.index = listpack.Delete(b.v.packed, at, 1), nil
	}
	return true
}

// ToIntset makes a set of which all members are integers an intset, unless they
// are too many for that.
func (b *SetBuilder) ToIntset() {
	if b.v.encoding == EncodingIntset || b.Len() > min(b.k.Limits.SetIntsetEntries, 1<<30) {
		return
	}
	packed := intset.New()
	b.v.Each(func(member []byte) bool {
		if n, ok := listpack.ParseInt(member); ok {
			packed, _ = intset.Add(packed, n)
		}
		return true
	})
	b.Discard()
	b.v = SetView{encoding: EncodingIntset, packed: packed}
}

// Store gives key the set as its value, without an expiry time. The set must not
// be empty, and is not to be used any more.
func (b *SetBuilder) Store(db *DB, key []byte) Entry { return b.store(db, key, 0) }

// StoreKeepTTL is Store, but an existing key keeps its expiry time.
func (b *SetBuilder) StoreKeepTTL(db *DB, key []byte) Entry { return b.store(db, key, keepExpiry) }

func (b *SetBuilder) store(db *DB, key []byte, expireAt int64) Entry {
	if b.v.large != nil {
		return db.setObject(key, TypeSet, EncodingHashtable, b.v.large, expireAt)
	}
	return db.setPacked(key, TypeSet, b.v.encoding, b.v.packed, expireAt)
}

// Discard gives the set up; Keyspace.Step frees what it takes.
func (b *SetBuilder) Discard() {
	if b.v.large != nil {
		b.k.arena.objects.remove(b.v.large.number())
	}
}
