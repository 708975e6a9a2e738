package aof

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"sync/atomic"
	"unsafe"
)

// A buffer holds the end of the stream in shared memory, where it outlives the process. So a
// write is safe from kill -9 as soon as it was copied there: nobody waits for the file, and the
// log's goroutine writes many turns of the reactor at once, instead of being woken for each.
//
// It begins with a mark, and the offset up to which the file had the stream. Two halves follow, each
// with some records: whole commands, behind their offset, length and checksum. When one half is
// full, the other one is used anew, but only if the file has what it held.
//
// The last bytes are a second mark, and the offset up to which writes were answered that neither the halves nor the file had.
//
// A process that is killed leaves at most one record that is not whole, the last one, and its
// checksum tells. After a loss of power there is no buffer, and the file is all there is.
type buffer struct {
	name   string
	memory []byte
	remove func() // gives the memory back, and its name

	half [2]bufferHalf
	now  int // the half that is being filled

	// The stream from offset begin to end is here, or in the file. What is before begin may be in
	// neither.
	begin, end int64
}

type bufferHalf struct {
	p    []byte
	used int
	end  int64 // of the stream, behind the last record
}

const (
	// bufferSize makes two halves of 512 KiB. At 10 MB/s each takes 50 ms to fill, several times as
	// long as commands wait there, and it is little beside any container's memory.
	bufferSize = 1 << 20
	bufferHead = 16 // mark, offset
	recordHead = 16 // offset, length, checksum
	bufferFoot = 16 // mark, offset
)

// bufferMark has the version of the format in its last byte.
var bufferMark = [8]byte{'L', 'O', 'C', 'K', 'S', 'T', 'E', 1}

// footMark tells a foot from the records with which a buffer of 0.8.0 ends.
const footMark = "ANSWERED"

func newBuffer(name string, memory []byte, remove func()) *buffer {
	b := &buffer{name: name, memory: memory, remove: remove}
	copy(memory, bufferMark[:])
	for i, half := range halves(memory) {
		b.half[i].p = half
	}
	b.half[1].p = b.half[1].p[:len(b.half[1].p)-bufferFoot]
	copy(memory[len(memory)-bufferFoot:], footMark)
	return b
}

func halves(memory []byte) [2][]byte {
	rest := memory[bufferHead:]
	return [2][]byte{rest[:len(rest)/2], rest[len(rest)/2:]}
}

// add copies commands that are in the stream at offset, and reports whether there was room. The file
// has the stream up to written.
func (b *buffer) add(offset int64, commands []byte, written int64) bool {
	follows := offset == b.end
	if !follows && b.end > written {
		return false // the file still lacks some of what is here, and there would be a gap behind it
	}
	half, size := &b.half[b.now], recordHead+len(commands)
	if size > len(half.p)-half.used {
		other := &b.half[1-b.now]
		if other.end > written || size > len(other.p) {
			return false
		}
		half, b.now, other.used = other, 1-b.now, 0
	}
	if !follows {
		b.begin = offset
	}
	putRecord(half.p[half.used:], offset, commands)
	half.used += size
	half.end = offset + int64(len(commands))
	b.end = half.end
	return true
}

// reach is how far the stream would go if the process died now, with a file that has it up to written.
func (b *buffer) reach(written int64) int64 {
	if b.begin > written {
		return written
	}
	return max(written, b.end)
}

// tight reports whether the half that is used next holds something that the file lacks.
func (b *buffer) tight(written int64) bool { return b.half[1-b.now].end > written }

// wrote notes how far the file has the stream. If a file has less at the next start, somebody has cut
// it, and what is here must not come back.
func (b *buffer) wrote(offset int64) { atomic.StoreInt64(writtenIn(b.memory), offset) }

// writtenIn is where a buffer says how far the file has the stream. A process that is killed must not
// leave half a number, which only an atomic store guarantees.
func writtenIn(memory []byte) *int64 { return (*int64)(unsafe.Pointer(&memory[len(bufferMark)])) }

// answeredIn is where a buffer has the offset of its foot.
func answeredIn(memory []byte) *int64 {
	return (*int64)(unsafe.Pointer(&memory[len(memory)-bufferFoot+len(footMark)]))
}

// lacksAnswered returns an error if the buffer of an earlier process says that writes behind offset were answered.
func lacksAnswered(memory []byte, offset int64) error {
	if len(memory) != bufferSize || string(memory[len(memory)-bufferFoot:][:len(footMark)]) != footMark {
		return nil
	}
	if answered := atomic.LoadInt64(answeredIn(memory)); answered > offset {
		return fmt.Errorf("the disk was too slow for the last %d bytes, which the shared memory had no room for", answered-offset)
	}
	return nil
}

func putRecord(p []byte, offset int64, commands []byte) {
	binary.LittleEndian.PutUint64(p, uint64(offset))
	binary.LittleEndian.PutUint32(p[8:], uint32(len(commands)))
	copy(p[recordHead:], commands)
	binary.LittleEndian.PutUint32(p[12:], recordSum(p[:12], commands))
}

func recordSum(head, commands []byte) uint32 {
	return crc32.Update(crc32.Checksum(head, castagnoli), castagnoli, commands)
}

// parseRecord returns no commands when p does not begin with a whole record.
func parseRecord(p []byte) (offset int64, commands []byte) {
	if len(p) < recordHead {
		return 0, nil
	}
	length := int64(binary.LittleEndian.Uint32(p[8:]))
	if length == 0 || length > int64(len(p)-recordHead) {
		return 0, nil
	}
	commands = p[recordHead:][:length]
	if recordSum(p[:12], commands) != binary.LittleEndian.Uint32(p[12:]) {
		return 0, nil
	}
	return int64(binary.LittleEndian.Uint64(p)), commands
}

var errNoBuffer = errors.New("what is there is no buffer of this version")

// following returns what the buffer of an earlier process has of the stream behind offset, which is
// where the file ends.
func following(memory []byte, offset int64) ([]byte, error) {
	if len(memory) < bufferHead || string(memory[:len(bufferMark)]) != string(bufferMark[:]) {
		return nil, errNoBuffer
	}
	if written := atomic.LoadInt64(writtenIn(memory)); offset < written {
		return nil, fmt.Errorf("the log ends at offset %d, and had reached %d: it was cut, or is an older copy", offset, written)
	}
	records := map[int64][]byte{}
	for _, rest := range halves(memory) {
		for {
			at, commands := parseRecord(rest)
			if commands == nil {
				break
			}
			records[at] = commands
			rest = rest[recordHead+len(commands):]
		}
	}
	var all []byte
	for {
		commands := records[offset]
		if commands == nil {
			return all, nil
		}
		all = append(all, commands...)
		offset += int64(len(commands))
	}
}
