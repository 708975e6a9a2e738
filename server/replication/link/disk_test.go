package link_test

import (
	"io/fs"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// disk is a Disk that keeps bytes when the test says so. It can read all of them back, a piece at a
// time, when the test has asked for it.
type disk struct {
	written, synced int64
	all             []byte
	readers         []*past
}

func (d *disk) Append(commands []byte)             { d.all = append(d.all, commands...) }
func (d *disk) Written() int64                     { return d.written }
func (d *disk) Synced() (offset int64, known bool) { return d.synced, true }
func (*disk) Replaced()                            {}
func (*disk) First() int64                         { return 1 }
func (d *disk) ReadBack(next int64, more func()) link.PieceReader {
	p := &past{disk: d, next: next, more: more}
	d.readers = append(d.readers, p)
	return p
}

type past struct {
	disk   *disk
	next   int64
	more   func()
	piece  []byte
	err    error
	closed bool
}

func (p *past) Take() ([]byte, error) {
	piece := p.piece
	p.piece = nil
	return piece, p.err
}
func (p *past) Close() { p.closed = true }

// reads lets some bytes come from the disk.
func (p *past) reads(n int) {
	p.piece = p.disk.all[p.next-1:][:n]
	p.next += int64(n)
	p.more()
}

func TestAReplicaGetsFromTheDiskWhatHasLeftTheMemory(t *testing.T) {
	s, d := newServer(t, true), &disk{written: 1 << 30}
	s.Keep()
	s.SetDisk(d)
	s.write("SET x 1")
	asked := s.Offset() + 1
	for range 5 {
		s.write("SET large " + strings.Repeat("x", 10<<10))
	}
	if s.Window().First <= asked {
		t.Fatal("the memory still has everything")
	}
	r := s.replica()
	r.asks(s.History().ID, asked)
	r.got()
	if len(d.readers) != 1 || s.Stats.Partial != 1 || !s.ReadingBack() {
		t.Fatalf("%d readers, and %+v", len(d.readers), s.Stats)
	}
	got := ""
	for p := d.readers[0]; !p.closed; {
		s.write("SET y 1") // goes on meanwhile
		if got += r.got(); !p.closed {
			p.reads(1000)
		}
	}
	if s.write("SET z 1"); s.ReadingBack() {
		t.Error("the replica still counts as one that is fed from the disk")
	}
	if got += r.got(); got != string(d.all[asked-1:]) {
		t.Fatalf("the replica got %d bytes, and not the %d that it lacked", len(got), len(d.all)-int(asked-1))
	}
}

// TestAReplicaOnTheDiskOutrunsTheWriters: it got 64 KiB in each turn, so it fell further behind a primary
// whose clients wrote more than that.
func TestAReplicaOnTheDiskOutrunsTheWriters(t *testing.T) {
	s, d := newServer(t, true), &disk{written: 1 << 30}
	s.Keep()
	s.SetDisk(d)
	s.write("SET x 1")
	asked, large := s.Offset()+1, "SET large "+strings.Repeat("x", 100<<10)
	for range 5 {
		s.write(large)
	}
	r := s.replica()
	r.asks(s.History().ID, asked)
	r.got()
	s.write(large)
	d.readers[0].reads(400 << 10)
	if got, written := len(r.got()), len(wired(large)); got <= written || got >= 400<<10 {
		t.Errorf("after a turn with %d bytes of writes the replica gets %d bytes, want more, and not all at once", written, got)
	}
}

// TestAReplicaOnTheDiskGainsInLongTurns: with 32 KiB in each turn of a hundred busy clients it gained less than
// 1 MB/s. And only the writes of a turn's last part counted, so it could fall further behind.
func TestAReplicaOnTheDiskGainsInLongTurns(t *testing.T) {
	large := "SET large " + strings.Repeat("x", 100<<10)
	for name, turn := range map[string]func(s *server){
		"of slow commands": func(s *server) { s.now += 100 * time.Millisecond },
		"in several parts": func(s *server) {
			for range 11 {
				s.write(large)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, d := newServer(t, true), &disk{written: 1 << 30}
			s.Keep()
			s.SetDisk(d)
			s.write(slices.Repeat([]string{large}, 40)...)
			r := s.replica()
			r.asks(s.History().ID, 1)
			r.got()
			turn(s)
			d.readers[0].more() // nothing has been read yet
			d.readers[0].reads(3 << 20)
			if got := len(r.got()); got < 1<<20 || got > 2<<20 {
				t.Errorf("the replica gets %d bytes, want 1 to 2 MiB", got)
			}
		})
	}
}

// backFromTheDisk returns a replica that has got from the disk all that the memory lacks, and no more. The
// backlog is as large as the output limit.
func backFromTheDisk(t *testing.T) (*server, *replica, *past) {
	s, d := newServer(t, true), &disk{written: 1 << 30}
	s.settings.OutputLimits[config.ClassReplica] = config.OutputLimit{Hard: s.settings.ReplBacklogSize}
	s.Keep()
	s.SetDisk(d)
	for range 50 {
		s.write("SET x " + strings.Repeat("x", 1<<10))
	}
	r := s.replica()
	r.asks(s.History().ID, 1)
	r.got()
	r.room = int(s.Window().First - 1)
	d.readers[0].reads(r.room)
	return s, r, d.readers[0]
}

// TestAReplicaLeavesTheDiskWellBelowTheOutputLimit: it left it at the oldest byte of the memory, where the next
// write dropped it. Then it came back to the disk, and to the same edge.
func TestAReplicaLeavesTheDiskWellBelowTheOutputLimit(t *testing.T) {
	s, r, p := backFromTheDisk(t)
	if s.write("SET y 1"); r.closed {
		t.Fatal("the replica was dropped")
	}
	r.takes(1 << 20)
	p.reads(12 << 10)
	if got := r.got(); !p.closed || got != string(p.disk.all) {
		t.Fatalf("the replica got %d of %d bytes; it has left the disk: %v", len(got), len(p.disk.all), p.closed)
	}
}

func TestAReplicaGoesOnFromMemoryIfTheDiskFailsAndThatHasTheRest(t *testing.T) {
	_, r, p := backFromTheDisk(t)
	p.err = fs.ErrNotExist
	p.more()
	r.takes(1 << 20)
	if got := r.got(); r.closed || got != string(p.disk.all) {
		t.Fatalf("the replica got %d of %d bytes; dropped: %v", len(got), len(p.disk.all), r.closed)
	}
}

func TestReplicasGetNothingThatACrashWouldTakeFromThePrimary(t *testing.T) {
	s, d := newServer(t, true), &disk{}
	s.Keep()
	s.SetDisk(d)
	r := s.replica().joins()
	s.write("SET x 1")
	if got := r.got(); got != "" {
		t.Fatalf("before the disk had the write, the replica got %q", got)
	}
	d.written = s.Offset()
	s.turn(func() {})
	if got := r.got(); got != wired("SET x 1") {
		t.Fatalf("then the replica got %q", got)
	}
}

func TestAReplicaReportsWhatItHasOnDisk(t *testing.T) {
	primary, replica := newServer(t, true), newServer(t, false)
	primary.Keep()
	r := primary.replica().joins()
	primary.write("SET x 1")
	offset := primary.Offset()

	d := &disk{}
	p := replica.follow()
	p.copies(id(9), 0, "SET a 1")
	replica.SetDisk(d)
	p.sends(wired("SET x 1"))
	for _, synced := range []int64{offset - 1, offset} {
		d.synced = synced
		replica.turn(replica.Uplink().Acknowledge)
		said := p.heard()
		if want := "REPLCONF ACK " + decimal(offset) + " FACK " + decimal(synced); len(said) != 1 || said[0] != want {
			t.Fatalf("the replica said %q, not %q", said, want)
		}
		r.s.turn(func() { r.feed.Acknowledge([][]byte{[]byte(decimal(offset)), []byte("FACK"), []byte(decimal(synced))}) })
		if on := primary.HoldersOnDisk(offset); on != synced-offset+1 {
			t.Fatalf("with %d of %d bytes synced, %d replicas have the write on disk", synced, offset, on)
		}
	}
}

func TestAPrimaryThatComesBackFromItsLogLetsItsReplicasContinue(t *testing.T) {
	before := newServer(t, true)
	before.Keep()
	before.write("SET x 1", "SET x 2")
	history, offset := before.History(), before.Offset()

	s := newServer(t, true)
	s.Replay([]byte(wired("SET x 1")+wired("SET x 2")), 0)
	s.write("SET y 1") // the effect of a replayed command, which is in the stream already
	s.ResumeFrom(history, offset, 0, 0)
	if s.Offset() != offset {
		t.Fatalf("the stream goes on at %d, not at %d", s.Offset(), offset)
	}
	r := s.replica()
	r.asks(history.ID, offset/2+1)
	if got := r.got(); got != "+CONTINUE "+s.History().ID+"\r\n"+wired("SET x 2") {
		t.Fatalf("the replica got %q", got)
	}
	ahead := s.replica()
	ahead.asks(history.ID, offset+2) // it has a byte that the disk did not keep
	if s.Stats.Full != 1 {
		t.Fatal("a replica that is ahead of the log continued")
	}
}
