package commands_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// described lists what COMMAND INFO tells of the command and its subcommands, a
// line per property, without regard to order where order means nothing.
func described(entry any) []string {
	e, ok := entry.([]any)
	if !ok || len(e) < 10 {
		return nil
	}
	name := fmt.Sprint(e[0])
	lines := []string{
		fmt.Sprintf("%s has arity %v", name, e[1]),
		fmt.Sprintf("%s has flags %v", name, sorted(e[2])),
		fmt.Sprintf("%s has keys from %v to %v by %v", name, e[3], e[4], e[5]),
		fmt.Sprintf("%s is in %v", name, sorted(e[6])),
		fmt.Sprintf("%s has tips %v", name, sorted(e[7])),
	}
	for _, sub := range e[9].([]any) {
		lines = append(lines, described(sub)...)
	}
	return lines
}

func sorted(list any) []string {
	var words []string
	for _, w := range list.([]any) {
		words = append(words, fmt.Sprint(w))
	}
	slices.Sort(words)
	return words
}

// Commands that differ from Redis 7.0 on purpose.
var describedDifferently = []string{
	"client|no-touch ", "client|setinfo ", // came with 7.2
	"command|getkeys",     // 7.2 wants one argument less
	"wait ",               // 7.2 calls it blocking and gives it tips
	"waitaof ",            // came with 7.2
	"zrank ", "zrevrank ", // 7.2 takes WITHSCORE
	// 7.2 lets scripts call what would wait elsewhere.
	"bzpopmin ", "bzpopmax ", "blpop ", "brpop ", "blmove ", "brpoplpush ",
	"commandlog ", "commandlog|", "script|show ", // came with Valkey 8
	// Came with Redis 8 and Valkey 9.
	"digest ", "delex ", "delifeq ", "msetex ", "xdelex ", "xackdel ", "xcfgset ", "xidmprecord ", "xnack ", "increx ",
	"hexpire ", "hpexpire ", "hexpireat ", "hpexpireat ", "hpersist ", "httl ", "hpttl ", "hexpiretime ", "hpexpiretime ",
	"lmovem ", "blmovem ", "zmove ", "bzmove ", "zmovemember ", "move ", // Valkey 9.2 takes REPLACE
	"exec ",                                                   // Valkey 9.2 takes conditions
	"clusterscan ", "sunioncard ", "sdiffcard ", "sismember ", // Valkey 9.2 takes XX
	"hgetex ", "hsetex ", "hgetdel ", "hotkeys ", "hotkeys|",
	"client|capa ", "client|import-source ", "cluster|myshardid ", "cluster|slot-stats ", // came with Valkey 8 and 7.2
	"replcheck ", "replcheck|", "keystats ", "keystats|", "loadprofile ", // only Lockstep has them
	// Later versions show the map of slots while they load.
	"cluster|info has flags", "cluster|myid has flags", "cluster|nodes has flags", "cluster|shards has flags", "cluster|slots has flags",
}

// tipsOf returns the tips of all commands and subcommands, by their names.
func tipsOf(c *servertest.Client) map[string]string {
	tips := map[string]string{}
	for _, entry := range c.Do("COMMAND").([]any) {
		for _, line := range described(entry) {
			if name, list, found := strings.Cut(line, " has tips "); found {
				tips[name] = list
			}
		}
	}
	return tips
}

// Cluster clients route by tips, and the ones of Redis 7.0 split MSETNX over the shards.
func TestRoutingTipsAreThoseOfValkeyOrRedis(t *testing.T) {
	valkey := tipsOf(servertest.StartBinary(t, rig.Peer(t, "valkey91")).Client(t))
	redis := tipsOf(servertest.StartBinary(t, rig.Peer(t, "redis86")).Client(t))
	for name, got := range tipsOf(servertest.Start(t).Client(t)) {
		if (valkey[name] != "" || redis[name] != "") && got != valkey[name] && got != redis[name] {
			t.Errorf("%s has the tips %s; in Valkey %s, in Redis %s", name, got, valkey[name], redis[name])
		}
	}
}

func TestCommandsAreDescribedAsInRedis(t *testing.T) {
	ours, real := servertest.Start(t).Client(t), servertest.StartRedis(t).Client(t)
	names, ok := ours.Do("COMMAND", "LIST").([]any)
	if !ok || len(names) < 100 {
		t.Fatalf("COMMAND LIST: %v", names)
	}
	for _, name := range names {
		if strings.Contains(fmt.Sprint(name), "|") {
			continue // comes with its container
		}
		got := described(ours.Do("COMMAND", "INFO", fmt.Sprint(name)).([]any)[0])
		want := described(real.Do("COMMAND", "INFO", fmt.Sprint(name)).([]any)[0])
		for _, line := range got {
			if strings.Contains(line, " has tips ") || slices.Contains(want, line) || slices.ContainsFunc(describedDifferently, func(p string) bool { return strings.HasPrefix(line, p) }) {
				continue
			}
			t.Errorf("here %s; Redis has other", line)
		}
	}
}

func TestCommandRepliesTheSameWhenItsReplyIsLent(t *testing.T) {
	c := servertest.Start(t).Client(t)
	want := c.Raw("COMMAND") // the first one is written into the buffer
	const times = 50         // more than the socket takes at once
	c.Write([]byte(strings.Repeat("COMMAND\r\n", times) + "CLIENT REPLY SKIP\r\nCOMMAND\r\n"))
	for i := range times {
		if c.RawReply() != want {
			t.Fatalf("reply %d differs", i)
		}
	}
	c.Must("OK", "MULTI")
	c.Must("QUEUED", "COMMAND")
	if c.Raw("EXEC") != "*1\r\n"+want {
		t.Error("the reply in a transaction differs")
	}
}
