package snapshot

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// Contents is what a snapshot holds, as far as it can be read.
type Contents struct {
	Keys     int64
	Position Position
	Created  time.Time // to the second; zero when it does not say
	Ledger   string    // of a shard
	Bytes    int64     // of all that was read

	whole   int64  // bytes from the beginning to the last key that is complete
	leftOut []span // by Salvage: the notes that make up Position, and what Sift has found
}

// span is a run of bytes, the last one not included.
type span struct{ from, to int64 }

// magicAndVersion is how many bytes begin each snapshot.
const magicAndVersion = rdb.MagicLen + 4

// Examine reads a snapshot to its end. The error says what is wrong and at which byte; c
// describes what comes before that, and what follows damage that is confined to a value.
func Examine(file io.Reader) (c Contents, err error) {
	var noted notes
	r := rdb.NewReader(file)
	r.CutLongStrings()
	var flaw error // the first
	r.SkipFlaws(func(err error) { flaw = cmp.Or(flaw, err) })
	keys := int64(0) // the last of them perhaps not complete
	for {
		before := r.Consumed()
		rec, err := r.Next()
		if err != nil && !errors.Is(err, rdb.ErrChecksum) {
			c.Bytes = r.Consumed()
			return c, withFlaw(flaw, err)
		}
		if rec.Kind != rdb.KindMore {
			c.whole, c.Keys = before, keys
		}
		if r.Compressed() {
			c.whole = 0 // no part of such a file is a snapshot by itself
		}
		switch {
		case err != nil, rec.Kind == rdb.KindEnd:
			c.Position, c.Bytes = noted.position(), r.Consumed()
			return c, withFlaw(flaw, err)
		case rec.Kind == rdb.KindEntry:
			keys++
		case rec.Kind == rdb.KindAux && string(rec.Key) == notedTime:
			if seconds, err := strconv.ParseInt(string(rec.Value.Data), 10, 64); err == nil {
				c.Created = time.Unix(seconds, 0)
			}
		case rec.Kind == rdb.KindAux && string(rec.Key) == slots.LedgerField:
			c.Ledger = string(rec.Value.Data)
		case rec.Kind == rdb.KindAux && isPosition(rec.Key):
			noted.take(rec.Key, rec.Value.Data)
			c.leftOut = append(c.leftOut, span{max(before, magicAndVersion), r.Consumed()})
		}
	}
}

// withFlaw puts a damaged value before what has ended the reading; either may be nil. It does not make damage
// of a disk's error, since a repair would then cut off what could not be read.
func withFlaw(flaw, end error) error {
	var unreadable *fs.PathError
	if flaw == nil || end == nil || errors.As(end, &unreadable) {
		return cmp.Or(end, flaw)
	}
	return fmt.Errorf("%w; and %w", flaw, end)
}

func isPosition(note []byte) bool {
	switch string(note) {
	case notedID, notedOffset, notedDB:
		return true
	}
	return false
}

// Salvageable reports whether Examine got far enough for Salvage to keep anything.
func (c Contents) Salvageable() bool { return c.whole >= magicAndVersion }

// Salvage writes a good snapshot of the keys that Examine has found complete. It notes no position:
// nobody may continue from data that lacks something. The checksum is a new one: a key that was changed, but can
// still be read, passes for good from then on.
func (c Contents) Salvage(from io.ReadSeeker, to io.Writer) error {
	if !c.Salvageable() {
		return errors.New("not even its beginning can be read")
	}
	out := bufio.NewWriterSize(to, 1<<20)
	sum := uint64(0)
	at := int64(0)
	skips := slices.DeleteFunc(slices.Clone(c.leftOut), func(s span) bool { return s.from >= c.whole })
	slices.SortFunc(skips, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	for _, skip := range append(skips, span{c.whole, c.whole}) {
		if _, err := from.Seek(at, io.SeekStart); err != nil {
			return fmt.Errorf("read the damaged snapshot: %w", err)
		}
		if _, err := io.CopyN(io.MultiWriter(out, (*summer)(&sum)), from, skip.from-at); err != nil {
			return fmt.Errorf("copy the good part of the snapshot: %w", err)
		}
		at = skip.to
	}
	if _, err := out.Write(rdb.AppendEOF(nil, sum)); err != nil {
		return err
	}
	return out.Flush()
}

// FailsChecksum reports whether a file of size bytes ends as a snapshot does, with a checksum that is not that of
// its content. It tells damage from what this server does not know, where Examine cannot come to the end.
func FailsChecksum(file io.ReaderAt, size int64) bool {
	got := make([]byte, len(rdb.AppendEOF(nil, 0)))
	body := size - int64(len(got))
	if _, err := file.ReadAt(got, body); err != nil {
		return false
	}
	var sum summer
	if _, err := io.Copy(&sum, io.NewSectionReader(file, 0, body)); err != nil {
		return false
	}
	want := rdb.AppendEOF(nil, uint64(sum))
	unchecked := binary.LittleEndian.Uint64(got[1:]) == 0 // rdbchecksum no
	commandsFollow := bytes.HasSuffix(got, []byte("\r\n"))
	return got[0] == want[0] && !unchecked && !commandsFollow && !bytes.Equal(got, want)
}

// summer takes the checksum of what is written to it.
type summer uint64

func (s *summer) Write(p []byte) (int, error) {
	*s = summer(rdb.Checksum(uint64(*s), p))
	return len(p), nil
}
