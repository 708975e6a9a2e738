package script

import (
	"bytes"
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/lockstep-db/lockstep/server/data/lua"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// replyParser converts a reply to Lua values. It panics if the reply is malformed, because this
// server has written it.
type replyParser struct {
	e    *Engine
	rest []byte
}

// line takes the first byte and what follows up to the end of the line.
func (p *replyParser) line() (kind byte, text []byte) {
	end := bytes.IndexByte(p.rest, '\r')
	if end < 1 || end+1 >= len(p.rest) {
		panic(fmt.Sprintf("a command's reply breaks off: %q", p.rest[:min(len(p.rest), 64)]))
	}
	kind, text = p.rest[0], p.rest[1:end]
	p.rest = p.rest[end+2:]
	return kind, text
}

func (p *replyParser) number(text []byte) int64 {
	n, ok := resp.ParseInt(text)
	if !ok {
		panic(fmt.Sprintf("a command's reply has the number %q", text))
	}
	return n
}

// value converts the next value. Null becomes false from RESP2, and nil from RESP3. Statuses,
// errors and types that Lua does not have become tables with one field.
func (p *replyParser) value() lua.Value {
	kind, text := p.line()
	switch kind {
	case '+':
		return p.field(p.e.calls.ok, p.e.str(text))
	case '-':
		v := p.e.errorTable("-" + string(text))
		v.Table().Set(p.e.calls.ignore, lua.Bool(true))
		return v
	case ':':
		return lua.Number(float64(p.number(text)))
	case '$':
		n := p.number(text)
		if n < 0 {
			return lua.Bool(false)
		}
		return p.e.str(p.take(n))
	case '*', '>':
		return p.array(p.number(text))
	case '_':
		return lua.Nil
	case '#':
		return lua.Bool(text[0] == 't')
	case ',':
		n, _ := lua.ParseNumber(string(text))
		return p.named("double", lua.Number(n))
	case '(':
		return p.named("big_number", p.e.str(text))
	case '=':
		return p.verbatim(p.take(p.number(text)))
	case '%':
		return p.pairs(p.number(text))
	case '~':
		return p.set(p.number(text))
	case '|':
		for range 2 * p.number(text) {
			p.value() // scripts do not see attributes
		}
		return p.value()
	}
	panic(fmt.Sprintf("a command's reply has the type %q", kind))
}

// take takes n bytes and the end of the line behind them.
func (p *replyParser) take(n int64) []byte {
	b := p.rest[:n]
	p.rest = p.rest[n+2:]
	return b
}

func (e *Engine) str(b []byte) lua.Value {
	e.l.Main().Charge(64 + len(b))
	return e.l.CopyBytes(b)
}

func (p *replyParser) field(name, v lua.Value) lua.Value {
	t := p.e.l.NewTable(0, 1)
	t.Set(name, v)
	return t.Value()
}

func (p *replyParser) named(name string, v lua.Value) lua.Value { return p.field(lua.String(name), v) }

func (p *replyParser) array(n int64) lua.Value {
	if n < 0 {
		return lua.Bool(false)
	}
	t := p.e.l.NewTable(int(n), 0)
	for i := range n {
		t.SetInt(int(i)+1, p.value())
	}
	return t.Value()
}

func (p *replyParser) pairs(n int64) lua.Value {
	t := p.e.l.NewTable(0, 0)
	for range n {
		key := p.value()
		v := p.value()
		if !key.IsNil() {
			t.Set(key, v)
		}
	}
	return p.named("map", t.Value())
}

func (p *replyParser) set(n int64) lua.Value {
	t := p.e.l.NewTable(0, 0)
	for range n {
		if v := p.value(); !v.IsNil() {
			t.Set(v, lua.Bool(true))
		}
	}
	return p.named("set", t.Value())
}

func (p *replyParser) verbatim(b []byte) lua.Value {
	t := p.e.l.NewTable(0, 2)
	t.SetString("format", p.e.str(b[:3]))
	t.SetString("string", p.e.str(b[4:]))
	return p.named("verbatim_string", t.Value())
}

// replyWriter converts what a script returns to a reply.
type replyWriter struct {
	e      *Engine
	out    *resp.Writer
	failed bool
	errors []string // in the reply, but for those that were counted when a command replied them
	left   int64    // bytes that the reply may still take
	// collectAt is the value of left at which garbage has to make way, or 0. A large reply leaves the heap, which may
	// hold all free memory of the container by then.
	collectAt int64
}

// A table may hold itself, or one string many times, so the memory of a script does not bound its reply.
// Elements and tables count as more than their bytes, which bounds the time as well.
const (
	elementCost = 16
	tableCost   = 256
)

// errReplyTooLarge is the reply instead, and the panic that leaves the tables under way.
const errReplyTooLarge = "ERR The reply of the script is too large"

// reply writes all that a script has returned.
func (w *replyWriter) reply(v lua.Value) {
	mark, tooLarge := w.out.Mark(), errReplyTooLarge
	w.left = 2 * w.e.l.Limit
	if w.e.cramped() {
		w.left, tooLarge = w.e.l.Limit/2, errReplyTooLarge+RoomAdvice
		w.collectAt = w.left - w.left/4
	}
	defer func() {
		if w.left < 0 && recover() != nil {
			w.out.Buf, w.errors = w.out.Buf[:mark], nil
			w.fail(tooLarge)
		}
	}()
	w.value(v, 0)
}

func (w *replyWriter) spend(bytes int) {
	if w.left -= int64(bytes); w.left >= w.collectAt {
		return
	}
	if w.left < 0 {
		panic(errReplyTooLarge)
	}
	w.collectAt = 0
	debug.FreeOSMemory()
}

// text spends what a string takes, and returns it.
func (w *replyWriter) text(s string) string {
	w.spend(len(s))
	return s
}

// Tables can nest as deep as in Redis, where each level takes room on the Lua stack: one slot
// for an array, more for a map or a set.
const (
	maxDepth   = 7994
	inMapKey   = 4
	inMapOrSet = 3
	inArray    = 1
)

func (w *replyWriter) value(v lua.Value, depth int) {
	if w.out.Full() {
		return
	}
	w.spend(elementCost)
	switch v.Kind() {
	case lua.KindString:
		w.out.BulkString(w.text(v.Str()))
	case lua.KindNumber:
		w.out.Int(int64(v.Float()))
	case lua.KindBool:
		w.boolean(v.Truth())
	case lua.KindTable:
		w.spend(tableCost)
		if depth > maxDepth {
			w.fail("ERR reached lua stack limit")
			return
		}
		w.table(v.Table(), depth)
	default:
		w.out.Null()
	}
}

func (w *replyWriter) boolean(b bool) {
	switch {
	case w.e.proto == 3:
		w.out.Bool(b)
	case b:
		w.out.Int(1)
	default:
		w.out.Null()
	}
}

// table converts a table. The first of the fields err, ok and those of special that it has says
// what it stands for; without them it is an array.
func (w *replyWriter) table(t *lua.Table, depth int) {
	if t.Get(w.e.calls.err).IsString() {
		info := w.e.errorInfo(t)
		counted := len(w.errors)
		w.fail(strings.TrimRight(w.text(info.message), "\r\n"))
		if info.counted {
			w.errors = w.errors[:counted]
		}
		return
	}
	if ok := t.Get(w.e.calls.ok); ok.IsString() {
		w.out.Simple(oneLine(w.text(ok.Str())))
		return
	}
	if w.special(t, depth) {
		return
	}
	mark, errors, n := w.out.Mark(), len(w.errors), t.Len()
	if n > 0 && !t.GetInt(n).IsNil() {
		// Most arrays have no holes: then their length is known beforehand.
		w.out.Array(n)
		for i := 1; i <= n; i++ {
			v := t.GetInt(i)
			if v.IsNil() {
				w.out.Buf, w.errors = w.out.Buf[:mark], w.errors[:errors]
				w.uncounted(t, depth)
				return
			}
			w.value(v, depth+inArray)
		}
		if t.GetInt(n + 1).IsNil() {
			return
		}
		w.out.Buf, w.errors = w.out.Buf[:mark], w.errors[:errors]
	}
	w.uncounted(t, depth)
}

// fail writes an error, be it the whole reply or within it.
func (w *replyWriter) fail(message string) {
	w.failed = true
	w.errors = append(w.errors, message)
	w.out.Error(message)
}

// uncounted writes the elements up to the first hole.
func (w *replyWriter) uncounted(t *lua.Table, depth int) {
	mark, n := w.out.Mark(), 0
	for {
		v := t.GetInt(n + 1)
		if v.IsNil() {
			break
		}
		w.value(v, depth+inArray)
		n++
	}
	w.out.InsertArray(mark, n)
}

func (w *replyWriter) special(t *lua.Table, depth int) bool {
	if v := t.GetString("double"); v.IsNumber() {
		w.out.Double(v.Float())
		return true
	}
	if v := t.GetString("big_number"); v.IsString() {
		w.out.BigNumber(oneLine(w.text(v.Str())))
		return true
	}
	if v := t.GetString("verbatim_string").Table(); v != nil {
		format, text := v.GetString("format"), v.GetString("string")
		if format.IsString() && text.IsString() {
			w.out.Verbatim((format.Str() + "   ")[:3], w.text(text.Str()))
			return true
		}
	}
	if v := t.GetString("map").Table(); v != nil {
		mark, n := w.out.Mark(), 0
		for key, v := range v.All() {
			w.value(key, depth+inMapKey)
			w.value(v, depth+inMapOrSet)
			n++
		}
		w.out.InsertMap(mark, n)
		return true
	}
	if v := t.GetString("set").Table(); v != nil {
		mark, n := w.out.Mark(), 0
		for key := range v.All() {
			w.value(key, depth+inMapOrSet)
			n++
		}
		w.out.InsertSet(mark, n)
		return true
	}
	return false
}

func oneLine(s string) string {
	if strings.ContainsAny(s, "\r\n") {
		s = strings.NewReplacer("\r", " ", "\n", " ").Replace(s)
	}
	return s
}
