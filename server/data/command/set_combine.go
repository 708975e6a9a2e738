package command

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store"
)

func runSUnion(c *Call) {
	sets, ok := findSets(c, c.Args[1:])
	if !ok {
		return
	}
	reply := c.beginSet()
	c.Keyspace.EachInAny(viewsOf(sets), func(member []byte) { reply.add(member) })
	reply.end()
}

func runSUnionStore(c *Call) {
	if sets, ok := findSets(c, c.Args[2:]); ok {
		storeSet(c, "sunionstore", c.Keyspace.Union(viewsOf(sets)))
	}
}

func runSDiff(c *Call) {
	sets, ok := findSets(c, c.Args[1:])
	if !ok {
		return
	}
	if quickerToRemove(sets) {
		result := subtractFromCopy(c, sets, replyEncoding(sets))
		c.replySet(result.Set())
		result.Discard()
		return
	}
	reply := c.beginSet()
	subtract(sets, reply.add)
	reply.end()
}

func runSDiffStore(c *Call) {
	sets, ok := findSets(c, c.Args[2:])
	if !ok {
		return
	}
	if quickerToRemove(sets) {
		storeSet(c, "sdiffstore", subtractFromCopy(c, sets, store.EncodingIntset))
		return
	}
	result := c.Keyspace.NewSet(store.EncodingIntset)
	subtract(sets, func(member []byte) bool {
		result.AddNew(member)
		return true
	})
	storeSet(c, "sdiffstore", result)
}

// A setReply is a reply whose number of members is known only at its end.
type setReply struct {
	c             *Call
	mark, members int
}

func (c *Call) beginSet() setReply { return setReply{c: c, mark: c.Out.Mark()} }

// add is a visitor that always wants more.
func (r *setReply) add(member []byte) bool {
	r.c.Out.Bulk(member)
	r.members++
	return true
}

func (r *setReply) end() { r.c.Out.InsertSet(r.mark, r.members) }

// A source is one of the sets that a command combines. A missing one is empty.
type source struct {
	key   []byte
	found bool
	set   store.SetView
}

func (s source) len() int {
	if !s.found {
		return 0
	}
	return s.set.Len()
}

func (s source) each(visit func(member []byte) bool) {
	if s.found {
		s.set.Each(visit)
	}
}

// findSets looks up the sets at keys, or replies with an error.
func findSets(c *Call, keys [][]byte) (sets []source, ok bool) {
	sets = make([]source, 0, len(keys))
	for _, key := range keys {
		_, found, failed := c.findAs(store.TypeSet, key)
		if failed {
			return nil, false
		}
		sets = append(sets, source{key: key, found: found})
	}
	// Looking them up may have removed others, so that entries are taken now.
	for i := range sets {
		if e, found := c.DB.Find(sets[i].key); found && sets[i].found {
			sets[i].set = e.Set()
		}
	}
	return sets, true
}

// replyEncoding is how a result is best held that is only a reply.
func replyEncoding(sets []source) store.Encoding {
	for _, s := range sets {
		if s.found && s.set.Encoding() != store.EncodingIntset {
			return store.EncodingHashtable
		}
	}
	return store.EncodingIntset
}

// viewsOf returns the sets that are not missing.
func viewsOf(sets []source) []store.SetView {
	views := make([]store.SetView, 0, len(sets))
	for _, s := range sets {
		if s.found {
			views = append(views, s.set)
		}
	}
	return views
}

// nothingRemains reports whether the first set is missing, or is subtracted from itself.
func nothingRemains(sets []source) bool {
	return !sets[0].found || slices.ContainsFunc(sets[1:], func(s source) bool { return string(s.key) == string(sets[0].key) })
}

// quickerToRemove reports whether subtractFromCopy is less work than subtract. It decides as Redis does,
// because the encoding of a stored result depends on that.
func quickerToRemove(sets []source) bool {
	lookups, removals := 0, 0
	for _, s := range sets {
		if s.found {
			lookups += sets[0].len()
			removals += s.len()
		}
	}
	return lookups/2 > removals && !nothingRemains(sets)
}

// subtract visits what the first set has and no other one.
func subtract(sets []source, visit func(member []byte) bool) {
	if nothingRemains(sets) {
		return
	}
	// A member of the largest ones is most likely found soon.
	others := viewsOf(sets[1:])
	slices.SortFunc(others, func(a, b store.SetView) int { return b.Len() - a.Len() })
	sets[0].set.EachNotIn(others, visit)
}

// subtractFromCopy removes the members of the other sets from a copy of the first one.
func subtractFromCopy(c *Call, sets []source, encoding store.Encoding) *store.SetBuilder {
	result := c.Keyspace.NewSet(encoding)
	sets[0].each(func(member []byte) bool { result.AddNew(member); return true })
	for _, s := range sets[1:] {
		s.each(func(member []byte) bool { result.Remove(member); return result.Len() > 0 })
	}
	return result
}

// storeSet gives the first key the result as its value, or removes the key when
// the result is empty.
func storeSet(c *Call, event string, result *store.SetBuilder) {
	key, n := c.Args[1], result.Len()
	if n == 0 {
		result.Discard()
		c.Remove(key)
		c.Out.Int(0)
		return
	}
	if e, found := c.DB.Find(key); found {
		c.notifyOverwritten(c.DBIndex, key, e.Type(), store.TypeSet)
	}
	c.access(result.Store(c.DB, key))
	c.modified(EventSet, event, key)
	c.Out.Int(int64(n))
}
