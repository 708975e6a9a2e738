package telemetry

import (
	"fmt"
	"strconv"

	"github.com/lockstep-db/lockstep/server/data/decimal"
	"github.com/lockstep-db/lockstep/server/process/plaintext"
)

// Info writes the text of INFO. Most of its some 250 lines do without fmt, which takes four
// times as long.
type Info struct{ Text []byte }

func (b *Info) Section(name string) {
	if len(b.Text) > 0 {
		b.End(b.Text)
	}
	b.End(append(append(b.Text, "# "...), name...))
}

// Begin returns the text with the beginning of a line. The caller appends the value, and calls end.
func (b *Info) Begin(name string) []byte { return append(append(b.Text, name...), ':') }

func (b *Info) End(text []byte) { b.Text = append(text, "\r\n"...) }

// Field adds a line; value is printed with %v.
func (b *Info) Field(name string, value any) {
	text := b.Begin(name)
	switch v := value.(type) {
	case string:
		text = append(text, plaintext.Escape(v, "")...)
	case int:
		text = AppendInt(text, v)
	case int64:
		text = AppendInt(text, v)
	case uint64:
		text = strconv.AppendUint(text, v, 10)
	default:
		text = append(text, plaintext.Escape(fmt.Sprint(v), "")...)
	}
	b.End(text)
}

// Fieldf adds a line of the form name:a=1,b=2. The name and the strings among args may come from users.
func (b *Info) Fieldf(name, format string, args ...any) {
	for i, arg := range args {
		if text, ok := arg.(string); ok {
			args[i] = plaintext.Escape(text, ",=")
		}
	}
	b.End(fmt.Appendf(b.Begin(plaintext.Escape(name, ":")), format, args...))
}

// Fraction adds a number with so many places behind the point.
func (b *Info) Fraction(name string, v float64, places int) {
	b.End(decimal.AppendPlaces(b.Begin(name), v, places))
}

func (b *Info) Percentage(name string, v float64) {
	b.End(append(decimal.AppendPlaces(b.Begin(name), v, 2), '%'))
}

// Size adds a number of bytes, and a second line with it in a readable form.
func (b *Info) Size(name string, n int64) {
	b.End(AppendInt(b.Begin(name), n))
	b.End(appendHumanBytes(b.Begin(name+"_human"), n))
}

// AppendInt saves the call of strconv for a single digit, which most counters are.
func AppendInt[T int | int64](dst []byte, n T) []byte {
	if uint64(n) < 10 {
		return append(dst, '0'+byte(n))
	}
	return strconv.AppendInt(dst, int64(n), 10)
}

func HumanBytes(n int64) string { return string(appendHumanBytes(nil, n)) }

func appendHumanBytes(dst []byte, n int64) []byte {
	if n < 1024 {
		return append(AppendInt(dst, n), 'B')
	}
	v, units := float64(n)/1024, "KMGT"
	for v >= 1024 && len(units) > 1 {
		v, units = v/1024, units[1:]
	}
	return append(decimal.AppendPlaces(dst, v, 2), units[0])
}
