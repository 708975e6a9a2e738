package test

import (
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// TestTheDatabasesOfAUserLimitItsSelectorsToo: a selector begins with all databases, so its user could
// write in any. The operator has to find the selectors where the server does.
func TestTheDatabasesOfAUserLimitItsSelectorsToo(t *testing.T) {
	for rules, want := range map[string][]string{ // keys and databases of each selector; nil: the server refuses the rules
		"~a +@read (~b +@write)":     {"~a db=1,2", "~b db=1,2"},
		"( ~a +get ) (~b) () ~c":     {"~c db=1,2", "~a db=1,2", "~b db=1,2", " db=1,2"},
		"~a(1) (~b(2)c +get) ~(d":    {"~a(1) ~(d db=1,2", "~b(2)c db=1,2"},
		"(~a(1) ~b)":                 {"~b) db=1,2", "~a(1 db=1,2"},
		"(~a db=1 ALLDBS)":           {" db=1,2", "~a db=1,2"},
		"(DB=02,3 ~a) (~b)":          {" db=1,2", "~a db=2", "~b db=1,2"},
		"(~a db=3) (~b resetdbs)":    {" db=1,2", "~a ", "~b "},
		"(~a resetdbs db=2 db=1 ~b)": {" db=1,2", "~a ~b db=1"},
		"(~a +get":                   nil,
		"(~a(1))":                    nil,
		"(~a (~b) )":                 nil,
		"(~a db=x)":                  nil,
	} {
		words := v1alpha1.UserSpec{Rules: rules, Databases: []int32{2, 1}}.Words()
		var got []string
		user, err := acl.New(command.NewTable(), 16, false).Stage("app", words)
		if err == nil {
			for _, p := range user.Permissions() {
				got = append(got, p.Keys+" "+p.Databases)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: the server makes %q (%v) of %q, want %q", rules, got, err, words, want)
		}
	}
}
