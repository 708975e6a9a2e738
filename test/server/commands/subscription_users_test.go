package commands_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestASubscriptionEndsWithTheUserWhoMadeIt(t *testing.T) {
	for change, receivers := range map[string]string{
		"ACL DELUSER ch":               "0",
		"ACL SETUSER ch resetchannels": "0",
		"ACL LOAD":                     "0",
		"ACL SETUSER ch &more":         "1",
		"ACL SETUSER other &different": "1",
		"ACL DELUSER between":          "1",
	} {
		t.Run(change, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "users.acl")
			if err := os.WriteFile(file, []byte("user other on nopass +@all\nuser between on nopass +@all\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			i := servertest.Start(t, "--aclfile", file)
			admin, subscriber := i.Client(t), i.Client(t)
			admin.Must("OK", "ACL", "SETUSER", "ch", "on", "nopass", "+@all", "&news")
			subscriber.Do("HELLO", "3", "AUTH", "ch", "any")
			subscriber.Must("[subscribe news 1]", "SUBSCRIBE", "news")
			subscriber.Must("OK", "AUTH", "between", "any")
			subscriber.Must("OK", "AUTH", "other", "any")
			admin.Do(strings.Fields(change)...)
			admin.Must(receivers, "PUBLISH", "news", "x")
		})
	}
}
