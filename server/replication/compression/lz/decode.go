package lz

import (
	"encoding/binary"
	"errors"
)

// ErrCorrupt is the reason for every block that cannot be decoded.
var ErrCorrupt = errors.New("lz: corrupt block")

// Decoder reads blocks. Its zero value is ready. Whatever they hold, it keeps less than 600 KiB.
type Decoder struct{ history }

// Reset begins a new stream.
func (d *Decoder) Reset() { d.end = 0 }

// Decode returns the size bytes that a block stands for. They are valid until the next call.
func (d *Decoder) Decode(block []byte, size int) ([]byte, error) {
	if size < 0 || size > MaxBlock {
		return nil, ErrCorrupt
	}
	d.reserve()
	buf, at, end := d.buf, d.end, d.end+size
	for in := 0; in < len(block); {
		literals, length := int(block[in]>>4), int(block[in]&extended)
		in++
		if literals == extended {
			literals, in = extend(block, in)
		}
		if literals > len(block)-in || literals > end-at {
			break
		}
		if literals <= 16 && in+16 <= len(block) {
			*(*[16]byte)(buf[at:]) = [16]byte(block[in:])
		} else {
			copy(buf[at:], block[in:in+literals])
		}
		at, in = at+literals, in+literals
		if in == len(block) && at == end {
			d.end = end
			return buf[end-size : end], nil
		}

		if in+3 > len(block) { // the last sequence has to follow
			break
		}
		far := int(block[in] & 1)
		distance := (int(block[in]) | int(block[in+1])<<8 | int(block[in+2])<<16&-far) >> 1
		in += 2 + far
		if length == extended {
			length, in = extend(block, in)
		}
		length += minMatch
		if distance == 0 || distance > min(at, window) || length > end-at {
			break
		}
		repeat(buf, at, distance, length)
		at += length
	}
	return nil, ErrCorrupt
}

// extend reads the rest of a length. One that is damaged becomes longer than any block.
func extend(block []byte, in int) (length, next int) {
	more, used := binary.Uvarint(block[in:])
	if used <= 0 || more > MaxBlock {
		return MaxBlock + 1, in
	}
	return extended + int(more), in + used
}

// repeat copies bytes from a distance to at. They may overlap, and then make a pattern.
func repeat(buf []byte, at, distance, length int) {
	from := at - distance
	if length <= 32 && distance >= 32 {
		*(*[16]byte)(buf[at:]) = [16]byte(buf[from:])
		*(*[16]byte)(buf[at+16:]) = [16]byte(buf[from+16:])
		return
	}
	for end := at + length; at < end; {
		at += copy(buf[at:end], buf[from:at])
	}
}
