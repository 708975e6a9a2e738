package keycopy

import (
	"strings"
	"sync"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func yes(string) bool { return true }

func TestExchangedAddressesAreDoubted(t *testing.T) {
	for _, rule := range []string{"+info", "-info"} {
		t.Run(rule, func(t *testing.T) {
			from, to := servertest.Start(t), servertest.Start(t)
			source, target := from.Client(t), to.Client(t)
			fill(source, 1, 1)
			fill(target, 151, 2)
			source.Must("OK", "ACL", "SETUSER", "default", rule)
			target.Must("OK", "ACL", "SETUSER", "default", rule)
			o := Options{From: from.Addr, To: to.Addr, Prune: true}
			fails(t, o, "add -replace")
			o.Replace = true
			fails(t, o, "add -yes")
			o.Confirm = func(string) bool { return false }
			fails(t, o, "nothing was changed")
			target.Must("151", "DBSIZE")
			target.Must("vv", "GET", "key0")
			o.Confirm = yes
			if done := succeeds(t, o); done.Deleted != 150 {
				t.Errorf("%+v", done)
			}
		})
	}
}

func TestATargetThatHasAnythingIsRefused(t *testing.T) {
	from := servertest.Start(t)
	fill(from.Client(t), 1, 1)
	for name, commands := range map[string][][]string{
		"a newer value":             {{"SET", "key0", "newer"}},
		"a key in another database": {{"SELECT", "9"}, {"SET", "other", "v"}},
		"a function library":        {{"FUNCTION", "LOAD", "#!lua name=work\nredis.register_function('f', function() return 1 end)"}},
		"keys that it hides":        {{"SET", "other", "v"}, strings.Fields("ACL SETUSER default -info -scan")},
	} {
		t.Run(name, func(t *testing.T) {
			to := servertest.Start(t)
			target := to.Client(t)
			for _, command := range commands {
				target.Do(command...)
			}
			for _, prune := range []bool{false, true} {
				done, err := Run(t.Context(), Options{From: from.Addr, To: to.Addr, Prune: prune, Confirm: yes})
				if err == nil || !strings.Contains(err.Error(), "-replace") || done.Copied+done.Deleted > 0 {
					t.Errorf("%+v, %v", done, err)
				}
			}
		})
	}
}

func TestAKeyThatAClientWritesToTheTargetMeanwhileIsReplacedOnlyOnRequest(t *testing.T) {
	from, to := servertest.Start(t), servertest.Start(t)
	source, target := from.Client(t), to.Client(t)
	fill(source, 1, 1)
	source.Must("1", "COPY", "key0", "late", "DB", "1")
	target.Must("OK", "SELECT", "1")
	moved := sync.OnceFunc(func() { target.Must("OK", "SET", "late", "newer") })
	fails(t, Options{From: from.Addr, To: to.Addr, Progress: func(Result) { moved() }},
		`1 keys differ at the end, the first of them "late"`)
	target.Must("newer", "GET", "late")
}

func TestAKeyThatCannotBeComparedFailsTheCopy(t *testing.T) {
	from, to := servertest.Start(t), servertest.Start(t)
	fill(from.Client(t), 1, 1)
	to.Client(t).Must("OK", "ACL", "SETUSER", "default", "-dump")
	fails(t, Options{From: from.Addr, To: to.Addr}, "could not be compared")
	succeeds(t, Options{From: from.Addr, To: to.Addr, Replace: true, BestEffort: true})
}
