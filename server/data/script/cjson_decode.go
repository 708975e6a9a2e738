package script

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/lockstep-db/lockstep/server/data/lua"
)

// jsonToken is a kind of token.
type jsonToken uint8

const (
	jsonObjectBegin jsonToken = iota
	jsonObjectEnd
	jsonArrayBegin
	jsonArrayEnd
	jsonString
	jsonNumber
	jsonBoolean
	jsonNull
	jsonColon
	jsonComma
	jsonEnd
)

// jsonTokenNames are for messages.
var jsonTokenNames = [...]string{
	jsonObjectBegin: "T_OBJ_BEGIN",
	jsonObjectEnd:   "T_OBJ_END",
	jsonArrayBegin:  "T_ARR_BEGIN",
	jsonArrayEnd:    "T_ARR_END",
	jsonString:      "T_STRING",
	jsonNumber:      "T_NUMBER",
	jsonBoolean:     "T_BOOLEAN",
	jsonNull:        "T_NULL",
	jsonColon:       "T_COLON",
	jsonComma:       "T_COMMA",
	jsonEnd:         "T_END",
}

// jsonDecoder reads a JSON text.
type jsonDecoder struct {
	c     *jsonConfig
	t     *lua.Thread
	src   string
	at    int
	depth int

	// The current token; problem is what is wrong with it.
	token   jsonToken
	index   int
	val     lua.Value
	text    string // of a string, which has no val: it may be a part of src
	problem string
}

func (c *jsonConfig) decode(t *lua.Thread) int {
	if t.NArgs() != 1 {
		t.ArgError(1, "expected 1 argument")
	}
	d := jsonDecoder{c: c, t: t, src: t.CheckString(1)}
	t.Spend(len(d.src) / lua.BytesPerTurn)
	if len(d.src) >= 2 && (d.src[0] == 0 || d.src[1] == 0) {
		t.Errorf("JSON parser does not support UTF-16 or UTF-32")
	}
	d.next()
	v := d.value()
	d.next()
	if d.token != jsonEnd || d.problem != "" {
		d.expected("the end")
	}
	t.Push(v)
	return 1
}

func (d *jsonDecoder) expected(what string) {
	found := jsonTokenNames[d.token]
	if d.problem != "" {
		found = d.problem
	}
	d.t.Errorf("Expected %s but found %s at character %d", what, found, d.index+1)
}

// char is the byte at an offset from here; 0 behind the end.
func (d *jsonDecoder) char(i int) byte {
	if d.at+i < len(d.src) {
		return d.src[d.at+i]
	}
	return 0
}

func (d *jsonDecoder) wrong(problem string) { d.problem, d.index = problem, d.at }

// next reads a token.
func (d *jsonDecoder) next() {
	d.skipBlanks()
	d.index = d.at
	switch d.char(0) {
	case 0:
		d.token = jsonEnd
	case '{':
		d.symbol(jsonObjectBegin)
	case '}':
		d.symbol(jsonObjectEnd)
	case '[':
		d.symbol(jsonArrayBegin)
	case ']':
		d.symbol(jsonArrayEnd)
	case ':':
		d.symbol(jsonColon)
	case ',':
		d.symbol(jsonComma)
	case '"':
		d.str()
	default:
		d.literal(d.src[d.at:])
	}
}

func (d *jsonDecoder) skipBlanks() {
	const blanks uint64 = 1<<' ' | 1<<'\t' | 1<<'\n' | 1<<'\r'
	for d.at < len(d.src) && d.src[d.at] <= ' ' && blanks>>d.src[d.at]&1 != 0 {
		d.at++
	}
}

// skip passes over a separator if it comes next, which costs less than to make a token of it.
func (d *jsonDecoder) skip(separator byte) bool {
	d.skipBlanks()
	if d.char(0) != separator {
		return false
	}
	d.at++
	return true
}

// literal reads a number or a word.
func (d *jsonDecoder) literal(rest string) {
	switch ch := rest[0]; {
	case ch == '-' || ch >= '0' && ch <= '9':
		if d.c.decodeInvalid == 0 && oddNumber(rest) {
			d.wrong("invalid number")
			return
		}
		d.number(rest)
	case strings.HasPrefix(rest, "true"):
		d.word(jsonBoolean, lua.Bool(true), 4)
	case strings.HasPrefix(rest, "false"):
		d.word(jsonBoolean, lua.Bool(false), 5)
	case strings.HasPrefix(rest, "null"):
		d.word(jsonNull, d.c.null, 4)
	case d.c.decodeInvalid != 0 && oddNumber(rest):
		d.number(rest)
	default:
		d.wrong("invalid token")
	}
}

