package rig

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// Hold keeps the server from reading while send runs, so that all of what it sends is
// there when the server looks again, in the order in which it was sent: after two turns
// of its loop the kernel does not have who spoke before in its list any more.
func Hold(by *servertest.Client, send func()) {
	by.Do("PING")
	by.Do("PING")
	by.Send("DEBUG", "SLEEP", "0.2")
	send()
}

// FieldsOf takes a line of CLIENT LIST apart.
func FieldsOf(line string) (names []string, values map[string]string) {
	values = map[string]string{}
	for _, field := range strings.Fields(line) {
		name, value, _ := strings.Cut(field, "=")
		names = append(names, name)
		values[name] = value
	}
	return names, values
}

// MemoryOf is tot-mem of a client; 0 when it is gone.
func MemoryOf(t *testing.T, admin *servertest.Client, id string) int {
	t.Helper()
	_, values := FieldsOf(admin.Text("CLIENT", "LIST", "ID", id))
	if values["tot-mem"] == "" {
		return 0
	}
	n, err := strconv.Atoi(values["tot-mem"])
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func QueueAll(c *servertest.Client, requests []string) {
	c.Must("OK", "MULTI")
	for _, request := range requests {
		c.Must("QUEUED", strings.Fields(request)...)
	}
}

// UntilBusy waits until a script has other clients wait.
func UntilBusy(t *testing.T, other *servertest.Client) {
	t.Helper()
	servertest.Until(t, "the script has others wait", func() error {
		if reply := fmt.Sprint(other.Do("PING")); !strings.HasPrefix(reply, "BUSY") {
			return fmt.Errorf("PING: %s", reply)
		}
		return nil
	})
}

// Follows has a replica take a first full copy with k=good in it.
func (p *WirePrimary) Follows(i *servertest.Instance) *WireLink {
	p.t.Helper()
	l, _ := p.Accept()
	l.Feed(HistoryA, 0, SnapshotWith("k=good"))
	l.Ack(0)
	return l
}
