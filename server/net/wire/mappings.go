package wire

import (
	"os"
	"runtime"
	"strings"
	"syscall"

	"github.com/lockstep-db/lockstep/server/net/resp"
)

// A reply buffer that grows on the heap is copied at every step, so it takes more than twice its size at that
// moment, and more with the garbage of earlier steps. So a large one is moved once, to a mapping. Buf remains one
// slice, and every place in it stays valid.

const (
	// longestOnHeap is the length in bytes from which on a buffer gets a new mapping. A shorter one is still small
	// enough to be a spare one when it has grown once more.
	longestOnHeap = spareBytes / 2 * 3 / 4
	// longestMapping is for clients without a limit. A buffer that outgrows its mapping goes on growing on the heap.
	longestMapping = 8 << 30
	// mostKept is how many bytes of their pages all mappings keep for later replies.
	mostKept = 64 << 20
	// hugePagesFrom is the size of the smallest container that can spare huge pages for replies. They are provided and
	// taken back ten times as fast, but each client then holds up to 2 MiB that nobody counts.
	hugePagesFrom = 2 << 30
)

// roomForMappings is how many bytes the mappings of all clients may span. There is no room where
// untouched pages count towards a limit, because the data would lack them.
func roomForMappings() int64 {
	const strict, unlimited = "2", ^uint64(0)
	if mode, _ := os.ReadFile("/proc/sys/vm/overcommit_memory"); strings.TrimSpace(string(mode)) == strict {
		return 0
	}
	for _, resource := range []int{syscall.RLIMIT_AS, syscall.RLIMIT_DATA} {
		var limit syscall.Rlimit
		if syscall.Getrlimit(resource, &limit) != nil || limit.Cur != unlimited {
			return 0
		}
	}
	if runtime.GOARCH == "amd64" {
		return 1 << 40 // of 128 TiB
	}
	return 64 << 30 // some kernels for arm64 give a process only 512 GiB, and the data needs most of them
}

// share is one of so many parts of a limit, if there is one, and at most most.
func share(limit, parts int64, most int) int {
	if limit == 0 {
		return most
	}
	return int(min(limit/parts, int64(most)))
}

// HasMapping reports whether Fit has anything to do.
func (o *Output) HasMapping() bool { return o.mapping.mapped }

// InMapping reports whether the replies are in that mapping. A command may have replaced the buffer.
func (o *Output) InMapping() bool {
	return o.HasMapping() && cap(o.Buf) > 0 && &o.Buf[:1][0] == &o.mapping.mem[0]
}

// mappingSize is how many bytes a mapping for o spans.
func (o *Output) mappingSize() int {
	if hard := o.HardLimit(); hard > 0 && hard < longestMapping/3 {
		return 3 * int(hard) // what waits, as much that is written (see compact), and the string that passes the limit
	}
	return longestMapping
}

// Map moves replies to a mapping if they are large. Without one they stay on the heap.
func (p *Pool) Map(o *Output) {
	if len(o.Buf) < resp.LargeBuf || o.InMapping() || o.HardLimit == nil {
		return
	}
	p.Fit(o) // one that the replies have left
	// A growing buffer leaves four times its size as garbage, faster than the collector takes it back. A small
	// container cannot bear that for long.
	container, _ := p.memory.Limits()
	if o.mappingSize() < 2*len(o.Buf) || p.moveToSpare(o) || len(o.Buf) < share(container, 128, longestOnHeap) {
		return
	}
	if p.move(o, p.newMapping(o.mappingSize(), container == 0 || container >= hugePagesFrom)) {
		p.memory.Mapped()
	}
}

// MapBeforeGrowth is Map between two replies or messages, for those that the writer appends without asking
// for room. While the buffer has room, the copy may never be needed.
func (p *Pool) MapBeforeGrowth(o *Output) {
	if cap(o.Buf)-len(o.Buf) < KeepOut {
		p.Map(o)
	}
}

// longestEarlyMapping leaves room for the mappings of more than ten thousand clients.
const longestEarlyMapping = 64 << 20

// MapEarly is Map for a server that has no memory for the garbage of growing buffers, and reports whether it has moved
// the replies. Huge pages, also those of a spare mapping, would multiply the size of short replies.
func (p *Pool) MapEarly(o *Output) (moved bool) {
	if o.InMapping() || o.HardLimit == nil || 2*len(o.Buf) > longestEarlyMapping {
		return false
	}
	p.Fit(o)
	return p.move(o, p.newMapping(longestEarlyMapping, false))
}

// newMapping returns a zero buffer if there is no room.
func (p *Pool) newMapping(size int, huge bool) buffer {
	for int64(size) > p.room {
		if !p.freeOldest(true) {
			return buffer{}
		}
	}
	mem, err := syscall.Mmap(-1, 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE|syscall.MAP_NORESERVE)
	if err != nil {
		return buffer{}
	}
	pages := syscall.MADV_NOHUGEPAGE
	if huge {
		pages = syscall.MADV_HUGEPAGE
	}
	_ = syscall.Madvise(mem, pages) // a kernel without them refuses, which is fine
	p.room -= int64(size)
	return buffer{mem: mem, mapped: true}
}

func (p *Pool) moveToSpare(o *Output) bool {
	size := o.mappingSize()
	return p.move(o, p.take(true, size, size))
}

// move reports whether to is a mapping.
func (p *Pool) move(o *Output, to buffer) bool {
	if to.mapped {
		p.memory.Dropped(cap(o.Buf))
		p.mapped[o] = struct{}{}
		o.mapping, o.Buf = to, append(to.mem[:0], o.Buf...)
	}
	return to.mapped
}

// keepPages is called before sent replies leave the buffer. The client reads what it asks for, so more may follow.
func (p *Pool) keepPages(o *Output) {
	if !o.InMapping() {
		return
	}
	container, clients := p.memory.Limits()
	most := share(clients, 4, share(container, 32, mostKept))
	more := max(0, min(len(o.Buf)-o.mapping.kept, most-p.kept))
	o.mapping.kept, p.kept = o.mapping.kept+more, p.kept+more
}

// Fit gives back the pages of o's mapping, if it has one, that are neither used nor kept: Size does not count them.
func (p *Pool) Fit(o *Output) {
	if !o.HasMapping() {
		return
	}
	if o.InMapping() {
		if used := len(o.Buf); used > 0 {
			o.mapping.trim(used)
			return
		}
		o.Buf = nil
	}
	if o.mapping.kept == 0 {
		p.free(o.mapping)
	} else {
		o.mapping.trim(0)
		p.spare = append(p.spare, o.mapping)
	}
	delete(p.mapped, o)
	o.mapping = buffer{}
}

// Shrink is Fit, and gives back the kept pages too.
func (p *Pool) Shrink(o *Output) {
	o.mapping.kept, p.kept = 0, p.kept-o.mapping.kept
	p.Fit(o)
}

// trim gives back the pages of a mapping behind those that are used or kept.
func (b *buffer) trim(used int) {
	page := os.Getpagesize()
	from := (max(used, b.kept) + page - 1) / page * page
	_ = syscall.Madvise(b.mem[min(from, len(b.mem)):], syscall.MADV_DONTNEED) // locked pages stay until the mapping goes
}

// MappedBytes is how much memory the mappings of clients take, and the spare ones.
func (p *Pool) MappedBytes() (inUse, spare int64) {
	for o := range p.mapped {
		inUse += int64(o.Size())
	}
	for _, b := range p.spare {
		spare += int64(b.kept)
	}
	return inUse, spare
}

// MappingRoom is how many bytes further mappings may span.
func (p *Pool) MappingRoom() int64 { return p.room }
