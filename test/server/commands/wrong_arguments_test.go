package commands_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// Every command that Redis 8.6 describes is called wrongly there and here, in every way that
// its description suggests: with too few words and too many, with a word that is no number or
// out of range, with unknown options, with keys of other types and without any. Whenever one
// of the servers answers with an error, the other one has to give the same.
func TestWrongArgumentsAreAnsweredAsOnRedis86(t *testing.T) {
	ours, theirs := servertest.Start(t).Client(t), rig.StartPeer(t, "redis86").Client(t)
	both := []*servertest.Client{ours, theirs}
	fillWithEveryType(both)
	seen, calls := map[string]bool{}, 0
	for _, c := range documentedCommands(t, theirs) {
		if c.skipped() {
			continue
		}
		for _, call := range c.wrongCalls() {
			calls++
			our, their := ours.Raw(call...), theirs.Raw(call...)
			if our[0] != '-' || their[0] != '-' {
				fillWithEveryType(both)
			}
			if our == their || our[0] != '-' && their[0] != '-' || errorsDifferOnPurpose(call) {
				continue
			}
			if kind := c.name + outcome(our) + outcome(their); !seen[kind] {
				seen[kind] = true
				t.Errorf("%q\n  ours  %.200q\n  Redis %.200q", call, our, their)
			}
		}
	}
	if calls < 10_000 {
		t.Errorf("only %d calls were compared", calls)
	}
}

// outcome is an error, or that there was none.
func outcome(reply string) string {
	if reply[0] == '-' {
		return reply
	}
	return "no error"
}

// differentErrors are commands whose errors differ on purpose, with the reason.
var differentErrors = map[string]string{
	"bitcount":  "as in Valkey, the end may be missing",
	"client":    "as in Valkey, all filters of KILL are there for LIST, too",
	"move":      "as in Valkey, there is an option",
	"sismember": "as in Valkey, there is an option",
	"xread":     "the text about unequal numbers of keys and IDs is that of Redis 7.2",
}

func errorsDifferOnPurpose(call []string) bool {
	return differentErrors[call[0]] != ""
}

// keyOfType has for each group of commands the key of the type that they are about.
var keyOfType = map[string]string{
	"string": "string", "bitmap": "string", "generic": "string", "list": "list", "hash": "hash", "set": "set",
	"sorted-set": "zset", "geo": "zset", "stream": "stream",
}

func fillWithEveryType(clients []*servertest.Client) {
	requests := []string{
		"SELECT 0", "FLUSHALL", "SET string 10", "RPUSH list a b", "HSET hash f 1", "SADD set a b", "ZADD zset 1 a 2 b", "XADD stream 1-1 f v",
		"XGROUP CREATE stream group 0",
	}
	for _, c := range clients {
		for _, line := range requests {
			c.Send(strings.Fields(line)...)
		}
	}
	for _, c := range clients {
		for range requests {
			c.RawReply()
		}
	}
}

// A documented is a command as COMMAND DOCS has it.
type documented struct {
	name  string // as it is called: "client kill"
	group string
	args  []documentedArg
}

type documentedArg struct {
	name, kind, token string
	optional          bool
	args              []documentedArg // of a block, or the choices
}

func documentedCommands(t *testing.T, c *servertest.Client) (all []documented) {
	docs, ok := c.Do("COMMAND", "DOCS").([]any)
	if !ok {
		t.Fatalf("COMMAND DOCS: %v", docs)
	}
	var add func(docs []any)
	add = func(docs []any) {
		for i := 0; i+1 < len(docs); i += 2 {
			doc := asMap(docs[i+1])
			if subs, ok := doc["subcommands"].([]any); ok {
				add(subs)
				continue
			}
			d := documented{name: strings.ReplaceAll(fmt.Sprint(docs[i]), "|", " "), group: fmt.Sprint(doc["group"])}
			d.args = documentedArgs(doc["arguments"])
			all = append(all, d)
		}
	}
	add(docs)
	slices.SortFunc(all, func(a, b documented) int { return cmp.Compare(a.name, b.name) })
	return all
}

func asMap(flat any) map[string]any {
	m, list := map[string]any{}, flat.([]any)
	for i := 0; i+1 < len(list); i += 2 {
		m[fmt.Sprint(list[i])] = list[i+1]
	}
	return m
}

func documentedArgs(list any) (all []documentedArg) {
	args, _ := list.([]any)
	for _, arg := range args {
		m := asMap(arg)
		a := documentedArg{name: fmt.Sprint(m["name"]), kind: fmt.Sprint(m["type"]), args: documentedArgs(m["arguments"])}
		a.token, _ = m["token"].(string)
		a.optional = strings.Contains(fmt.Sprint(m["flags"]), "optional")
		all = append(all, a)
	}
	return all
}

