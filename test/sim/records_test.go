package sim

import (
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/copyrecord"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// The record on a volume, and the data that a full resync sets aside there (G12). The rules are the product's, in
// package copyrecord and in link.Node.WouldDiscard. Only the files are models.

// keptCopy is the part of a disk that outlasts a full resync.
type keptCopy struct {
	record   instance.CopyRecord
	setAside []byte // a snapshot; nil: there is none
	noSpace  bool   // for one

	// The truth, which no process knows.
	copied  bool // the data has come from another instance since all last agreed
	doubted byte // one more than the flaw that the data had when the API server stored a finding about it; 0: there is none
}

func (s *server) describeCopy(st *instance.Status) {
	st.Copy = &instance.CopyState{CopyRecord: s.disk.record, LacksSpace: s.disk.noSpace, SetAsideError: s.setAsideError}
}

func (s *server) changeRecord(r instance.RecordRequest) (refusal *instance.Error) {
	s.disk.record, refusal = copyrecord.Apply(s.disk.record, s.id, r)
	return refusal
}

// keepOldData is what a server does between the arrival of a snapshot and its load.
func (s *server) keepOldData(snapshot []byte, tail *link.Tail) error {
	d := &s.disk
	old := copyrecord.OldData{
		Empty: len(s.writes) == 0, InDoubt: copyrecord.InDoubt(d.record), Differs: s.checker.state.Differences > 0,
		Discarded: s.node.WouldDiscard(tail),
	}
	if old.MustBeSetAside() {
		if d.noSpace {
			s.world.occurs("set aside", "no space")
			s.setAsideError = "the volume has no space"
			return fmt.Errorf("the old data cannot be set aside: %s", s.setAsideError)
		}
		s.world.occurs("set aside", "saved")
		d.setAside = s.spell()
		d.record = copyrecord.WithSetAside(d.record, instance.SetAside{File: fmt.Sprint(s.node.Offset()), Finding: d.record.Finding})
	}
	s.setAsideError = ""
	if _, _, writes := parse(snapshot); len(writes) > 0 {
		d.record = copyrecord.Copied(d.record)
	}
	return nil
}

// checkReversible fails if a full resync within a cluster takes away what is neither in the new data nor on the volume.
func (s *server) checkReversible(snapshot []byte, tail *link.Tail) {
	d, w := &s.disk, s.world
	_, _, next := parse(snapshot)
	d.copied = d.copied || len(next) > 0
	if w.api == nil || s.relay != nil || w.mutation.rollsBack || len(s.writes) == 0 {
		return
	}
	var kept []int
	if d.setAside != nil {
		_, _, kept = parse(d.setAside)
	}
	inTail := 0
	if tail != nil && (tail.Bytes != nil || tail.OnDisk) {
		inTail = int(tail.Through-tail.From+1) / writeSize
	}
	// A snapshot from a replica can end before this data does, and the stream then brings the rest.
	gone := missing(missing(s.writes, next), w.lineOfSource())
	if len(missing(gone, kept)) > inTail {
		w.fail("G12: a full resync takes %d writes from %s, and they are not set aside", len(gone), s.name)
	}
	wrong := d.doubted == s.flaw+1 && s.flaw != flawOf(snapshot)
	if wrong && (d.setAside == nil || flawOf(d.setAside) != s.flaw) {
		w.fail("G12: the data of %s was known to differ, and a full resync replaces it without setting it aside", s.name)
	}
	d.doubted = 0
}

// lineOfSource has the writes that a replica gets in the end.
func (w *world) lineOfSource() []int {
	if w.source != nil {
		return w.routedTo().writes
	}
	return slices.Clip(w.clients.line)
}
