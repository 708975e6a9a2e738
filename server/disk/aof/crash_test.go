package aof

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication"
)

var (
	crashes = flag.Int("crashes", 250, "how often the random crash test crashes, for each of its seeds")
	seeds   = flag.Uint64("seeds", 4, "how many seeds it tries")
)

// story is one server's life, over many crashes: its files, and the stream that it should have.
type story struct {
	t        *testing.T
	rand     *rand.Rand
	fs       *memFS
	memory   *memMemory
	stream   []byte // from offset 0 on
	ends     []int  // ends[i] is the offset behind command i
	ids      int
	names    []named
	position Position
	lines    []string // what happened in this life
	before   []string // and in the one before
	back     int64    // bytes that were read back
}

// named is a name that the stream has had from an offset on.
type named struct {
	from int64
	id   string
	// unused: the start that chose it has failed. A file may have the name, but no command does.
	unused bool
}

// mayBeNamed reports whether a log that ends at an offset can have a name: that of the last command, or
// one that came after it.
func (s *story) mayBeNamed(id string, offset int64) bool {
	may := false
	for _, n := range s.names {
		if n.from < offset && !n.unused {
			may = n.id == id
		} else if n.from == offset {
			may = may || n.id == id
		}
	}
	return may
}

func (s *story) tell(format string, args ...any) {
	s.lines = append(s.lines, fmt.Sprintf(format, args...))
}

func (s *story) failed(format string, args ...any) {
	s.t.Helper()
	s.t.Fatalf("%s\n%s", strings.Join(append(s.before, s.lines...), "\n"), fmt.Sprintf(format, args...))
}

func (s *story) newHistory() replication.History {
	s.ids++
	id := fmt.Sprintf("%040x", s.ids)
	s.names = append(s.names, named{from: s.position.Offset, id: id})
	return s.position.History.Promoted(id, s.position.Offset)
}

// command spells something for the stream. Some values look like frames.
func (s *story) command() []byte {
	value := make([]byte, s.rand.IntN(300))
	for i := range value {
		value[i] = byte(s.rand.IntN(256))
	}
	if s.rand.IntN(8) == 0 {
		value = appendFrame(nil, frame{offset: s.position.Offset, length: 5, synced: 1 << 40}, 0)
	}
	set := resp.AppendCommand(nil, []byte("SET"), []byte("k"), value)
	switch s.rand.IntN(8) {
	case 0:
		return bytes.Join([][]byte{resp.AppendCommand(nil, []byte("MULTI")), set, set, resp.AppendCommand(nil, []byte("EXEC"))}, nil)
	case 1:
		s.position.DB = s.rand.IntN(3)
		return appendSelect(nil, s.position.DB)
	}
	return set
}

var mark = []byte("REDIS0011 the data at offset ")

func snapshotOf(p Position) []byte { return fmt.Appendf(nil, "%s%d", mark, p.Offset) }

func (s *story) where() Where {
	return Where{FS: s.fs, Memory: s.memory, Dir: "/data/appendonlydir", Name: "appendonly.aof", Sole: true}
}

// options has the log fall behind now and then.
func (s *story) options() Options {
	return Options{Where: s.where(), Retry: time.Microsecond, MaxWaiting: []int64{64 << 20, 3000}[s.rand.IntN(2)], Keep: 3000}
}

// promise is up to where the stream must be there, depending on what is lost.
type promise struct {
	process int64 // only the process is killed
	memory  int64 // its shared memory is gone as well
	power   int64 // the machine goes down
}

// after is what is left of the promise when that has happened.
func (p promise) after(end death) promise {
	switch end {
	case killWithMemory:
		p.process = p.memory
	case powerLoss:
		p.process, p.memory = p.power, p.power
	}
	return p
}

// death is how a server's life ends.
type death int

const (
	kill death = iota
	killWithMemory
	powerLoss
)

func (d death) String() string {
	return []string{"kill", "kill, without its memory", "power loss"}[d]
}

