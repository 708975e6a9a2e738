package lua

import (
	"fmt"
	"testing"
)

// expectResults runs pairs of a chunk and its result.
func expectResults(t *testing.T, cases [][2]string) {
	t.Helper()
	for _, c := range cases {
		if got := run(t, newTestState(), c[0]); got != c[1] {
			t.Errorf("%s\n  got  %s\n  want %s", c[0], got, c[1])
		}
	}
}

func TestTheShortWaysOfInstructionsEndWhereTheyMust(t *testing.T) {
	const deep = "local function deep(n) if n == 0 then return 0 end return 1 + deep(n - 1) end "
	expectResults(t, [][2]string{
		{"local a, b = 7, 3 return a % b .. -a % b .. a % -b .. -a % -b .. 0 % b", "12-2-10"},
		{"local a = 2^70 return a % 2", "0"},
		{"local a = 0 a = a / a return a == a or a < a or a <= a", "false"},
		{"local a = 'a' return a .. 'b' == 'ab' and a ~= 'b' and a ~= nil and true ~= false", "true"},
		{"local t = setmetatable({1, x = 1}, {__index = {2, x = 3}}) t.x, t[1] = nil return t[1] .. t.x", "23"},
		{"local m = {__index = {}} m.__index = nil local t = setmetatable({}, m) local _ = t.x m.__index = {x = 1} return t.x", "1"},
		{"local t = {[('X'):lower()] = 1} t.x = t.x + t.x return t[('X'):lower()] .. tostring(next(t, 'x'))", "2nil"},
		{"local s = '' for i = 1, 3 do s = s .. ('a'):upper() if i == 2 then getmetatable('').__index = {upper = string.len} end end return s", "AA1"},
		{"local function f(a, b) return b end f(1, 2) return (f(1))", "nil"},
		{deep + "return setmetatable({}, {__index = function() return deep(500) end}).x", "500"},
		{deep + "return coroutine.wrap(deep)(500)", "500"},
		{deep + "pcall(deep, -1) return deep(-1)", "chunk:1: stack overflow"},
	})
}

func TestAConstantOperandActsAsAVariableDoes(t *testing.T) {
	const object = `setmetatable({}, {__sub = function(a, b) return type(a) .. type(b) end, __lt = function() return true end})`
	l := newTestState()
	for _, op := range []string{"+", "-", "*", "/", "%", "^", "<", "<=", ">", ">=", "==", "~="} {
		for _, x := range []string{"0", "3", "7", "-7.5", "2^70", "0/0", "'3'", "'x'", "nil", object} {
			for _, k := range []string{"0", "3", "0.5", "(-3)", "'3'"} {
				for _, form := range []string{"x %[1]s %[2]s", "%[2]s %[1]s x", "not (x %[1]s %[2]s) and 1 or 2"} {
					locals := fmt.Sprintf("local x, k = %s, %s return ", x, k)
					code := locals + fmt.Sprintf(form, op, k)
					if got, want := run(t, l, code), run(t, l, locals+fmt.Sprintf(form, op, "k")); got != want {
						t.Errorf("%s\n  got  %s\n  want %s", code, got, want)
					}
				}
			}
		}
	}
}

func BenchmarkInstructions(b *testing.B) {
	for _, c := range [][2]string{
		{"arithmetic", "local s = 0 for i = 1, 10000 do s = s + i * 2 % 7 end return s"},
		{"recursion", "local function f(n) if n < 2 then return n end return f(n - 1) + f(n - 2) end return f(15)"},
		{"tables", "local t, s = {1, 2, x = 3}, 0 for i = 1, 3000 do if t[1] ~= t.x then s = s + #t end t[2] = s end return s"},
	} {
		b.Run(c[0], func(b *testing.B) {
			l := NewState()
			f, err := l.Load("@chunk", c[1])
			if err != nil {
				b.Fatal(err)
			}
			for b.Loop() {
				if _, err := l.Call(f, nil); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
