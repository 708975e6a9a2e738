package aof

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"sync"
)

// memFS is a file system in memory that can lose what was not synced, die in the middle of an
// operation, and make operations fail by name.
type memFS struct {
	mu    sync.Mutex
	rand  *rand.Rand
	names map[string]*memData // as everybody sees them
	safe  map[string]*memData // as a power loss leaves them, before changes
	// changes of names since the last SyncDir. A power loss keeps any of them.
	changes []func(map[string]*memData)
	left    int                   // operations until it dies; negative: it does not
	fail    func(op string) error // nil: nothing fails
	dead    bool
}

// memData is a file's content: what is synced, and what has happened since.
type memData struct {
	now, safe []byte
	since     []memWrite
	allocated int64 // it has blocks for this size
}

// memWrite is bytes written at a position, or a cut there when there are none.
type memWrite struct {
	at int
	p  []byte
}

var errDead = errors.New("the machine is off")

func newMemFS(r *rand.Rand) *memFS {
	return &memFS{rand: r, names: map[string]*memData{}, safe: map[string]*memData{}, left: -1}
}

// begin counts an operation. The caller holds mu.
func (m *memFS) begin(op string) error {
	if m.left == 0 {
		m.dead = true
	}
	if m.dead {
		return errDead
	}
	m.left--
	if m.fail != nil {
		return m.fail(op)
	}
	return nil
}

// crash returns what is there after the process, or with power the machine, has died. What a killed
// process has not synced is there, too, and goes when the power fails later.
func (m *memFS) crash(power bool) *memFS {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dead = true
	next := newMemFS(m.rand)
	if !power {
		next.names, next.safe, next.changes = m.names, m.safe, m.changes
		return next
	}
	for _, change := range m.changes {
		if m.rand.IntN(2) == 0 {
			change(m.safe)
		}
	}
	copied := map[*memData]*memData{}
	for name, d := range m.safe {
		if copied[d] == nil {
			content := d.afterPowerLoss(m.rand)
			copied[d] = &memData{now: content, safe: bytes.Clone(content)}
		}
		next.names[name], next.safe[name] = copied[d], copied[d]
	}
	return next
}

// afterPowerLoss keeps any blocks of what was written since the last sync, and the size
// that some of it has made.
func (d *memData) afterPowerLoss(r *rand.Rand) []byte {
	const block = 64
	p := bytes.Clone(d.safe)
	for _, w := range d.since[:r.IntN(len(d.since)+1)] {
		if w.p == nil {
			p = p[:min(len(p), w.at)]
			continue
		}
		if need := w.at + len(w.p); need > len(p) {
			p = append(p, make([]byte, need-len(p))...)
		}
		lossy := r.IntN(3) == 0
		for i := 0; i < len(w.p); i += block {
			if !lossy || r.IntN(3) > 0 {
				copy(p[w.at+i:], w.p[i:min(i+block, len(w.p))])
			}
		}
	}
	return p
}

func (m *memFS) Size(path string) (int64, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.begin("size"); err != nil {
		return 0, err
	}
	d := m.names[path]
	if d == nil {
		return 0, fs.ErrNotExist
	}
	return int64(len(d.now)), nil
}

func (m *memFS) MakeDir(string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.begin("mkdir")
}

func (m *memFS) List(dir string) ([]string, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	var names []string
	for name := range m.names {
		if filepath.Dir(name) == dir {
			names = append(names, filepath.Base(name))
		}
	}
	return names, m.begin("list")
}

func (m *memFS) Open(path string) (io.ReadCloser, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.begin("open"); err != nil {
		return nil, err
	}
	d := m.names[path]
	if d == nil {
		return nil, fs.ErrNotExist
	}
	return io.NopCloser(&memReader{fs: m, data: d}), nil
}

// memReader reads a file that may grow meanwhile.
type memReader struct {
	fs   *memFS
	data *memData
	at   int
}

func (r *memReader) Read(p []byte) (int, error) {
	r.fs.mu.Lock()
	defer r.fs.mu.Unlock()
	n := copy(p, r.data.now[min(r.at, len(r.data.now)):])
	if r.at += n; n == 0 && len(p) > 0 {
		return 0, io.EOF
	}
	return n, nil
}

func (m *memFS) rename(change func(map[string]*memData)) {
	change(m.names)
	m.changes = append(m.changes, change)
}

func (m *memFS) Create(path string) (File, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.begin("create"); err != nil {
		return nil, err
	}
	d := m.names[path]
	if d == nil {
		d = &memData{}
		m.rename(func(names map[string]*memData) { names[path] = d })
	} else {
		d.cut(0)
	}
	return &memFile{m: m, d: d}, nil
}

