package tlslink

import "encoding/binary"

// recordHeader is the size of what precedes each record; its last two bytes are the length of the
// rest (RFC 8446, section 5.1).
const recordHeader = 5

// records follows where the records of one direction end. crypto/tls takes as much as its buffer holds, and
// later moves what it has taken of the next record to the front. A record by itself is not moved again.
//
// Nothing but speed depends on this: crypto/tls checks the records, however they are cut.
type records struct {
	header [recordHeader]byte
	have   int // bytes of header
	left   int // bytes that follow the complete header, and have not passed yet
}

// pass takes the next bytes, up to the end of a record. It returns how many: at least one, if p has any.
func (r *records) pass(p []byte) int {
	n := 0
	if r.have < recordHeader {
		n = copy(r.header[r.have:], p)
		if r.have += n; r.have < recordHeader {
			return n
		}
		r.left = int(binary.BigEndian.Uint16(r.header[recordHeader-2:]))
	}
	body := min(r.left, len(p)-n)
	if r.left -= body; r.left == 0 {
		r.have = 0
	}
	return n + body
}

// passAll takes all of p.
func (r *records) passAll(p []byte) {
	for len(p) > 0 {
		p = p[r.pass(p):]
	}
}
