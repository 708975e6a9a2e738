package lua

import (
	"strings"
)

func openString(l *State) {
	s := l.library("string", map[string]Native{
		"byte": stringByte, "char": stringChar, "dump": stringDump, "find": stringFind, "format": stringFormat,
		"gfind": stringGmatch, "gmatch": stringGmatch, "gsub": stringGsub, "len": stringLen, "lower": stringLower,
		"match": stringMatch, "rep": stringRep, "reverse": stringReverse, "sub": stringSub, "upper": stringUpper,
	})
	l.stringMeta = l.NewTable(0, 1)
	l.stringMeta.Set(Value{o: eventNames[evIndex]}, s.Value())
}

// StringMetatable is the metatable of all strings.
func (l *State) StringMetatable() *Table { return l.stringMeta }

// position makes an index that may count from the end one that counts from 1.
func position(i, length int) int {
	if i < 0 {
		i += length + 1
	}
	return max(i, 0)
}

func stringLen(t *Thread) int {
	t.Push(Number(float64(len(t.CheckString(1)))))
	return 1
}

func stringSub(t *Thread) int {
	s := t.CheckString(1)
	from := max(position(t.CheckInt(2), len(s)), 1)
	to := min(position(t.OptInt(3, -1), len(s)), len(s))
	if from > to {
		t.Push(String(""))
	} else {
		t.PushString(s[from-1 : to])
	}
	return 1
}

func stringByte(t *Thread) int {
	s := t.CheckString(1)
	from := position(t.OptInt(2, 1), len(s))
	to := min(position(t.OptInt(3, from), len(s)), len(s))
	from = max(from, 1)
	if from > to {
		return 0
	}
	if to-from+1 >= maxNatives {
		t.Errorf("string slice too long")
	}
	for _, ch := range []byte(s[from-1 : to]) {
		t.Push(Number(float64(ch)))
	}
	return to - from + 1
}

func stringChar(t *Thread) int {
	n := t.NArgs()
	b := make([]byte, n)
	for i := range b {
		ch := t.CheckInt(i + 1)
		if ch != int(byte(ch)) {
			t.ArgError(i+1, "invalid value")
		}
		b[i] = byte(ch)
	}
	t.PushBytes(b)
	return 1
}

func stringDump(t *Thread) int {
	t.CheckFunction(1)
	t.Errorf("unable to dump given function")
	return 0
}

func stringLower(t *Thread) int { return switchCase(t, 'A') }
func stringUpper(t *Thread) int { return switchCase(t, 'a') }

// switchCase gives the 26 letters from first on the other case.
func switchCase(t *Thread, first byte) int {
	s := t.CheckString(1)
	t.l.charge(2 * len(s))
	b := []byte(s)
	for i, ch := range b {
		if ch-first < 26 {
			ch ^= 'a' - 'A'
		}
		b[i] = ch
	}
	t.PushBytes(b)
	return 1
}

func stringReverse(t *Thread) int {
	s := t.CheckString(1)
	t.l.charge(len(s))
	b := make([]byte, len(s))
	for i := range len(s) {
		b[len(s)-1-i] = s[i]
	}
	t.PushBytes(b)
	return 1
}

// maxString bounds what string.rep makes: more than any reply can hold.
const maxString = 1 << 30

func stringRep(t *Thread) int {
	s, n := t.CheckString(1), t.CheckInt(2)
	if n <= 0 || s == "" {
		t.Push(String(""))
		return 1
	}
	if n > maxString/len(s) {
		panic(&Error{Value: String(ErrMemory)})
	}
	t.l.charge(len(s) * n)
	t.Push(String(strings.Repeat(s, n)))
	return 1
}

func stringFind(t *Thread) int  { return findOrMatch(t, true) }
func stringMatch(t *Thread) int { return findOrMatch(t, false) }

