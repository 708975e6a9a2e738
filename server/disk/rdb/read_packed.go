package rdb

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"math"

	"github.com/lockstep-db/lockstep/server/data/decimal"
	"github.com/lockstep-db/lockstep/server/data/store/intset"
	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// Values that are one string in a file: small collections in a packed form. That is either the
// form in which the keyspace holds them, or an older one, which has to be converted.

// packed reads a value that is a single blob.
func (r *Reader) packed(wireType byte) (Value, error) {
	at := r.src.pos()
	v := Value{Type: wireTypes[wireType].is, Form: FormListpack}
	var err error
	switch wireType {
	case wireIntset:
		if r.value, err = r.str(recycled(r.value), "a set of integers"); err == nil {
			v.Form = FormIntset
			if err = intset.Valid(r.value); err == nil {
				v.Count = int64(intset.Len(r.value))
			}
		}
	case wireHashPacked, wireZSetPacked, wireSetPacked:
		if r.value, err = r.str(recycled(r.value), "a listpack"); err == nil {
			r.value, err = listpack.Adopt(r.value)
		}
	case wireHashZipmap:
		if r.blob, err = r.str(recycled(r.blob), "a zipmap"); err == nil {
			r.value, err = appendZipmap(recycled(r.value), r.blob)
		}
	default:
		if r.blob, err = r.str(recycled(r.blob), "a ziplist"); err == nil {
			r.value, err = appendZiplist(recycled(r.value), r.blob)
		}
	}
	if err == nil && v.Form == FormListpack {
		err = r.checkPacked(&v)
	}
	v.Data = r.value
	return v, r.inBlob(err, wireTypes[wireType].name, at)
}

// inBlob adds to an error where in the data its blob begins.
func (r *Reader) inBlob(err error, name string, at int64) error {
	switch err.(type) {
	case nil, *FormatError, *UnsupportedTypeError:
		return err
	}
	return r.flawed(&FormatError{Pos: at, What: fmt.Sprintf("a packed %s is damaged: %v", name, err)})
}

// node appends a node of a list. It leaves out empty ones, which servers have written by mistake.
func (r *Reader) node(wireType byte) (err error) {
	at := r.src.pos()
	if wireType == wireQuicklist {
		if r.blob, err = r.str(recycled(r.blob), "a node of a list"); err != nil {
			return err
		}
		if r.pack, err = appendZiplist(recycled(r.pack), r.blob); err == nil && listpack.Len(r.pack) > 0 {
			r.value = appendNode(r.value, r.pack)
		}
		return r.inBlob(err, "list", at)
	}
	kind, err := r.count("a kind of node")
	if err != nil {
		return err
	}
	if kind != plainNode && kind != packedNode {
		return &FormatError{Pos: at, What: fmt.Sprintf("%d is not the kind of a node of a list", kind)}
	}
	if kind == plainNode {
		return r.headed(1, "a node of a list")
	}
	if r.blob, err = r.str(recycled(r.blob), "a node of a list"); err != nil {
		return err
	}
	if r.blob, err = listpack.Adopt(r.blob); err == nil && listpack.Len(r.blob) > 0 {
		r.value = appendNode(r.value, r.blob)
	}
	return r.inBlob(err, "list", at)
}

// checkPacked finds out what an intact listpack contains as a value of its type, and counts its
// elements.
func (r *Reader) checkPacked(v *Value) error {
	n, step := listpack.Len(r.value), 1
	if v.Type == TypeHash || v.Type == TypeSortedSet {
		if n%2 != 0 {
			return fmt.Errorf("%d elements do not make pairs", n)
		}
		step = 2
	}
	v.Count = int64(n / step)
	if v.Type == TypeList {
		r.pack = append(recycled(r.pack), r.value...)
		r.value = recycled(r.value)
		if n > 0 {
			r.value = appendNode(r.value, r.pack)
		}
		v.Form, v.Count = FormNodes, 1
		return nil
	}
	if twice := r.seen.find(r.value, n/step, step); twice != nil {
		return fmt.Errorf("%.40q occurs twice", twice)
	}
	if v.Type == TypeSortedSet {
		return r.checkScores(v)
	}
	return nil
}

// checkScores reads all scores. If the members are not in the order of their scores, it returns
// them one by one, so that the caller can sort them.
func (r *Reader) checkScores(v *Value) error {
	ordered, last := true, math.Inf(-1)
	var scratch, scratch2 [maxIntLen]byte
	lastMember := 0 // its position
	for at := listpack.First(r.value); at != 0; {
		next := listpack.Next(r.value, at)
		score, err := packedScore(r.value, next)
		if err != nil {
			return err
		}
		if score == last && lastMember != 0 {
			member, before := listpack.Get(r.value, at, scratch[:0]), listpack.Get(r.value, lastMember, scratch2[:0])
			ordered = ordered && bytes.Compare(member, before) >= 0
		} else if score < last {
			ordered = false
		}
		last, lastMember = score, at
		at = listpack.Next(r.value, next)
	}
	if ordered {
		return nil
	}
	r.blob = recycled(r.blob)
	for p, score := range (&Value{Form: FormListpack, Data: r.value}).Scored() {
		r.blob = binary.LittleEndian.AppendUint64(appendElement(r.blob, p), math.Float64bits(score))
	}
	r.value, r.blob = r.blob, r.value
	v.Form = FormElements
	return nil
}

// packedScore is the score at a place of a listpack.
func packedScore(lp []byte, at int) (float64, error) {
	if text, _, short := listpack.Short(lp, at); short {
		if score, ok := decimal.ParseShort(text); ok {
			return score, nil
		}
	}
	if n, ok := listpack.Int(lp, at); ok {
		return float64(n), nil
	}
	p := listpack.Get(lp, at, nil)
	f, err := parseScore(p)
	if err != nil || math.IsNaN(f) {
		return 0, fmt.Errorf("%.40q is not a score", p)
	}
	return f, nil
}

// seen finds elements of a listpack that occur twice: a hash table of places.
type seen struct {
	seed  maphash.Seed
	slots []uint32
}

// find looks at n elements, each one (step 1) or the first of each pair (step 2), and returns one that
// occurs twice, or nil.
func (s *seen) find(lp []byte, n, step int) []byte {
	if s.slots == nil {
		s.seed = maphash.MakeSeed()
	}
	size := 16
	for size < 2*n {
		size *= 2
	}
	if size > cap(s.slots) {
		s.slots = make([]uint32, size)
	}
	slots := s.slots[:size]
	clear(slots)
	var scratch, scratch2 [maxIntLen]byte
	for at := listpack.First(lp); at != 0; {
		p, next, short := listpack.Short(lp, at)
		if !short {
			p, next = listpack.Get(lp, at, scratch[:0]), listpack.Next(lp, at)
		}
		i := maphash.Bytes(s.seed, p) & uint64(size-1)
		for ; slots[i] != 0; i = (i + 1) & uint64(size-1) {
			if bytes.Equal(p, listpack.Get(lp, int(slots[i]), scratch2[:0])) {
				return bytes.Clone(p)
			}
		}
		slots[i] = uint32(at)
		at = next
		if at != 0 && step == 2 {
			at = listpack.Next(lp, at)
		}
	}
	if cap(s.slots) > 1<<18 {
		s.slots = s.slots[:0:16]
	}
	return nil
}
