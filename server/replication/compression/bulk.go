package compression

import (
	"encoding/binary"
	"syscall"
)

const (
	// leastBulk is the content from which a copy costs more than a restart of the codecs.
	leastBulk = 32 << 10
	// bulkFrames go into one system call.
	bulkFrames = 8
	headerSize = 4 // of a stored frame, at most
)

// gatherer is a Socket that can send several pieces in one system call.
type gatherer interface {
	WriteParts(parts [][]byte) (int, syscall.Errno)
}

// bulk sends much content that is not compressed as stored frames, straight from where it is. So a link whose data does
// not shrink costs little more than a plain one.
type bulk struct {
	pieces   [][]byte // of all frames
	frames   []bulkFrame
	envelope [bulkFrames][headerSize + sumSize]byte
}

type bulkFrame struct {
	content, size int // in bytes
	pieces        [][]byte
}

// suitsBulk returns the socket if the content at an offset is to be sent as bulk.
func (w *Writer) suitsBulk(at int64, content [][]byte) (_ gatherer, suits bool) {
	socket, ok := w.to.(gatherer)
	if !ok || !w.Stores() {
		return nil, false
	}
	if shared := w.stream.decodable(w, at); shared != nil && shared.compressed { // another link has paid for it
		return nil, false
	}
	n := 0
	for _, p := range content {
		n += len(p)
	}
	return socket, n >= leastBulk
}

// writeBulk takes the content of each frame that the socket has begun to take. The rest of such a frame waits in w.out.
func (w *Writer) writeBulk(socket gatherer, at int64, content [][]byte) (taken int, errno syscall.Errno) {
	if errno := w.flush(); errno != 0 {
		return 0, errno
	}
	w.bulk.frame(at, content, w.stream.sums)
	defer clear(w.bulk.pieces)
	sent, errno := socket.WriteParts(w.bulk.pieces)
	if errno != 0 {
		return 0, errno
	}
	w.Written += int64(sent)
	for _, f := range w.bulk.frames {
		if sent <= 0 {
			break
		}
		if sent < f.size {
			w.out = appendFrom(w.out, f.pieces, sent)
		}
		w.yield.note(f.content, f.size, false)
		taken, sent = taken+f.content, sent-f.size
	}
	if errno := w.flush(); errno != syscall.EAGAIN {
		return taken, errno
	}
	return taken, 0
}

// frame divides the beginning of content, which is at an offset. Frames end at the multiples of MaxContent, so that all
// links have the same ones, wherever each has begun.
func (b *bulk) frame(at int64, content [][]byte, sums *checksums) {
	b.pieces, b.frames = b.pieces[:0], b.frames[:0]
	var rest []byte // of the present part
	for len(b.frames) < bulkFrames && len(rest)+len(content) > 0 {
		first, n, most := len(b.pieces), 0, MaxContent-int(at%MaxContent)
		b.pieces = append(b.pieces, nil) // the header, once the length is known
		for n < most && len(rest)+len(content) > 0 {
			if len(rest) == 0 {
				rest, content = content[0], content[1:]
			}
			piece := rest[:min(len(rest), most-n)]
			b.pieces, rest = append(b.pieces, piece), rest[len(piece):]
			n += len(piece)
		}
		sum := sums.of(at, at+int64(n), b.pieces[first:])
		at += int64(n)
		envelope := b.envelope[len(b.frames)][:]
		header := appendHeader(envelope[:0], n, 0)
		b.pieces[first] = header
		b.pieces = append(b.pieces, binary.LittleEndian.AppendUint32(envelope[headerSize:headerSize], sum))
		b.frames = append(b.frames, bulkFrame{content: n, size: len(header) + n + sumSize, pieces: b.pieces[first:]})
	}
}

// appendFrom appends the bytes of pieces from a position on.
func appendFrom(dst []byte, pieces [][]byte, from int) []byte {
	for _, p := range pieces {
		skipped := min(from, len(p))
		dst, from = append(dst, p[skipped:]...), from-skipped
	}
	return dst
}