func findOrMatch(t *Thread, find bool) int {
	s, pat := t.CheckString(1), t.CheckString(2)
	init := min(max(position(t.OptInt(3, 1), len(s))-1, 0), len(s))
	if find && (t.Arg(4).Truth() || !strings.ContainsAny(pat, "^$*+?.([%-")) {
		at := strings.Index(s[init:], pat)
		if at < 0 {
			t.Spend((len(s) - init) / BytesPerTurn)
			t.Push(Nil)
			return 1
		}
		t.Spend(at / BytesPerTurn)
		t.Push(Number(float64(init + at + 1)))
		t.Push(Number(float64(init + at + len(pat))))
		return 2
	}
	anchored := strings.HasPrefix(pat, "^")
	m := matcher{t: t, src: s, pat: pat}
	if anchored {
		m.pat = pat[1:]
	}
	at, end := m.search(init, anchored)
	switch {
	case end < 0:
		t.Push(Nil)
		return 1
	case !find:
		return m.pushCaptures(at, end, true)
	}
	t.Push(Number(float64(at + 1)))
	t.Push(Number(float64(end)))
	return m.pushCaptures(at, end, false) + 2
}

// matcherBytes is about what an iterator of gmatch occupies.
const matcherBytes = 800

func stringGmatch(t *Thread) int {
	m := &matcher{src: t.CheckString(1), pat: t.CheckString(2)}
	t.l.charge(matcherBytes)
	at := 0
	t.Push(t.l.NewNative("", func(t *Thread) int {
		m.t = t
		from, end := m.search(at, false)
		at = max(end, from+1)
		if end < 0 {
			return 0
		}
		return m.pushCaptures(from, end, true)
	}).Value())
	return 1
}

func stringGsub(t *Thread) int {
	s, pat := t.CheckString(1), t.CheckString(2)
	repl := t.Arg(3)
	switch repl.Kind() {
	case KindNumber, KindString, KindFunction, KindTable:
	default:
		t.ArgError(3, "string/function/table expected")
	}
	most := t.OptInt(4, len(s)+1)
	anchored := strings.HasPrefix(pat, "^")
	m := matcher{t: t, src: s, pat: pat}
	if anchored {
		m.pat = pat[1:]
	}
	var b strings.Builder
	copied, n, charged := 0, 0, 0 // b stands for s[:copied]
	for at := 0; n < most; {
		from, end := m.search(at, anchored)
		if end < 0 {
			break
		}
		n++
		b.WriteString(s[copied:from])
		m.replace(&b, from, end, repl)
		copied, at = end, max(end, from+1)
		if b.Len() > charged {
			charged = 2 * b.Len()
			t.l.charge(charged)
		}
		if anchored {
			break
		}
	}
	b.WriteString(s[copied:])
	t.PushString(b.String())
	t.Push(Number(float64(n)))
	return 2
}

// replace adds what a match is replaced by.
func (m *matcher) replace(b *strings.Builder, s, e int, repl Value) {
	var v Value
	switch repl.Kind() {
	case KindFunction:
		m.t.Push(repl)
		m.t.Call(m.pushCaptures(s, e, true), 1)
		v = m.t.Pop()
	case KindTable:
		v = m.t.index(repl, m.capture(0, s, e), -1)
	default:
		text, _ := repl.Text()
		m.expand(b, s, e, text)
		return
	}
	if !v.Truth() {
		b.WriteString(m.src[s:e])
		return
	}
	text, ok := v.Text()
	if !ok {
		m.t.Errorf("invalid replacement value (a %s)", v.Kind())
	}
	b.WriteString(text)
}

// expand adds a replacement text, in which % and a digit stand for a capture.
func (m *matcher) expand(b *strings.Builder, s, e int, text string) {
	for i := 0; i < len(text); i++ {
		if text[i] != '%' {
			b.WriteByte(text[i])
			continue
		}
		i++
		switch {
		case i >= len(text):
			b.WriteByte(0) // C's end of the string
		case !isDigit(text[i]):
			b.WriteByte(text[i])
		case text[i] == '0':
			m.t.l.charge(e - s)
			b.WriteString(m.src[s:e])
		default:
			v, _ := m.capture(int(text[i]-'1'), s, e).Text()
			m.t.l.charge(len(v))
			b.WriteString(v)
		}
	}
}
