package resp

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"unsafe"
)

// Limits bound what one request may ask for before it is refused.
type Limits struct {
	MaxBulk      int // bytes of one argument (proto-max-bulk-len)
	MaxMultibulk int // arguments of one request
	MaxInline    int // bytes of an inline request, and of any header line
}

// DefaultLimits are those of Redis 7.
func DefaultLimits() Limits {
	return Limits{MaxBulk: 512 << 20, MaxMultibulk: math.MaxInt32, MaxInline: 64 << 10}
}

// A client that has not authenticated yet gets no more room than AUTH and HELLO need, so that
// strangers cannot make the server allocate memory.
const (
	maxUnauthenticatedArgs = 10
	maxUnauthenticatedBulk = 16384
)

// ProtocolError is a request that cannot be understood. After it, nobody knows where the next
// request begins, so the connection has to be closed. The text is the one that Redis sends after
// "ERR Protocol error: ".
type ProtocolError string

func (e ProtocolError) Error() string { return "Protocol error: " + string(e) }

// Errors without a variable part.
const (
	ErrTooBigInline     ProtocolError = "too big inline request"
	ErrUnbalancedQuotes ProtocolError = "unbalanced quotes in request"
	ErrTooBigMultibulk  ProtocolError = "too big mbulk count string"
	ErrTooBigBulkHeader ProtocolError = "too big bulk count string"
	ErrMultibulkLength  ProtocolError = "invalid multibulk length"
	ErrBulkLength       ProtocolError = "invalid bulk length"
	ErrUnauthMultibulk  ProtocolError = "unauthenticated multibulk length"
	ErrUnauthBulk       ProtocolError = "unauthenticated bulk length"
	// ErrNoCRLF comes most often from a client that counts characters instead of bytes. Redis
	// skips the two bytes without looking at them, and stores half a character.
	ErrNoCRLF ProtocolError = "invalid CRLF in request"
)

// Parser parses a stream of requests. The zero value is ready for use and has the DefaultLimits.
type Parser struct {
	Limits Limits
	// Unauthenticated narrows the limits as long as the client has not given
	// the password that the server asks for.
	Unauthenticated bool

	// What is known of the unfinished request that begins at buf[0].
	missing int        // arguments not read yet; 0: the request's header is not read yet
	bulk    int        // length of the argument under way, -1: its header is not read yet
	pos     int        // everything before it has been taken apart
	spans   []span     // arguments read so far, relative to buf[0]
	apart   []supplied // arguments that are not in buf

	args [][]byte // what Next returns, reused
}

type span struct{ off, n int }

// supplied is an argument that the caller has received elsewhere. Its span is empty.
type supplied struct {
	index int
	bytes []byte
}

// retainArgs is how many argument slots a parser keeps between requests; a
// single request with a million arguments must not cost memory for ever.
const retainArgs = 1024

// Next takes the first request out of buf, which holds everything that was
// received and not consumed, starting at a request's first byte.
//
// It returns the request's arguments and the number of bytes it took. The
// arguments alias buf and are valid until the next call. With n = 0 the request
// is not complete: call again with the same bytes and more of them (the buffer
// may have moved). With n > 0 and no arguments there was an empty request, to be
// skipped without a reply. An error is a ProtocolError.
func (p *Parser) Next(buf []byte) (args [][]byte, n int, err error) {
	if p.missing == 0 && len(p.apart) == 0 {
		if len(buf) == 0 {
			return nil, 0, nil
		}
		if p.Limits.MaxInline == 0 {
			p.Limits = DefaultLimits()
		}
		if buf[0] != '*' {
			return p.inline(buf)
		}
		if args, n := p.plain(buf); n > 0 {
			return args, n, nil
		}
		count, next, err := p.header(buf, 0, ErrTooBigMultibulk, ErrMultibulkLength, int64(p.Limits.MaxMultibulk))
		if err != nil || next == 0 {
			return nil, 0, err
		}
		if p.Unauthenticated && count > maxUnauthenticatedArgs {
			return nil, 0, ErrUnauthMultibulk
		}
		if count <= 0 {
			return nil, next, nil
		}
		p.missing, p.bulk, p.pos = int(count), -1, next
		p.spans = p.spans[:0]
	}
	if done, err := p.bulks(buf); !done {
		return nil, 0, err
	}
	n = p.pos
	if len(p.apart) == 0 {
		p.pos = 0
	}
	return p.finish(buf), n, nil
}

