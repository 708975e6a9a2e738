package aof

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"time"
)

func (s *Stored) replay(baseFrom int64, r *replay) (End, error) {
	r.end.Offset, r.memory, r.sole, r.owner = -1, s.Memory, s.Sole, s.ownerTag()
	files := s.files.of(tail)
	baseSeq := int64(0)
	if b := s.files.of(base); len(b) > 0 {
		files, baseSeq = append(b, files...), b[0].seq
	}
	for i, e := range files {
		if e.part == base {
			r.baseName = e.name
		}
		r.name, r.path, r.last, r.begun = e.name, s.path(e.name), i == len(files)-1, e.headed
		from := int64(0)
		if e.part == base {
			from = baseFrom
		} else if r.end.History.ID == "" { // otherwise the offset in its heading shows a gap
			if err := s.gapBefore(e.name, baseSeq); err != nil {
				return End{}, err
			}
		}
		if err := r.file(s.FS, from); err != nil {
			return End{}, err
		}
	}
	r.end.Altered = r.repaired || !r.headed || r.others
	if !r.end.Altered {
		r.end.doubtful = &doubtfulEnd{path: r.path, from: r.places.sure, to: r.at}
	}
	err := r.recall()
	return r.end, err
}

// gapBefore is for a tail to which no known offset leads. It returns a DamageError if the tail says that it
// follows a file that the base has not replaced: that one would have had a heading. The numbers in the manifest
// cannot tell, because a start drops a tail that holds nothing.
func (s *Stored) gapBefore(name string, baseSeq int64) error {
	_, after, err := s.begins(name)
	if err != nil || after == 0 || after < baseSeq {
		return nil // the replay finds out why there is no heading, and whether that is damage
	}
	return &DamageError{File: s.path(name), Why: fmt.Sprintf("it follows %s, which is missing or empty", s.tailName(after))}
}

// pieceBytes is how many bytes of commands are collected before they are handed on.
const pieceBytes = 256 << 10

// replay reads the files of a log, one after the other.
type replay struct {
	into  func(Piece) error
	each  func(Frame) error // nil: nobody asks for single frames
	end   End
	piece Piece
	// lends says that into keeps nothing. It then gets each frame by itself, straight from the reader's buffer.
	lends bool
	// spare returns memory for the next piece, or nil. It may be nil itself.
	spare func() []byte

	baseName string
	memory   Memory // see Where
	sole     bool   // see Where
	owner    string // see ownerTag

	// Of the present file.
	files      FS
	name, path string
	last       bool // no file follows
	begun      bool // by this server, says the manifest
	in         *bufio.Reader
	at         int64 // everything before it is read and good
	salt       uint32
	headed     bool   // it has a heading, so what follows should be frames
	others     bool   // since then there were commands of another server
	some       bool   // it holds commands
	repaired   bool   // a repair has cut it
	buffer     string // what comes behind its end may be there; "": nowhere
	places     syncedPlaces
}

// errTorn says that a file ends within something.
var errTorn = errors.New("it ends within a command")

// errNoHeading says that a file has lost its beginning, which no crash does.
var errNoHeading = errors.New("it lacks its first line, which was on the disk before the manifest listed it")

func (r *replay) file(files FS, from int64) error {
	f, err := openAt(files, r.path, from)
	if errors.Is(err, fs.ErrNotExist) {
		return &DamageError{File: r.path, Why: "it is missing, although the manifest names it", cause: err}
	}
	if err != nil {
		return err
	}
	defer f.Close()
	r.files = files
	r.in, r.at = bufio.NewReaderSize(f, 1<<20), from
	r.headed, r.others, r.some, r.repaired, r.buffer = false, false, false, false, ""
	r.places = syncedPlaces{}
	// Servers that do not know headings begin each file in database 0.
	if err := r.give(appendSelect(nil, 0), -1); err != nil {
		return err
	}
	if err := r.toEnd(); err != nil {
		return err
	}
	if r.begun && r.last && r.at == 0 { // otherwise the next file shows whether something is missing
		if !r.sole {
			return r.damaged(errNoHeading)
		}
		// A repair would keep no more, and a cluster gets the writes back without a person.
		r.end.Missing = fmt.Errorf("%s: %w", r.path, errNoHeading)
	}
	if r.name != r.baseName {
		r.end.bytes += r.at
	}
	r.end.unused = ""
	if r.headed && !r.some {
		r.end.unused = r.name
	}
	return r.flush()
}

