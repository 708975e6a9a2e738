package script

import (
	"fmt"
	"math"

	"github.com/lockstep-db/lockstep/server/data/lua"
)

// jsonConfig has the settings of one cjson table. A script may change them, and later scripts
// find them changed.
type jsonConfig struct {
	e     *Engine
	null  lua.Value
	array *lua.Table // the metatable of arrays that remember to be one

	sparseConvert            int // 1: an array with too many holes becomes an object
	sparseRatio, sparseSafe  int
	encodeDepth, decodeDepth int
	precision                int // digits
	encodeInvalid            int // 0: infinities and NaN are errors, 1: written, 2: null
	decodeInvalid            int // 1: infinities, NaN and hexadecimal are read
	keepBuffer               int
	markArrays               int // 1: arrays that are read remember that they are arrays, also when they are empty
}

// arrayMark is what the metatable of a table has that is always written as an array.
const arrayMark = "__is_cjson_array"

func isMarkedArray(t *lua.Table) bool {
	meta := t.Metatable()
	return meta != nil && meta.GetString(arrayMark).Truth()
}

func (e *Engine) openJSON() {
	array := e.l.NewTable(0, 1)
	array.SetString(arrayMark, lua.Bool(true))
	array.SetReadonly(true)
	e.globals.SetString("cjson", e.newJSON(e.l.NewUserdata(), array).Value())
}

func (e *Engine) newJSON(null lua.Value, array *lua.Table) *lua.Table {
	c := &jsonConfig{e: e, null: null, array: array, sparseRatio: 2, sparseSafe: 10, encodeDepth: 1000, decodeDepth: 1000,
		precision: 14, decodeInvalid: 1, keepBuffer: 1}
	t := e.l.NewTable(0, 16)
	e.register(t, map[string]lua.Native{
		"encode": c.encode, "decode": c.decode,
		"encode_sparse_array": func(t *lua.Thread) int {
			limitArgs(t, 3)
			convert, ratio, safe := t.Arg(1), t.Arg(2), t.Arg(3) // before results are pushed
			return enumOption(t, 1, convert, &c.sparseConvert, "off", "on") + intOption(t, 2, ratio, &c.sparseRatio, 0, math.MaxInt32) +
				intOption(t, 3, safe, &c.sparseSafe, 0, math.MaxInt32)
		},
		"encode_max_depth": func(t *lua.Thread) int {
			limitArgs(t, 1)
			return intOption(t, 1, t.Arg(1), &c.encodeDepth, 1, math.MaxInt32)
		},
		"decode_max_depth": func(t *lua.Thread) int {
			limitArgs(t, 1)
			return intOption(t, 1, t.Arg(1), &c.decodeDepth, 1, math.MaxInt32)
		},
		"encode_number_precision": func(t *lua.Thread) int { limitArgs(t, 1); return intOption(t, 1, t.Arg(1), &c.precision, 1, 14) },
		"encode_keep_buffer": func(t *lua.Thread) int {
			limitArgs(t, 1)
			return enumOption(t, 1, t.Arg(1), &c.keepBuffer, "off", "on")
		},
		"encode_invalid_numbers": func(t *lua.Thread) int {
			limitArgs(t, 1)
			return enumOption(t, 1, t.Arg(1), &c.encodeInvalid, "off", "on", "null")
		},
		"decode_invalid_numbers": func(t *lua.Thread) int {
			limitArgs(t, 1)
			return enumOption(t, 1, t.Arg(1), &c.decodeInvalid, "off", "on")
		},
		"decode_array_with_array_mt": func(t *lua.Thread) int { // since Redis 8.6
			limitArgs(t, 1)
			return enumOption(t, 1, t.Arg(1), &c.markArrays)
		},
		"new": func(t *lua.Thread) int { t.Push(e.newJSON(null, array).Value()); return 1 },
	})
	t.SetString("null", null)
	t.SetString("_NAME", lua.String("cjson"))
	t.SetString("_VERSION", lua.String("2.1.0"))
	return t
}

func limitArgs(t *lua.Thread, n int) {
	if t.NArgs() > n {
		t.ArgError(n+1, "found too many arguments")
	}
}

// intOption reads, and with an argument sets, a number.
func intOption(t *lua.Thread, i int, v lua.Value, setting *int, least, most int) int {
	if !v.IsNil() {
		n := t.CheckInt(i)
		if n < least || n > most {
			t.ArgError(1, fmt.Sprintf("expected integer between %d and %d", least, most))
		}
		*setting = n
	}
	t.Push(lua.Number(float64(*setting)))
	return 1
}

func enumOption(t *lua.Thread, i int, v lua.Value, setting *int, names ...string) int {
	switch v.Kind() {
	case lua.KindNil:
	case lua.KindBool:
		*setting = 0
		if v.Truth() {
			*setting = 1
		}
	default:
		name, found := t.CheckString(i), false
		for n, known := range names {
			if name == known {
				*setting, found = n, true
			}
		}
		if !found {
			t.ArgError(i, fmt.Sprintf("invalid option '%s'", name))
		}
	}
	if *setting < 2 {
		t.Push(lua.Bool(*setting == 1))
	} else {
		t.Push(lua.String(names[*setting]))
	}
	return 1
}

// jsonEncoder appends a value as JSON.
type jsonEncoder struct {
	c       *jsonConfig
	t       *lua.Thread
	out     []byte
	charged int
}

