package scripting_test

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestArraysOfJSONCanRememberToBeArrays: by default an empty one is written as an object. What
// decode_array_with_array_mt sets stays for later scripts, as all settings of cjson do.
func TestArraysOfJSONCanRememberToBeArrays(t *testing.T) {
	scripts := [][2]string{
		{"return cjson.encode(cjson.decode('[]'))", "{}"},
		{"return tostring(cjson.decode_array_with_array_mt())", "false"},
		{"return tostring(cjson.decode_array_with_array_mt(true))", "true"},
		{"return cjson.encode(cjson.decode('[]'))", "[]"},
		{"return cjson.encode(cjson.decode('[1,[],{\"a\":[],\"a\":{}}]'))", `[1,[],{"a":{}}]`},
		{"local a = cjson.decode('[1,2]') a[1] = nil a[2] = nil return cjson.encode(a)", "[]"},
		{"local a = cjson.decode('[1,2,3]') a[2] = nil return cjson.encode(a)", "[1]"},
		{"local a = cjson.decode('[]') a.name = 1 return cjson.encode(a)", "[]"},
		{"return cjson.encode(setmetatable({}, getmetatable(cjson.decode('[]'))))", "[]"},
		{"return cjson.encode({})", "{}"},
		{"getmetatable(cjson.decode('[]')).x = 1", "Attempt to modify a readonly table"},
		{"cjson.decode_array_with_array_mt('x')", "bad argument #1 to 'decode_array_with_array_mt' (invalid option 'x')"},
		{"cjson.decode_array_with_array_mt(true, true)", "bad argument #2 to 'decode_array_with_array_mt' (found too many arguments)"},
		{"return tostring(cjson.decode_array_with_array_mt(false))", "false"},
		{"return cjson.encode(cjson.decode('[]'))", "{}"},
	}
	rig.WithPeers(t, []string{"redis86"}, func(t *testing.T, i *servertest.Instance) {
		c := i.Client(t)
		for _, row := range scripts {
			if got := c.Raw("EVAL", row[0], "0"); !strings.Contains(got, row[1]) {
				t.Errorf("%s\n  got  %q\n  want %q", row[0], got, row[1])
			}
		}
	})
}
