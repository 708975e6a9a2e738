package aof

import (
	"bytes"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest/scratch"
)

// memMemory is shared memory, with little room, that a test can lose.
type memMemory struct {
	mu    sync.Mutex
	names map[string][]byte
}

func newMemMemory() *memMemory { return &memMemory{names: map[string][]byte{}} }

func (m *memMemory) Make(name string, _ int) ([]byte, func(), error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.names[name] = make([]byte, 4096)
	return m.names[name], func() { m.Remove(name) }, nil
}

func (m *memMemory) Read(name string) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if p := m.names[name]; p != nil {
		return bytes.Clone(p), nil
	}
	return nil, fs.ErrNotExist
}

func (m *memMemory) Remove(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.names, name)
}

// TestABufferHasWhatTheFileLacks: at any moment the file and the buffer together have everything
// that was safe, also when the process dies while it copies.
func TestABufferHasWhatTheFileLacks(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		memory := make([]byte, 400+8*r.IntN(100))
		b := newBuffer("name", memory, nil)
		var stream []byte
		ends := []int64{0} // of what was added at once
		written, safe := int64(0), int64(0)
		// dies checks what the next process would find.
		dies := func(memory []byte) {
			t.Helper()
			got, err := following(memory, written)
			if err != nil || !bytes.HasPrefix(stream[written:], got) || written+int64(len(got)) < safe {
				t.Fatalf("offset %d was safe, the file ends at %d, and the buffer has %d bytes behind that: %v", safe, written, len(got), err)
			}
		}
		kept := 0
		for range 200 {
			commands := bytes.Repeat([]byte{byte(r.IntN(256))}, 1+r.IntN(60))
			before := bytes.Clone(memory)
			has := b.add(int64(len(stream)), commands, written)
			stream = append(stream, commands...)
			for i := 0; i+8 <= len(memory); i += 8 { // any of the words may have been copied
				if r.IntN(2) == 0 {
					copy(before[i:], memory[i:i+8])
				}
			}
			dies(before)
			ends = append(ends, int64(len(stream)))
			if has && b.begin <= written {
				safe = int64(len(stream))
				kept++
			}
			if reach := b.reach(written); reach != max(safe, written) {
				t.Fatalf("it reaches to offset %d, and %d was safe", reach, safe)
			}
			if r.IntN(4) == 0 {
				written = max(written, ends[r.IntN(len(ends))])
				if now := b.reach(written); now < safe {
					t.Fatalf("offset %d was safe, and now only %d is", safe, now)
				}
				safe = b.reach(written)
				dies(memory) // the file has it, and the buffer does not know
				b.wrote(written)
			}
			dies(memory)
		}
		if kept == 0 || kept == 200 {
			t.Errorf("%d of 200 had room", kept)
		}
	}
}

// TestALogThatWasCutDoesNotGrowBack: somebody who has cut a FLUSHALL from the end of the log must not
// get it back from memory.
func TestALogThatWasCutDoesNotGrowBack(t *testing.T) {
	memory := make([]byte, bufferSize)
	b := newBuffer("name", memory, nil)
	b.add(100, set("a", "1"), 100)
	flush := 100 + int64(len(set("a", "1")))
	b.add(flush, []byte("*1\r\n$8\r\nFLUSHALL\r\n"), 100)
	b.wrote(b.end)
	if got, err := following(memory, flush); err == nil || got != nil {
		t.Errorf("it grows back by %q, %v", got, err)
	}
	if got, err := following(memory, b.end); err != nil || got != nil {
		t.Errorf("at its end it grows by %q, %v", got, err)
	}
}

func TestSharedMemory(t *testing.T) {
	dir, remove, err := scratch.Memory()
	if err != nil {
		t.Skipf("no shared memory: %v", err)
	}
	t.Cleanup(remove)
	m := SharedMemory{Dir: dir}
	memory, remove, err := m.Make("a", 8192)
	if errors.Is(err, errOnDisk) {
		t.Skip("this machine's /dev/shm is a disk")
	}
	if err != nil {
		t.Fatal(err)
	}
	copy(memory, "content")
	if _, err := m.Read("a"); !errors.Is(err, errInUse) {
		t.Errorf("another process reads what this one uses: %v", err)
	}
	if _, _, err := m.Make("a", 8192); !errors.Is(err, fs.ErrExist) {
		t.Errorf("it is made twice: %v", err)
	}
	remove()
	if left, _ := filepath.Glob(dir + "/*"); len(left) > 0 {
		t.Errorf("%s is left", left)
	}
	if _, remove, err := (SharedMemory{Dir: t.TempDir()}).Make("a", 8192); err == nil {
		remove() // this machine has its temporary files in memory
	} else if !errors.Is(err, errOnDisk) {
		t.Errorf("a disk was not recognized: %v", err)
	}
	// Somebody else's file under the name, or a link to one.
	if err := os.Symlink("/etc/passwd", m.path("b")); err != nil {
		t.Fatal(err)
	}
	if p, err := m.Read("b"); err == nil {
		t.Errorf("it follows a link, to %q", p)
	}
	if _, _, err := m.Make("b", 8192); err == nil {
		t.Error("it makes what a link leads to")
	}
}

// TestACommandIsNotKeptInABufferThatGoes: the policy changes, so that the log lets go of its buffer, and changes
// back in that moment. What is committed then was taken for safe, and a process that was killed lost it.
func TestACommandIsNotKeptInABufferThatGoes(t *testing.T) {
	disk, memory := newMemFS(nil), newMemMemory()
	where := Where{FS: disk, Memory: memory, Dir: "/data/appendonlydir", Name: "appendonly.aof"}
	l := New(Options{Where: where, MaxWaiting: 1 << 20}, nil)
	defer l.Close()
	begun := make(chan error, 1)
	l.Restart("", Position{History: origin().History}, func(err error) { begun <- err })
	if err := <-begun; err != nil {
		t.Fatal(err)
	}
	commit := func() (kept bool) {
		l.Append(set("k", "v"))
		_, kept = l.Commit()
		return kept
	}
	for !commit() { // until there is a buffer
		l.Flush()
	}
	l.Flush()
	for l.Progress().InFile < l.end {
		runtime.Gosched()
	}
	kept := make(chan bool, 1)
	disk.mu.Lock()
	disk.fail = func(op string) error {
		if op == "write" { // on the log's goroutine, which notes that it uses no buffer any more
			disk.fail = nil
			l.policy.Store(int32(EverySecond))
			kept <- commit()
		}
		return nil
	}
	disk.mu.Unlock()
	l.SetPolicy(Always)
	if <-kept {
		t.Error("a command is kept in a buffer that is about to be removed")
	}
}
