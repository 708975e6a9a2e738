package commands_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestBroadcastsNameOnlyKeysThatTheUserMayRead(t *testing.T) {
	for _, row := range []struct{ name, rules, writes, want string }{
		{"a pattern", "~ok:*", "SET secret:1 1; SET ok:1 1", "ok:1"},
		{"nothing", "~ok:*", "SET secret:1 1", ""},
		{"the right to write does not count", "%W~secret:* %R~ok:*", "MSET secret:1 1 ok:1 1", "ok:1"},
		{"a selector", "(~ok:* +get)", "MSET secret:1 1 ok:1 1", "ok:1"},
		{"a database", "~* db=0", "SELECT 1; SET secret:1 1; SET ok:1 1; SELECT 0; SET ok:1 1", "ok:1"},
		{"a right that comes after the write", "~ok:*", "SET secret:1 1; ACL SETUSER u ~*", ""},
		{"a right that goes after the write", "~ok:*", "SET ok:1 1; ACL SETUSER u resetkeys; SET ok:2 1", "ok:1"},
	} {
		t.Run(row.name, func(t *testing.T) {
			i := servertest.Start(t)
			admin, restricted, unrestricted := i.Client(t), i.Client(t), i.Client(t)
			admin.Must("OK", "ACL", "SETUSER", "u", "on", "nopass", "+@all")
			admin.Must("OK", append([]string{"ACL", "SETUSER", "u"}, strings.Fields(row.rules)...)...)
			restricted.Must("OK", "AUTH", "u", "any")
			for _, c := range []*servertest.Client{unrestricted, restricted} {
				c.Do("HELLO", "3")
				c.Must("OK", "CLIENT", "TRACKING", "ON", "BCAST")
			}
			transact(admin, row.writes)
			if got := invalidated(restricted); got != row.want {
				t.Errorf("the user has heard of %q, want %q", got, row.want)
			}
			if got := invalidated(unrestricted); !strings.Contains(got, row.want) || got == "" {
				t.Errorf("the default user has heard of %q", got)
			}
		})
	}
}

func TestABroadcastIsJudgedByTheUserAtTheTimeOfTheWrite(t *testing.T) {
	c := servertest.Start(t).Client(t)
	c.Must("OK", "ACL", "SETUSER", "u", "on", "nopass", "+@all", "%W~*")
	c.Do("HELLO", "3")
	c.Must("OK", "CLIENT", "TRACKING", "ON", "BCAST")
	transact(c, "SET before 1; AUTH u any; SET after 1")
	if got := invalidated(c); got != "before" {
		t.Errorf("the client has heard of %q", got)
	}
}

// transact runs commands within one iteration of the event loop.
func transact(c *servertest.Client, commands string) {
	c.Must("OK", "MULTI")
	for command := range strings.SplitSeq(commands, ";") {
		c.Must("QUEUED", strings.Fields(command)...)
	}
	c.Do("EXEC")
}

// invalidated returns the keys of the messages that have been sent to c.
func invalidated(c *servertest.Client) string {
	var keys []string
	for reply := fmt.Sprint(c.Do("PING")); reply != "PONG"; reply = fmt.Sprint(c.Receive()) {
		keys = append(keys, strings.Trim(strings.TrimPrefix(reply, "[invalidate "), "[]"))
	}
	return strings.Join(keys, " ")
}
