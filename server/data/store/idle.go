package store

import "math/bits"

// Memory that has become free stays with the arena for a while: giving pages back and
// getting them again costs more than most writes do, and a queue that fills and empties
// would do so all the time. Such memory is idle. The owner of the Keyspace decides when
// idle memory must go (GiveBack), and Step gives it back.
//
// New memory is offset by idle memory: for the pages that are taken, as much idle memory
// is given back. So the memory of the process exceeds its earlier peak only while little is idle.

// idle keeps account of the idle memory.
type idle struct {
	bytes int    // how much there is
	due   int    // how much of it Step is to give back; negative when that was too much
	ahead int    // by how much makeUpForPages has given back more than was taken
	from  uint32 // the chunk at which to look for it next
}

// GiveBack makes Step return a share of the idle memory to the operating system: half of it if
// part is 2, all of it if part is 1. Several calls add up. The little room that an empty volatile index
// has kept goes at once.
func (k *Keyspace) GiveBack(part int) {
	for _, db := range k.dbs {
		if v := &db.space.volatile; v.count == 0 {
			v.release()
		}
	}
	i := &k.arena.idle
	if part == 1 {
		i.due = i.bytes
		return
	}
	const least = chunkSize / 16 // so that it comes to an end
	i.due = min(i.due+max(i.bytes/part, least), i.bytes)
}

// SetRoom says how large MemoryStats.Reserved should become at most, in bytes. That refuses no data, but the gaps
// between the data make way: idle memory goes at once, and if that is not enough, compaction begins earlier. The owner
// calls it again from time to time, since it takes tables and the Go heap as they are now.
func (k *Keyspace) SetRoom(bytes int) {
	a := k.arena
	a.room = max(1, bytes-(k.MemoryStats().Reserved-a.inUse()-a.idle.bytes))
}

// inUse is how many bytes all spans, runs and mappings take that are not idle.
func (a *arena) inUse() int { return a.slabs.spanBytes() + a.runs.pages*pageSize + a.large.bytes }

// crowded reports whether the arena exceeds its room even without idle memory.
func (a *arena) crowded() bool { return a.room > 0 && a.inUse() > a.room }

// tooIdle reports whether there is idle memory that has no room. A chunk's worth may always stay, or each
// value that replaces another would need new pages.
func (a *arena) tooIdle() bool {
	return a.room > 0 && a.idle.bytes > max(chunkSize, a.room-a.inUse())
}

// makeUpFor gives back as much idle memory as is about to be taken: a part at once, and the
// rest in Step, because the caller does not fill a large block at once either. What is still due from
// earlier calls goes at once, too: no Step comes between the commands of a pipeline.
func (a *arena) makeUpFor(size int) {
	const atOnce = 4 * chunkSize // about a millisecond
	due := max(a.idle.due, 0)
	now := min(size, atOnce+due)
	for given := 0; given < now && a.idle.bytes > 0; {
		given += a.giveBack()
	}
	a.idle.due = min(due+size-now, a.idle.bytes)
}

// gapShare says that idle memory of a quarter of the entries may stay while new pages are taken. Values of
// mixed sizes always leave gaps, which the next ones fill.
const gapShare = 4

// makeUpForPages gives back as much idle memory as a span or a run has just taken in new pages. When
// values of one size replace those of another, as in a cache, the new ones do not fit the gaps that the
// old ones leave, and the process would need the memory of both.
func (a *arena) makeUpForPages(bytes int) {
	gaps := max(chunkSize, (a.slabs.bytes+a.runs.pages*pageSize)/gapShare)
	ahead := a.idle.ahead - bytes
	for ahead < 0 && (a.idle.bytes > gaps || a.tooIdle()) {
		ahead += a.giveBack()
	}
	a.idle.ahead = max(ahead, 0)
}

// giveBack gives the idle memory of one chunk back, or a piece of a mapping. There is some.
func (a *arena) giveBack() (bytes int) {
	if len(a.large.idle) > 0 {
		bytes = a.unmapIdle()
		a.idle.bytes -= bytes
		return bytes
	}
	for {
		if a.idle.from++; int(a.idle.from) >= len(a.info) {
			a.idle.from = 1
		}
		c := a.idle.from
		switch info := &a.info[c]; {
		case info.kind == kindSlab && info.spans.idle != 0:
			bytes = a.dropSpans(c, info.spans)
		case info.kind == kindRuns && info.runs.idles > 0:
			bytes = a.dropRuns(c, info.runs)
		default:
			continue
		}
		a.idle.bytes -= bytes
		return bytes
	}
}

// dropSpans gives the idle spans of a chunk back, and the chunk if that was all.
func (a *arena) dropSpans(c uint32, t *spanTable) (bytes int) {
	mem := a.chunks[c]
	if t.vacant != ^uint64(0) {
		a.setHoles(c, true)
	}
	for t.idle != 0 {
		first := bits.TrailingZeros64(t.idle)
		n := bits.TrailingZeros64(^(t.idle >> first))
		dropPages(mem[first*spanSize : (first+n)*spanSize])
		t.idle &^= (^uint64(0) >> (64 - n)) << first
		bytes += n * spanSize
	}
	if t.vacant == ^uint64(0) {
		a.releaseChunk(c, t)
	}
	return bytes
}

// dropRuns is dropSpans for a chunk of runs.
func (a *arena) dropRuns(c uint32, t *runTable) (bytes int) {
	mem := a.chunks[c]
	for p := t.idle.next(0, true); p < pagesPerChunk; {
		end := t.idle.next(p, false)
		dropPages(mem[p*pageSize : end*pageSize])
		bytes += (end - p) * pageSize
		p = t.idle.next(end, true)
	}
	t.idle, t.idles = pageSet{}, 0
	if t.largest == pagesPerChunk {
		a.releaseRuns(c, t)
	}
	return bytes
}