// plain takes a request of the form that nearly all have: it is all there, with short headers. n is
// 0 for every other request, even a wrong one, which Next then examines step by step.
func (p *Parser) plain(buf []byte) (args [][]byte, n int) {
	count, at := peekNumber(buf, 0, '*')
	if count == 0 || count > min(retainArgs, p.Limits.MaxMultibulk) || p.Unauthenticated {
		return nil, 0
	}
	args = p.args[:0]
	for range count {
		length, from := peekNumber(buf, at, '$')
		end := from + length
		if from == 0 || end+2 > len(buf) || buf[end] != '\r' || buf[end+1] != '\n' || length > p.Limits.MaxBulk {
			return nil, 0
		}
		args = append(args, buf[from:end:end])
		at = end + 2
	}
	p.args = args
	return args, at
}

// An Arrival is an argument of which Next has seen the header, but not all bytes.
type Arrival struct {
	Index  int // among the arguments; the command's name has 0
	Length int // bytes of all of it
	From   int // where in the buffer it begins
}

// Arriving describes the argument that Next waits for; the zero value when there is none.
func (p *Parser) Arriving() Arrival {
	if p.missing == 0 || p.bulk <= 0 {
		return Arrival{}
	}
	return Arrival{Index: len(p.spans), Length: p.bulk, From: p.pos}
}

// Argument returns one that stands in buf before the arriving one. One that was supplied is empty.
func (p *Parser) Argument(buf []byte, index int) []byte {
	s := p.spans[index]
	return buf[s.off : s.off+s.n]
}

// Supply gives the parser the argument that was arriving, which the caller has received elsewhere: in
// the bytes for Next, its line end follows its header. Next returns a request with such
// arguments again and again, until Supplied.
func (p *Parser) Supply(argument []byte) {
	p.apart = append(p.apart, supplied{len(p.spans), argument})
	p.bulk = 0
}

// Supplied forgets the arguments that were handed over, and the request with them.
func (p *Parser) Supplied() {
	clear(p.apart)
	p.apart, p.pos, p.missing = p.apart[:0], 0, 0
	if cap(p.spans) > retainArgs {
		p.apart, p.spans = nil, nil
	}
}

// Clone returns a parser that continues where p is, without changing p.
func (p *Parser) Clone() Parser {
	clone := *p
	clone.spans, clone.apart, clone.args = slices.Clone(p.spans), slices.Clone(p.apart), nil
	return clone
}

// bulks reads arguments until none is missing.
func (p *Parser) bulks(buf []byte) (done bool, err error) {
	for p.missing > 0 {
		if p.bulk < 0 {
			if p.pos >= len(buf) {
				return false, nil
			}
			// Redis looks for the line's end before it looks at the '$'.
			if buf[p.pos] != '$' {
				return false, p.notABulk(buf)
			}
			length, next, err := p.header(buf, p.pos, ErrTooBigBulkHeader, ErrBulkLength, int64(p.Limits.MaxBulk))
			if err != nil || next == 0 {
				return false, err
			}
			if length < 0 {
				return false, ErrBulkLength
			}
			if p.Unauthenticated && length > maxUnauthenticatedBulk {
				return false, ErrUnauthBulk
			}
			p.bulk, p.pos = int(length), next
		}
		end := p.pos + p.bulk
		if len(buf) < end+2 {
			return false, nil
		}
		if buf[end] != '\r' || buf[end+1] != '\n' {
			return false, ErrNoCRLF
		}
		if len(p.spans) == cap(p.spans) && len(p.spans) >= retainArgs {
			p.growSpans()
		}
		p.spans = append(p.spans, span{p.pos, p.bulk})
		p.pos = end + 2
		p.bulk = -1
		p.missing--
	}
	return true, nil
}

// growSpans doubles the room for the arguments, up to the number that was announced. append would add a quarter
// each time, and leave four times the final size as garbage.
func (p *Parser) growSpans() {
	n := len(p.spans)
	p.spans = append(make([]span, 0, n+min(n, p.missing)), p.spans...)
}

func (p *Parser) notABulk(buf []byte) error {
	if bytes.IndexByte(buf[p.pos:], '\r') < 0 {
		if len(buf)-p.pos > p.Limits.MaxInline {
			return ErrTooBigBulkHeader
		}
		return nil
	}
	return ProtocolError(fmt.Sprintf("expected '$', got '%c'", rune(buf[p.pos])))
}

// finish turns the spans of a complete request into slices of buf.
func (p *Parser) finish(buf []byte) [][]byte {
	args := slices.Grow(p.args[:0], len(p.spans))
	for _, s := range p.spans {
		end := s.off + s.n
		args = append(args, buf[s.off:end:end])
	}
	for _, a := range p.apart {
		args[a.index] = a.bytes
	}
	switch {
	case cap(args) <= retainArgs:
		p.args = args
	case len(p.apart) == 0: // otherwise the request may be asked for again
		p.args, p.spans = nil, nil
	}
	return args
}