func (d *jsonDecoder) symbol(t jsonToken) {
	d.token = t
	d.at++
}

func (d *jsonDecoder) word(t jsonToken, v lua.Value, length int) {
	d.token, d.val = t, v
	d.at += length
}

// oddNumber reports whether this looks like a number that JSON does not allow.
func oddNumber(s string) bool {
	if strings.HasPrefix(s, "+") {
		return true
	}
	s = strings.TrimPrefix(s, "-")
	if strings.HasPrefix(s, "0") {
		return len(s) > 1 && (s[1]|0x20 == 'x' || s[1] >= '0' && s[1] <= '9')
	}
	if s != "" && s[0] <= '9' {
		return false
	}
	if len(s) < 3 {
		return false
	}
	word := strings.ToLower(s[:3])
	return word == "inf" || word == "nan"
}

func (d *jsonDecoder) number(rest string) {
	n, length := plainNumber(rest)
	if length == 0 {
		n, length = numberPrefix(rest)
	}
	if length == 0 {
		d.wrong("invalid number")
		return
	}
	d.word(jsonNumber, lua.Number(n), length)
}

// plainNumber is numberPrefix for digits with or without a fraction; length is 0 for the rest.
func plainNumber(s string) (n float64, length int) {
	i, whole := 0, int64(0)
	for ; i < len(s) && digit(s[i]); i++ {
		whole = whole*10 + int64(s[i]-'0')
	}
	exact := i <= 15 // 10^15 is less than 2^53
	if i < len(s) && s[i] == '.' {
		exact = false
		for i++; i < len(s) && digit(s[i]); i++ {
		}
	}
	if i < len(s) && (s[i]|0x20 == 'e' || s[i]|0x20 == 'x') {
		return 0, 0
	}
	if exact {
		return float64(whole), i
	}
	n, err := strconv.ParseFloat(s[:i], 64)
	if err != nil {
		return 0, 0
	}
	return n, i
}

// numberPrefix reads the longest number at the front, as C's strtod does.
func numberPrefix(s string) (n float64, length int) {
	i := 0
	if i < len(s) && (s[i] == '-' || s[i] == '+') {
		i++
	}
	lower := strings.ToLower(s[i:min(len(s), i+8)])
	switch {
	case strings.HasPrefix(lower, "infinity"):
		i += 8
	case strings.HasPrefix(lower, "inf"), strings.HasPrefix(lower, "nan"):
		i += 3
	case strings.HasPrefix(lower, "0x") && len(lower) > 2 && isHex(lower[2]):
		for i += 2; i < len(s) && isHex(s[i]); i++ {
		}
	default:
		i = decimalPrefix(s, i)
	}
	n, ok := lua.ParseNumber(s[:i])
	if !ok {
		return 0, 0
	}
	return n, i
}

func isHex(ch byte) bool { return digit(ch) || ch|0x20 >= 'a' && ch|0x20 <= 'f' }

func decimalPrefix(s string, i int) int {
	start := i
	digits := func() (any bool) {
		for i < len(s) && digit(s[i]) {
			i++
			any = true
		}
		return any
	}
	whole := digits()
	fraction := false
	if i < len(s) && s[i] == '.' {
		i++
		fraction = digits()
	}
	if !whole && !fraction {
		return start
	}
	if i < len(s) && s[i]|0x20 == 'e' {
		before := i
		i++
		if i < len(s) && (s[i] == '+' || s[i] == '-') {
			i++
		}
		if !digits() {
			i = before
		}
	}
	return i
}

// plainText counts the bytes at the front that neither end a string nor begin an escape.
func plainText(s string) int {
	for i := range len(s) {
		if ch := s[i]; ch == '"' || ch == '\\' || ch == 0 {
			return i
		}
	}
	return len(s)
}

