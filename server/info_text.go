package server

import (
	"fmt"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/server/decimal"
	"github.com/lockstep-db/lockstep/server/internal/plaintext"
	"github.com/lockstep-db/lockstep/server/resp"
)

// replyText replies with a text that was appended to s.text, and keeps the buffer for the next one.
func (s *Server) replyText(out *resp.Writer, text []byte) {
	if out.RESP3() {
		out.Verbatim("txt", string(text))
	} else {
		out.Bulk(text)
	}
	s.text = s.buffers.Empty(text)
}

// infoBuilder writes the text of INFO. Most of its some 250 lines do without fmt, which takes four
// times as long.
type infoBuilder struct{ text []byte }

func (b *infoBuilder) section(name string) {
	if len(b.text) > 0 {
		b.end(b.text)
	}
	b.end(append(append(b.text, "# "...), name...))
}

// begin returns the text with the beginning of a line. The caller appends the value, and calls end.
func (b *infoBuilder) begin(name string) []byte { return append(append(b.text, name...), ':') }

func (b *infoBuilder) end(text []byte) { b.text = append(text, "\r\n"...) }

// field adds a line; value is printed with %v.
func (b *infoBuilder) field(name string, value any) {
	text := b.begin(name)
	switch v := value.(type) {
	case string:
		text = append(text, plaintext.Escape(v, "")...)
	case int:
		text = appendInt(text, v)
	case int64:
		text = appendInt(text, v)
	case uint64:
		text = strconv.AppendUint(text, v, 10)
	default:
		text = append(text, plaintext.Escape(fmt.Sprint(v), "")...)
	}
	b.end(text)
}

// fieldf adds a line of the form name:a=1,b=2. The name and the strings among args may come from users.
func (b *infoBuilder) fieldf(name, format string, args ...any) {
	for i, arg := range args {
		if text, ok := arg.(string); ok {
			args[i] = plaintext.Escape(text, ",=")
		}
	}
	b.end(fmt.Appendf(b.begin(plaintext.Escape(name, ":")), format, args...))
}

// fraction adds a number with so many places behind the point.
func (b *infoBuilder) fraction(name string, v float64, places int) {
	b.end(decimal.AppendPlaces(b.begin(name), v, places))
}

func (b *infoBuilder) percentage(name string, v float64) {
	b.end(append(decimal.AppendPlaces(b.begin(name), v, 2), '%'))
}

// size adds a number of bytes, and a second line with it in a readable form.
func (b *infoBuilder) size(name string, n int64) {
	b.end(appendInt(b.begin(name), n))
	b.end(appendHumanBytes(b.begin(name+"_human"), n))
}

// appendInt saves the call of strconv for a single digit, which most counters are.
func appendInt[T int | int64](dst []byte, n T) []byte {
	if uint64(n) < 10 {
		return append(dst, '0'+byte(n))
	}
	return strconv.AppendInt(dst, int64(n), 10)
}

// flag is how INFO spells a boolean.
func flag(on bool) int {
	if on {
		return 1
	}
	return 0
}

func okErr(ok bool) string {
	if ok {
		return "ok"
	}
	return "err"
}

// secondsOrNone converts milliseconds; -1 stands for a time that is not known.
func secondsOrNone(ms int64) int64 {
	if ms < 0 {
		return -1
	}
	return ms / 1000
}

// seconds is a duration in INFO's unit.
func seconds(d time.Duration) int64 { return int64(d / time.Second) }

func humanBytes(n int64) string { return string(appendHumanBytes(nil, n)) }

func appendHumanBytes(dst []byte, n int64) []byte {
	if n < 1024 {
		return append(appendInt(dst, n), 'B')
	}
	v, units := float64(n)/1024, "KMGT"
	for v >= 1024 && len(units) > 1 {
		v, units = v/1024, units[1:]
	}
	return append(decimal.AppendPlaces(dst, v, 2), units[0])
}
