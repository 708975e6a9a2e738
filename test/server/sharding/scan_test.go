package sharding

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

func TestClusterScanFindsEveryKeyAlthoughSlotsMove(t *testing.T) {
	set := shards.StartManaged(t, shards.Options{Shards: 1})
	first, second := set.Owner("any"), set.AddShard()
	set.Move(first, second, "4000-9000")
	const keys = 300
	for i := range keys {
		key := fmt.Sprint("k", i)
		set.Owner(key).Client().Must("OK", "SET", key, "v")
	}
	scan := func(between func(page int), options ...string) map[string]bool {
		found := map[string]bool{}
		for cursor, page := "0", 0; page == 0 || cursor != "0"; page++ {
			between(page)
			reply, ok := set.Owner(cursor).Client().Do(append([]string{"CLUSTERSCAN", cursor, "COUNT", "40"}, options...)...).([]any)
			if !ok || page > 200 {
				t.Fatalf("page %d with the cursor %s: %v", page, cursor, reply)
			}
			cursor = reply[0].(string)
			for _, key := range reply[1].([]any) {
				found[key.(string)] = true
			}
		}
		return found
	}
	found := scan(func(page int) {
		if page == 3 { // the first range grows, after some of its pages
			set.Move(second, first, "4000-6000")
		}
	})
	if len(found) != keys {
		t.Errorf("found %d of %d keys", len(found), keys)
	}
	for _, option := range []string{"MATCH k7", fmt.Sprint("SLOT ", slots.Of([]byte("k7")))} {
		if found := scan(func(int) {}, strings.Fields(option)...); len(found) != 1 || !found["k7"] {
			t.Errorf("with %s: %v", option, found)
		}
	}
	refuses := func(c *servertest.Client, cursor, want string) {
		if got := c.Raw("CLUSTERSCAN", cursor); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %s", cursor, got, want)
		}
	}
	refuses(second.Client(), "0-{b}-0", "-MOVED 3300 ")
	refuses(first.Client(), "{b}", "-ERR Invalid cursor")
}
