package commands_test

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func TestConditionsOfExecAreThoseOfTheNewestValkey(t *testing.T) {
	const ran, skipped, aborted = "*1\r\n+OK", "*-1", "-EXECABORT Transaction discarded because of: "
	rig.WithPeers(t, []string{"valkey92"}, func(t *testing.T, i *servertest.Instance) {
		c := i.Client(t)
		c.Must("OK", "MSET", "a", "1", "secret", "s")
		c.Must("1", "RPUSH", "list", "x")
		try := func(conditions, want string) {
			t.Helper()
			c.Must("OK", "MULTI")
			c.Must("QUEUED", "SET", "done", conditions)
			if got := c.Raw(strings.Fields("EXEC " + conditions)...); !strings.HasPrefix(got, want) {
				t.Errorf("EXEC %s: %q, want %q", conditions, got, want)
			}
			if hasRun := c.Do("GET", "done") == conditions; hasRun != (want == ran) {
				t.Errorf("EXEC %s has run: %v", conditions, hasRun)
			}
		}
		for conditions, want := range map[string]string{
			"IFEQ a 1": ran, "ifeq a 2": skipped, "IFEQ none 1": skipped, "IFNE a 1": skipped, "IFNE a 2": ran, "IFNE none 1": ran,
			"NX none XX list IFEQ a 1": ran, "XX a NX a": skipped, "XX none IFEQ list x": skipped, "IFNE list x": aborted + "WRONGTYPE",
			"IFEQ a": aborted + "invalid check condition syntax", "XX none ANY a": aborted + "invalid check condition syntax",
		} {
			try(conditions, want)
		}
		c.Must("OK", "ACL", "SETUSER", "app", "on", ">p", "~a", "~done", "+@all")
		c.Must("OK", "AUTH", "app", "p")
		try("XX a", ran)
		try("IFEQ secret s", aborted+"NOPERM")
	})
}
