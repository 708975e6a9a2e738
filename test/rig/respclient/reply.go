package respclient

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
)

const crlf = "\r\n"

// Read appends the bytes of the next reply to raw, whatever the reply means. After an error the result has all that has arrived.
func Read(in *bufio.Reader, raw []byte) ([]byte, error) {
	s := scanner{in: in, keeps: true, raw: raw}
	err := s.reply()
	return s.raw, err
}

// Skip reads the next reply, without an allocation if all is well. If the reply is or contains an error, the result wraps
// ErrRefused, and the connection can still be used.
func Skip(in *bufio.Reader) error {
	s := scanner{in: in}
	if err := s.reply(); err != nil {
		return err
	}
	return s.refusal
}

type scanner struct {
	in      *bufio.Reader
	keeps   bool // what it reads, in raw
	raw     []byte
	refusal error // the first one
}

func (s *scanner) reply() error {
	for pending := 1; pending > 0; pending-- {
		line, err := s.line()
		if err != nil {
			return err
		}
		h, err := parseHeader(line)
		if err != nil {
			return err
		}
		if (h.kind == '-' || h.kind == '!') && s.refusal == nil {
			s.refusal = fmt.Errorf("%w: %s", ErrRefused, h.text)
		}
		pending += h.elements
		if h.kind == '|' {
			pending++ // the reply to which the attributes belong
		}
		if err := s.body(h.bodyBytes); err != nil {
			return err
		}
	}
	return nil
}

func (s *scanner) line() ([]byte, error) {
	line, err := s.in.ReadSlice('\n')
	if errors.Is(err, bufio.ErrBufferFull) {
		line = bytes.Clone(line) // the next read reuses the buffer
		var rest []byte
		rest, err = s.in.ReadBytes('\n')
		line = append(line, rest...)
	}
	if s.keeps {
		s.raw = append(s.raw, line...)
	}
	return line, err
}

func (s *scanner) body(size int) error {
	if !s.keeps {
		_, err := s.in.Discard(size)
		return err
	}
	at := len(s.raw)
	s.raw = slices.Grow(s.raw, size)
	n, err := io.ReadFull(s.in, s.raw[at:at+size])
	s.raw = s.raw[:at+n]
	return err
}

// header is the first line of a value.
type header struct {
	kind      byte
	text      []byte // the rest of the line
	null      bool
	bodyBytes int // that follow, with their line break
	elements  int // that follow; two for each entry of a map
}

// mostBytes bounds a length, so that a broken reply fails a test instead of exhausting the memory.
const mostBytes = 1 << 31

func parseHeader(line []byte) (header, error) {
	line = bytes.TrimSuffix(line, []byte(crlf))
	if len(line) == 0 {
		return header{}, errors.New("a reply begins with an empty line")
	}
	h := header{kind: line[0], text: line[1:], null: line[0] == '_'}
	switch h.kind {
	case '+', '-', ':', '_', '#', ',', '(':
		return h, nil
	case '$', '=', '!', '*', '~', '>', '%', '|':
	default:
		return h, fmt.Errorf("a reply of unknown kind: %q", line)
	}
	n, err := strconv.Atoi(string(h.text))
	mayBeNull := h.kind == '$' || h.kind == '*'
	switch {
	case err != nil || n > mostBytes || (n < 0 && !mayBeNull):
		return h, fmt.Errorf("a reply has a wrong length: %q", line)
	case n < 0:
		h.null = true
	case h.kind == '$' || h.kind == '=' || h.kind == '!':
		h.bodyBytes = n + len(crlf)
	case h.kind == '%' || h.kind == '|':
		h.elements = 2 * n
	default:
		h.elements = n
	}
	return h, nil
}

// Decode takes the bytes of one reply apart. The result is nil, a string, an int64, a float64, a bool, an E for an error, or
// a []any for an array, a set, a push or a map, which is flat. Attributes are dropped.
func Decode[E ~string](raw []byte) (any, error) { return decode[E](bytes.NewBuffer(raw)) }

func decode[E ~string](raw *bytes.Buffer) (any, error) {
	h, err := parseHeader(raw.Next(bytes.IndexByte(raw.Bytes(), '\n') + 1))
	if err != nil || h.null {
		return nil, err
	}
	if h.bodyBytes+h.elements > raw.Len() {
		return nil, io.ErrUnexpectedEOF
	}
	if h.bodyBytes > 0 {
		h.text = raw.Next(h.bodyBytes)[:h.bodyBytes-len(crlf)]
	}
	switch h.kind {
	case '+', '(', '$':
		return string(h.text), nil
	case '=':
		_, text, _ := bytes.Cut(h.text, []byte(":")) // after its format
		return string(text), nil
	case '-', '!':
		return E(h.text), nil
	case ':':
		return strconv.ParseInt(string(h.text), 10, 64)
	case ',':
		return strconv.ParseFloat(string(h.text), 64)
	case '#':
		return string(h.text) == "t", nil
	}
	all := make([]any, h.elements)
	for i := range all {
		if all[i], err = decode[E](raw); err != nil {
			return nil, err
		}
	}
	if h.kind == '|' {
		return decode[E](raw)
	}
	return all, nil
}
