package store

// The nodes of lists and streams do not say whose they are, so compaction cannot begin at a span. It goes
// through all objects instead, and moves the nodes that it finds in sparse spans. Otherwise one node would
// keep a whole span: lists that have grown in turn share all their spans, and eviction leaves a node in each.

// A partOwner is an object that has blocks from arena.allocPart.
type partOwner interface {
	// part is where the object has the handle of the part at a cursor, and the cursor of the next
	// one; nil: there are no more. The first cursor is 0. After a change, a cursor may skip or repeat parts.
	part(cursor int) (h *handle, next int)
}

func (l *listObject) part(cursor int) (h *handle, next int) {
	if cursor >= len(l.nodes()) {
		return nil, 0
	}
	return &l.nodes()[cursor].block, cursor + 1
}

func (s *Stream) part(cursor int) (h *handle, next int) {
	for block, i := cursor/orderedMax, cursor%orderedMax; block < len(s.nodes.blocks); block, i = block+1, 0 {
		if nodes := s.nodes.blocks[block].vals; i < len(nodes) {
			return &nodes[i].h, block*orderedMax + i + 1
		}
	}
	return nil, 0
}

// A partSweep is one pass through all objects.
type partSweep struct {
	object int              // the number that it has come to; 0: none is under way
	cursor int              // within that object
	sparse [maxClasses]bool // the classes that it compacts: those that were sparse when it began
	// futile is how many bytes were free in these, until the sweep moves a part. A list that is being
	// loaded is no object yet, and sweep after sweep would look for its nodes.
	futile int
}

const (
	// A sweep looks at every object and every part, so it must be able to win so many bytes for each of
	// them, and so many in all.
	sweepGain  = 32
	sweepLeast = 16 * spanSize

	// copyBytes is how many bytes are moved in one unit of Step.
	copyBytes = 512
)

// compactParts is compact for the nodes of lists and streams.
func (a *arena) compactParts(budget int) (cost int) {
	w, objects := &a.sweep, a.objects.byNumber
	// A frozen list or stream has the handles of its nodes a second time.
	if len(a.objects.frozen) > 0 || w.object == 0 && !a.beginSweep() {
		return 0
	}
	for ; cost < budget; cost++ {
		if w.object >= len(objects) {
			w.object = 0
			return cost + 1
		}
		var h *handle
		if owner, ok := objects[w.object].(partOwner); ok {
			h, w.cursor = owner.part(w.cursor)
		}
		if h == nil {
			w.object, w.cursor = w.object+1, 0
		} else if size := a.movePart(h); size > 0 {
			cost += moveCost + size/copyBytes
			w.futile = 0
		}
	}
	return cost
}

// beginSweep begins a sweep if that is worth its time, and reports whether it has.
func (a *arena) beginSweep() bool {
	w, s := &a.sweep, &a.slabs
	free, looks := 0, len(a.objects.byNumber)
	for class := uint8(partClass); class < uint8(partClass+numClasses); class++ {
		looks += s.used[class]
		if w.sparse[class] = s.sparse(class, a.freeShare()); w.sparse[class] {
			free += s.count[class]*spanSize - s.used[class]*int(classSize[class])
		}
	}
	w.futile = min(w.futile, free)
	if free-w.futile < max(sweepLeast, looks*sweepGain) {
		return false
	}
	w.object, w.cursor, w.futile = 1, 0, free
	return true
}

// movePart moves a part to the span that its class fills next, if the sweep is to empty the one where
// it is. It returns how many bytes it has moved.
func (a *arena) movePart(h *handle) (size int) {
	info := &a.info[h.chunk()]
	if info.kind != kindSlab {
		return 0
	}
	from := info.spans.at(h.offset())
	class := from.class
	list := a.slabs.partial[class]
	// A sweep leaves at most half as much free as the next one waits for.
	per := perSpan(class)
	if !a.sweep.sparse[class] || (per-int(from.used))*2*a.freeShare() < per || int(from.pos) == len(list)-1 {
		return 0
	}
	size = int(classSize[class])
	target, to := list[len(list)-1], a.allocSlab(class)
	copy(a.block(to)[:size], a.block(*h)[:size])
	a.freeSlab(*h)
	*h = to
	// A span that has become empty has left its place in the list to the target, which has to be filled up.
	if a.span(target).pos >= 0 {
		a.placePartial(target, len(a.slabs.partial[class])-1)
	}
	return size
}
