package aof

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
)

// The files behind the base, and those before it that are still kept, are a window on the stream:
// what has left the memory can be read back from them.

// ErrGone says that a part of the stream is on the disk no more.
var ErrGone = errors.New("this part of the stream is not on the disk any more")

// ErrUnreadable says that a part of the stream cannot be read although First offers it: its file is
// damaged, cut or missing, or the disk fails. Whoever asks for it again would fail again.
var ErrUnreadable = errors.New("the log on disk cannot be read back")

// pastSegment is a file with a part of the stream.
type pastSegment struct {
	name string
	seq  int64
	from int64 // how many bytes of the stream are before it
	size int64 // of the file; of the one that is being written it is not known
}

// window is what can be read back: files that follow each other, and up to where the last one is
// written.
type window struct {
	files   []pastSegment // never changed, only replaced
	through int64
}

// First is the number of the oldest byte of the stream that can be read back; 0 when none can. Any
// goroutine may ask.
func (l *Log) First() int64 {
	if p := l.window(); len(p.files) > 0 {
		return p.files[0].from + 1
	}
	return 0
}

func (l *Log) window() window {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.leaving > 0 {
		return window{}
	}
	return l.readable
}

// closed reports whether the log's goroutine has ended.
func (l *Log) closed() bool {
	select {
	case <-l.ended:
		return true
	default:
		return false
	}
}

// Reader reads the stream back from the files. It is for one goroutine, and blocks as long as the
// disk does.
type Reader struct {
	// Rest is called before each read from a file, which takes readStep bytes at most; may be nil.
	Rest func()

	log    *Log
	next   int64 // number of the byte that comes next
	from   int64 // of the present file
	in     io.Closer
	replay *replay // nil: no file is open
}

// Reader begins to read at byte number next.
func (l *Log) Reader(next int64) *Reader { return &Reader{log: l, next: next} }

// Close is harmless at any time.
func (p *Reader) Close() {
	if p.replay != nil {
		_ = p.in.Close() // it was only read
		p.replay = nil
	}
}

// More gives what follows to into, in order and in pieces that are valid during the call, up to
// what is written now. The error is that of into, or says why a file can not be read. It wraps
// ErrUnreadable if the window still has the next byte, and otherwise usually ErrGone.
func (p *Reader) More(into func([]byte) error) error {
	var refused error
	err := p.more(func(piece []byte) error {
		refused = into(piece)
		return refused
	})
	if err == nil || refused != nil {
		return err
	}
	return p.explain(err)
}

// Rewind goes back to the beginning of the file with the next byte, where the database is known. The pieces
// of More are whole commands then. It must come before More, and has the same errors.
func (p *Reader) Rewind() (Position, error) {
	files := p.log.window().files
	if len(files) == 0 || p.next <= files[0].from {
		return Position{}, fmt.Errorf("read from byte %d on: %w", p.next, ErrGone)
	}
	position, _, err := p.log.o.begins(fileWith(files, p.next).name)
	if err != nil {
		return Position{}, p.explain(fmt.Errorf("read the log back: %w", err))
	}
	p.next = position.Offset + 1
	return position, nil
}

// fileWith returns the file with byte number next.
func fileWith(files []pastSegment, next int64) pastSegment {
	for len(files) > 1 && files[1].from < next {
		files = files[1:]
	}
	return files[0]
}

// explain adds ErrUnreadable to the error of a read, if the window still has the next byte.
func (p *Reader) explain(err error) error {
	if p.log.closed() {
		return err
	}
	// The writer takes a file out of the window before it removes it, so this is not its doing.
	if first := p.log.First(); first > 0 && first <= p.next {
		return fmt.Errorf("%w: %w", ErrUnreadable, err)
	}
	return err
}

func (p *Reader) more(into func([]byte) error) error {
	if p.log.closed() && p.next > p.log.window().through { // nothing more will come
		return fmt.Errorf("read from byte %d on: %w", p.next, ErrGone)
	}
	for {
		all := p.log.window()
		if len(all.files) == 0 || p.next <= all.files[0].from && p.replay == nil {
			return fmt.Errorf("read from byte %d on: %w", p.next, ErrGone)
		}
		if p.next > all.through {
			return nil
		}
		if p.replay == nil {
			if err := p.open(all); err != nil {
				return err
			}
		}
		// The present file goes up to where the next one begins, or is written.
		end := all.through
		for _, f := range all.files {
			if f.from > p.from {
				end = min(end, f.from)
				break
			}
		}
		if err := p.read(end, into); err != nil {
			return err
		}
		if p.next <= all.through { // this file has no more
			p.Close()
		}
	}
}