// live runs a server until the machine or the process dies, and returns what was promised. sure is what
// the processes before had promised.
func (s *story) live(l *Log, sure promise) promise {
	look := func() {
		p := l.Progress()
		if p.Complete {
			sure = promise{max(sure.process, p.Written), max(sure.memory, p.InFile), max(sure.power, p.Synced)}
		}
	}
	var rewriting *Rewrite
	var snapshot []byte
	// Left to the scheduler, the log's goroutine would hardly ever keep up on a busy machine.
	lead := []int{1, 4, 1000}[s.rand.IntN(3)]
	for !s.died() {
		if s.rand.IntN(lead) == 0 {
			synctest.Wait()
		}
		switch n := s.rand.IntN(40); {
		case n < 30:
			for range 1 + s.rand.IntN(4) {
				c := s.command()
				l.Append(c)
				s.stream = append(s.stream, c...)
				s.position.Offset += int64(len(c))
				s.ends = append(s.ends, len(s.stream))
			}
			if _, kept := l.Commit(); kept {
				sure.process = s.position.Offset
				if s.rand.IntN(30) == 0 { // other deaths come only when the disk is used
					s.die()
				}
			}
			if s.rand.IntN(4) == 0 { // somebody waits for a reply
				want := s.position.Offset
				for !s.died() && l.Progress().Written < want && l.Progress().Complete {
					time.Sleep(10 * time.Microsecond)
				}
			}
		case n == 30:
			l.SetPolicy(Policy(s.rand.IntN(3)))
		case n == 31:
			s.position.History = s.newHistory()
			s.tell("another name from offset %d on", s.position.Offset)
			l.Rename(s.position)
		case n == 36:
			s.tell("another file from offset %d on", s.position.Offset)
			l.Rotate(s.position)
		case n == 38:
			l.Flush()
		case n == 37:
			s.readBack(l)
		case rewriting == nil && (n < 34 || !l.Progress().Complete):
			rewriting, snapshot = l.BeginRewrite(s.position), snapshotOf(s.position)
			s.tell("rewrite at offset %d", s.position.Offset)
		case rewriting != nil && n < 36:
			err := s.save(rewriting.Path(), snapshot)
			ended := make(chan error, 1)
			rewriting.End(err == nil && s.rand.IntN(5) > 0, func(err error) { ended <- err })
			s.tell("rewrite ends")
			rewriting = nil
			for s.rand.IntN(2) == 0 && !s.died() && len(ended) == 0 {
				time.Sleep(10 * time.Microsecond)
			}
		}
		look()
	}
	_ = l.Close() // it can only end its goroutine
	look()
	return sure
}

// readBack compares what the files still have with the stream. It may find that they are gone.
func (s *story) readBack(l *Log) {
	first := l.First()
	if first == 0 {
		return
	}
	from := first + s.rand.Int64N(max(s.position.Offset-first, 1))
	past := l.Reader(from)
	defer past.Close()
	next := from
	err := past.More(func(p []byte) error {
		if !bytes.HasPrefix(s.stream[next-1:], p) {
			s.failed("byte %d and the %d behind it are read back as others (the window begins at %d)", next, len(p)-1, first)
		}
		next += int64(len(p))
		return nil
	})
	s.back += next - from
	s.fs.mu.Lock()
	faults := s.fs.fail != nil
	s.fs.mu.Unlock()
	if errors.Is(err, ErrGone) && (l.First() == 0 || l.First() > next) {
		return // the log was given up, or a new base has come in between; perhaps when all was read
	}
	if err != nil && !s.died() && !faults {
		s.failed("read back from byte %d on: %v", from, err)
	}
}

func (s *story) die() {
	s.fs.mu.Lock()
	defer s.fs.mu.Unlock()
	s.fs.dead = true
}

func (s *story) died() bool {
	s.fs.mu.Lock()
	defer s.fs.mu.Unlock()
	return s.fs.dead
}

// save writes a file as the snapshot's writer does.
func (s *story) save(path string, content []byte) error {
	temp := path + ".temp-0123456789abcdef"
	f, err := s.fs.Create(temp)
	if err != nil {
		return err
	}
	if _, err = f.Write(content); err == nil {
		err = f.Sync()
	}
	if err == nil {
		err = s.fs.Rename(temp, path)
	}
	if err == nil {
		err = s.fs.SyncDir(filepath.Dir(path))
	}
	return err
}

