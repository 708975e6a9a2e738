// Package checks reads the results of consistency checks, for tests.
package checks

import (
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/test/rig"
)

// Client is a connection to a server that speaks RESP2.
type Client interface {
	Do(args ...string) any
}

// Status is the reply to REPLCHECK STATUS.
type Status struct {
	ID, State, Sum, Reason string
	Suspects               []string
	Found                  string // such as "[[0 key]]"
}

// Read asks a server.
func Read(t testing.TB, c Client) Status {
	t.Helper()
	reply := c.Do("REPLCHECK", "STATUS")
	pairs, ok := reply.([]any)
	if !ok {
		t.Fatalf("REPLCHECK STATUS: %v", reply)
	}
	fields := map[any]any{}
	for i := 0; i < len(pairs); i += 2 {
		fields[pairs[i]] = pairs[i+1]
	}
	text := func(name string) string { return fmt.Sprint(fields[name]) }
	status := Status{ID: text("id"), State: text("state"), Sum: text("sum"), Reason: text("reason"), Found: text("found")}
	suspects, _ := fields["suspects"].([]any)
	for _, id := range suspects {
		status.Suspects = append(status.Suspects, fmt.Sprint(id))
	}
	return status
}

// Await waits until a check has ended on a server.
func Await(t testing.TB, c Client, id string) (status Status) {
	t.Helper()
	rig.Until(t, "check "+id+" has ended", func() error {
		status = Read(t, c)
		if status.ID != id || status.State == "running" {
			return fmt.Errorf("the status is %+v", status)
		}
		return nil
	})
	return status
}
