package lua

import "testing"

func TestASearchSkipsNoMatch(t *testing.T) {
	expectResults(t, [][2]string{
		{"return ('xxb'):find('a*b') .. ('xxb'):find('a?b') .. ('xxb'):find('a-b')", "333"},
		{"return ('xx(a)'):find('%b()') .. ('  a'):find('%f[a]') .. ('xx'):find('$') .. ('xxa'):match('()a')", "3333"},
		{"return (',,a,bc'):gsub('([^,]+)', '<%1>')", ",,<a>,<bc>"},
		{"return ('abc'):gsub('b*', '-')", "-a--c-"},
		{"return ('aaa'):gsub('^a', 'b') .. ('xaxaxa'):gsub('a', 'b', 2)", "baaxbxbxa"},
		{"return (('x'):rep(25000) .. '1'):find('%d')", "25001"},
		{"return ('xx'):match('a[')", "nil"},
		{"return ('xxa'):match('a[')", "chunk:1: malformed pattern (missing ']')"},
		{"local f = ('a'):gmatch('a') f() f() return f()", "nil"},
		{"return ('@AZ[`az{'):upper() .. ('@AZ[`az{'):lower()", "@AZ[`AZ{@az[`az{"},
	})
}

func TestSortingWithoutAFunctionDoesWhatItDoesWithOne(t *testing.T) {
	for _, element := range []string{"x", "x .. ''", "(x - 9) * 0", "x / x * x", "x > 0 and x or 'a'"} {
		expectResults(t, [][2]string{{`for n = 0, 70 do
			local a, b = {}, {}
			for i = 1, n do local x = i * n % 23 a[i] = ` + element + ` b[i] = a[i] end
			if pcall(table.sort, a) ~= pcall(table.sort, b, function(x, y) return x < y end) then return n end
			if table.concat(a, ' ') ~= table.concat(b, ' ') then return n end
		end`, "nil"}})
	}
}

func TestSearchingAndSortingCanBeInterrupted(t *testing.T) {
	for _, code := range []string{"('x'):rep(1e5):find('%d')", "table.sort({('x'):rep(5000):byte(1, -1)})"} {
		l := newTestState()
		l.Interrupt = func() *Error { return &Error{Value: String("enough")} }
		if got := run(t, l, code); got != "enough" {
			t.Errorf("%s: %s", code, got)
		}
	}
}
