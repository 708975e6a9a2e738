package aof

import (
	"bytes"
	"cmp"
	"errors"
	"hash/crc32"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication"
)

// The lines of this package, as they begin:
//
//	#LOG:H offset replid second-replid second-next db salt [own-from] crc
//	#LOG:F offset length synced time commands-crc crc
//	#LOG:P number crc                         (the file of that number ends where this one begins)
//	#LOG:B name crc                           (from here on, the buffer of that name has what the file lacks at its end; - for none)
//	#LOG:S synced crc                         (the log was closed, with the stream on the disk up to there)
//	#LOG:R                                    (a repair has cut the file here)
//
// All numbers are decimal, but for the CRCs and the salt, which are 8 hex digits. The
// offset is how many bytes of the stream are before what follows; the time is in
// milliseconds since 1970. Each line with numbers ends with a checksum of itself.
//
// Redis reads such a line into 1 KiB, so it must stay shorter.
const (
	anyMark     = "#LOG:"
	headingMark = "#LOG:H "
	frameMark   = "#LOG:F "
	afterMark   = "#LOG:P "
	bufferLine  = "#LOG:B "
	sealMark    = "#LOG:S "
	repairLine  = "#LOG:R\r\n"
	maxLine     = 512
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// errNotOurs says that a line is none of this package, or not whole.
var errNotOurs = errors.New("not a line of this log")

// Position is a point in the replication stream, between two commands.
type Position struct {
	History replication.History
	Offset  int64 // how many bytes of the stream are before it
	DB      int   // the database that the stream has selected there
	// OwnFrom is the number of the first byte that the server wrote itself as a primary and
	// that no primary has confirmed since; 0 when there is none.
	OwnFrom int64
}

// heading is the first line of a file: the name of its stream, and the offset at which it
// begins. A SELECT that is not part of the stream follows it, because the stream may have
// selected its database in an earlier file, and a real server begins each file in
// database 0.
type heading struct {
	Position
	// salt is part of all checksums of the file. Without knowing it, a client cannot
	// store a value that looks like a frame.
	salt uint32
}

func appendHeading(dst []byte, h heading) []byte {
	begin := len(dst)
	dst = append(dst, headingMark...)
	dst = strconv.AppendInt(dst, h.Offset, 10)
	dst = append(dst, ' ')
	dst = append(dst, h.History.ID...)
	dst = append(dst, ' ')
	dst = append(dst, h.History.Second...)
	for _, n := range []int64{h.History.SecondNext, int64(h.DB)} {
		dst = append(dst, ' ')
		dst = strconv.AppendInt(dst, n, 10)
	}
	dst = append(dst, ' ')
	dst = appendHex(dst, h.salt)
	dst = append(dst, ' ')
	if h.OwnFrom != 0 {
		dst = strconv.AppendInt(dst, h.OwnFrom, 10)
		dst = append(dst, ' ')
	}
	dst = appendHex(dst, crc32.Checksum(dst[begin:], castagnoli))
	dst = append(dst, "\r\n"...)
	return appendSelect(dst, h.DB)
}

func appendSelect(dst []byte, db int) []byte {
	return resp.AppendCommand(dst, []byte("SELECT"), strconv.AppendInt(nil, int64(db), 10))
}

// parseHeading reads a heading's line, with its line end.
func parseHeading(line []byte) (h heading, err error) {
	words, sum, err := fields(line, headingMark, 7, 8)
	if err != nil {
		return h, err
	}
	h.Offset = number(words[0], &err)
	h.History = replication.History{ID: string(words[1]), Second: string(words[2]), SecondNext: number(words[3], &err)}
	h.DB = int(number(words[4], &err))
	h.salt = hex(words[5], &err)
	if len(words) == 8 {
		h.OwnFrom = number(words[6], &err)
	}
	if err == nil && (crc32.Checksum(line[:len(line)-crcTail], castagnoli) != sum || !replication.ValidID(h.History.ID) || h.Offset < 0 || h.DB < 0) {
		err = errNotOurs
	}
	return h, err
}

// appendNumber spells a line that has one number.
func appendNumber(dst []byte, mark string, n int64, salt uint32) []byte {
	begin := len(dst)
	dst = append(dst, mark...)
	dst = strconv.AppendInt(dst, n, 10)
	dst = append(dst, ' ')
	dst = appendHex(dst, crc32.Update(salt, castagnoli, dst[begin:]))
	return append(dst, "\r\n"...)
}

// parseNumber returns 0 when the line is another one.
func parseNumber(line []byte, mark string, salt uint32) int64 {
	words, sum, err := fields(line, mark, 2, 2)
	if err != nil {
		return 0
	}
	n := number(words[0], &err)
	if err != nil || crc32.Update(salt, castagnoli, line[:len(line)-crcTail]) != sum {
		return 0
	}
	return n
}

// appendBuffer spells the name of a buffer; "" is none.
func appendBuffer(dst []byte, name string) []byte {
	begin := len(dst)
	dst = append(dst, bufferLine...)
	dst = append(dst, cmp.Or(name, "-")...)
	dst = append(dst, ' ')
	dst = appendHex(dst, crc32.Checksum(dst[begin:], castagnoli))
	return append(dst, "\r\n"...)
}

func parseBuffer(line []byte) (name string, err error) {
	words, sum, err := fields(line, bufferLine, 2, 2)
	if err != nil {
		return "", err
	}
	name = string(words[0])
	switch {
	case crc32.Checksum(line[:len(line)-crcTail], castagnoli) != sum:
		return "", errNotOurs
	case name == "-":
		return "", nil
	case len(name) != bufferName || strings.Trim(name, "0123456789abcdef") != "": // or it could be a path
		return "", errNotOurs
	}
	return name, nil
}

// frame is some whole commands of the stream that were written at once.
type frame struct {
	offset int64 // how many bytes of the stream are before it
	length int64
	synced int64  // the stream up to this offset was on the disk when the frame was written
	time   int64  // milliseconds since 1970
	sum    uint32 // of the commands, begun with the file's salt
}

// appendFrame spells the line of a frame.
func appendFrame(dst []byte, f frame, salt uint32) []byte {
	begin := len(dst)
	dst = append(dst, frameMark...)
	for _, n := range [...]int64{f.offset, f.length, f.synced, f.time} {
		dst = strconv.AppendInt(dst, n, 10)
		dst = append(dst, ' ')
	}
	dst = appendHex(dst, f.sum)
	dst = append(dst, ' ')
	dst = appendHex(dst, crc32.Update(salt, castagnoli, dst[begin:]))
	return append(dst, "\r\n"...)
}

func parseFrame(line []byte, salt uint32) (f frame, err error) {
	words, sum, err := fields(line, frameMark, 6, 6)
	if err != nil {
		return f, err
	}
	f = frame{offset: number(words[0], &err), length: number(words[1], &err), synced: number(words[2], &err), time: number(words[3], &err), sum: hex(words[4], &err)}
	if err == nil && (crc32.Update(salt, castagnoli, line[:len(line)-crcTail]) != sum || f.offset < 0 || f.length <= 0) {
		err = errNotOurs
	}
	return f, err
}

// crcTail is the length of a line from its checksum on.
const crcTail = 8 + len("\r\n")

// fields splits a line that begins with mark and ends with a checksum.
func fields(line []byte, mark string, least, most int) (words [][]byte, sum uint32, err error) {
	rest, ours := bytes.CutPrefix(line, []byte(mark))
	rest, whole := bytes.CutSuffix(rest, []byte("\r\n"))
	words = bytes.Split(rest, []byte(" "))
	last := words[len(words)-1]
	if !ours || !whole || len(words) < least || len(words) > most || len(last) != 8 {
		return nil, 0, errNotOurs
	}
	sum = hex(last, &err)
	return words, sum, err
}

func number(word []byte, err *error) int64 {
	n, ok := resp.ParseInt(word)
	if !ok {
		*err = errNotOurs
	}
	return n
}

func hex(word []byte, err *error) uint32 {
	n, e := strconv.ParseUint(string(word), 16, 32)
	if e != nil {
		*err = errNotOurs
	}
	return uint32(n)
}

func appendHex(dst []byte, n uint32) []byte {
	const digits = "0123456789abcdef"
	for shift := 28; shift >= 0; shift -= 4 {
		dst = append(dst, digits[n>>shift&15])
	}
	return dst
}

// empties reports whether commands begin with a FLUSHALL or FLUSHDB, perhaps behind a SELECT. It gets
// a frame and a time of its own, so that the time before it leads to all that it has deleted.
func empties(commands []byte) bool {
	word := func() (word []byte) {
		for range 2 { // its length is before it
			word, commands, _ = bytes.Cut(commands, []byte("\r\n"))
		}
		return word
	}
	commands = commands[:min(len(commands), 64)]
	for range 2 {
		_, commands, _ = bytes.Cut(commands, []byte("\r\n"))
		switch name := word(); {
		case Empties(name):
			return true
		case !bytes.EqualFold(name, []byte("SELECT")):
			return false
		}
		word()
	}
	return false
}

// Empties reports whether a command of this name removes all keys of a database. Such a command begins a frame, so
// that a restore to the frame's time has all writes before it.
func Empties(command []byte) bool {
	const all, one = "flushall", "flushdb"
	return len(command) == len(all) && bytes.EqualFold(command, []byte(all)) ||
		len(command) == len(one) && bytes.EqualFold(command, []byte(one))
}
