package blocked

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/client/parttest"
	"github.com/lockstep-db/lockstep/server/data/store"
)

type client struct {
	host      *parttest.Host
	table     *Table
	wait      Wait
	line, got string
	paused    bool
}

func (c *client) Retry() bool {
	if c.paused {
		return false
	}
	if c.got = c.host.Do(nil, c.line); c.got != "" {
		c.table.Remove(&c.wait)
	}
	return true
}

func block(t *testing.T, lines ...string) (h *parttest.Host, table *Table, clients []*client) {
	h = parttest.New(t, 1)
	table = New(func(k keys.Name) (store.Entry, bool) { return h.Env.Keyspace.DB(k.DB).Find([]byte(k.Key)) })
	h.Env.Ready = table.Signal
	for _, line := range lines {
		c := &client{host: h, table: table, line: line}
		table.Join(&c.wait, c, 0, h.Call(nil, line).Waiting)
		clients = append(clients, c)
	}
	return h, table, clients
}

func TestClientsAreServedInOrderAndMakeOtherKeysReady(t *testing.T) {
	h, table, clients := block(t, "blpop b 0", "bzpopmin a 0", "blmove a b left left 0", "blpop a c a 0", "blpop a d 5")
	h.Do(nil, "rpush a 1 2")
	table.Serve()
	for i, want := range []string{"b 1", "", "1", "a 2", ""} {
		if c := clients[i]; c.got != want {
			t.Errorf("%s got %q, want %q", c.line, c.got, want)
		}
	}
	if len(table.Clients()) != 2 || table.Keys() != 2 || table.Timed() != 1 || table.Due() {
		t.Errorf("%d clients wait for %d keys, %d with a deadline", len(table.Clients()), table.Keys(), table.Timed())
	}
}

func TestAChangeDuringAPauseIsNotForgotten(t *testing.T) {
	h, table, clients := block(t, "blpop a 0")
	c := clients[0]
	c.paused = true
	h.Do(nil, "rpush a 1")
	table.Serve()
	c.paused = false
	table.SignalPutOff()
	if table.Serve(); c.got != "a 1" {
		t.Errorf("got %q", c.got)
	}
}
