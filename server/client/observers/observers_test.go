package observers

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/blocked"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/client/parttest"
	"github.com/lockstep-db/lockstep/server/client/revealed"
	"github.com/lockstep-db/lockstep/server/client/tracking"
	"github.com/lockstep-db/lockstep/server/client/watch"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// client watches, tracks and waits, and is the tracking table's host.
type client struct {
	parttest.Inbox
	watches watch.Set
	wait    blocked.Wait
}

func (*client) ID() int64                      { return 1 }
func (*client) User() *acl.User                { return nil }
func (*client) RESP3() bool                    { return true }
func (*client) Listens() bool                  { return false }
func (*client) Retry() bool                    { return true }
func (c *client) Client(int64) tracking.Client { return c }
func (*client) Executing() int64               { return 0 }
func (*client) MaxTrackedKeys() int64          { return 0 }

func TestEveryPartLearnsOfEveryChange(t *testing.T) {
	for change, invalid := range map[string]string{"del k": "k", "rename k l": "k", "flushall": "_", "swapdb 0 1": "_", "a set of keys": "_", "get k": ""} {
		t.Run(change, func(t *testing.T) {
			h, c := parttest.New(t, 2), &client{}
			o := &Observers{Watches: watch.New(h.Env.Keyspace, &h.Clock), Blocked: blocked.New(nil), Tracking: tracking.New(c)}
			h.Commands.Add(&command.Spec{Name: "client", Arity: -3, Run: o.Tracking.CmdTracking})
			if o.Attach(&h.Env); h.Env.Touched != nil || h.Env.Ready != nil {
				t.Error("commands report changes that nobody wants to know of")
			}
			h.Do(c, "set k v")
			o.Revealed = revealed.Since(1)
			o.Watches.Add(&c.watches, 0, []byte("k"))
			o.Blocked.Join(&c.wait, c, 0, &command.Wait{Keys: [][]byte{[]byte("k")}, Gone: true})
			h.Do(c, "client tracking on bcast prefix k")

			if change == "a set of keys" {
				o.Removing(func(n keys.Name) bool { return n.Key == "k" })
			} else {
				h.Do(c, change)
			}

			o.Tracking.Broadcast()
			o.Revealed.Settle(2)
			changed, shown := invalid != "", o.Revealed.By(admit.Reads, h.Call(c, "get k"), &keys.Refs{})
			if c.watches.Dirty() != changed || o.Blocked.Due() != changed || (shown == 2) != changed {
				t.Errorf("watch failed: %v; wait is due: %v; a read shows write %d", c.watches.Dirty(), o.Blocked.Due(), shown)
			}
			if changed {
				invalid = "invalidate " + invalid
			}
			c.Expect(t, invalid)
		})
	}
}