func (m *memFS) Append(path string) (File, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.begin("append"); err != nil {
		return nil, err
	}
	d := m.names[path]
	if d == nil {
		return nil, fs.ErrNotExist
	}
	return &memFile{m: m, d: d}, nil
}

func (m *memFS) Link(from, to string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.begin("link"); err != nil {
		return err
	}
	d := m.names[from]
	if d == nil {
		return fs.ErrNotExist
	}
	if m.names[to] != nil {
		return fs.ErrExist
	}
	m.rename(func(names map[string]*memData) { names[to] = d })
	return nil
}

func (m *memFS) Rename(from, to string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.begin("rename"); err != nil {
		return err
	}
	d := m.names[from]
	if d == nil {
		return fs.ErrNotExist
	}
	if m.names[to] == d {
		return nil // as POSIX demands of two links to one file
	}
	m.rename(func(names map[string]*memData) {
		names[to] = d
		delete(names, from)
	})
	return nil
}

func (m *memFS) Remove(path string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.begin("remove"); err != nil {
		return err
	}
	if m.names[path] == nil {
		return fs.ErrNotExist
	}
	m.rename(func(names map[string]*memData) { delete(names, path) })
	return nil
}

func (m *memFS) Truncate(path string, size int64) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.begin("truncate"); err != nil {
		return err
	}
	d := m.names[path]
	if d == nil {
		return fs.ErrNotExist
	}
	d.cut(int(size))
	d.sync()
	return nil
}

func (m *memFS) Trim(path string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.begin("trim"); err != nil {
		return err
	}
	d := m.names[path]
	if d == nil {
		return fs.ErrNotExist
	}
	d.cut(len(d.now))
	return nil
}

// preallocated is how many bytes all files take beyond their sizes.
func (m *memFS) preallocated() (total int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, d := range m.names {
		total += max(0, d.allocated-int64(len(d.now)))
	}
	return total
}

func (m *memFS) Sync(path string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.begin("sync"); err != nil {
		return err
	}
	d := m.names[path]
	if d == nil {
		return fs.ErrNotExist
	}
	d.sync()
	return nil
}

func (m *memFS) SyncDir(string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.begin("syncdir"); err != nil {
		return err
	}
	for _, change := range m.changes {
		change(m.safe)
	}
	m.changes = nil
	return nil
}

func (d *memData) cut(size int) {
	d.allocated = 0
	d.now = d.now[:min(len(d.now), size)]
	d.since = append(d.since, memWrite{at: size})
}

func (d *memData) write(p []byte) {
	p = bytes.Clone(p)
	d.since = append(d.since, memWrite{len(d.now), p})
	d.now = append(d.now, p...)
}

func (d *memData) sync() { d.safe, d.since = bytes.Clone(d.now), nil }

type memFile struct {
	m      *memFS
	d      *memData
	closed bool // guarded by the mutex of m
}

func (f *memFile) Write(p []byte) (int, error) {
	f.m.mu.Lock()
	defer f.m.mu.Unlock()
	if f.closed {
		return 0, fs.ErrClosed
	}
	wasDead := f.m.dead
	if err := f.m.begin("write"); err != nil {
		if wasDead {
			return 0, err
		}
		n := f.m.rand.IntN(len(p) + 1) // a full disk, and a process that is killed, leave a part
		f.d.write(p[:n])
		return n, err
	}
	f.d.write(p)
	return len(p), nil
}

func (f *memFile) Sync() error {
	f.m.mu.Lock()
	defer f.m.mu.Unlock()
	if f.closed {
		return fs.ErrClosed
	}
	if err := f.m.begin("sync"); err != nil {
		if !f.m.dead {
			f.d.since = nil // the kernel thinks that it has been written, and it has not
			f.d.safe = bytes.Clone(f.d.safe)
		}
		return err
	}
	f.d.sync()
	return nil
}

func (f *memFile) Truncate(size int64) error {
	f.m.mu.Lock()
	defer f.m.mu.Unlock()
	if err := f.m.begin("truncate"); err != nil {
		return err
	}
	f.d.cut(int(size))
	return nil
}

func (f *memFile) Allocate(offset, length int64) error {
	f.m.mu.Lock()
	defer f.m.mu.Unlock()
	if err := f.m.begin("allocate"); err != nil {
		return err
	}
	f.d.allocated = offset + length
	return nil
}

func (f *memFile) Close() error {
	f.m.mu.Lock()
	defer f.m.mu.Unlock()
	f.closed = true
	return nil
}

// failWith replaces fail while a log may be using the disk.
func (m *memFS) failWith(fail func(operation string) error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.fail = fail
}