func (d *jsonDecoder) str() {
	d.at++
	var b []byte
	from := d.at
	for {
		d.at += plainText(d.src[d.at:])
		switch d.char(0) {
		case '"':
			d.token, d.text = jsonString, d.src[from:d.at]
			if len(b) > 0 {
				d.text = string(b) + d.text
			}
			d.at++
			d.t.Charge(64 + len(d.text))
			return
		case 0:
			d.wrong("unexpected end of string")
			return
		case '\\':
			b = append(b, d.src[from:d.at]...)
			escaped := d.char(1)
			if escaped == 'u' {
				r, length := unicodeEscape(d.src[d.at:])
				if length == 0 {
					d.wrong("invalid unicode escape code")
					return
				}
				b = utf8.AppendRune(b, r)
				d.at += length
			} else {
				i := strings.IndexByte(`"\/btnfr`, escaped)
				if i < 0 || escaped == 0 {
					d.wrong("invalid escape code")
					return
				}
				b = append(b, "\"\\/\b\t\n\f\r"[i])
				d.at += 2
			}
			from = d.at
		}
	}
}

// unicodeEscape reads \uXXXX, or two of them that make one character. length is 0
// when they are wrong.
func unicodeEscape(s string) (r rune, length int) {
	high, ok := hex4(s)
	if !ok {
		return 0, 0
	}
	if high&0xF800 != 0xD800 {
		return rune(high), 6
	}
	if high&0x400 != 0 || len(s) < 12 || s[6] != '\\' || s[7] != 'u' {
		return 0, 0
	}
	low, ok := hex4(s[6:])
	if !ok || low&0xFC00 != 0xDC00 {
		return 0, 0
	}
	return rune(high&0x3FF)<<10 + rune(low&0x3FF) + 0x10000, 12
}

func hex4(s string) (n int, ok bool) {
	if len(s) < 6 {
		return 0, false
	}
	for _, ch := range []byte(s[2:6]) {
		i := strings.IndexByte(hexDigits, ch|0x20)
		if digit(ch) {
			i = int(ch - '0')
		} else if i < 10 {
			return 0, false
		}
		n = n<<4 | i
	}
	return n, true
}

// value makes a value of the current token and those that belong to it.
func (d *jsonDecoder) value() lua.Value {
	if d.problem != "" {
		d.expected("value")
	}
	d.t.Spend(1)
	switch d.token {
	case jsonString:
		return d.c.e.l.CopyString(d.text)
	case jsonNumber, jsonBoolean, jsonNull:
		return d.val
	case jsonObjectBegin:
		return d.object()
	case jsonArrayBegin:
		return d.array()
	}
	d.expected("value")
	return lua.Nil
}

func (d *jsonDecoder) descend() {
	if d.depth++; d.depth > d.c.decodeDepth || d.depth > maxJSONDepth {
		d.t.Errorf("Found too many nested data structures (%d) at character %d", d.depth, d.at)
	}
}

// maxJSONDepth is how deep values can nest before they fill the stack of Redis' Lua.
const maxJSONDepth = 2600

func (d *jsonDecoder) is(t jsonToken) bool { return d.token == t && d.problem == "" }

// more reads a comma and the token behind it, or the token that ends an object or array.
func (d *jsonDecoder) more(end jsonToken, expected string) bool {
	comma := d.skip(',')
	d.next()
	if !comma && !d.is(end) {
		d.expected(expected)
	}
	return comma
}

func (d *jsonDecoder) object() lua.Value {
	d.descend()
	record := d.t.BuildRecord()
	d.next()
	for more := !d.is(jsonObjectEnd); more; more = d.more(jsonObjectEnd, "comma or object end") {
		if !d.is(jsonString) {
			d.expected("object key string")
		}
		key := d.c.e.l.Key(d.text)
		colon := d.skip(':')
		d.next()
		if !colon {
			d.expected("colon")
		}
		record.Set(key, d.value())
	}
	d.depth--
	return record.Table().Value()
}

func (d *jsonDecoder) array() lua.Value {
	d.descend()
	list := d.t.BuildList()
	d.next()
	for more := !d.is(jsonArrayEnd); more; more = d.more(jsonArrayEnd, "comma or array end") {
		list.Append(d.value())
	}
	d.depth--
	t := list.Table()
	if d.c.markArrays == 1 {
		t.SetMetatable(d.c.array)
	}
	return t.Value()
}