// openAt opens a file for reading from a byte on.
func openAt(files FS, path string, at int64) (io.ReadCloser, error) {
	f, err := files.Open(path)
	if err != nil {
		return nil, err
	}
	// A start looks at a torn end several times, and up to 256 MiB may precede it. The last byte
	// before it is read all the same, since a seek does not notice that the file is shorter.
	if file, ok := f.(io.Seeker); ok && at > 1 {
		if _, err := file.Seek(at-1, io.SeekStart); err == nil {
			at = 1
		}
	}
	if _, err := io.CopyN(io.Discard, f, at); err != nil {
		_ = f.Close() // it was only read
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return f, nil
}

// toEnd reads the rest of the present file, as far as it is good.
func (r *replay) toEnd() error {
	err := r.next()
	for err == nil {
		err = r.next()
	}
	var damage *DamageError
	switch {
	case errors.Is(err, io.EOF):
		return nil
	case !errors.As(err, &damage):
		return err
	}
	switch continued, err := r.continued(damage); {
	case err != nil:
		return err
	case !continued:
		return r.torn(damage)
	}
	f, err := openAt(r.files, r.path, damage.commands.from)
	if err != nil {
		return err
	}
	defer f.Close()
	r.in.Reset(f)
	r.at = damage.commands.from
	return r.toEnd()
}

// next reads one line of this package with the commands that belong to it, or one
// command. At the end of the file the error is io.EOF.
func (r *replay) next() error {
	first, err := r.in.Peek(1)
	if err != nil {
		return r.readError(err)
	}
	if first[0] != '#' {
		return r.foreign()
	}
	line, err := r.in.ReadSlice('\n')
	if err != nil {
		if errors.Is(err, io.EOF) {
			err = errTorn
		}
		return r.damaged(err)
	}
	if bytes.IndexByte(line, 0) >= 0 { // a lost block has joined its beginning with the end of some later line
		return r.damaged(errNotOurs)
	}
	if i := int64(brokenOff(line)); i > 0 {
		return r.lacks(r.damaged(errNotOurs), i, 0)
	}
	switch {
	case hasMark(line, headingMark):
		return r.heading(line)
	case hasMark(line, frameMark):
		return r.frame(line)
	case hasMark(line, sealMark):
		r.end.Closed, r.places.sure = true, r.place()
	case hasMark(line, repairLine):
		r.repaired = true
	case hasMark(line, bufferLine):
		if r.buffer, err = parseBuffer(line); err != nil {
			return r.damaged(err)
		}
	}
	r.at += int64(len(line)) // a remark of another server, such as the time
	return nil
}

func hasMark(line []byte, mark string) bool {
	return len(line) >= len(mark) && string(line[:len(mark)]) == mark
}

func (r *replay) heading(line []byte) error {
	h, err := parseHeading(line)
	if err != nil {
		return r.damaged(err)
	}
	n := int64(len(line))
	choose := appendSelect(nil, h.DB)
	got := make([]byte, len(choose))
	if _, err := io.ReadFull(r.in, got); err != nil {
		return r.cutShort(err)
	}
	if string(got) != string(choose) {
		return r.lacks(r.damaged(errors.New("the SELECT behind a heading is another one")), n, int64(len(choose)))
	}
	if r.end.History.ID != "" && r.end.Offset != h.Offset {
		return r.damaged(fmt.Errorf("the stream goes on at offset %d, but %d comes next", h.Offset, r.end.Offset))
	}
	r.end.Position, r.salt, r.headed = h.Position, h.salt, true
	r.others = false
	r.at += n + int64(len(choose))
	return r.give(choose, -1)
}

func (r *replay) frame(line []byte) error {
	f, err := parseFrame(line, r.salt)
	switch {
	case err != nil:
		return r.damaged(err)
	case !r.headed || f.offset != r.end.Offset:
		return r.damaged(fmt.Errorf("a frame of offset %d, where %d comes next", f.offset, r.end.Offset))
	}
	n := int64(len(line))
	// A frame that fits the reader's buffer is copied only once, from there to its piece.
	borrowed, read := r.each == nil && f.length <= int64(r.in.Size()), r.readPiece
	if borrowed {
		read = r.borrow
	}
	commands, err := read(f.length)
	if err != nil {
		return r.lacks(r.cutShort(err), n, f.length)
	}
	if crc32.Update(r.salt, castagnoli, commands) != f.sum {
		return r.lacks(r.damaged(errors.New("the checksum is wrong")), n, f.length)
	}
	if err := r.show(commands, f.offset, time.UnixMilli(f.time)); err != nil {
		return err
	}
	r.noteSynced(f.synced)
	r.at += n + f.length
	r.end.Offset += f.length
	r.end.Written = time.UnixMilli(f.time)
	r.some, r.others = true, false
	if borrowed {
		return r.giveCopy(commands, f.offset)
	}
	return r.give(commands, f.offset)
}

// show gives a frame that begins at r.at to whoever asks for single ones.
func (r *replay) show(commands []byte, offset int64, written time.Time) error {
	if r.each == nil {
		return nil
	}
	return r.each(Frame{Piece: Piece{commands, offset}, Written: written, File: r.path, At: r.at})
}

// borrow reads n bytes, which fit the reader's buffer and are valid until the next read.
func (r *replay) borrow(n int64) ([]byte, error) {
	p, err := r.in.Peek(int(n))
	_, _ = r.in.Discard(len(p)) // they are in the buffer
	return p, err
}

// readPiece is read for a frame that becomes a piece by itself.
func (r *replay) readPiece(n int64) ([]byte, error) {
	if r.spare != nil {
		if p := r.spare(); int64(cap(p)) >= n {
			_, err := io.ReadFull(r.in, p[:n])
			return p[:n], err
		}
	}
	return r.read(n)
}

// read reads n bytes, without allocating memory for more than there are.
func (r *replay) read(n int64) ([]byte, error) {
	if r.lends && n <= int64(r.in.Size()) {
		return r.borrow(n)
	}
	// Many bytes get their room when an eighth of them is there. So little is in memory twice.
	const atOnce, growth = 16 << 20, 8
	var first []byte
	if n > atOnce {
		var err error
		if first, err = r.read(n / growth); err != nil {
			return nil, err
		}
	} else if _, err := r.in.Peek(min(int(n/growth), r.in.Size())); err != nil {
		return nil, err
	}
	p := make([]byte, n)
	if _, err := io.ReadFull(r.in, p[copy(p, first):]); err != nil {
		return nil, err
	}
	return p, nil
}

// give hands commands on, together with others of the same kind. Their memory is the receiver's from now on.
func (r *replay) give(commands []byte, offset int64) error {
	if r.lends || len(commands) <= pieceBytes {
		return r.giveCopy(commands, offset)
	}
	if err := r.flush(); err != nil {
		return err
	}
	r.end.Closed, r.piece = false, Piece{commands, offset}
	return nil
}

// giveCopy is give for commands whose memory stays the caller's.
func (r *replay) giveCopy(commands []byte, offset int64) error {
	r.end.Closed = false
	if r.lends {
		return r.into(Piece{commands, offset})
	}
	p := &r.piece
	otherKind := len(p.Commands) > 0 && (p.Offset < 0) != (offset < 0)
	if otherKind || len(p.Commands)+len(commands) > pieceBytes {
		if err := r.flush(); err != nil {
			return err
		}
	}
	if len(p.Commands) == 0 {
		p.Offset = offset
		if r.spare != nil {
			p.Commands = r.spare()[:0]
		}
	}
	p.Commands = append(p.Commands, commands...)
	return nil
}

func (r *replay) flush() error {
	p := r.piece
	r.piece = Piece{}
	if len(p.Commands) == 0 {
		return nil
	}
	return r.into(p)
}

// damaged says that the file is good up to at.
func (r *replay) damaged(why error) error {
	return &DamageError{File: r.path, At: r.at, Why: why.Error(), short: errors.Is(why, errTorn)}
}

// lacks adds to damage that length bytes of commands should follow the line that begins at at.
func (r *replay) lacks(err error, line, length int64) error {
	var damage *DamageError
	if errors.As(err, &damage) {
		damage.commands = span{r.at + line, r.at + line + length}
	}
	return err
}

// cutShort explains why something was not read as a whole.
func (r *replay) cutShort(err error) error {
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, errTorn):
		return r.damaged(errTorn)
	case errors.Is(err, errFormat):
		return r.damaged(err)
	}
	return r.readError(err)
}

func (r *replay) readError(err error) error {
	if errors.Is(err, io.EOF) {
		return io.EOF
	}
	return fmt.Errorf("read %s: %w", r.path, err)
}
