package command

import "bytes"

// Match reports whether a string matches a glob-style pattern in the dialect of
// Redis: * any bytes, ? any byte, [a-z] and [^a-z] a byte in or not in a set,
// \ takes the next byte as it is. Oddities are kept, since applications depend
// on them unknowingly: an unclosed set ends with the pattern, ranges compare
// bytes as signed numbers, and no pattern but the empty one matches the empty
// string.
func Match(pattern, s []byte) bool {
	// Every message meets all patterns of subscribers, and every key those of its user. Most differ from it
	// in the plain text with which they begin. One byte of s stays, since * does not match the empty string.
	same := 0
	for ; same < len(pattern) && same < len(s)-1 && !special[pattern[same]]; same++ {
		if pattern[same] != s[same] {
			return false
		}
	}
	g := globber{}
	return g.match(pattern[same:], s[same:])
}

// special are the bytes that do not stand for themselves in a pattern.
var special = [256]bool{'*': true, '?': true, '[': true, '\\': true}

// MatchFold is Match without regard to ASCII case.
func MatchFold(pattern, s []byte) bool {
	g := globber{fold: true}
	return g.match(pattern, s)
}

// A glob is a pattern that is prepared for many strings. It knows the plain text at both of its ends,
// by which most strings fail.
type glob struct {
	pattern, prefix, suffix []byte
	inner                   []byte // the text, if the pattern is *text*
}

func newGlob(pattern []byte) glob {
	g := glob{pattern: pattern, prefix: pattern}
	if i := bytes.IndexAny(pattern, `*?[\`); i >= 0 {
		g.prefix = pattern[:i]
	}
	if !bytes.ContainsAny(pattern, `[\`) {
		g.suffix = pattern[bytes.LastIndexAny(pattern, "*?")+1:]
	}
	if inner := bytes.Trim(pattern, "*"); len(g.prefix)+len(g.suffix) == 0 && !bytes.ContainsAny(inner, `*?[\`) {
		g.inner = inner
	}
	return g
}

// matches is Match.
func (g *glob) matches(s []byte) bool {
	if len(g.suffix) > 0 && !bytes.HasSuffix(s, g.suffix) || len(g.prefix) > 0 && !bytes.HasPrefix(s, g.prefix) {
		return false
	}
	if len(g.inner) > 0 {
		return bytes.Contains(s, g.inner)
	}
	known := max(0, len(g.prefix)-1) // one byte stays, since * does not match the empty string
	return Match(g.pattern[known:], s[known:])
}

type globber struct{ fold bool }

// match goes back only to the last *. When the rest of the pattern fits nowhere behind that one, an earlier *
// cannot help by taking more. So patterns like a*a*a*b take neither exponential time nor any stack.
func (g *globber) match(p, s []byte) bool {
	var behindStar, tried []byte // the pattern behind the last *, and from where in the string it is being tried
	for len(s) > 0 {
		fits := false
		switch {
		case len(p) == 0:
		case p[0] == '*':
			if behindStar = skipStars(p); len(behindStar) == 0 {
				return true
			}
			tried = g.seek(behindStar[0], s)
			p, s = behindStar, tried
			continue
		case p[0] == '?':
			p, fits = p[1:], true
		case p[0] == '[':
			p, fits = g.set(p[1:], s[0])
		case p[0] == '\\' && len(p) > 1:
			p, fits = p[2:], g.same(p[1], s[0])
		default:
			p, fits = p[1:], g.same(p[0], s[0])
		}
		switch {
		case fits && len(s) == 1:
			return len(skipStars(p)) == 0
		case fits:
			s = s[1:]
		case behindStar == nil:
			return false
		default:
			tried = g.seek(behindStar[0], tried[1:])
			p, s = behindStar, tried
		}
	}
	return len(p) == 0
}

func skipStars(p []byte) []byte {
	for len(p) > 0 && p[0] == '*' {
		p = p[1:]
	}
	return p
}

// seek leaves out the beginning of a string at which a pattern with this first byte cannot fit.
func (g *globber) seek(first byte, s []byte) []byte {
	if g.fold || first == '?' || first == '[' || first == '\\' {
		return s
	}
	if i := bytes.IndexByte(s, first); i >= 0 {
		return s[i:]
	}
	return nil
}

// set matches one byte against what follows a [ and returns the pattern behind
// the closing ].
func (g *globber) set(p []byte, ch byte) (rest []byte, ok bool) {
	not := len(p) > 0 && p[0] == '^'
	if not {
		p = p[1:]
	}
	found := false
	for len(p) > 0 && p[0] != ']' {
		switch {
		case p[0] == '\\' && len(p) >= 2:
			found = found || p[1] == ch
			p = p[2:]
		case len(p) >= 3 && p[1] == '-':
			found = found || g.between(p[0], p[2], ch)
			p = p[3:]
		default:
			found = found || g.same(p[0], ch)
			p = p[1:]
		}
	}
	if len(p) > 0 {
		p = p[1:]
	}
	return p, found != not
}

func (g *globber) same(a, b byte) bool {
	if g.fold {
		return lowerByte(a) == lowerByte(b)
	}
	return a == b
}

func (g *globber) between(from, to, ch byte) bool {
	lo, hi := int8(from), int8(to)
	if lo > hi {
		lo, hi = hi, lo
	}
	if g.fold {
		lo, hi, ch = int8(lowerByte(byte(lo))), int8(lowerByte(byte(hi))), lowerByte(ch)
	}
	return lo <= int8(ch) && int8(ch) <= hi
}
