package rdb

// To compress a string takes several times as long as everything else about an entry. So an Encoder
// can leave that to another goroutine: it writes such strings as they are, and notes where they
// stand. A Compressor then does the rest.

// Piece is a part of what an Encoder has written.
type Piece struct {
	Bytes   []byte
	strings []place // yet to be compressed, or to be given their lengths
}

// Complete reports whether nothing in p is left to a Compressor.
func (p Piece) Complete() bool { return len(p.strings) == 0 }

// place is where in a Piece a string stands, without its length.
type place struct{ begin, end int }

// postpone writes a string for a Compressor. It is never divided between two pieces.
func (e *Encoder) postpone(s []byte) {
	e.makeRoom(len(s))
	begin := len(e.Buf)
	e.Buf = append(e.Buf, s...)
	e.later = append(e.later, place{begin, len(e.Buf)})
	e.handOver()
}

// makeRoom hands the buffer over unless n more bytes fit in. Up to Full it may grow instead.
func (e *Encoder) makeRoom(n int) {
	if len(e.Buf) > 0 && len(e.Buf)+n > max(cap(e.Buf), e.Full) {
		e.HandOver()
	}
	if len(e.Buf) == 0 && n > cap(e.Buf) && e.Exchange != nil {
		e.Buf = e.Exchange(e.Buf, n)
	}
}

// Take returns what the encoder has written. It continues in the memory of next.
func (e *Encoder) Take(next Piece) Piece {
	p := Piece{e.Buf, e.later}
	e.Buf, e.later = next.Bytes[:0], next.strings[:0]
	return p
}

// Move writes what other has in its Buf, which is empty afterwards.
func (e *Encoder) Move(other *Encoder) {
	if len(other.later) == 0 {
		e.raw(other.Buf)
	} else {
		e.makeRoom(len(other.Buf))
		before := len(e.Buf)
		e.Buf = append(e.Buf, other.Buf...)
		for _, s := range other.later {
			e.later = append(e.later, place{before + s.begin, before + s.end})
		}
		e.handOver()
	}
	other.Buf, other.later = other.Buf[:0], other.later[:0]
}

// Compressor compresses the strings that encoders have postponed. The zero value is ready to use.
type Compressor struct{ enc Encoder }

// Append appends a piece to dst as a reader expects it. Without compress it only adds the lengths,
// which is as quick as a copy.
func (c *Compressor) Append(dst []byte, p Piece, compress bool) []byte {
	c.enc.Buf, c.enc.Compress = dst, compress
	from := 0
	for _, s := range p.strings {
		c.enc.Buf = append(c.enc.Buf, p.Bytes[from:s.begin]...)
		c.enc.String(p.Bytes[s.begin:s.end])
		from = s.end
	}
	dst = append(c.enc.Buf, p.Bytes[from:]...)
	c.enc.Buf = nil
	return dst
}