func (c *jsonConfig) encode(t *lua.Thread) int {
	if t.NArgs() != 1 {
		t.ArgError(1, "expected 1 argument")
	}
	w := jsonEncoder{c: c, t: t, out: c.e.encoded}
	w.value(t.Arg(1), 0)
	c.e.pushEncoded(t, w.out)
	return 1
}

// pushEncoded pushes the output of an encoder, and keeps its buffer for the next one.
func (e *Engine) pushEncoded(t *lua.Thread, out []byte) {
	if cap(out) <= KeepBuffer {
		e.encoded = out[:0]
	}
	t.PushBytes(out)
}

func (w *jsonEncoder) fail(v lua.Value, why string) {
	w.t.Errorf("Cannot serialise %s: %s", v.Kind(), why)
}

// chargeValue makes the script pay for encoding a value: one unit of work, and the memory of the
// output, whose buffer doubles as it grows. It returns for how many bytes the script has paid.
func chargeValue(t *lua.Thread, size, charged int) int {
	t.Spend(1)
	if size > charged {
		charged = 2*size + 64
		t.Charge(charged)
	}
	return charged
}

func (w *jsonEncoder) value(v lua.Value, depth int) {
	w.charged = chargeValue(w.t, len(w.out), w.charged)
	switch v.Kind() {
	case lua.KindString:
		w.str(v.Str())
	case lua.KindNumber:
		w.number(v)
	case lua.KindBool:
		if v.Truth() {
			w.out = append(w.out, "true"...)
		} else {
			w.out = append(w.out, "false"...)
		}
	case lua.KindNil:
		w.out = append(w.out, "null"...)
	case lua.KindTable:
		if depth++; depth > w.c.encodeDepth || depth > maxDepth {
			w.t.Errorf("Cannot serialise, excessive nesting (%d)", depth)
		}
		if isMarkedArray(v.Table()) {
			w.array(v.Table(), v.Table().Len(), depth) // up to the first hole, as in Redis
		} else if n := w.arrayLength(v); n > 0 {
			w.array(v.Table(), n, depth)
		} else {
			w.object(v.Table(), depth)
		}
	default:
		if !v.Same(w.c.null) {
			w.fail(v, "type not supported")
		}
		w.out = append(w.out, "null"...)
	}
}

// arrayLength returns the highest index of an array. It returns 0 for an empty table, and -1
// for one with other keys or too many holes.
func (w *jsonEncoder) arrayLength(v lua.Value) int {
	most, items := 0.0, 0
	for k := range v.Table().All() {
		n := k.Float()
		if !k.IsNumber() || n <= 0 || math.Floor(n) != n {
			return -1
		}
		most = max(most, n)
		items++
	}
	if c := w.c; c.sparseRatio > 0 && most > float64(items)*float64(c.sparseRatio) && most > float64(c.sparseSafe) {
		if c.sparseConvert == 0 {
			w.fail(v, "excessively sparse array")
		}
		return -1
	}
	return int(most)
}

func (w *jsonEncoder) array(t *lua.Table, n, depth int) {
	w.out = append(w.out, '[')
	for i := 1; i <= n; i++ {
		if i > 1 {
			w.out = append(w.out, ',')
		}
		w.value(t.GetInt(i), depth)
	}
	w.out = append(w.out, ']')
}

func (w *jsonEncoder) object(t *lua.Table, depth int) {
	w.out = append(w.out, '{')
	first := true
	for k, v := range t.All() {
		if !first {
			w.out = append(w.out, ',')
		}
		first = false
		switch k.Kind() {
		case lua.KindNumber:
			w.out = append(w.out, '"')
			w.number(k)
			w.out = append(w.out, '"')
		case lua.KindString:
			w.str(k.Str())
		default:
			w.fail(k, "table key must be a number or string")
		}
		w.out = append(w.out, ':')
		w.value(v, depth)
	}
	w.out = append(w.out, '}')
}

func (w *jsonEncoder) number(v lua.Value) {
	n := v.Float()
	if math.IsInf(n, 0) || math.IsNaN(n) {
		switch {
		case w.c.encodeInvalid == 0:
			w.fail(v, "must not be NaN or Inf")
		case w.c.encodeInvalid == 2:
			w.out = append(w.out, "null"...)
			return
		case math.IsNaN(n):
			w.out = append(w.out, "nan"...)
			return
		}
	}
	w.out = lua.AppendG(w.out, n, w.c.precision)
}

// jsonEscaped says which bytes of a string are not written as they are.
var jsonEscaped = func() (all [256]bool) {
	for ch := range all {
		all[ch] = ch < ' ' || ch == '"' || ch == '\\' || ch == '/' || ch == 0x7f
	}
	return all
}()

const hexDigits = "0123456789abcdef"

func (w *jsonEncoder) str(s string) {
	w.t.Charge(len(s))
	w.out = append(w.out, '"')
	from := 0
	for i := range len(s) {
		ch := s[i]
		if !jsonEscaped[ch] {
			continue
		}
		w.out = append(w.out, s[from:i]...)
		from = i + 1
		switch ch {
		case '"', '\\', '/':
			w.out = append(w.out, '\\', ch)
		case '\b':
			w.out = append(w.out, '\\', 'b')
		case '\t':
			w.out = append(w.out, '\\', 't')
		case '\n':
			w.out = append(w.out, '\\', 'n')
		case '\f':
			w.out = append(w.out, '\\', 'f')
		case '\r':
			w.out = append(w.out, '\\', 'r')
		default:
			w.out = append(w.out, '\\', 'u', '0', '0', hexDigits[ch>>4], hexDigits[ch&15])
		}
	}
	w.out = append(append(w.out, s[from:]...), '"')
}
