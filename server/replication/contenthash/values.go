package contenthash

import (
	"math"

	"github.com/zeebo/xxh3"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
)

const (
	// pieceBytes is the size of the pieces that count as a string's elements.
	pieceBytes = 64 << 10
	// elementBytes is how many bytes take about as long to hash as it takes to reach a short element.
	elementBytes = 256
	// registersPerElement is the same for the registers of a HyperLogLog.
	registersPerElement = 16
)

// pass is what the values of one pass over the data share. It has to stay small, because OfValue allocates one for each key.
type pass struct {
	now     int64    // in Unix milliseconds
	work    int      // of the step under way, in short elements
	scratch [32]byte // for numbers that are stored in binary
}

func (p *pass) expired(expireAt int64) bool { return expireAt != 0 && expireAt <= p.now }

// value is the sum of the hashes of a value's elements. A sum is the same in any order, in which the elements may
// come. Where their position matters, it is a part of their hash.
type value struct {
	pass     *pass
	sum      uint64
	elements int64
}

func (v *value) add(hash uint64) {
	v.sum += hash
	v.elements++
}

func (v *value) hash(p []byte) uint64 {
	v.pass.work += 1 + len(p)/elementBytes
	return xxh3.Hash(p)
}

// addNext adds an element of a list, or a piece of a string.
func (v *value) addNext(p []byte) bool {
	v.add(join(v.hash(p), uint64(v.elements)))
	return true
}

func (v *value) addMember(member []byte) bool {
	v.add(v.hash(member))
	return true
}

func (v *value) addScored(member []byte, score float64) bool {
	if score == 0 {
		score = 0 // only some encodings keep the sign of a zero
	}
	v.add(join(v.hash(member), math.Float64bits(score)))
	return true
}

func (v *value) addField(name, content []byte, expireAt int64) bool {
	if v.pass.expired(expireAt) {
		v.pass.work++
		return true
	}
	v.add(join(join(v.hash(name), v.hash(content)), uint64(expireAt)))
	return true
}

// addPiece adds the next piece of a string, and returns the rest. An empty string has one piece.
func (v *value) addPiece(s []byte) (rest []byte) {
	n := min(len(s), pieceBytes)
	v.addNext(s[:n])
	return s[n:]
}

// addRegisters adds a string if it is a HyperLogLog. Whether that is sparse or dense depends on the configuration,
// and a replica caches its own estimate in it. So the estimate counts only if it contradicts the registers.
func (v *value) addRegisters(s []byte) (added bool) {
	var sum uint64
	var registers int
	added = command.EachRegister(s, func(index int, content byte) {
		sum += join(uint64(index), uint64(content))
		registers++
	})
	if added {
		if estimate, wrong := command.WrongEstimate(s); wrong {
			sum = join(sum, estimate)
		}
		v.add(sum)
		v.pass.work += len(s)/registersPerElement + registers/registersPerElement
	}
	return added
}

func (v *value) addWhole(e store.Entry) {
	switch e.Type() {
	case store.TypeString:
		rest := e.StringBytes(v.pass.scratch[:0])
		if v.addRegisters(rest) {
			return
		}
		rest = v.addPiece(rest)
		for len(rest) > 0 {
			rest = v.addPiece(rest)
		}
	case store.TypeList:
		e.List().Each(v.addNext)
	case store.TypeSet:
		e.Set().Each(v.addMember)
	case store.TypeSortedSet:
		e.SortedSet().Each(v.addScored)
	case store.TypeHash:
		e.Hash().EachWithTime(v.addField)
	case store.TypeStream:
		v.addStream(e.Stream())
	}
}

// freeze keeps a large value as it is now. Each call of the result adds about the work of n short elements.
func (v *value) freeze(e store.Entry) (addPart func(n int) (done bool)) {
	switch e.Type() {
	case store.TypeString:
		rest := e.StringBytes(nil)
		return func(int) bool {
			rest = v.addPiece(rest)
			return len(rest) == 0
		}
	case store.TypeList:
		return v.listParts(e.Freeze(nil).List())
	case store.TypeStream:
		return newStreamWalk(v, e.Freeze(nil).Stream()).addPart
	case store.TypeSet:
		return unorderedParts(e, func(member store.Element) { v.addMember(member.Name) })
	case store.TypeSortedSet:
		return unorderedParts(e, func(member store.Element) { v.addScored(member.Name, member.Score) })
	default:
		return unorderedParts(e, func(field store.Element) { v.addField(field.Name, field.Value, field.ExpireAt) })
	}
}

func unorderedParts(e store.Entry, add func(store.Element)) func(n int) bool {
	frozen := e.Freeze(add)
	weight := 1 + e.Size()/max(1, frozen.Len())/elementBytes
	return func(n int) bool { return frozen.More(max(1, n/weight)) }
}

func (v *value) listParts(list store.List) func(n int) bool {
	return func(n int) bool {
		end := v.pass.work + n
		it := list.From(int(v.elements))
		for ; it.Valid() && v.pass.work < end; it.Step() {
			v.addNext(it.Get(v.pass.scratch[:0]))
		}
		return !it.Valid()
	}
}
