package coincidence

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Commands are spelled inline, as a person types them.

func (g *game) oneOf(words ...string) string { return words[g.rand.IntN(len(words))] }

// write returns commands that change data. Most give another result when they are executed twice.
func (g *game) write() []string {
	n, db := strconv.Itoa(g.rand.IntN(20)), g.oneOf("0", "1", "2")
	soon := strconv.Itoa(1 + g.rand.IntN(30)) // milliseconds
	writes := [][]string{
		{"INCR number" + n},
		{"RPUSH list " + n},
		{"LPOP list"},
		{"BLMOVE list other LEFT RIGHT 0.002"},
		{"SET large" + n + " " + strings.Repeat("x", 1<<g.rand.IntN(16))},
		{"SELECT " + db, "INCR number" + n},
		{"MULTI", "INCR number" + n, "SELECT " + db, "RPUSH list " + n, "EXEC"},
		{`EVAL "redis.call('incr', KEYS[1]) redis.call('select', 2) redis.call('incr', KEYS[1])" 1 number` + n},
		{"XADD stream * field " + n},
		{"XGROUP CREATE stream group 0 MKSTREAM", "XREADGROUP GROUP group " + n + " COUNT 2 STREAMS stream >"},
		{"PEXPIRE number" + n + " " + soon},
		{"HSET hash " + n + " 1", "HPEXPIRE hash " + soon + " FIELDS 1 " + n},
		{"HINCRBY hash " + n + " 1"},
		{"SPOP set 3"},
		{"MOVE " + g.oneOf("list", "set", "hash", "number"+n) + " " + db},
		{"RENAME " + g.oneOf("list other", "other list", "many1 many2")},
		// The server does other things in the middle of this one.
		{`EVAL "redis.call('select', 1) redis.call('incr', 'slow') for i = 1, 1000000 do end redis.call('incr', 'slow')" 0`},
		// With these a snapshot takes several turns.
		{`EVAL "for i = 1, 1000 do redis.call('incr', 'many' .. i) redis.call('sadd', 'set', 'member' .. i) end" 0`},
		{`EVAL "for i = 1, 30 do redis.call('setrange', 'wide' .. i, 20000, ARGV[1]) end" 0 ` + n},
	}
	return writes[g.rand.IntN(len(writes))]
}

// event returns commands that change the files, the links, or all data at once.
func (g *game) event() []string {
	events := [][]string{
		{"BGREWRITEAOF"}, {"BGREWRITEAOF"}, {"BGSAVE"}, {"SAVE"},
		{"CONFIG SET appendfsync " + g.oneOf("always", "everysec", "no")},
		{"CONFIG SET repl-backlog-size " + g.oneOf("16kb", "10mb")},
		{"CONFIG SET repl-diskless-sync " + g.oneOf("no", "yes")},
		{"CONFIG SET repl-diskless-load " + g.oneOf("disabled", "swapdb", "on-empty-db")},
		{"CLIENT KILL TYPE " + g.oneOf("master", "replica")},
		{g.oneOf("FLUSHALL", "FLUSHALL ASYNC", "FLUSHDB", "SWAPDB 0 1")},
		{"CONFIG SET maxmemory 1mb", "GET evicting", "CONFIG SET maxmemory 0"},
		{"CLIENT PAUSE 3 WRITE"},
	}
	return events[g.rand.IntN(len(events))]
}

// transaction makes one of several steps, which may be transactions themselves.
func transaction(steps ...[]string) []string {
	inner := slices.DeleteFunc(slices.Concat(steps...), func(command string) bool { return command == "MULTI" || command == "EXEC" })
	return slices.Concat([]string{"MULTI"}, inner, []string{"EXEC"})
}

// packet is what a server gets at once: some writes and events, and a look at the data after each.
func (g *game) packet(at *node, event func() []string) (commands []string) {
	var steps []string
	for range g.rand.IntN(5) {
		step := g.write()
		switch g.rand.IntN(10) {
		case 0, 1, 2:
			step = event()
		case 3:
			step = transaction(step, event(), g.write())
		}
		commands = slices.Concat(commands, step, look)
		steps = append(steps, fmt.Sprintf("%.50s", step))
	}
	g.tell("%s: %s", at.name, strings.Join(steps, " "))
	return commands
}

// nap ends a packet. Meanwhile the ends of snapshots, news from other servers and further requests pile up for one turn.
func (g *game) nap() string { return "DEBUG SLEEP " + g.oneOf("0", "0.001", "0.004", "0.02") }
