package command

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// What access control allows are the keys that a command's spec finds, and what the
// command then uses has to be among them, whatever its arguments are: options given
// twice, and keys, groups and members that are called like an option. The calls are drawn
// from what COMMAND DOCS tells of the arguments.
func TestACommandUsesOnlyTheKeysThatAreChecked(t *testing.T) {
	for _, spec := range NewTable().Sorted() {
		if !spec.HasKeys() || spec.Run == nil || len(spec.Subcommands) > 0 {
			continue
		}
		t.Run(spec.FullName(), func(t *testing.T) {
			a := &caller{Rand: rand.New(rand.NewPCG(1, 2)), spec: spec}
			s := newSubject(t)
			accepted := 0
			for range 150 {
				args := a.call()
				if len(args) < 2 || !spec.arityOK(len(args)) {
					continue
				}
				checked := map[string]KeyFlags{}
				for _, ref := range spec.KeyRefs(args) {
					checked[string(args[ref.Index])] |= ref.Flags
				}
				for _, full := range []bool{true, false} {
					used, ok := keysUsed(t, s, spec, args, full)
					if ok {
						accepted++
					}
					for key, changed := range used {
						flags, found := checked[key]
						if !found {
							t.Fatalf("%s uses %s, which is not among the keys that are checked: %v", spellArgs(args), key, checked)
						}
						// PFCOUNT notes its result in the value.
						if changed && spec.Name != "pfcount" && flags&(KeyInsert|KeyUpdate|KeyDelete) == 0 {
							t.Fatalf("%s changes %s, which is checked for reading alone", spellArgs(args), key)
						}
					}
				}
			}
			if accepted == 0 {
				t.Error("no call was accepted: nothing was tested")
			}
		})
	}
}

// keywords are names of keys, groups and all else in the calls.
var keywords = []string{"STORE", "STOREDIST", "STREAMS", "KEYS", "GET", "BY", "LIMIT", "COUNT", "GROUP", "BLOCK", "a", "b"}

func allOf(names []string) (all [][]byte) {
	for _, name := range names {
		all = append(all, []byte(name))
	}
	return all
}

// keysUsed runs a command on keys that all exist, or that do not, and returns which of
// them it has looked at, and whether it has changed them.
func keysUsed(t *testing.T, s *subject, spec *Spec, args [][]byte, full bool) (used map[string]bool, ok bool) {
	s.env.Touched, s.env.Notify = nil, nil
	s.do(append([][]byte{[]byte("DEL")}, allOf(keywords)...)...)
	if full {
		for _, key := range keywords {
			for _, line := range valuesFor(spec) {
				if reply := s.do(words(t, strings.ReplaceAll(line, "KEY", key))...); reply[0] == '-' {
					t.Fatalf("%s: %s", line, reply)
				}
			}
		}
	}
	used = map[string]bool{}
	const unused = 1
	db := s.env.Keyspace.DB(0)
	db.Each(func(e store.Entry) bool {
		e.SetAccess(unused)
		return true
	})
	s.env.Touched = func(_ int, key []byte) { used[string(key)] = true }
	s.env.Notify = func(_ EventClass, event string, _ int, key []byte) {
		if _, known := used[string(key)]; !known && event == "keymiss" {
			used[string(key)] = false
		}
	}
	ok = s.do(args...)[0] != '-'
	db.Each(func(e store.Entry) bool {
		if _, known := used[string(e.Key())]; !known && e.Access() != unused {
			used[string(e.Key())] = false
		}
		return true
	})
	return used, ok
}

// valuesFor are commands that make KEY a value that the command can work with.
func valuesFor(spec *Spec) []string {
	switch {
	case strings.HasPrefix(spec.Name, "sort"), spec.Group == "list":
		return []string{"RPUSH KEY 1 2 a STORE"}
	case spec.Group == "stream":
		all := []string{"XADD KEY 1-1 f v", "XADD KEY 2-1 f v"}
		for _, group := range []string{"GROUP", "STREAMS", "a"} {
			all = append(all, "XGROUP CREATE KEY "+group+" 0")
		}
		return all
	case spec.Group == "geo":
		return []string{"GEOADD KEY 1 1 STORE 1 1 a 1 1 COUNT"}
	case spec.Group == "sorted-set":
		return []string{"ZADD KEY 1 a 2 STORE"}
	case spec.Group == "set":
		return []string{"SADD KEY a STORE"}
	case spec.Group == "hash":
		return []string{"HSET KEY a 1 STORE 1"}
	case spec.Group == "hyperloglog":
		return []string{"PFADD KEY a"}
	}
	return []string{"SET KEY 1"}
}

