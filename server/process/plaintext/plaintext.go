// Package plaintext keeps lines apart: in the files that people's editors save, and in the formats of lines, such as
// INFO and the server's log, that quote what users have sent. It has no state.
package plaintext

import (
	"bytes"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// byteOrderMark may begin any line, since files get concatenated.
const byteOrderMark = "\ufeff"

// ScanLines is a bufio.SplitFunc for lines that end with LF, CRLF or CR. It drops byte order marks.
func ScanLines(data []byte, atEOF bool) (advance int, line []byte, err error) {
	end := bytes.IndexAny(data, "\r\n")
	switch {
	case end < 0 && atEOF && len(data) > 0:
		end, advance = len(data), len(data)
	case end < 0, !atEOF && string(data[end:]) == "\r": // an LF may follow
		return 0, nil, nil
	case bytes.HasPrefix(data[end:], []byte("\r\n")):
		advance = end + 2
	default:
		advance = end + 1
	}
	return advance, bytes.TrimPrefix(data[:end], []byte(byteOrderMark)), nil
}

// Lines splits a whole text as ScanLines does.
func Lines(text string) (lines []string) {
	for rest := []byte(text); len(rest) > 0; {
		n, line, _ := ScanLines(rest, true) // it never fails
		lines, rest = append(lines, string(line)), rest[n:]
	}
	return lines
}

// Escape spells out what would end a line or control a terminal, and the characters of also, as \xNN for each byte.
func Escape(text, also string) string {
	special := func(r rune) bool {
		return unicode.IsControl(r) && r != '\t' || r == '\u2028' || r == '\u2029' || r == utf8.RuneError || strings.ContainsRune(also, r)
	}
	if !strings.ContainsFunc(text, special) {
		return text
	}
	var out []byte
	for len(text) > 0 {
		r, n := utf8.DecodeRuneInString(text)
		for _, b := range []byte(text[:n]) {
			if special(r) {
				out = fmt.Appendf(out, `\x%02x`, b)
			} else {
				out = append(out, b)
			}
		}
		text = text[n:]
	}
	return string(out)
}
