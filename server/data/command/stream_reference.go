package command

import (
	"slices"
	"sort"
	"strings"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// What becomes of an entry that consumer groups still refer to when it is removed from its
// stream: XDELEX, XACKDEL, and options of XADD and XTRIM. Replicas get XDEL and XACK, which
// all of them understand.

const (
	errIDCount    ReplyError = "ERR Number of IDs must be a positive integer"
	errIDMismatch ReplyError = "ERR The `numids` parameter must match the number of arguments"
)

var (
	xaddCommand  = []byte("XADD")
	xtrimCommand = []byte("XTRIM")
	xdelCommand  = []byte("XDEL")
	xackCommand  = []byte("XACK")
	maxLenOption = []byte("MAXLEN")
)

// referenceMode says what becomes of references to an entry.
type referenceMode uint8

const (
	anyReferences    referenceMode = iota // not given: as keepReferences
	keepReferences                        // KEEPREF: it stays pending, though it is gone
	deleteReferences                      // DELREF: it is pending nowhere any more
	onlyAcknowledged                      // ACKED: it stays until all groups have read and acknowledged it
)

func referenceModeOf(arg []byte) referenceMode {
	switch {
	case equalFold(arg, "KEEPREF"):
		return keepReferences
	case equalFold(arg, "DELREF"):
		return deleteReferences
	case equalFold(arg, "ACKED"):
		return onlyAcknowledged
	}
	return anyReferences
}

func referenceArg() Arg {
	return OneOf("condition", Token("KEEPREF"), Token("DELREF"), Token("ACKED")).Opt()
}

func streamReferenceSpecs() []*Spec {
	ids := Block("ids", NewArg("numids", ArgInteger), manyIDs).After("IDS")
	return []*Spec{
		{Name: "xdelex", Arity: -5, Flags: Write | Fast, Run: runXDelex, KeySpecs: streamRemoving, Doc: Doc{
			Since: "8.2.0", Complexity: "O(1) for each ID, and for each group that refers to it",
			Summary: "Removes entries from a stream, and decides what becomes of those that groups refer to",
			Args:    []Arg{Key(), referenceArg(), ids},
		}},
		{Name: "xackdel", Arity: -6, Flags: Write | Fast, Run: runXAckDel,
			KeySpecs: []KeySpec{KeyAt(1, 0, 1, KeyRW|KeyUpdate|KeyDelete)}, Doc: Doc{
				Since: "8.2.0", Complexity: "O(1) for each ID, and for each group that refers to it",
				Summary: "Acknowledges entries that were delivered to a group and removes them from the stream",
				Args:    []Arg{Key(), NewArg("group", ArgString), referenceArg(), ids},
			}},
	}
}

// removal removes entries from a stream, and collects what replicas have to be told.
type removal struct {
	c       *Call
	s       *store.Stream
	key     []byte
	mode    referenceMode
	deleted [][]byte // IDs
	acked   []reference
}

type reference struct {
	group *store.StreamGroup
	id    store.StreamID
}

func (r *removal) acknowledge(g *store.StreamGroup, id store.StreamID) bool {
	if !g.Acknowledge(id) {
		return false
	}
	r.acked = append(r.acked, reference{g, id})
	return true
}

// delete removes an entry unless it is still needed. found reports whether there was one.
func (r *removal) delete(id store.StreamID) (deleted, found bool) {
	found = r.s.Contains(id)
	if r.mode == onlyAcknowledged && found && needed(r.s, id) {
		return false, true
	}
	if r.mode == deleteReferences {
		for _, g := range r.s.Groups() {
			r.acknowledge(g, id)
		}
	}
	if found {
		r.remove(id)
	}
	return found, found
}

// remove removes an entry that exists, whoever refers to it.
func (r *removal) remove(id store.StreamID) {
	r.s.Delete(id)
	r.deleted = append(r.deleted, r.c.spellID(id))
}

// acknowledgeAll has all groups acknowledge entries, whose IDs ascend. It goes by what is
// pending, so that a group that has none of them costs one look.
func (r *removal) acknowledgeAll(ids []store.StreamID) {
	for _, g := range r.s.Groups() {
		for rest := ids; len(rest) > 0; {
			id, _, ok := g.NextPending(rest[0])
			if !ok {
				break
			}
			if id == rest[0] {
				r.acknowledge(g, id)
				rest = rest[1:]
			} else {
				rest = rest[sort.Search(len(rest), func(i int) bool { return !rest[i].Less(id) }):]
			}
		}
	}
}

// needed reports whether a group has yet to read an entry, or to acknowledge it.
func needed(s *store.Stream, id store.StreamID) bool {
	for _, g := range s.Groups() {
		if g.LastID.Less(id) || g.Delivery(id) != nil {
			return true
		}
	}
	return false
}

// tell has replicas, and those who watch the key, learn of the removal. The effects take
// the place of the command.
func (r *removal) tell(event string) {
	r.c.suppress()
	if len(r.deleted) > 0 {
		r.c.Also(append([][]byte{xdelCommand, r.key}, r.deleted...)...)
		r.c.Changed(len(r.deleted))
		r.c.Touch(r.key)
		r.c.notify(EventStream, event, r.key)
	}
	r.tellReferences()
}

func (r *removal) tellReferences() {
	r.c.Changed(len(r.acked))
	slices.SortStableFunc(r.acked, func(a, b reference) int { return strings.Compare(a.group.Name(), b.group.Name()) })
	for rest := r.acked; len(rest) > 0; {
		g := rest[0].group
		args := [][]byte{xackCommand, r.key, []byte(g.Name())}
		for ; len(rest) > 0 && rest[0].group == g; rest = rest[1:] {
			args = append(args, r.c.spellID(rest[0].id))
		}
		r.c.Also(args...)
	}
}

// parseRemoval reads [KEEPREF|DELREF|ACKED] IDS n id..., in any order.
func parseRemoval(c *Call, from int) (mode referenceMode, firstID, ids int, ok bool) {
	for i := from; i < len(c.Args); i++ {
		switch given := referenceModeOf(c.Args[i]); {
		case given != anyReferences && mode == anyReferences:
			mode = given
		case equalFold(c.Args[i], "IDS") && i+1 < len(c.Args) && ids == 0:
			n, isInt := parseInt(c.Args[i+1])
			if !isInt || n <= 0 {
				c.Fail(errIDCount)
				return 0, 0, 0, false
			}
			if n > int64(len(c.Args)-i-2) {
				c.Fail(errIDMismatch)
				return 0, 0, 0, false
			}
			firstID, ids = i+2, int(n)
			i += 1 + ids
		default:
			c.Fail(ErrSyntax)
			return 0, 0, 0, false
		}
	}
	if ids == 0 {
		c.Fail(ErrSyntax)
	}
	return mode, firstID, ids, ids > 0
}

func runXDelex(c *Call) {
	removeEntries(c, 2, func(*store.Stream) (*store.StreamGroup, bool) { return nil, true })
}

func runXAckDel(c *Call) {
	removeEntries(c, 3, func(s *store.Stream) (*store.StreamGroup, bool) {
		g := groupOf(s, c.Args[2])
		return g, g != nil
	})
}

// removeEntries replies for each ID: 1 if it was removed, 2 if it is still needed, -1 if
// there is none, or if it is not pending at the group that acknowledges, if one does.
func removeEntries(c *Call, options int, acknowledging func(*store.Stream) (*store.StreamGroup, bool)) {
	s, ok := c.findStreamToWrite(c.Args[1])
	if !ok {
		return
	}
	mode, first, n, ok := parseRemoval(c, options)
	if !ok {
		return
	}
	group, ok := acknowledging(s)
	if s == nil || !ok {
		c.Out.Array(n)
		for range n {
			c.Out.Int(-1)
		}
		return
	}
	ids := make([]store.StreamID, n)
	for i := range ids {
		if ids[i], ok = c.idArg(first + i); !ok {
			return
		}
	}
	r := removal{c: c, s: s, key: c.Args[1], mode: mode}
	c.Out.Array(n)
	for _, id := range ids {
		if group != nil && !r.acknowledge(group, id) {
			c.Out.Int(-1)
			continue
		}
		switch deleted, found := r.delete(id); {
		case deleted, group != nil && !found: // it was gone before it was acknowledged
			c.Out.Int(1)
		case found:
			c.Out.Int(2)
		default:
			c.Out.Int(-1)
		}
	}
	r.tell("xdel")
}

// trimReferenced trims a stream with care for references, and returns how many entries
// were removed. How is left to tellTrimmed.
func (r *removal) trimReferenced(t store.StreamTrim) (removed int64) {
	if r.mode != onlyAcknowledged {
		var ids []store.StreamID
		if r.mode == deleteReferences && r.s.GroupCount() > 0 {
			ids = r.trimmable(t)
		}
		removed = r.s.Trim(t)
		if ids = ids[:min(int(removed), len(ids))]; len(ids) > 0 {
			r.acknowledgeAll(ids)
		}
		return removed
	}
	// Only in portions, when that was asked for: each time all entries that are still
	// pending are passed over.
	if t.WholeNodes && t.MaxLength >= 0 && r.s.Length-t.MaxLength < int64(r.c.Keyspace.Limits.StreamNodeEntries) {
		return 0
	}
	var ids []store.StreamID
	needs := groupNeeds{s: r.s}
	it := r.s.Range(store.StreamID{}, store.MaxStreamID, false)
	for it.Next() {
		id, n := it.ID(), int64(len(ids))
		if t.Limit > 0 && n == t.Limit || t.MaxLength >= 0 && r.s.Length-n <= t.MaxLength || t.MaxLength < 0 && !id.Less(t.MinID) {
			break
		}
		if !needs.include(id) {
			ids = append(ids, id)
		}
	}
	maxDeleted := r.s.MaxDeletedID
	for _, id := range ids {
		r.remove(id)
	}
	if r.c.FromPrimary {
		// Only Redis sends ACKED, and it does not count these entries as deleted. A replica that
		// did would refuse an XSETID which its primary has accepted.
		r.s.MaxDeletedID = maxDeleted
	}
	return int64(len(ids))
}

// trimmable returns the first entries, as many as trimming removes at the most. Entries that
// were deleted before are not among them: as in Redis, what is pending of those stays.
func (r *removal) trimmable(t store.StreamTrim) (ids []store.StreamID) {
	it := r.s.Range(store.StreamID{}, store.MaxStreamID, false)
	for it.Next() {
		if t.MaxLength >= 0 && r.s.Length-int64(len(ids)) <= t.MaxLength || t.MaxLength < 0 && !it.ID().Less(t.MinID) {
			break
		}
		if ids = append(ids, it.ID()); int64(len(ids)) == t.Limit {
			break
		}
	}
	return ids
}

// tellTrimmed tells replicas of an XADD with this ID and these pairs, or of an XTRIM
// without, that has removed so many entries.
func (r *removal) tellTrimmed(id []byte, pairs [][]byte, removed int64) {
	args := [][]byte{xtrimCommand, r.key}
	if id != nil {
		args[0] = xaddCommand
	}
	cut := removed > 0 && r.mode != onlyAcknowledged
	if cut {
		args = append(args, maxLenOption, equalsOption, r.c.spell(r.s.Length))
	}
	if id != nil {
		args = append(append(args, id), pairs...)
	}
	if cut || id != nil {
		r.c.Also(args...)
	}
	if len(r.deleted) > 0 {
		r.c.Also(append([][]byte{xdelCommand, r.key}, r.deleted...)...)
	}
	r.tellReferences()
	r.c.suppress()
}