// start loads what is there, compares it with the stream, and goes on.
func (s *story) start(atLeast int64) *Log {
	found, err := s.where().Find()
	if err != nil {
		s.failed("after the crash: %v", err)
	}
	if found == nil || found.Empty() {
		if atLeast > 0 {
			s.failed("no log is left of offset %d", atLeast)
		}
		s.position.Offset, s.stream = 0, nil
		s.position.History = s.newHistory()
		s.makeMortal()
		l := New(s.options(), found)
		begun := make(chan error, 1)
		l.Restart("", s.position, func(err error) { begun <- err })
		if err := <-begun; err != nil { // a server that cannot begin its log ends
			s.tell("the log does not begin: %v", err)
			s.die()
		}
		return l
	}
	at, from := int64(0), int64(0)
	if path := found.Base(); path != "" {
		f, err := s.fs.Open(path)
		if err != nil {
			s.failed("open the base: %v", err)
		}
		p, _ := io.ReadAll(f)
		if _, err := fmt.Sscanf(string(p), string(mark)+"%d", &at); err != nil {
			s.failed("the base is %q: %v", p, err)
		}
		if at > int64(len(s.stream)) {
			s.failed("the base is of offset %d, and the stream ends at %d: %v", at, len(s.stream), found.files)
		}
		from = int64(len(p))
	}
	end, err := found.Replay(from, func(p Piece) error {
		if p.Offset < 0 {
			return nil
		}
		if p.Offset != at || !bytes.HasPrefix(s.stream[at:], p.Commands) {
			return fmt.Errorf("%d bytes of the stream at offset %d, where offset %d comes next", len(p.Commands), p.Offset, at)
		}
		at += int64(len(p.Commands))
		return nil
	})
	switch {
	case err != nil:
		s.failed("replay: %v (%v)", err, found.files)
	case errors.Is(end.Missing, errNoHeading): // outside a cluster the start would end
		s.failed("replay: %v (%v)", end.Missing, found.files)
	case end.Offset != at:
		s.failed("it ends at offset %d, and there were commands up to %d", end.Offset, at)
	case !s.mayBeNamed(end.History.ID, at):
		s.failed("at offset %d the log has the name %s, and the stream had %v", at, end.History.ID, s.names)
	case at < atLeast:
		s.failed("offset %d was promised, and the log ends at %d (%v): %v", atLeast, at, end.Torn, found.files)
	}
	if end.Torn != nil {
		s.tell("%v", end.Torn)
	}
	s.position = Position{History: end.History, Offset: at, DB: s.position.DB}
	s.position.History = s.newHistory()
	if s.rand.IntN(3) == 0 {
		defer s.makeMortal() // some starts must succeed, or files pile up until none does
	} else {
		s.makeMortal()
	}
	l := New(s.options(), found)
	continued := make(chan error, 1)
	l.Continue(end, s.position, func(err error) { continued <- err })
	if err := <-continued; err != nil && !NoRoom(err) {
		// Such a server ends before anybody has seen its data. What it has read may not have been synced,
		// so after a power loss the next one can find more.
		s.tell("the log does not go on at offset %d: %v", at, err)
		s.names[len(s.names)-1].unused = true
		s.die()
		return l
	}
	s.stream = s.stream[:at]
	s.names = slices.DeleteFunc(s.names, func(n named) bool { return n.from > at })
	return l
}

// TestNothingPromisedIsLostInCrashes: a server that is killed, or whose machine loses its
// power, finds at its next start every command that it had promised to keep, and none that
// was not written. The same must hold while it starts, rewrites or is renamed.
func TestNothingPromisedIsLostInCrashes(t *testing.T) {
	for seed := range *seeds {
		t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { crashRepeatedly(t, seed) })
		})
	}
}

func crashRepeatedly(t *testing.T, seed uint64) {
	r := rand.New(rand.NewPCG(seed, 11))
	s := &story{t: t, rand: r, fs: newMemFS(rand.New(rand.NewPCG(seed, 12))), memory: newMemMemory()}
	s.position.History = s.newHistory()
	sure, most, fromMemory := promise{}, int64(0), 0
	for i := range *crashes {
		s.before, s.lines = s.lines, []string{fmt.Sprintf("crash %d of seed %d", i, seed)}
		end := death(r.IntN(3))
		sure = s.live(s.start(sure.process), sure).after(end)
		s.tell("it dies (%v) at offset %d, of which %d are promised", end, s.position.Offset, sure.process)
		s.fs = s.fs.crash(end == powerLoss)
		if end != kill {
			s.memory = newMemMemory()
		}
		if sure.process > sure.memory {
			fromMemory++
		}
		most = max(most, sure.process)
	}
	if most == 0 || s.back == 0 || fromMemory == 0 {
		t.Errorf("%d bytes were promised, %d times from memory, and %d read back: the test tests nothing", most, fromMemory, s.back)
	}
}

var errFull = errors.New("no space left on device")

// makeMortal has the machine die after some operations, and some fail before that.
func (s *story) makeMortal() {
	s.fs.mu.Lock()
	defer s.fs.mu.Unlock()
	s.fs.left = s.rand.IntN(1 + s.rand.IntN(300))
	if s.rand.IntN(3) > 0 {
		return
	}
	s.fs.fail = func(op string) error {
		switch {
		case s.fs.rand.IntN(12) > 0:
			return nil
		case op == "write" && s.fs.rand.IntN(2) == 0:
			return syscall.ENOSPC
		}
		return errFull
	}
}
