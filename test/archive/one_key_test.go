package archive_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// says runs a subcommand as a user would, and checks its output.
func (l location) says(args string, texts ...string) string {
	l.t.Helper()
	out, err := l.command(append(strings.Fields(args), "--from", l.url)...).CombinedOutput()
	must(l.t, err)
	for _, text := range texts {
		if !strings.Contains(string(out), text) {
			l.t.Fatalf("%s: %q is missing in\n%s", args, text, out)
		}
	}
	return string(out)
}

// The steps are those of "Get an overwritten key back" in docs/backup-recovery.md.
func TestAKeyThatWasOverwrittenTwiceGetsItsLastGoodValue(t *testing.T) {
	t.Parallel()
	source, l := startServer(t), newDirectory(t)
	c := source.Client(t)
	l.begin(source)
	for _, price := range []string{"100", "120", "0"} {
		moment()
		c.Must("OK", "SET", "price", price)
	}
	l.settle(c)

	history := l.says("search --match price --since 1h --values", "SET price 100\n", "SET price 120\n", "SET price 0\n", "3 writes match")
	until := regexp.MustCompile(`before the last write, use (--until \S+)`).FindStringSubmatch(history)[1]
	restore := "restore-keys --into redis://" + source.Addr + " --match price " + until
	l.says(restore+" --dry-run --values", `db 0  price  string  "120"`, "1 exists and is kept")
	l.says(restore+" --as price:old", "restored 1 key of", `: "price:old"`)
	c.Must("[0 120]", "MGET", "price", "price:old")
	l.says(restore+" --replace", "1 replaces an existing key")
	c.Must("120", "GET", "price")

	l.says("search --match price --command SET --limit 1 --latest --values", "SET price 0\n", "Only the last one is shown")
	l.says("search --key price --command SET", "SET price\n")
	l.says("search --key pric[e]", "0 writes match")
	l.says("search --match price --command SET --limit 2", "SET price\n", "Only the first 2 are shown", "add --values")
	l.says("search --match price --command SET "+until+" --limit 0", "2 writes match")
	l.says("search --match price --command SET --since 1h --until 1ms", "3 writes match")
	l.expect(control.TargetUnreachable, "", "restore-keys", "--into=redis://"+source.Addr, "--match=price", "--until=10m")
}

func TestValuesStayTextAndAreCut(t *testing.T) {
	t.Parallel()
	source, l := startServer(t), newDirectory(t)
	c := source.Client(t)
	l.begin(source)
	c.Must("OK", "SET", "text", "\x1b[2J\n"+strings.Repeat("x", 1<<20))
	c.Must("1", "HSET", "hash", "name", "Zoë \u202e")
	l.settle(c)
	restore := "restore-keys --into redis://" + source.Addr + " --match * --history newest --dry-run --values"
	for _, command := range []string{"search --values", restore} {
		out := l.says(command, `"\x1b[2J\nxxx`, "…(1048581 bytes)", `"Zoë \u202e"`)
		if len(out) > 1000 || strings.ContainsAny(out, "\x1b\u202e") {
			t.Errorf("%s prints %.2000q", command, out)
		}
	}
}
