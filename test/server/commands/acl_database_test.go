package commands_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// databaseRules are the replies of Valkey 9.1, and ours: to the administrator, and to a user
// who may use database 1 only and begins in database 0.
var databaseRules = []struct{ who, call, want string }{
	{"admin", "ACL SETUSER u on nopass ~* &* +@all db=1", "OK"},
	{"admin", "ACL SETUSER w db=3,1,01", "OK"},
	{"admin", "ACL SETUSER w db=", "ERR Error in ACL SETUSER modifier 'db=': Syntax error"},
	{"admin", "ACL SETUSER w db=-1", "ERR Error in ACL SETUSER modifier 'db=-1': The provided database ID is out of range"},
	{"admin", "ACL SETUSER w db=1,", "ERR Error in ACL SETUSER modifier 'db=1,': Syntax error"},
	{"admin", "ACL SETUSER v resetdbs (db=0 ~x +get)", "OK"},
	{"admin", "ACL LIST", "[user default on nopass ~* &* +@all user u on nopass ~* &* db=1 +@all user v off resetchannels resetdbs -@all (~x resetchannels db=0 -@all +get) " +
		"user w off resetchannels db=1,3 -@all]"},
	{"user", "PING", "PONG"},
	{"user", "GET k", denied}, {"user", "DBSIZE", denied}, {"user", "SCAN 0", denied}, {"user", "FLUSHDB", denied}, {"user", "FLUSHALL", denied},
	{"user", "SWAPDB 1 2", denied}, {"user", "SELECT 2", denied}, {"user", "SELECT 99", "ERR DB index is out of range"},
	{"user", "SELECT 1", "OK"}, {"user", "SET k v", "OK"}, {"user", "DBSIZE", "1"},
	{"user", "MOVE k 2", denied}, {"user", "COPY k l DB 0", denied}, {"user", "COPY k l DB 1", "1"}, {"user", "FLUSHALL", denied},
	{"user", "MULTI", "OK"}, {"user", "SELECT 0", denied}, {"user", "EXEC", "EXECABORT Transaction discarded because of previous errors."},
	{"user", "EVAL return(redis.pcall('select',0).err~=nil) 0", "1"},
	// Queued commands are judged by the database that they will find selected.
	{"admin", "ACL SETUSER u reset on nopass (db=0 ~* +@all -get) (db=1 ~* +@all -set)", "OK"},
	{"user", "SELECT 0", "OK"}, {"user", "GET k", "NOPERM User u has no permissions to run the 'get' command"},
	{"user", "MULTI", "OK"}, {"user", "SELECT 1", "QUEUED"}, {"user", "GET none", "QUEUED"}, {"user", "SELECT 0", "QUEUED"}, {"user", "SET k v", "QUEUED"},
	{"user", "EXEC", "[OK <nil> OK OK]"},
	{"user", "MULTI", "OK"}, {"user", "SELECT 1", "QUEUED"}, {"user", "SET k v", "NOPERM User u has no permissions to run the 'set' command"},
	{"user", "EXEC", "EXECABORT Transaction discarded because of previous errors."},
	{"admin", "ACL SETUSER u reset on nopass ~* +@all db=1", "OK"},
	{"admin", "ACL DRYRUN u MOVE k 2", "User u has no permissions to access database 2"},
	{"admin", "ACL DRYRUN u SELECT 0", "User u has no permissions to access database 0"},
	{"admin", "ACL DRYRUN u GET k", "User u has no permissions to access database GET"},
	{"admin", "ACL DRYRUN u SELECT 1", "OK"},
	{"admin", "ACL SETUSER u alldbs", "OK"},
	{"user", "FLUSHALL", "OK"},
}

const denied = "NOPERM No permissions to access database"

func TestUsersAreLimitedToDatabasesAsInValkey91(t *testing.T) {
	rig.WithPeers(t, []string{"valkey91"}, func(t *testing.T, i *servertest.Instance) {
		clients := map[string]*servertest.Client{"admin": i.Client(t), "user": i.Client(t)}
		for _, row := range databaseRules {
			c := clients[row.who]
			if row.call == "PING" {
				c.Must("OK", "AUTH", "u", "any")
			}
			if got := strings.ReplaceAll(fmt.Sprint(c.Do(strings.Fields(row.call)...)), " sanitize-payload", ""); got != row.want {
				t.Errorf("%s: %s: %s; want %s", row.who, row.call, got, row.want)
			}
		}
		log := fmt.Sprint(clients["admin"].Do("ACL", "LOG"))
		if !strings.Contains(log, "reason database context lua object 0 username u") || !strings.Contains(log, "reason database context toplevel object flushall") {
			t.Errorf("ACL LOG has %s", log)
		}
		if n := clients["admin"].Info("stats")["acl_access_denied_db"]; n == "" || n == "0" {
			t.Errorf("acl_access_denied_db is %q", n)
		}
	})
}

func TestAUserIsMadeAgainWithItsDatabases(t *testing.T) {
	c := servertest.Start(t).Client(t)
	c.Must("OK", "ACL", "SETUSER", "u", "on", "nopass", "~*", "+@all", "db=1,2", "(resetdbs +get)")
	line := fmt.Sprint(c.Do("ACL", "LIST").([]any)[1])
	again := servertest.Start(t, append([]string{"--user"}, strings.Fields(line)[1:]...)...).Client(t)
	if got := fmt.Sprint(again.Do("ACL", "LIST").([]any)[1]); got != line {
		t.Errorf("the user became %s; it was %s", got, line)
	}
	if got := fmt.Sprint(again.Do("ACL", "GETUSER", "u")); !strings.Contains(got, "databases db=1,2") {
		t.Errorf("GETUSER says %s", got)
	}
}