// caller draws calls of a command from its documentation.
type caller struct {
	*rand.Rand
	spec *Spec
	args [][]byte
	// count is where the number of the keys that follow belongs.
	count int
}

func (a *caller) call() [][]byte {
	a.args, a.count = nil, 0
	if p := a.spec.Parent(); p != nil {
		a.add(upper(p.Name))
	}
	a.add(upper(a.spec.Name))
	order := slices.Clone(a.spec.Args)
	for i := 1; i < len(order); i++ { // options come in any order
		if order[i-1].isOption() && order[i].isOption() && a.IntN(2) == 0 {
			order[i-1], order[i] = order[i], order[i-1]
		}
	}
	for i := range order {
		a.argument(&order[i])
	}
	return a.args
}

func (a *Arg) isOption() bool { return a.Name != "streams" && (a.Optional || a.Token != "") }

func (a *caller) add(word string) { a.args = append(a.args, []byte(word)) }

func (a *caller) word() string { return keywords[a.IntN(len(keywords))] }

// argument draws one, none if it is optional, or several; options also twice that are
// to be given once.
func (a *caller) argument(arg *Arg) {
	times := 1
	switch {
	case arg.Multiple:
		times = 1 + a.IntN(3)
	case arg.Optional && a.IntN(5) == 0:
		times = 2
	}
	if arg.Optional && a.IntN(2) == 0 {
		return
	}
	if arg.Multiple && arg.Type == ArgKey && a.count > 0 {
		if a.IntN(5) == 0 {
			times++ // the number is wrong
		}
		a.args[a.count] = []byte(strconv.Itoa(times))
		a.count = 0
	}
	for i := range times {
		if arg.Token != "" && (i == 0 || arg.MultipleToken || !arg.Multiple) {
			a.add(arg.Token)
		}
		a.one(arg)
	}
}

func (a *caller) one(arg *Arg) {
	switch arg.Type {
	case ArgToken:
	case ArgOneOf:
		choice := arg.Args[a.IntN(len(arg.Args))]
		choice.Optional = false
		a.argument(&choice)
	case ArgBlock:
		if arg.Name == "streams" { // as many IDs as keys
			n := 1 + a.IntN(2)
			for range n {
				a.add(a.word())
			}
			for range n {
				a.add(a.text("id"))
			}
			return
		}
		for i := range arg.Args {
			a.argument(&arg.Args[i])
		}
	case ArgKey:
		a.add(a.word())
	case ArgInteger:
		if arg.Name == "numkeys" {
			a.count = len(a.args)
		}
		a.add(strconv.Itoa(1 + a.IntN(3)))
	case ArgDouble, ArgUnixTime:
		a.add(strconv.Itoa(1 + a.IntN(3)))
	default:
		a.add(a.text(arg.Name))
	}
}

func (a *caller) text(name string) string {
	switch name {
	case "group":
		return []string{"GROUP", "STREAMS", "a"}[a.IntN(3)]
	case "min":
		return "-"
	case "max":
		return "+"
	case "subcommand":
		return "GETREG"
	case "serialized-value":
		return "\x00\xc0\x0c\x0a\x00<*\xf8Q\\\x04\xbc\xd5"
	case "start", "stop":
		if a.spec.Group == "sorted-set" {
			return strconv.Itoa(a.IntN(2))
		}
		return strconv.Itoa(a.IntN(2)) + "-1"
	case "id", "end", "lastid", "last-id", "threshold":
		if a.spec.Name == "xreadgroup" {
			return []string{">", "0"}[a.IntN(2)]
		}
		return strconv.Itoa(3+len(a.args)) + "-1"
	case "stream-id":
		return "2-1"
	case "min-idle-time", "cursor":
		return "0"
	}
	return a.word()
}
