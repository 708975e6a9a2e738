package store

import (
	"encoding/binary"
	"math"
)

// frozenTimes are the times that the fields of a frozen hash had, for a caller that needs them after
// the last field. The hash ranks them as a sorted set does its members, so a second walk goes through that
// ranking by the same rules. Only a time that the hash loses ahead of this walk takes memory.
type frozenTimes struct {
	walk Frozen
	lost [][]byte // pieces with such times: 8 bytes each, the length of the field's name, and the name
}

// lostPiece is how many bytes a piece has, unless a name needs more. Thousands of hashes may wait with
// one lost time each.
const lostPiece = 2 << 10

// KeepTimes has a hash keep the times of its fields for MoreTimes. Nothing may have changed since Freeze.
func (f *Frozen) KeepTimes() {
	t, ok := f.arena.objects.byNumber[f.object].(*timedDict)
	if !ok || t.times.count == 0 {
		return
	}
	f.times = &frozenTimes{}
	// The walk goes down, and stands just above the latest time from the start. Most new times are
	// later still, so they are behind it and it need not remember their fields.
	var latest spot
	t.times.seek(&latest, t.times.count-1)
	f.times.walk = Frozen{arena: f.arena, emit: f.times.lose, settled: map[string]struct{}{},
		begun: true, score: math.Nextafter(t.times.item(&latest).score, math.Inf(1))}
}

// MoreTimes visits about n of the fields that had a time at KeepTimes, with that time in Unix milliseconds,
// and reports whether these were the last. Each comes once, in any order. visit must not call the
// Keyspace, and keep nothing.
func (f *Frozen) MoreTimes(n int, visit func(field []byte, at int64)) (done bool) {
	t := f.times
	if t == nil {
		return true
	}
	// The lost ones come first, because writes may wait for their memory. So none is left when the walk ends.
	if n = t.visitLost(n, visit); n > 0 {
		d := f.arena.objects.byNumber[f.object].(*timedDict)
		t.walk.walkRanking(&d.times, &d.members, n, func(e Element) { visit(e.Name, timeOfScore(e.Score)) })
	}
	return t.walk.done
}

// lose keeps a time that the walk will not find.
func (t *frozenTimes) lose(e Element) {
	last, need := len(t.lost)-1, 8+binary.MaxVarintLen32+len(e.Name)
	if last < 0 || cap(t.lost[last])-len(t.lost[last]) < need {
		last++
		t.lost = append(t.lost, make([]byte, 0, max(need, lostPiece)))
		t.walk.countSettled(cap(t.lost[last]))
	}
	p := binary.LittleEndian.AppendUint64(t.lost[last], uint64(timeOfScore(e.Score)))
	t.lost[last] = append(binary.AppendUvarint(p, uint64(len(e.Name))), e.Name...)
}

// visitLost visits and frees whole pieces, until it has come to n times. It returns the rest of n.
func (t *frozenTimes) visitLost(n int, visit func(field []byte, at int64)) (left int) {
	for n > 0 && len(t.lost) > 0 {
		p := t.lost[0]
		t.lost[0], t.lost = nil, t.lost[1:]
		t.walk.countSettled(-cap(p))
		for ; len(p) > 0; n-- {
			length, size := binary.Uvarint(p[8:])
			end := 8 + size + int(length)
			visit(p[8+size:end], int64(binary.LittleEndian.Uint64(p)))
			p = p[end:]
		}
	}
	return n
}

// timesWalk is the walk that must be told before the ranking of times changes; nil if there is none.
func (t *timedDict) timesWalk() *Frozen {
	if t.frozen == nil || t.frozen.times == nil {
		return nil
	}
	return &t.frozen.times.walk
}
