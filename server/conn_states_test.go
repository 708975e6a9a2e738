package server_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestNewUsersDoNotRestrictThePrimary: its stream became a client of the default user, and the replica left out
// those commands of a transaction that this user may not run.
func TestNewUsersDoNotRestrictThePrimary(t *testing.T) {
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	replica := startWithUsers(t, "user default on nopass ~* +@all -incr\n").Client(t)
	replica.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
	replica.AwaitInfo("replication", "master_link_status", "up")
	replica.Must("OK", "ACL", "LOAD")
	c := primary.Client(t)
	transact(c, "INCR a", "SET b 2")
	c.Receive()
	c.Must("1", "WAIT", "1", "0")
	replica.Must("[1 2]", "MGET", "a", "b")
}

func startWithUsers(t *testing.T, users string) *servertest.Instance {
	path := filepath.Join(t.TempDir(), "users.acl")
	if err := os.WriteFile(path, []byte(users), 0o600); err != nil {
		t.Fatal(err)
	}
	return servertest.Start(t, "--aclfile", path)
}

// transact sends a transaction, and leaves the reply to EXEC unread.
func transact(c *servertest.Client, requests ...string) {
	c.Must("OK", "MULTI")
	for _, request := range requests {
		c.Must("QUEUED", strings.Fields(request)...)
	}
	c.Send("EXEC")
}
