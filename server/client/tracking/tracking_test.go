package tracking

import (
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/client/parttest"
	"github.com/lockstep-db/lockstep/server/data/command"
)

type client struct {
	parttest.Inbox
	id int64
}

func (c *client) ID() int64     { return c.id }
func (*client) User() *acl.User { return nil }
func (*client) RESP3() bool     { return true }
func (*client) Listens() bool   { return false }

type rig struct {
	*parttest.Host
	table           *Table
	clients         map[int64]Client
	executing, most int64
}

func (r *rig) Client(id int64) Client { return r.clients[id] }
func (r *rig) Executing() int64       { return r.executing }
func (r *rig) MaxTrackedKeys() int64  { return r.most }

func newRig(t *testing.T) (r *rig, a, b *client) {
	a, b = &client{id: 1}, &client{id: 2}
	r = &rig{Host: parttest.New(t, 1), clients: map[int64]Client{1: a, 2: b}}
	r.table = New(r)
	r.Commands.Add(&command.Spec{Name: "client", Arity: -3, Run: r.table.CmdTracking})
	return r, a, b
}

func (r *rig) reads(c *client, key string) {
	call := r.Call(c, "get "+key)
	r.table.Ran(c.id, call.Spec, call.Args, &keys.Refs{})
}

func TestAReaderIsToldOnceAndAWriterAfterItsReply(t *testing.T) {
	r, reader, writer := newRig(t)
	for _, c := range []*client{reader, writer} {
		r.Do(c, "client tracking on")
		r.reads(c, "k")
	}
	r.executing = writer.id
	r.table.Changed(0, []byte("k"))
	r.table.Changed(0, []byte("k"))
	reader.Expect(t, "invalidate k")
	writer.Expect(t, "")
	r.table.Release(r.table.Of(writer.id))
	writer.Expect(t, "invalidate k")
}

func TestARedirectionBreaksWithItsTarget(t *testing.T) {
	r, c, target := newRig(t)
	r.Do(c, "client tracking on redirect 2")
	r.table.InvalidateAll()
	target.Expect(t, "invalidate _")
	delete(r.clients, target.id)
	r.table.InvalidateAll()
	c.Expect(t, "tracking-redir-broken :2")
}

func TestTheTableKeepsItsLimit(t *testing.T) {
	r, c, _ := newRig(t)
	r.most = 2
	r.Do(c, "client tracking on")
	for i := range 5 {
		r.reads(c, fmt.Sprint(i))
	}
	if n, readers, _ := r.table.Size(); n != 2 || readers != 2 {
		t.Errorf("%d keys with %d readers", n, readers)
	}
}

// Each write compared its key with all prefixes, and each turn with a change sorted them all.
func TestPrefixesThatNoWriteTouchesCostNothing(t *testing.T) {
	r, c, other := newRig(t)
	r.Do(c, "client tracking on bcast prefix t: prefix longer:")
	write := func() {
		r.table.Dropped(0, []byte("t:"))
		r.table.Broadcast()
		c.Expect(t, "invalidate t:")
	}
	few := testing.AllocsPerRun(20, write)
	many := "client tracking on bcast prefix u:"
	for i := range 1000 {
		many += fmt.Sprint(" prefix ", i, ":")
	}
	r.Do(other, many)
	if got := testing.AllocsPerRun(20, write); got > few {
		t.Errorf("a write makes %v allocations beside 1,000 other prefixes, and %v without them", got, few)
	}
	r.table.Stop(other.id)
	write() // one of its prefixes had the same length
	if n := len(r.table.lengths); n != 2 {
		t.Errorf("two prefixes have %d lengths", n)
	}
}
