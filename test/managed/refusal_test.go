package managed

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestTheStatusTellsWhyAPrimaryRefusesWrites: such a primary has its role and its
// lease, and the cluster looked well.
func TestTheStatusTellsWhyAPrimaryRefusesWrites(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name       string
		directives []string
		spoil      func(t *testing.T, m *member, client *servertest.Client)
		repair     func(m *member, client *servertest.Client)
		code       string
		want       instance.RefusalReason
	}{
		{"the disk fails", []string{"--save", "3600 1000000"}, func(t *testing.T, m *member, client *servertest.Client) {
			// A directory in the place of the file: that fails for root, too.
			if err := os.MkdirAll(filepath.Join(client.Do("CONFIG", "GET", "dir").([]any)[1].(string), "dump.rdb", "x"), 0o700); err != nil {
				t.Fatal(err)
			}
			client.Do("BGSAVE")
		}, func(m *member, client *servertest.Client) {
			_ = os.RemoveAll(filepath.Join(client.Do("CONFIG", "GET", "dir").([]any)[1].(string), "dump.rdb"))
			client.Do("BGSAVE")
		}, "MISCONF", instance.RefusesDisk},
		{"the memory is full", nil, func(_ *testing.T, _ *member, client *servertest.Client) {
			client.Must("OK", "CONFIG", "SET", "maxmemory", "1")
		}, func(_ *member, client *servertest.Client) { client.Must("OK", "CONFIG", "SET", "maxmemory", "0") }, "OOM", instance.RefusesMemory},
		{"too few replicas are in step", nil, func(_ *testing.T, _ *member, client *servertest.Client) {
			client.Must("OK", "CONFIG", "SET", "min-replicas-to-write", "1")
		}, func(_ *member, client *servertest.Client) {
			client.Must("OK", "CONFIG", "SET", "min-replicas-to-write", "0")
		}, "NOREPLICAS", instance.RefusesReplicas},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := newCluster(t, longLease)
			m := c.start("demo-1", tt.directives...)
			m.promote(1, 1)
			client := m.Client(t)
			tt.spoil(t, m, client)
			st := m.until("it says why", func(st *instance.Status) bool { return st.Refusal != nil })
			if st.Refusal.Reason != tt.want || st.Writes != instance.WritesAllowed {
				t.Errorf("refusal %+v, writes %s", st.Refusal, st.Writes)
			}
			if failed := tt.want == instance.RefusesDisk; (st.DiskError != "") != failed || failed && !strings.Contains(st.Refusal.Message, st.DiskError) {
				t.Errorf("disk %q, refusal %+v", st.DiskError, st.Refusal)
			}
			if reply := client.Do("SET", "key", "value"); !refused(reply, tt.code) {
				t.Errorf("a write was answered with %v", reply)
			}
			tt.repair(m, client)
			m.until("it takes writes again", func(st *instance.Status) bool { return st.Refusal == nil && st.DiskError == "" })
			servertest.Until(t, "a write is accepted", func() error {
				if reply := client.Do("SET", "key", "value"); reply != "OK" {
					return fmt.Errorf("answered with %v", reply)
				}
				return nil
			})
		})
	}
}
