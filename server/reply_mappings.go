package server

import (
	"os"
	"runtime"
	"slices"
	"syscall"
)

// A mapping is memory outside the heap for one client's replies. It is far longer than they are, and only
// its written pages take memory.
type mapping struct {
	mem  []byte
	kept int // so many bytes at its beginning keep their pages for later replies
	aged int // for so many ticks it has been a spare one
}

// mappings are all of them. The kernel takes longer to provide a page than the server to fill it, so
// some pages serve one large reply after the other.
type mappings struct {
	room  int64              // bytes that further ones may span
	kept  int                // the sum of mapping.kept
	spare []mapping          // those without a client, the oldest first
	users map[*conn]struct{} // the clients that have one
}

// longestMapping is for clients without a limit. A buffer that outgrows its mapping goes on growing on the heap.
const longestMapping = 8 << 30

func newMappings() mappings { return mappings{room: roomForMappings(), users: map[*conn]struct{}{}} }

// roomForMappings is how many bytes the mappings of all clients may span. There is no room where
// untouched pages count towards a limit, because the data would lack them.
func roomForMappings() int64 {
	const strict, unlimited = 2, ^uint64(0)
	if firstNumber(os.DirFS("/"), "proc/sys/vm/overcommit_memory") == strict {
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

// create makes a mapping of size bytes, if there is room. Huge pages are provided and taken back ten times as fast, but
// each client then holds up to 2 MiB that nobody counts.
func (all *mappings) create(size int64, huge bool) (m mapping, ok bool) {
	for size > all.room {
		if !all.dropOldest() {
			return mapping{}, false
		}
	}
	mem, err := syscall.Mmap(-1, 0, int(size), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE|syscall.MAP_NORESERVE)
	if err != nil {
		return mapping{}, false
	}
	pages := syscall.MADV_NOHUGEPAGE
	if huge {
		pages = syscall.MADV_HUGEPAGE
	}
	_ = syscall.Madvise(mem, pages) // a kernel without them refuses, which is fine
	all.room -= size
	return mapping{mem: mem}, true
}

// take removes the newest spare mapping of size bytes, if there is one.
func (all *mappings) take(size int64) (m mapping, ok bool) {
	for i, m := range slices.Backward(all.spare) {
		if int64(len(m.mem)) == size {
			all.spare = slices.Delete(all.spare, i, i+1)
			m.aged = 0
			return m, true
		}
	}
	return mapping{}, false
}

// keep has m keep the pages of its first bytes, as far as all mappings together stay within most.
func (all *mappings) keep(m *mapping, bytes, most int) {
	more := max(0, min(bytes-m.kept, most-all.kept))
	m.kept, all.kept = m.kept+more, all.kept+more
}

// keepNothing lets the next trim take all of m's unused pages.
func (all *mappings) keepNothing(m *mapping) { m.kept, all.kept = 0, all.kept-m.kept }

// trim gives back the pages behind those that are used or kept.
func (m mapping) trim(used int) {
	page := os.Getpagesize()
	from := (max(used, m.kept) + page - 1) / page * page
	_ = syscall.Madvise(m.mem[min(from, len(m.mem)):], syscall.MADV_DONTNEED) // locked pages stay until the mapping goes
}

// put takes m back. It stays as a spare one if it has kept pages.
func (all *mappings) put(m mapping) {
	if m.kept == 0 {
		_ = syscall.Munmap(m.mem) // it fails only for what is no mapping
		all.room += int64(len(m.mem))
		return
	}
	m.trim(0)
	all.spare = append(all.spare, m)
}

// dropOldest lets one spare mapping go, and reports whether there was any.
func (all *mappings) dropOldest() bool {
	if len(all.spare) == 0 {
		return false
	}
	m := all.spare[0]
	all.spare = slices.Delete(all.spare, 0, 1)
	all.keepNothing(&m)
	all.put(m)
	return true
}

// spareTicks is for how many ticks of the cron a spare mapping waits for a client.
const spareTicks = 10

// tick lets the oldest spare mapping go if it has waited long enough.
func (all *mappings) tick() {
	for i := range all.spare {
		all.spare[i].aged++
	}
	if len(all.spare) > 0 && all.spare[0].aged >= spareTicks {
		all.dropOldest()
	}
}

// dropSpares lets all spare mappings go.
func (all *mappings) dropSpares() {
	for len(all.spare) > 0 {
		all.dropOldest()
	}
}

// bytes is how much memory those of clients take, and the spare ones.
func (all *mappings) bytes() (inUse, spare int64) {
	for c := range all.users {
		inUse += int64(c.outSize())
	}
	for _, m := range all.spare {
		spare += int64(m.kept)
	}
	return inUse, spare
}
