package compat

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/disk/check"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/scratch"
)

func releasedServer(t *testing.T, commit string) string {
	t.Helper()
	return filepath.Join(released(t, commit), "bin/lockstep-server")
}

// sharedMemory returns a directory that released and present servers can both be given. Package servertest gives
// only present ones some of their own.
func sharedMemory(t *testing.T) string {
	t.Helper()
	memory, remove, err := scratch.Memory()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(remove)
	return memory
}

func startReleased(t *testing.T, commit string, directives ...string) *servertest.Instance {
	t.Helper()
	return servertest.StartBinary(t, releasedServer(t, commit), directives...)
}

func TestDirectives(t *testing.T) {
	for _, commit := range releases {
		now := servertest.Start(t).Client(t)
		for pair := range slices.Chunk(startReleased(t, commit).Client(t).Do("CONFIG", "GET", "*").([]any), 2) {
			name, value := pair[0].(string), pair[1].(string)
			if _, err := config.Load([]string{"--" + name, value}, nil); err != nil {
				t.Errorf("since %s: %v", commit, err)
			}
			if len(now.Do("CONFIG", "GET", name).([]any)) == 0 {
				t.Errorf("since %s CONFIG GET has lost %s", commit, name)
			}
		}
	}
}

func TestCommandsAndINFO(t *testing.T) {
	offered := func(c *servertest.Client) surface {
		s := surface{}
		for field := range c.Info() {
			s.add("%s in INFO", field)
		}
		for _, name := range c.Do("COMMAND", "LIST").([]any) {
			arity := c.Do("COMMAND", "INFO", name.(string)).([]any)[0].([]any)[1].(int64)
			for n := range int64(12) {
				if n == arity || arity < 0 && n >= -arity {
					s.add("%s of %d words", name, n)
				}
			}
		}
		return s
	}
	offered(startReleased(t, releases[0], "--appendonly", "yes").Client(t)).keptIn(t, offered(servertest.StartProcess(t, "--appendonly", "yes").Client(t)))
}

// values has how each kind is written and read. KEY stands for its name, N for a number that counts up.
var values = []struct{ write, read string }{
	{"APPEND KEY N-text-that-compresses", "GET KEY"},
	{"SET KEY N PXAT 4102444800000", "PEXPIRETIME KEY"},
	{"RPUSH KEY N", "LRANGE KEY 0 -1"},
	{"SADD KEY N", "SORT KEY"},
	{"SADD KEY mN", "SORT KEY ALPHA"},
	{"HSET KEY fN N", "HMGET KEY f1 f3 f600"},
	{"HSETEX KEY PXAT 4102444800000 FIELDS 1 fN N", "HPEXPIRETIME KEY FIELDS 2 f1 f600"},
	{"ZADD KEY N.5 mN", "ZRANGE KEY 0 -1 WITHSCORES"},
	{"PFADD KEY N", "PFCOUNT KEY"},
	{"XADD KEY N-1 f N", "XRANGE KEY - +"},
	{"XGROUP CREATE KEY gN 0 MKSTREAM", "XINFO GROUPS KEY"},
}

// populate writes small and large values of all kinds that a server knows, and returns how to read them.
func populate(t *testing.T, c *servertest.Client, db string) (reads [][]string) {
	t.Helper()
	c.Must("OK", "SELECT", db)
	c.Do("FUNCTION", "LOAD", "#!lua name=l"+db+"\nredis.register_function('f"+db+"', function() return 1 end)")
	reads = [][]string{{"SELECT", db}, {"DBSIZE"}, {"FCALL", "f" + db, "0"}}
	for kind, v := range values {
		name, args, _ := strings.Cut(v.write, " ")
		if c.Do("COMMAND", "INFO", name).([]any)[0] == nil {
			continue
		}
		for _, size := range []int{3, 600} {
			key := fmt.Sprint(kind, ":", size)
			for n := range size {
				if err, failed := c.Do(strings.Fields(name + " " + strings.NewReplacer("KEY", key, "N", fmt.Sprint(n+1)).Replace(args))...).(error); failed {
					t.Fatalf("%s: %v", v.write, err)
				}
			}
			reads = append(reads, strings.Fields(strings.Replace(v.read, "KEY", key, 1)))
		}
	}
	return reads
}

// content is what a server has replied to reads.
type content struct {
	reads   [][]string
	replies []string
}

func remember(c *servertest.Client, reads [][]string) content {
	seen := content{reads: append(slices.Clone(reads), []string{"DEBUG", "DIGEST"})}
	for _, command := range seen.reads {
		seen.replies = append(seen.replies, c.Raw(command...))
	}
	return seen
}

func (want content) heldBy(t *testing.T, c *servertest.Client) {
	t.Helper()
	for i, command := range want.reads {
		if got := c.Raw(command...); got != want.replies[i] {
			t.Errorf("%s: %.200q, want %.200q", command, got, want.replies[i])
		}
	}
}

func TestDataDirectoriesOpenWhole(t *testing.T) {
	type directory struct {
		commit, wrote, opens string // the last two are values of appendonly
		killed               bool
	}
	var directories []directory
	for _, commit := range releases {
		directories = append(directories, directory{commit, "no", "no", false}, directory{commit, "no", "yes", false})
	}
	for _, commit := range since(firstWithAOF) {
		directories = append(directories, directory{commit, "yes", "yes", false}, directory{commit, "yes", "yes", true})
	}
	for _, tt := range directories {
		t.Run(fmt.Sprintf("%+v", tt), func(t *testing.T) {
			t.Parallel()
			directives := []string{"--dir", t.TempDir(), "--save", "3600 1", "--enable-debug-command", "yes", "--appendonly"}
			if tt.killed {
				directives = append([]string{"--lockstep-shared-memory", sharedMemory(t)}, directives...)
			}
			old := startReleased(t, tt.commit, append(directives, tt.wrote)...)
			c := old.Client(t)
			reads := populate(t, c, "0")
			c.Must("OK", "SAVE")
			if tt.wrote == "yes" {
				c.Do("BGREWRITEAOF")
				c.AwaitInfo("persistence", "aof_rewrites", "1")
			}
			want := remember(c, append(reads, populate(t, c, "9")...))
			if tt.killed {
				old.Kill()
			} else {
				old.Stop(t)
			}
			var report strings.Builder
			if good, err := check.Run(&report, old.Dir, false); !good {
				t.Errorf("check: %v\n%s", err, &report)
			}
			for range 2 { // the second start finds what the first has made of it
				s := servertest.Start(t, append(directives, tt.opens)...)
				want.heldBy(t, s.Client(t))
				s.Stop(t)
			}
		})
	}
}
