package server

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// infoBuilder writes the text of INFO.
type infoBuilder struct{ b strings.Builder }

func (b *infoBuilder) section(name string) {
	if b.b.Len() > 0 {
		b.b.WriteString("\r\n")
	}
	fmt.Fprintf(&b.b, "# %s\r\n", name)
}

// field adds a line; value is printed with %v.
func (b *infoBuilder) field(name string, value any) {
	b.begin(name)
	var digits [20]byte
	switch v := value.(type) { // most of some 250 lines do without fmt, which takes four times as long
	case string:
		b.b.WriteString(v)
	case int:
		b.b.Write(strconv.AppendInt(digits[:0], int64(v), 10))
	case int64:
		b.b.Write(strconv.AppendInt(digits[:0], v, 10))
	default:
		fmt.Fprint(&b.b, v)
	}
	b.b.WriteString("\r\n")
}

func (b *infoBuilder) begin(name string) {
	b.b.Grow(256) // doubles the room, where append would add a quarter at a time
	b.b.WriteString(name)
	b.b.WriteByte(':')
}

func (b *infoBuilder) fieldf(name, format string, args ...any) {
	b.begin(name)
	fmt.Fprintf(&b.b, format, args...)
	b.b.WriteString("\r\n")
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

func humanBytes(n int64) string {
	switch f := float64(n); {
	case n < 1<<10:
		return fmt.Sprintf("%dB", n)
	case n < 1<<20:
		return fmt.Sprintf("%.2fK", f/(1<<10))
	case n < 1<<30:
		return fmt.Sprintf("%.2fM", f/(1<<20))
	case n < 1<<40:
		return fmt.Sprintf("%.2fG", f/(1<<30))
	default:
		return fmt.Sprintf("%.2fT", f/(1<<40))
	}
}
