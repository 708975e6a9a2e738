package moves

import (
	"fmt"
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

func TestKeysThatStayCountOnceInEachPhaseOfAMove(t *testing.T) {
	set, source, target := start(t, shards.Options{Direct: true})
	repeat(source.Client(), 5000, "'set','{b}'..i,'moves'")
	repeat(source.Client(), 5000, "'set','{c}'..i,'stays'")
	field := func(reply any, name string) any {
		pairs := reply.([]any)
		return pairs[slices.Index(pairs, any(name))+1]
	}
	// counted returns how many keys of each pattern the source sees in a walk that a step of the move meets.
	counted := func(step func()) map[any]any {
		c, keys := source.Client(), map[any]any{}
		id := c.Text("KEYSTATS", "START", "GROUPS", "1", "{b}*")
		step()
		var result any
		servertest.Until(t, "the walk has ended", func() error {
			if result = c.Do("KEYSTATS", "GET", id); field(result, "state") != "done" {
				return fmt.Errorf("got %v", result)
			}
			return nil
		})
		for _, group := range field(result, "groups").([]any) {
			keys[field(group, "pattern")] = field(group, "keys")
		}
		return keys
	}
	m := set.Plan(source, target, moving)
	for i, step := range []func(){m.Begin, m.Arm, m.HandOver, m.Settle, m.Drop, source.AwaitClean} {
		keys := counted(step)
		if handedOver := i > 2; keys[nil] != int64(5000) || (handedOver && keys["{b}*"] != nil) {
			t.Errorf("in step %d the source counts %v", i, keys)
		}
	}
	if n := target.Client().Do("DBSIZE"); n != int64(5000) {
		t.Errorf("the target has %v keys", n)
	}
}
