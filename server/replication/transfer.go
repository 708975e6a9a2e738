package replication

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
)

// MarkLen is the length of the random mark that ends a snapshot of unknown size.
const MarkLen = 40

// Transfer receives a snapshot's bytes from a link and finds their end, either by their
// number or by a mark. No line end follows a snapshot: the stream may begin in the same
// read.
type Transfer struct {
	Total    int64 // bytes of the snapshot; -1 when only a mark shows the end
	Received int64 // bytes of the snapshot handed out so far
	mark     []byte
	inMark   [256]byte // 1 for each byte of the mark
	held     []byte    // bytes that may be the beginning of the mark
	joined   []byte    // room for them and the next read
	done     bool
}

func parseTransferHeader(line string) (*Transfer, error) {
	if mark, ok := strings.CutPrefix(line, "$EOF:"); ok {
		if len(mark) != MarkLen {
			return nil, fmt.Errorf("%w: a snapshot's end mark of %d bytes, not %d", ErrHandshake, len(mark), MarkLen)
		}
		t := &Transfer{Total: -1, mark: []byte(mark)}
		for _, b := range t.mark {
			t.inMark[b] = 1
		}
		return t, nil
	}
	size, ok := strings.CutPrefix(line, "$")
	n, err := strconv.ParseInt(size, 10, 64)
	if !ok || err != nil || n < 0 {
		return nil, fmt.Errorf("%w: %q where a snapshot should begin", ErrHandshake, line)
	}
	return &Transfer{Total: n, done: n == 0}, nil
}

// Done reports whether the whole snapshot has been taken.
func (t *Transfer) Done() bool { return t.done }

// Consume takes n bytes from buf and returns those that belong to the snapshot.
// The payload may alias buf, or a buffer that is valid until the next call. When
// it is Done, buf[n:] belongs to the stream.
func (t *Transfer) Consume(buf []byte) (payload []byte, n int) {
	if t.done {
		return nil, 0
	}
	if t.mark == nil {
		n = int(min(int64(len(buf)), t.Total-t.Received))
		t.Received += int64(n)
		t.done = t.Received == t.Total
		return buf[:n], n
	}
	return t.untilMark(buf)
}

// untilMark holds back the last MarkLen bytes, because two reads may each have a part of the
// mark: of 100 bytes 60 are certainly payload, and the other 40 may be the mark or a part of the
// payload before it.
func (t *Transfer) untilMark(buf []byte) (payload []byte, n int) {
	before := len(t.held)
	all := append(append(t.joined[:0], t.held...), buf...)
	t.joined = all
	// The mark cannot begin before the bytes that were held back: a mark that was
	// complete then would have ended the transfer.
	if at := t.findMark(all); at >= 0 {
		t.done = true
		n = at + MarkLen - before
		payload = all[:at]
		t.held, t.joined = nil, nil
	} else {
		keep := min(len(all), MarkLen-1)
		payload = all[:len(all)-keep]
		t.held = append(t.held[:0], all[len(all)-keep:]...)
		n = len(buf)
	}
	t.Received += int64(len(payload))
	return payload, n
}

// findMark is bytes.Index, which alone would take a twentieth of a replica's time for the snapshot: the mark's first
// byte is common. Wherever the mark is, it covers one of the runs of four bytes that are looked at here.
func (t *Transfer) findMark(p []byte) int {
	const run = 4
	for i := 0; i+run <= len(p); i += MarkLen - run + 1 {
		if t.inMark[p[i]]&t.inMark[p[i+1]]&t.inMark[p[i+2]]&t.inMark[p[i+3]] == 0 {
			continue
		}
		from := max(0, i+run-MarkLen)
		if at := bytes.Index(p[from:min(len(p), i+MarkLen)], t.mark); at >= 0 {
			return from + at
		}
	}
	return -1
}

// AppendSizedHeader begins a snapshot whose size is known.
func AppendSizedHeader(dst []byte, size int64) []byte {
	dst = append(dst, '$')
	dst = strconv.AppendInt(dst, size, 10)
	return append(dst, '\r', '\n')
}

// AppendMarkedHeader begins a snapshot that ends with mark, MarkLen bytes.
func AppendMarkedHeader(dst []byte, mark string) []byte {
	dst = append(dst, "$EOF:"...)
	dst = append(dst, mark...)
	return append(dst, '\r', '\n')
}

// AppendFullResync is the deferred answer to a PSYNC that needs a snapshot. offset
// is the count of stream bytes that the snapshot holds, not that plus one.
func AppendFullResync(dst []byte, h History, offset int64) []byte {
	dst = append(dst, "+FULLRESYNC "...)
	dst = append(dst, h.ID...)
	dst = append(dst, ' ')
	dst = strconv.AppendInt(dst, offset, 10)
	return append(dst, '\r', '\n')
}

// AppendContinue answers a PSYNC that may continue. The ID is always the present one, even if the
// replica came with the second. Replicas that did not offer psync2 expect none.
func AppendContinue(dst []byte, h History, psync2 bool) []byte {
	dst = append(dst, "+CONTINUE"...)
	if psync2 {
		dst = append(dst, ' ')
		dst = append(dst, h.ID...)
	}
	return append(dst, '\r', '\n')
}