// open opens the file with the next byte.
func (p *Reader) open(all window) error {
	file := fileWith(all.files, p.next)
	path := p.log.o.path(file.name)
	f, err := p.log.o.FS.Open(path)
	if errors.Is(err, fs.ErrNotExist) { // the window may have moved on since it was looked at
		return fmt.Errorf("read from byte %d on: %w", p.next, ErrGone)
	}
	if err != nil {
		return fmt.Errorf("read the log back: %w", err)
	}
	p.in, p.from = f, file.from
	p.replay = &replay{path: path, files: p.log.o.FS, in: bufio.NewReaderSize(inSteps{f, p.Rest}, 2*maxFrame), lends: true}
	p.replay.end.Offset = -1
	return nil
}

// readStep is what the kernel copies in some 30 µs. A whole frame would take its processor for ten times as long.
const readStep = 128 << 10

// inSteps reads readStep bytes at a time.
type inSteps struct {
	file io.Reader
	rest func()
}

func (s inSteps) Read(p []byte) (int, error) {
	if s.rest != nil {
		s.rest()
	}
	return s.file.Read(p[:min(len(p), readStep)])
}

// read gives the present file's bytes up to number end to into.
func (p *Reader) read(end int64, into func([]byte) error) error {
	r := p.replay
	r.into = func(piece Piece) error {
		skip := p.next - 1 - piece.Offset
		if piece.Offset < 0 || skip >= int64(len(piece.Commands)) {
			return nil // not of the stream, or before what is asked for
		}
		if skip < 0 {
			return fmt.Errorf("%s goes on at offset %d, where byte %d comes next", r.path, piece.Offset, p.next)
		}
		p.next += int64(len(piece.Commands)) - skip
		return into(piece.Commands[skip:])
	}
	for r.end.Offset < end {
		if err := r.next(); err != nil {
			if errors.Is(err, io.EOF) {
				err = fmt.Errorf("%s ends at offset %d: %w", r.path, r.end.Offset, ErrGone)
			}
			return err
		}
	}
	return nil
}

// setPast says which files can be read back.
func (w *writer) setPast(files []pastSegment) {
	w.past = files
	w.log.mu.Lock()
	w.log.readable = window{files, w.position.Offset}
	w.log.mu.Unlock()
}

// follow adds the file that the stream goes on in.
func (w *writer) follow(next *segment) {
	before := slices.Clone(w.past)
	if n := len(before); n > 0 && w.file != nil {
		before[n-1].size = w.size
	}
	w.segment = *next
	w.syncProgress.begin(w.size, w.position.Offset)
	w.setPast(append(before, pastSegment{name: next.name, seq: next.seq, from: next.position.Offset}))
}

// forget lets go of files before the base that the window does not need: what is left has at least
// the bytes that are to be kept, if there are so many.
func (w *writer) forget() {
	total := w.size
	for _, f := range w.past {
		total += f.size
	}
	files := w.past
	for len(files) > 1 && total-files[0].size >= w.log.keep.Load() && w.isWaste(files[0].name) {
		total -= files[0].size
		files = files[1:]
	}
	if len(files) < len(w.past) {
		w.setPast(slices.Clone(files))
	}
}

func (w *writer) isWaste(name string) bool {
	return slices.ContainsFunc(w.files, func(e entry) bool { return e.name == name && e.part == waste })
}

// inPast reports whether a file is part of the window.
func (w *writer) inPast(name string) bool {
	return slices.ContainsFunc(w.past, func(f pastSegment) bool { return f.name == name })
}

// findPast returns the files that lead to the end of the log that was found: those behind the base,
// and the ones before that follow each other.
func (w *writer) findPast() []pastSegment {
	var files []pastSegment
	before := int64(0) // the number of the file that leads to the oldest of them
	for i := len(w.files) - 1; i >= 0; i-- {
		e := w.files[i]
		if e.name != w.tailName(e.seq) || len(files) == 0 && e.part != tail || len(files) > 0 && e.seq != before {
			continue
		}
		position, after, err := w.begins(e.name)
		if err != nil {
			break // another server has written it, or it is damaged
		}
		size, err := w.FS.Size(w.path(e.name))
		if err != nil {
			break
		}
		files = append(files, pastSegment{e.name, e.seq, position.Offset, size})
		if before = after; before == 0 {
			break
		}
	}
	slices.Reverse(files)
	return files
}

// begins reads where in the stream a file begins, and the number of the file that leads there; 0
// when none does.
func (w Where) begins(name string) (position Position, after int64, err error) {
	f, err := w.FS.Open(w.path(name))
	if err != nil {
		return position, 0, err
	}
	defer f.Close()
	in := bufio.NewReaderSize(f, 2*maxLine)
	line, err := in.ReadSlice('\n')
	if err != nil {
		return position, 0, err
	}
	h, err := parseHeading(line)
	if err != nil {
		return position, 0, err
	}
	if _, err := in.Discard(len(appendSelect(nil, h.DB))); err != nil {
		return position, 0, err
	}
	if line, err := in.ReadSlice('\n'); err == nil {
		after = parseNumber(line, afterMark, 0)
	}
	return h.Position, after, nil
}
