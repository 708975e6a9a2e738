package needs

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/process/config"
)

// source answers as a server with those directives and users would, and refuses the commands that are denied.
func source(directives map[string]string, users []string, denied ...string) Ask {
	return func(words ...string) ([]string, error) {
		switch {
		case slices.Contains(denied, words[0]):
			return nil, ErrRefused
		case words[0] == "INFO":
			return []string{"# Memory\r\nmaxmemory:1000\r\nmaxmemory_policy:" + directives[policy] + "\r\n"}, nil
		case words[0] == "ACL":
			return users, nil
		}
		if value, has := directives[words[2]]; has {
			return []string{words[2], value}, nil
		}
		return nil, nil
	}
}

var (
	cache = map[string]string{policy: "allkeys-lru", "notify-keyspace-events": "xaE", databases: "16", "timeout": "300"}
	users = []string{
		"user default on nopass sanitize-payload ~* &* +@all", "user old off ~* +@all", "user copy on #ab resetchannels -@all +psync",
		"user jobs@shop on sanitize-payload #5e88 ~queue:* resetchannels alldbs -@all +@list",
	}
)

func TestTheSpecHasWhatTheDefaultsLack(t *testing.T) {
	n, err := Read(source(cache, users))
	want := []string{
		`config: {maxmemory-policy: "allkeys-lru", notify-keyspace-events: "xE", databases: "21", timeout: "300"}`,
		"# access: Open  # the source needs no password; without this line, give clients the one in NAME-app",
		"users:",
		`- {name: "jobs@shop", rules: "~queue:* -@all +@list", passwordSecret: {name: users, key: "jobs_ashop"}}  # create that Secret`,
	}
	if got := n.Spec(21); err != nil || !slices.Equal(got, want) || n.CacheBytes() != 1000 || len(n.Unseen) > 0 {
		t.Errorf("got %q, %v, %+v", got, err, n)
	}
}

func TestTheStandardsAreTheServersDefaults(t *testing.T) {
	n, err := Read(source(config.Default().Values(), []string{"user default on #ab ~* &* +@all"}))
	if spec := n.Spec(16); err != nil || len(spec) > 0 || len(n.Settings) != len(settings) {
		t.Errorf("got %q, %v, %v", spec, err, n.Settings)
	}
}

func TestOnlyWhatChangesResultsIsADifference(t *testing.T) {
	n, _ := Read(source(cache, users))
	c := Cluster{Directives: config.Default().Values(), User: having(false, false)}
	got := n.Differences(c)
	if len(got) != 3 || !strings.Contains(got[0], "allkeys-lru") || !strings.Contains(got[1], `"xE"`) ||
		!strings.Contains(got[2], "jobs@") {
		t.Errorf("with the defaults: %q", got)
	}
	c.Directives[policy], c.Directives["notify-keyspace-events"], c.Directives[databases] = "allkeys-lru", "AKE", "32"
	c.User = having(true, false, "ab")
	if got := n.Differences(c); len(got) != 2 || !strings.Contains(got[0], "other permissions") || !strings.Contains(got[1], "passwords") {
		t.Errorf("with another user of that name: %q", got)
	}
	c.User = having(true, true, "ab", "5e88")
	if got := n.Differences(c); len(got) > 0 {
		t.Errorf("with more than is needed: %q", got)
	}
}

func TestWhatIsRefusedIsListedAndWhatBreaksIsAnError(t *testing.T) {
	n, err := Read(source(cache, users, "CONFIG", "ACL"))
	if err != nil || len(n.Unseen) != 2 || n.Settings[policy] != "allkeys-lru" {
		t.Errorf("got %+v, %v", n, err)
	}
	if _, err := Read(func(...string) ([]string, error) { return nil, io.EOF }); !errors.Is(err, io.EOF) {
		t.Errorf("on a broken connection: %v", err)
	}
}

func TestRolesAreAnObstacle(t *testing.T) {
	n, _ := Read(source(cache, []string{"role reader ~* +get", "user ann on #ab resetchannels -@all role=reader"}))
	if got := n.Obstacles(); len(got) != 1 || !strings.Contains(got[0], `"ann" has the ACL roles "reader"`) {
		t.Errorf("got %q", got)
	}
	if text := strings.Join(append(n.Anonymous().Spec(1), n.Anonymous().Obstacles()...), ""); strings.Contains(text, "reader") {
		t.Errorf("anonymous: %s", text)
	}
}

func TestAClusterMayEvictUnlessTheSourceRefusesWritesWhenFull(t *testing.T) {
	c := Cluster{Directives: map[string]string{policy: "allkeys-lru"}}
	for maxmemory, want := range map[int64]int{0: 0, 1000: 1} {
		n := Needs{Settings: map[string]string{policy: "noeviction"}, Maxmemory: maxmemory}
		if got := n.Differences(c); len(got) != want {
			t.Errorf("with maxmemory %d: %q", maxmemory, got)
		}
	}
}

func having(exists, sameRules bool, hashes ...string) func(string, string) (bool, bool, []string) {
	return func(string, string) (bool, bool, []string) { return exists, sameRules, hashes }
}

func TestOnlyTheSecretHasTheHashes(t *testing.T) {
	listed := []string{"user default on #d0d0 ~* &* +@all", "user a_b on #a1a1 #b2b2 ~* +get", "user free on nopass ~* +get"}
	n, _ := Read(source(nil, listed))
	wantSpec := []string{
		"users:",
		`- {name: "a_b", rules: "~* +get", passwordHashSecret: {name: old, key: "a__b"}}`,
		`- {name: "free", rules: "~* +get", passwordSecret: {name: users, key: "free"}}  # create that Secret`,
		`- {name: "default", rules: "~* &* +@all", passwordHashSecret: {name: old, key: "default"}}`,
	}
	if got := n.SpecWithHashes(1, "old"); !slices.Equal(got[len(got)-len(wantSpec):], wantSpec) {
		t.Errorf("the spec is %q", got)
	}
	if got := n.Hashes(); !slices.Equal(got, []string{`"a__b": "a1a1 b2b2"`, `"default": "d0d0"`}) {
		t.Errorf("the Secret has %q", got)
	}
	encoded, err := json.Marshal(n)
	shown := fmt.Sprint(string(encoded), n.Spec(1), n.Differences(Cluster{User: having(true, true)}), n.Anonymous().Hashes())
	if err != nil || strings.Contains(shown, "a1a1") || strings.Contains(shown, "d0d0") {
		t.Errorf("a hash is in %s (%v)", shown, err)
	}
}
