package managed

import (
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/lostwrites"
)

func TestTheWritesThatAFailoverHasLostCanBeDownloaded(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	old, behind, ahead := c.start("demo-1"), c.start("demo-2"), c.start("demo-3")
	old.lead(behind, ahead)
	doAll(t, old.Client(t), "SET kept 1")
	behind.caughtUp(old)
	behind.fence(2)
	doAll(t, old.Client(t), "SELECT 5; INCR lost")
	ahead.caughtUp(old)
	ahead.fence(2)
	doAll(t, old.Client(t), "SELECT 5; INCR lost")
	ahead.promote(2, 1) // it inherits the first lost write, and is replaced in its turn
	doAll(t, ahead.Client(t), "SELECT 5; INCR other")
	behind.promote(3, 3)

	var files []lostwrites.File
	for _, m := range []*member{old, ahead} {
		m.follow(3, behind)
		m.until("it has saved its tail", func(st *instance.Status) bool { return st.SavedTail != nil })
		client := m.Client(t)
		listing := client.Do("REPLCHECK", "LOSTWRITES").([]any)
		name := listing[0].(string)
		files = append(files, lostwrites.File{Name: name, Bytes: listing[1].(int64), ReadAt: func(offset int64) ([]byte, error) {
			return []byte(client.Text("REPLCHECK", "LOSTWRITES", name, strconv.FormatInt(offset, 10))), nil
		}})
		for _, other := range []string{"dump.rdb", "../" + name, name + "/../dump.rdb"} {
			err, _ := client.Do("REPLCHECK", "LOSTWRITES", other, "0").(error)
			if err == nil || !strings.Contains(err.Error(), "not the name") {
				t.Errorf("%s: %v", other, err)
			}
		}
	}
	var commands strings.Builder
	found, err := lostwrites.Search(files, lostwrites.Query{}, lostwrites.NewLineExporter(&commands))
	if err != nil || commands.String() != "SELECT 5\nINCR lost\nINCR lost\nINCR other\n" || found.Last.IsZero() {
		t.Errorf("%q, the last at %v: %v", &commands, found.Last, err)
	}
}