// header reads "<type><number>\r\n" at off. next is the offset behind it, or 0
// when the line is not complete.
func (p *Parser) header(buf []byte, off int, tooLong, invalid ProtocolError, limit int64) (v int64, next int, err error) {
	// The usual case, one to nine digits and all of it here, without a search.
	i := off + 1
	for i < len(buf) && i < off+10 {
		d := buf[i] - '0'
		if d > 9 {
			break
		}
		v = v*10 + int64(d)
		i++
	}
	if i > off+1 && i+1 < len(buf) && buf[i] == '\r' && buf[i+1] == '\n' && (buf[off+1] != '0' || i == off+2) {
		if v > limit {
			return 0, 0, invalid
		}
		return v, i + 2, nil
	}

	cr := bytes.IndexByte(buf[off:], '\r')
	if cr < 0 {
		if len(buf)-off > p.Limits.MaxInline {
			return 0, 0, tooLong
		}
		return 0, 0, nil
	}
	if off+cr+2 > len(buf) {
		return 0, 0, nil
	}
	if buf[off+cr+1] != '\n' {
		return 0, 0, ErrNoCRLF
	}
	v, ok := ParseInt(buf[off+1 : off+cr])
	if !ok || v > limit {
		return 0, 0, invalid
	}
	return v, off + cr + 2, nil
}

// inline reads a request that is a line of words.
func (p *Parser) inline(buf []byte) (args [][]byte, n int, err error) {
	// pos remembers how far there was no line end the last time.
	nl := -1
	if p.pos <= len(buf) {
		nl = bytes.IndexByte(buf[p.pos:], '\n')
	}
	if nl < 0 {
		if len(buf) > p.Limits.MaxInline {
			return nil, 0, ErrTooBigInline
		}
		p.pos = len(buf)
		return nil, 0, nil
	}
	nl += p.pos
	p.pos = 0
	line := buf[:nl]
	if nl > 0 && line[nl-1] == '\r' {
		line = line[:nl-1]
	}
	args, err = SplitArgs(line)
	if err != nil {
		return nil, 0, err
	}
	return args, nl + 1, nil
}

// Need returns how long buf has to become, at least, before Next can get any
// further. A reader makes room for all of it at once instead of growing the
// buffer again and again under a large argument.
func (p *Parser) Need() int {
	if p.missing > 0 && p.bulk >= 0 {
		return p.pos + p.bulk + 2
	}
	return 0
}

// Taken returns how much of buf are arguments that are complete, while a large one
// behind them is awaited or was supplied: the bytes of all, and of the arguments alone.
func (p *Parser) Taken() (bytes, arguments int) {
	if p.missing == 0 || p.bulk < largeBulk && len(p.apart) == 0 {
		return 0, 0
	}
	for _, s := range p.spans {
		arguments += s.n
	}
	return p.pos, arguments
}

// Memory is how many bytes the parser needs to know where the arguments are, with those that it will
// take for them when the request is complete. An empty argument has 6 bytes in the request, and 40 here.
func (p *Parser) Memory() int {
	return cap(p.spans)*int(unsafe.Sizeof(span{})) + max(cap(p.args), len(p.spans))*int(unsafe.Sizeof(p.args[0]))
}

// largeBulk is the length from which on Redis gives an argument a buffer of its own.
const largeBulk = 32 << 10

// Release lets go of the buffer that the last request's arguments alias.
func (p *Parser) Release() { clear(p.args[:cap(p.args)]) }

// ParseInt reads a decimal 64-bit integer the strict way: no blanks, no plus
// sign, no leading zeros.
func ParseInt(b []byte) (int64, bool) {
	if len(b) == 0 || len(b) > 20 {
		return 0, false
	}
	neg := b[0] == '-'
	digits := b
	if neg {
		digits = b[1:]
	}
	if len(digits) == 0 || len(digits) > 19 {
		return 0, false
	}
	if digits[0] == '0' {
		return 0, len(digits) == 1 && !neg
	}
	var v uint64 // 19 digits do not overflow it
	for _, ch := range digits {
		d := uint64(ch - '0')
		if d > 9 {
			return 0, false
		}
		v = v*10 + d
	}
	if neg {
		if v > 1<<63 {
			return 0, false
		}
		return int64(-v), true // -v wraps to the two's complement, also for 1<<63
	}
	if v > math.MaxInt64 {
		return 0, false
	}
	return int64(v), true
}
