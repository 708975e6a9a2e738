package replication_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

const scanned = 20_000

// scans are the commands that iterate over what fillForScans writes, with how many other elements they return.
var scans = map[string]int{"SCAN": 3, "HSCAN hash": 0, "SSCAN set": 0, "ZSCAN zset": 0}

func fillForScans(c *servertest.Client) {
	c.Must("done", "EVAL", `for i = 1, ARGV[1] do
		redis.call('SET', i, 'v') redis.call('HSET', 'hash', i, i) redis.call('SADD', 'set', i) redis.call('ZADD', 'zset', i, i)
	end return 'done'`, "0", strconv.Itoa(scanned))
}

// iterate sends each call of one iteration to the server that pick chooses, and counts the elements.
func iterate(scan string, pick func(call int) *servertest.Client) (distinct, returned int, _ error) {
	seen := map[any]bool{}
	for call, cursor := 0, "0"; call == 0 || cursor != "0"; call++ {
		reply := pick(call).Do(append(strings.Fields(scan), cursor, "COUNT", "500")...)
		page, ok := reply.([]any)
		if !ok || call > scanned {
			return 0, 0, fmt.Errorf("call %d: %v", call, reply)
		}
		cursor = page[0].(string)
		inPage := map[any]bool{} // a value equals its field
		for _, element := range page[1].([]any) {
			seen[element], inPage[element] = true, true
		}
		returned += len(inPage)
	}
	return len(seen), returned, nil
}

func mustShareCursors(t *testing.T, servers ...*servertest.Client) {
	t.Helper()
	for scan, others := range scans {
		distinct, returned, err := iterate(scan, func(call int) *servertest.Client { return servers[call%len(servers)] })
		if want := scanned + others; err != nil || distinct != want || returned != want {
			t.Errorf("%s has returned %d elements, and %d different ones, of %d (%v)", scan, returned, distinct, want, err)
		}
	}
}

func TestACursorIsValidOnReplicasAndAfterARestart(t *testing.T) {
	t.Parallel()
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	clients := []*servertest.Client{primary.Client(t), servertest.Start(t).Client(t), servertest.Start(t).Client(t)}
	fillForScans(clients[0])
	fillForScans(clients[2]) // in an order of its own
	for _, replica := range clients[1:] {
		replica.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
		replica.AwaitInfo("replication", "master_link_status", "up")
	}
	mustShareCursors(t, clients...)

	clients[0].Must("OK", "SAVE")
	primary.Stop(t)
	mustShareCursors(t, clients[1], servertest.Start(t, "--dir", primary.Dir).Client(t))
}

func TestAForeignCursorBeginsAgainButNotForEver(t *testing.T) {
	t.Parallel()
	servers := []*servertest.Client{servertest.Start(t).Client(t), servertest.Start(t).Client(t)}
	for _, c := range servers {
		fillForScans(c)
	}
	tag := func(c *servertest.Client) uint16 {
		cursor, _ := strconv.ParseUint(c.Do("SCAN", "0").([]any)[0].(string), 10, 64)
		return uint16(cursor)
	}
	if tag(servers[0]) == tag(servers[1]) { // once in 65,536 runs
		t.Skip("not applicable: the two orders have the same tag")
	}
	for scan, others := range scans {
		distinct, _, err := iterate(scan, func(call int) *servertest.Client { return servers[min(call/10, 1)] })
		if err != nil || distinct != scanned+others {
			t.Errorf("across a change of the server, %s has returned %d elements (%v)", scan, distinct, err)
		}
		_, _, err = iterate(scan, func(call int) *servertest.Client { return servers[call%2] })
		if !strings.Contains(fmt.Sprint(err), "call 4: ERR This iteration keeps moving") {
			t.Errorf("between two servers, %s ends with %v", scan, err)
		}
	}
}
