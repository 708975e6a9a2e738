package store

import (
	"bytes"
	"iter"
	"math"
	"slices"
	"strconv"

	"github.com/lockstep-db/lockstep/server/data/decimal"
	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// A packed sorted set is a listpack of members and scores in turn, in order, just
// as RDB files have it: a score is an integer if it is a whole number, otherwise
// a string with the fewest digits that tell it from all others.

// packedScore is the score at a position.
func packedScore(lp []byte, at int) float64 {
	text, _, short := listpack.Short(lp, at)
	if !short {
		if n, ok := listpack.Int(lp, at); ok {
			return float64(n)
		}
		text = listpack.Get(lp, at, nil)
	}
	if score, ok := decimal.ParseShort(text); ok {
		return score
	}
	score, err := strconv.ParseFloat(string(text), 64)
	if err != nil && !math.IsInf(score, 0) {
		return 0 // cannot be: SetSortedSetPacked has looked at what comes from outside
	}
	return score
}

// exactLimit bounds the whole numbers that are spelled as integers: 2^62, as in
// Redis.
const exactLimit = 1 << 62

// packScore is a score as an element. scratch is for its digits.
func packScore(score float64, scratch []byte) listpack.Element {
	if score >= -exactLimit && score <= exactLimit && score == math.Trunc(score) {
		return listpack.EncodeInt(int64(score))
	}
	// The format 'g' has no exponent below a million, and none for what has at most four places.
	if math.Abs(score) < 1e6 {
		if text, ok := decimal.AppendShort(scratch[:0], score); ok {
			return listpack.Encode(text)
		}
	}
	switch {
	case math.IsInf(score, 1):
		return listpack.Encode(append(scratch[:0], "inf"...))
	case math.IsInf(score, -1):
		return listpack.Encode(append(scratch[:0], "-inf"...))
	}
	return listpack.Encode(strconv.AppendFloat(scratch[:0], score, 'g', -1, 64))
}

// packSortedSet makes a listpack of n members that come in order, if the limits allow one.
func packSortedSet(l *Limits, n int, members iter.Seq2[[]byte, float64]) (lp []byte, ok bool) {
	if n > l.SortedSetEntries {
		return nil, false
	}
	const usualPair = 24 // bytes
	var scratch [32]byte
	lp = make([]byte, listHeader, listpack.Empty+n*usualPair)
	for member, score := range members {
		if len(member) > l.SortedSetValue || len(lp)+len(member) >= maxPacked {
			return nil, false
		}
		lp = appendPair(lp, member, packScore(score, scratch[:]))
	}
	lp = append(lp, math.MaxUint8) // the end mark
	listpack.SetHeader(lp, len(lp), 2*n)
	return lp, true
}

// appendPair appends a member and its score to a listpack that has no end mark yet.
func appendPair(lp, member []byte, score listpack.Element) []byte {
	lp = slices.Grow(lp, len(member)+listpack.MaxOverhead+score.Size())
	room := lp[len(lp):cap(lp)]
	size := listpack.Encode(member).Put(room)
	size += score.Put(room[size:])
	return lp[:len(lp)+size]
}

// A packedPair is where a member and its score are.
type packedPair struct {
	member, score int // positions; 0 is none
}

func packedFirst(lp []byte) packedPair {
	at := listpack.First(lp)
	if at == 0 {
		return packedPair{}
	}
	return packedPair{at, listpack.Next(lp, at)}
}

func packedNext(lp []byte, p packedPair) packedPair {
	at := listpack.Next(lp, p.score)
	if at == 0 {
		return packedPair{}
	}
	return packedPair{at, listpack.Next(lp, at)}
}

func packedPrev(lp []byte, p packedPair) packedPair {
	at := listpack.Prev(lp, p.member)
	if at == 0 {
		return packedPair{}
	}
	return packedPair{listpack.Prev(lp, at), at}
}

func packedLast(lp []byte) packedPair {
	at := listpack.Last(lp)
	if at == 0 {
		return packedPair{}
	}
	return packedPair{listpack.Prev(lp, at), at}
}

func packedSeek(lp []byte, rank int) packedPair {
	at := listpack.Seek(lp, 2*rank)
	return packedPair{at, listpack.Next(lp, at)}
}

func packedFind(lp, member []byte) packedPair {
	at := listpack.Find(lp, 0, member, 1)
	if at == 0 {
		return packedPair{}
	}
	return packedPair{at, listpack.Next(lp, at)}
}

// packedStride is how many members are passed with one look at a score. To read a score costs more
// than to step over it.
const packedStride = 8

// packedPass goes on from p to the first member that a lower bound lets in, which may be none, and
// counts the members that it has passed.
func packedPass(lp []byte, p packedPair, bound ScoreBound) (_ packedPair, passed int) {
	if p.member == 0 || !bound.above(packedScore(lp, p.score)) {
		return p, 0
	}
	last := p.score // the last score that is known to be too low
	for _, stride := range [...]int{packedStride, 1} {
		for {
			at := listpack.Skip(lp, last, 2*stride)
			if at == 0 || !bound.above(packedScore(lp, at)) {
				break
			}
			last, passed = at, passed+stride
		}
	}
	return packedNext(lp, packedPair{score: last}), passed + 1
}

// packedPlace is where a member with a score goes: the position of the member
// that will be next, or of the end.
func packedPlace(lp, member []byte, score float64) int {
	var scratch [maxIntLen]byte
	if last := listpack.Last(lp); last == 0 || packedScore(lp, last) < score {
		return len(lp) - 1 // as with times, and results that are stored
	}
	p, _ := packedPass(lp, packedFirst(lp), ScoreBound{Score: score})
	for ; p.member != 0; p = packedNext(lp, p) {
		s := packedScore(lp, p.score)
		if s > score || s == score && bytes.Compare(listpack.Get(lp, p.member, scratch[:]), member) > 0 {
			return p.member
		}
	}
	return len(lp) - 1
}

// packedRange is SortedSetView.ScoreRange.
func packedRange(lp []byte, min, max ScoreBound) (first, n int) {
	p, first := packedPass(lp, packedFirst(lp), min)
	_, n = packedPass(lp, p, ScoreBound{Score: max.Score, Open: !max.Open})
	return first, n
}

// packedLexRange is SortedSetView.LexRange. It looks at one member after the other,
// so that what it gives for members of different scores is what Redis gives.
func packedLexRange(lp []byte, min, max LexBound, down bool) (first, n int) {
	var scratch [maxIntLen]byte
	member := func(p packedPair) []byte { return listpack.Get(lp, p.member, scratch[:]) }
	length := listpack.Len(lp) / 2
	if head, tail := packedFirst(lp), packedLast(lp); min.above(member(tail)) || max.below(member(head)) {
		return 0, 0
	}
	if down {
		p, rank := packedLast(lp), length-1
		for ; p.member != 0 && max.below(member(p)); p = packedPrev(lp, p) {
			rank--
		}
		for ; p.member != 0 && !min.above(member(p)); p = packedPrev(lp, p) {
			n++
		}
		return rank - n + 1, n
	}
	p := packedFirst(lp)
	for ; p.member != 0 && min.above(member(p)); p = packedNext(lp, p) {
		first++
	}
	for ; p.member != 0 && !max.below(member(p)); p = packedNext(lp, p) {
		n++
	}
	return first, n
}

// packedWalk is SortedSetView.Walk.
func packedWalk(lp []byte, spell []byte, rank, n int, down bool, visit func(member []byte, score float64) bool) {
	for p := packedSeek(lp, rank); n > 0; n-- {
		if !visit(listpack.Get(lp, p.member, spell), packedScore(lp, p.score)) || n == 1 {
			return
		}
		if down {
			p = packedPrev(lp, p)
		} else {
			p = packedNext(lp, p)
		}
	}
}