// skipped commands end the connection, change the server, wait, or have no errors worth a
// comparison: their features are not here, or no two versions agree.
func (d documented) skipped() bool {
	for _, name := range []string{
		"acl", "auth", "asking", "bgrewriteaof", "bgsave", "client pause", "client kill", "client reply", "client tracking", "client unblock", "cluster", "config",
		"debug", "discard", "exec", "failover", "hello", "latency", "lolwut", "migrate", "module", "monitor", "multi", "psubscribe", "psync", "quit", "readonly", "readwrite",
		"replconf", "replicaof", "reset", "restore-asking", "save", "script", "function", "shutdown", "slaveof", "ssubscribe", "subscribe", "sync", "trimslots", "unsubscribe",
		"punsubscribe", "sunsubscribe", "wait", "waitaof", "pfdebug", "pfselftest",
	} {
		if d.name == name || strings.HasPrefix(d.name, name+" ") {
			return true
		}
	}
	return d.group == "module" || strings.HasPrefix(d.name, "v") // vector sets
}

// A word of a call.
type calledWord struct {
	text string
	kind string // of COMMAND DOCS, or "name" for the command itself
	new  bool   // it is what makes this call another one than the shortest
}

// wrongCalls are the calls that the description allows, and wrong ones made of them.
func (d documented) wrongCalls() (calls [][]string) {
	have := map[string]bool{}
	key := cmp.Or(keyOfType[d.group], "string")
	other := "list"
	if key == other {
		other = "string"
	}
	add := func(words []calledWord) {
		for _, k := range []string{key, other, "missing"} {
			call := strings.Fields(d.name)
			for _, w := range words {
				if w.kind == "key" {
					w.text = k
				}
				call = append(call, w.text)
			}
			if id := fmt.Sprintf("%q", call); !have[id] {
				have[id] = true
				calls = append(calls, call)
			}
		}
	}
	for i, right := range variants(d.args) {
		add(right)
		add(append(slices.Clone(right), calledWord{text: "more"}))
		for n := range right {
			add(right[:n])
			if i > 0 && !right[n].new {
				continue
			}
			for _, text := range wrongWords(right[n]) {
				wrong := slices.Clone(right)
				wrong[n] = calledWord{text: text}
				add(wrong)
			}
		}
	}
	return calls
}

func wrongWords(w calledWord) []string {
	switch w.kind {
	case "key":
		return nil
	case "pure-token":
		return []string{"nosuch"}
	case "waits": // for ever if it is 0
		return []string{"", "x", "-1"}
	}
	return []string{"", "x", "-1", "0", "1.5", "99999999999999999999", "nan"}
}

// variants are the shortest call, and one for each other choice and each option.
func variants(args []documentedArg) (all [][]calledWord) {
	build := func(varied int, by []calledWord) (call []calledWord) {
		for i, arg := range args {
			switch {
			case i == varied:
				for _, w := range by {
					w.new = true
					call = append(call, w)
				}
			case !arg.optional:
				call = append(call, arg.spellings()[0]...)
			}
		}
		return call
	}
	all = append(all, build(-1, nil))
	for i, arg := range args {
		spellings := arg.spellings()
		if !arg.optional {
			spellings = spellings[1:]
		}
		for _, s := range spellings {
			all = append(all, build(i, s))
		}
		if n := len(spellings); n > 1 { // two of what excludes each other
			all = append(all, build(i, slices.Concat(spellings[0], spellings[n-1])))
		}
	}
	return all
}

// spellings are the ways to give an argument.
func (a documentedArg) spellings() (all [][]calledWord) {
	switch a.kind {
	case "oneof":
		for _, choice := range a.args {
			all = append(all, choice.spellings()...)
		}
	case "block":
		all = variants(a.args)
	case "pure-token":
		return [][]calledWord{{{text: a.token, kind: a.kind}}}
	default:
		all = [][]calledWord{{a.sample()}}
	}
	if a.token != "" {
		for i := range all {
			all[i] = append([]calledWord{{text: a.token, kind: "pure-token"}}, all[i]...)
		}
	}
	return all
}

func (a documentedArg) sample() calledWord {
	w := calledWord{kind: a.kind}
	switch {
	case a.name == "timeout" || a.token == "BLOCK":
		w.kind, w.text = "waits", "1"
		if a.kind == "double" {
			w.text = "0.001"
		}
	case a.name == "group":
		w.text = "group"
	case a.group("id", "start", "end", "lastid", "id-selector", "stream-id", "min-id"):
		w.text = "1-1"
	case a.kind == "unix-time":
		w.text = "9999999999999"
	case a.kind == "integer", a.kind == "double":
		w.text = "1"
	default:
		w.text = "a"
	}
	return w
}

func (a documentedArg) group(names ...string) bool {
	return a.kind == "string" && slices.Contains(names, a.name)
}
