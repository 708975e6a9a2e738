package command

import (
	"bytes"
	"strings"
	"testing"
)

// turningPoints are the lengths in bytes at which a value, or what holds it, takes another form: in a listpack,
// an entry, a node, a block or a reply.
var turningPoints = []int{64, 128, 256, 4096, 8192, 10<<10 + 256, 12 << 10, 16 << 10, 64 << 10}

// nearTemplates are commands about one key, by its type. ~a and ~b are two values of the length that is being
// tried, and ~h has half of it. The first line makes the key.
var nearTemplates = []string{`
SET key ~a
SET key [~b|~h|x] [|KEEPTTL]
APPEND key [x|~h]
SETRANGE key [0|1|20] [x|~b]
GETRANGE key [0|1] -1
SETBIT key 9 1
GETEX key [PERSIST|EX t]`, `
RPUSH key ~a
[LPUSH|RPUSH] key [x|x|~b|~h|~h ~h]
[LPOP|RPOP] key
LINSERT key [BEFORE|AFTER] [x|~a|none] [x|~b]
LSET key [0|-1] [x|~b|~h]
LREM key [0|1|-1] [x|~a]
LMOVE key key [LEFT|RIGHT] [LEFT|RIGHT]
LTRIM key [0|1] [-1|-2]
LPOS key [x|7|~a] RANK -1`, `
HSET key [f ~a|~a value|~h ~h]
HSET key [f|g|~a|~b] [x|~b|~h]
HDEL key [f|g|~a]
HGET key [f|g|~a]
HINCRBY key [n|~b] 1000
HSTRLEN key f`, `
SADD key [~a|1 2|~h]
SADD key [3|x|~a|~b|~h]
SREM key [1|x|~a]
SMOVE key other [x|~a]
SISMEMBER key [~a|~b]
SUNIONSTORE key key other`, `
ZADD key 1 [~a|~h]
ZADD key [0|1|2.5] [x|~a|~b|~h]
ZINCRBY key 3 [x|~a]
ZREM key [x|~a]
[ZPOPMIN|ZPOPMAX] key
ZRANK key [~a|~b]
ZUNIONSTORE key 2 key other`, `
XADD key 1-1 [f ~a|~a value]
XADD key 1-* [f x|f ~b|f ~h|~a x]
XDEL key [1-1|1-2|1-3]
XTRIM key MAXLEN [1|2]
[XRANGE key - +|XREVRANGE key + -]`,
}

// Random lengths seldom meet the few bytes in which one rule has already changed and another has not: a list
// that began with an element of 8,180 bytes got an empty node. So every length near a turning point gets short
// stories of its own.
func TestValuesOfEveryLengthNearATurningPointBehaveAsOnRedis(t *testing.T) {
	c := newComparison(t, newSubject(t), startRedis(t))
	g := newGenerator(variable(t, "LOCKSTEP_SEED", 1))
	for _, point := range turningPoints {
		for length := point - 40; length <= point+2; length++ {
			values := map[string][]byte{
				"~a": bytes.Repeat([]byte("a"), length), "~b": bytes.Repeat([]byte("b"), length), "~h": bytes.Repeat([]byte("h"), length/2),
			}
			g.group.word = func(_ *generator, word string) ([][]byte, bool) { return [][]byte{values[word]}, values[word] != nil }
			for _, text := range nearTemplates {
				if tellStory(c, g, lines(text)); c.found != "" {
					t.Fatalf("length %d: %.1000s\nafter\n\t%.5000s", length, c.found, strings.Join(spellAll(c.history), "\n\t"))
				}
			}
		}
	}
}

// tellStory makes a key and changes it a few times.
func tellStory(c *comparison, g *generator, templates []string) {
	const anyType = "[COPY key other REPLACE|RENAME other key|EXPIRE key t|PERSIST key]"
	c.history = nil
	c.step(g.fill("DEL key other"))
	c.step(g.fill(templates[0]))
	for range 10 {
		if line := g.pick(append(templates[1:], anyType)); c.found == "" {
			c.step(g.fill(line))
		}
	}
	c.compareData()
}
