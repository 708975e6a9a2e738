package store

// large keeps account of the blocks that are mappings of their own.
type large struct {
	bytes int      // in use
	idle  [][]byte // mappings of freed blocks; see idle.go
}

const (
	// unmapPiece is how much of an idle mapping is given back at a time, which takes about
	// 0.2 ms: all of half a gigabyte would keep every client waiting for tens.
	unmapPiece = 4 << 20

	// mostReused is the size in bytes up to which a block is made from idle memory. A client that
	// announces a longer string reserves nothing but addresses: the pages are taken as it comes.
	mostReused = 64 << 20

	// idleLooks is how many idle mappings are looked at for a new block, the latest first.
	idleLooks = 16
)

// allocLarge also reports whether the block holds nothing but zeroes.
func (a *arena) allocLarge(size int) (h handle, clean bool) {
	size = wholePages(size) // it may be cut and unmapped by itself
	mem := a.reuse(size)
	if clean = mem == nil; clean {
		a.makeUpFor(size)
		mem = mapMemory(size)
	}
	a.large.bytes += size
	return makeHandle(a.number(mem, chunkInfo{kind: kindLarge}), 0), clean
}

// reuse makes a block of size bytes from the idle mapping that is nearest to it: by cutting
// it, or by making it longer if at least half is there. New pages cost more than to fill
// them. nil: there is none.
func (a *arena) reuse(size int) []byte {
	if size > mostReused {
		return nil
	}
	idle := a.large.idle
	nearest, apart := -1, 0
	for i := len(idle) - 1; i >= max(0, len(idle)-idleLooks); i-- {
		d := len(idle[i]) - size
		if d < 0 {
			d *= -2 // better cut than extended
			if d > size {
				continue
			}
		}
		if nearest < 0 || d < apart {
			nearest, apart = i, d
		}
	}
	if nearest < 0 {
		return nil
	}
	mem := idle[nearest]
	a.idle.bytes -= min(len(mem), size)
	if len(mem) > size {
		idle[nearest] = mem[size:]
		return mem[:size:size]
	}
	a.large.idle = append(idle[:nearest], idle[nearest+1:]...)
	if more := size - len(mem); more > 0 {
		a.makeUpFor(more)
		mem = extendMapping(mem, size)
	}
	return mem
}

// extendLarge makes block h room bytes long if it is a mapping of its own and shorter than size. The
// kernel may move its pages, so it must not be lent. The handle stays.
func (a *arena) extendLarge(h handle, size, room int) {
	c := h.chunk()
	if a.info[c].kind != kindLarge || len(a.chunks[c]) >= size {
		return
	}
	room = wholePages(room)
	more := room - len(a.chunks[c])
	a.makeUpFor(more)
	a.chunks[c] = extendMapping(a.chunks[c], room)
	a.large.bytes += more
}

func (a *arena) freeLarge(c uint32) {
	mem := a.chunks[c]
	a.unnumber(c)
	a.large.bytes -= len(mem)
	a.large.idle = append(a.large.idle, mem)
	a.idle.bytes += len(mem)
}

// unmapIdle gives a piece of an idle mapping back. There is one.
func (a *arena) unmapIdle() (bytes int) {
	idle := a.large.idle
	mem := idle[0] // the latest ones are looked at for new blocks
	left := max(0, len(mem)-unmapPiece)
	unmapMemory(mem[left:])
	if idle[0] = mem[:left:left]; left == 0 {
		last := len(idle) - 1
		idle[0], idle[last] = idle[last], nil
		a.large.idle = idle[:last]
	}
	return len(mem) - left
}
