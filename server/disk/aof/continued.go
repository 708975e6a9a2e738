package aof

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// Redis and Valkey know no frames. When they start on a log that ends in half of one, they keep its whole
// commands and append their own, which its line then seems to describe. That looks like a torn end, but
// their clients have been answered.

// selectBegins is what such a server writes first, perhaps behind a note of the time.
const (
	selectBegins = "*2\r\n$6\r\nSELECT\r\n"
	timeMark     = "#TS:"
)

// hole is the least that a power loss leaves in the middle of a write. A disk's blocks are larger.
var hole [64]byte

// leastBlock divides the size of every disk's blocks.
const leastBlock = 512

// span is where in a file the commands of one of our lines should be.
type span struct{ from, to int64 }

// sequel is what is there instead.
type sequel struct {
	selects  bool // a SELECT with a command behind it, as another server begins
	beyond   bool // whole commands reach further than any line of ours says
	whole    bool // the file ends behind a whole command or transaction
	short    bool // it has fewer bytes of commands than the line says
	holes    bool // some of them may never have reached the disk
	marked   bool // a frame or a seal follows, so this server has written on behind it
	ended    bool // a copy or a repair has put its line behind the commands
	inBlocks bool // the file ends where a block of the disk does
	ours     bool // it is known that no other server was here
}

// reading is what to make of a sequel.
type reading int

const (
	asTorn    reading = iota // nothing shows another server; torn decides
	asForeign                // the commands are read as those of another server
	asUnclear                // to cut may lose answered writes, and to read may load damaged ones
)

// reading never cuts what another server may have left in order, and never reads what may be damaged,
// unless that server has read it, too.
func (s sequel) reading() reading {
	switch {
	case s.beyond && s.selects && !s.marked:
		return asForeign
	case s.beyond:
		return asUnclear
	case s.marked || s.ours || !s.selects || !s.whole:
		return asTorn
	case s.short && !s.holes:
		// Perhaps our own write has ended exactly there. Then nobody was told of these commands, and
		// to keep them only costs the offset.
		return asForeign
	case s.holes && (!s.short || s.inBlocks):
		return asTorn // what a power loss usually leaves, or a full disk
	}
	return asUnclear
}

// continued reports whether another server has gone on where a write of ours was interrupted.
func (r *replay) continued(d *DamageError) (bool, error) {
	if d.commands == (span{}) {
		return false, nil
	}
	s, err := r.examineSequel(d.commands)
	if err != nil {
		return false, err
	}
	if s.reading() == asUnclear {
		d.Why += "; Redis or Valkey may have written on behind that, and a cut would lose their writes. " +
			"If one of them ran here last, start it again, send it BGREWRITEAOF, and stop it when that has ended"
		return false, d
	}
	return s.reading() == asForeign, nil
}

func (r *replay) examineSequel(of span) (s sequel, err error) {
	rest, err := r.examineRest(of.from)
	if err != nil {
		return s, err
	}
	f, err := openAt(r.files, r.path, of.from)
	if err != nil {
		return s, err
	}
	defer f.Close()
	r.in.Reset(f) // the replay reads nothing past the damage without opening the file again
	scan := &replay{path: r.path, in: r.in, at: of.from, salt: r.salt}
	if s, err = scan.sequel(of.to); err != nil {
		return s, err
	}
	s.marked, s.inBlocks = rest.safe >= 0, rest.size%leastBlock == 0
	// A file that a start or a copy has ended is read as it was then.
	if r.last && s.reading() != asTorn && !s.ended {
		s.ours = r.sole || r.buffered(of.from, rest.size)
	}
	return s, nil
}

// sequel reads on for as long as there are commands and whole lines. Those of ours say that commands go up to byte framed.
func (r *replay) sequel(framed int64) (s sequel, err error) {
	open, selected := false, false
	for {
		first, err := r.in.Peek(1)
		if errors.Is(err, io.EOF) {
			s.whole = !open
			return s, nil
		}
		if err != nil {
			return s, r.readError(err)
		}
		if first[0] == '#' {
			line, err := r.in.ReadSlice('\n')
			if err != nil {
				return s, r.unlessDamage(err)
			}
			r.at += int64(len(line))
			if f, err := parseFrame(line, r.salt); err == nil {
				framed = r.at + f.length
			} else if h, err := parseHeading(line); err == nil {
				framed = r.at + int64(len(appendSelect(nil, h.DB)))
			} else if _, err := parseBuffer(line); err == nil || hasMark(line, repairLine) {
				s.ended = true
			} else if !hasMark(line, timeMark) && parseNumber(line, sealMark, r.salt) == 0 {
				return s, nil
			}
			continue
		}
		command, name, err := r.command(nil)
		if err != nil {
			return s, r.unlessDamage(err)
		}
		r.at += int64(len(command))
		s.holes = s.holes || bytes.Contains(command, hole[:])
		if open = inTransaction(open, name); !open {
			s.selects, s.beyond, s.short = s.selects || selected, s.beyond || r.at > framed, r.at < framed
		}
		selected = selected || hasMark(command, selectBegins)
	}
}

// unlessDamage returns an error only if the file could not be read.
func (r *replay) unlessDamage(err error) error {
	var damage *DamageError
	if errors.Is(err, bufio.ErrBufferFull) || errors.As(r.cutShort(err), &damage) {
		return nil
	}
	return r.readError(err)
}

// buffered reports whether shared memory has the file's bytes in this range as the next ones of the stream. Then they
// are ours, and the memory may have more, which only comes back behind a known offset.
func (r *replay) buffered(from, to int64) bool {
	if r.memory == nil || r.buffer == "" {
		return false
	}
	held, err := r.memory.Read(r.buffer)
	if err != nil {
		return false
	}
	commands, err := following(held, r.end.Offset)
	if err != nil || int64(len(commands)) < to-from {
		return false
	}
	f, err := openAt(r.files, r.path, from)
	if err != nil {
		return false
	}
	defer f.Close()
	there, err := io.ReadAll(f)
	return err == nil && bytes.HasPrefix(commands, there)
}

// brokenOff returns where another server's first line begins in half a line of ours; 0 when it does not.
func brokenOff(line []byte) int {
	i := len(line) - len("*2\r\n")
	if !bytes.HasSuffix(line, []byte("*2\r\n")) {
		i = bytes.Index(line, []byte(timeMark))
	}
	if i <= 0 || !hasMark(line, anyMark[:min(i, len(anyMark))]) {
		return 0
	}
	return i
}
