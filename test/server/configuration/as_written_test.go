package configuration_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func says(t *testing.T, c *servertest.Client, want string, command ...string) {
	t.Helper()
	if got := c.Raw(command...); !strings.Contains(got, want) {
		t.Errorf("%q: %q lacks %q", command, got, want)
	}
}

func TestRenamedCommandsKeepTheirNamesInStreamAndLog(t *testing.T) {
	long := strings.Repeat("0a", 20)
	primary := servertest.Start(t, "--appendonly", "yes", "--repl-diskless-sync-delay", "0", "--rename-command", "FLUSHDB", "", "--rename-command", "VADD", "",
		"--rename-command", "INCR", long, "--rename-command", "XGROUP", "team", "--rename-command", "BLPOP", "take", "--rename-command", "SORT", "order")
	replica := servertest.Start(t, "--replicaof", "127.0.0.1", strconv.Itoa(primary.Port), "--rename-command", "INCR", "", "--rename-command", "HPEXPIREAT", "").Client(t)
	replica.AwaitInfo("replication", "master_link_status", "up")
	c, waiter := primary.Client(t), primary.Client(t)
	says(t, c, "unknown command", "flushdb")
	says(t, c, "unknown command", "")
	says(t, c, "unknown command", "INCR", "n")
	says(t, c, "Unknown Redis command", "EVAL", "return redis.call('flushdb')", "0")
	c.Must("1", strings.ToUpper(long), "n")
	c.Must("2", "EVAL", "return redis.call(ARGV[1], 'n')", "0", long)
	waiter.Send("take", "list", "0")
	c.AwaitBlocked(1)
	for _, command := range []string{"MULTI", long + " n", "team CREATE s g 0 MKSTREAM", "RPUSH list a b", "HSET h f 1", "HEXPIREAT h 4102444800 FIELDS 1 f", "EXEC"} {
		c.Do(strings.Fields(command)...)
	}
	waiter.Receive()
	waiter.Must("1", "WAIT", "1", "0")
	c.Must("OK", "ACL", "SETUSER", "default", "resetkeys", "~list")
	says(t, c, "NOPERM", "order", "list", "ALPHA", "STORE", "elsewhere")
	primary.Stop(t)
	for _, c := range []*servertest.Client{replica, servertest.Start(t, "--dir", primary.Dir, "--appendonly", "yes").Client(t)} {
		c.Must("3", "GET", "n")
		c.Must("1", "EXISTS", "s")
		c.Must("1", "LLEN", "list")
		c.Must("[4102444800]", "HEXPIRETIME", "h", "FIELDS", "1", "f")
	}
}

func TestAWrongRenameEndsTheStart(t *testing.T) {
	for want, names := range map[string][2]string{"no such command": {"FLUSHAL", ""}, "another command": {"DEL", "get"}} {
		if err := servertest.TryStart(t, "--rename-command", names[0], names[1]); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", names, err)
		}
	}
}

func TestRequirepassHoldsBesideAnACLFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "users.acl")
	if err := os.WriteFile(file, []byte("\ufeff# ours\ruser\tapp  on >p ~* +@all -vadd -clusterscan -@search\r"), 0o600); err != nil {
		t.Fatal(err)
	}
	s := servertest.Start(t, "--requirepass", "x", "--aclfile", file)
	for range 2 {
		c := s.Client(t)
		says(t, c, "NOAUTH", "GET", "k")
		c.Must("OK", "AUTH", "app", "p")
		c.Must("OK", "AUTH", "x")
		says(t, c, "Unknown command", "ACL", "SETUSER", "app", "-flushal")
		c.Must("OK", "ACL", "LOAD")
	}
}

func TestUsersTextMakesNoLines(t *testing.T) {
	const text, escaped = "a\r\nrole:x\x1b[0m", `a\x0d\x0arole:x\x1b[0m`
	s := servertest.Start(t, "--availability-zone", text, "--repl-diskless-sync-delay", "0")
	servertest.Start(t, "--replicaof", "127.0.0.1", strconv.Itoa(s.Port), "--replica-announce-ip", text+",port=1")
	c := s.Client(t)
	c.AwaitInfo("replication", "connected_slaves", "1")
	c.Do("EVAL", "redis.log(redis.LOG_WARNING, KEYS[1]) return {err='a:b x'}", "1", text)
	says(t, c, `errorstat_a\x3ab:count=1`, "INFO", "errorstats")
	says(t, c, "slave0:ip="+escaped+`\x2cport\x3d1,port=`, "INFO", "replication")
	for _, lines := range []string{c.Text("INFO", "everything"), s.Log()} {
		if strings.Contains(lines, "\x1b") || !strings.Contains(lines, escaped) {
			t.Errorf("%q", lines)
		}
	}
}

func TestTheAnnouncedVersion(t *testing.T) {
	for want, directives := range map[string][]string{"7.4.0": nil, "7.2.4": {"--lockstep-redis-version", "7.2.4"}} {
		c := servertest.Start(t, directives...).Client(t)
		if got := c.Do("HELLO").([]any)[3]; got != want {
			t.Errorf("HELLO says %v", got)
		}
		says(t, c, "redis_version:"+want, "INFO")
		c.Must(want, "EVAL", "return redis.REDIS_VERSION", "0")
		for _, newIn74 := range []string{"HSCAN h 0 NOVALUES", "XREAD STREAMS s +", "CLIENT KILL MAXAGE 100000", "HPTTL h FIELDS 1 f"} {
			if err, failed := c.Do(strings.Fields(newIn74)...).(error); failed {
				t.Errorf("%s: %v", newIn74, err)
			}
		}
	}
}

func TestAGroupHasReadNoMoreThanWasAdded(t *testing.T) {
	c := servertest.Start(t).Client(t)
	c.Must("1-1", "XADD", "s", "1-1", "f", "v")
	for _, command := range []string{"XGROUP CREATE s g 0 ENTRIESREAD 7", "XGROUP SETID s g $ ENTRIESREAD 7"} {
		c.Must("OK", strings.Fields(command)...)
		says(t, c, "entries-read\r\n:1\r\n", "XINFO", "GROUPS", "s")
	}
	says(t, c, "lag\r\n:0\r\n", "XINFO", "GROUPS", "s")
}

func TestRedis70ReadsALogWithNewerCommands(t *testing.T) {
	s := servertest.Start(t, "--appendonly", "yes")
	c := s.Client(t)
	for _, command := range []string{"HSET h f 1", "HEXPIRE h 999 FIELDS 1 f", "HPERSIST h FIELDS 1 f", "XADD s 1-1 f v", "XGROUP CREATE s g 0",
		"XREADGROUP GROUP g c STREAMS s >", "XNACK s g FAIL IDS 1 1-1", "XCFGSET s IDMP-DURATION 5", "XADD s IDMP p 1 * f v", "SET last 1"} {
		if err, failed := c.Do(strings.Fields(command)...).(error); failed {
			t.Fatalf("%s: %v", command, err)
		}
	}
	s.Stop(t)
	c = servertest.StartRedis(t, "--dir", s.Dir, "--appendonly", "yes").Client(t)
	c.AwaitInfo("persistence", "loading", "0")
	c.Must("3", "DBSIZE")
	c.Must("2", "XLEN", "s")
}
