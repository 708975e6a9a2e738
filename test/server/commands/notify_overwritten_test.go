package commands_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// overwriting are calls that replace a key k, with the events that Redis 8.6 sends.
var overwriting = []struct{ before, call, events string }{
	{"SET k a", "SET k b", "overwritten set"},
	{"RPUSH k a", "SET k b EX 10", "overwritten type_changed set expire"},
	{"RPUSH k a", "MSET k b", "overwritten type_changed set"},
	{"SET k a", "GETSET k b", "overwritten set"},
	{"RPUSH k a", "MSETEX 1 k b", "overwritten type_changed set"},
	{"SET k a", "SETNX k b", ""},
	{"SET k a", "APPEND k b", "append"},
	{"SET k a", "RENAME str k", "rename_to overwritten"},
	{"RPUSH k a", "RENAME str k", "rename_to overwritten type_changed"},
	{"RPUSH k a", "COPY str k REPLACE", "copy_to overwritten type_changed"},
	{"SET k a", "SORT list STORE k", "overwritten type_changed sortstore"},
	{"SADD k a", "SUNIONSTORE k set", "overwritten sunionstore"},
	{"SET k a", "SUNIONSTORE k set", "overwritten type_changed sunionstore"},
	{"SET k a", "SINTERSTORE k none", "del"},
	{"SET k a", "ZUNIONSTORE k 1 zset", "overwritten type_changed zunionstore"},
	{"RPUSH k a", "BITOP AND k str", "overwritten type_changed set"},
	{"RPUSH k a", "SETEX k 10 b", "overwritten type_changed set expire"},
	{"SET k 1", "INCR k", "incrby"},
	{"SET k 1", "SETRANGE k 0 b", "setrange"},
	{"RPUSH k a", "ZRANGESTORE k zset 0 -1", "overwritten type_changed zrangestore"},
	{"RPUSH k a", "GEOSEARCHSTORE k geo FROMLONLAT 1 1 BYRADIUS 100 km", "overwritten type_changed geosearchstore"},
	{"SET k a", "SORT none STORE k", "del"},
	{"SET k a", "BITOP AND k none", "del"},
	{"PFADD k a", "PFMERGE k hll", "pfadd"},
	{"SET k a", "RENAME k k", ""},
	{"SET k a", "SET k b XX KEEPTTL", "overwritten set"},
	{"SET k a", "SET k b NX", ""},
	{"SET k a", "EVAL " + restoreString + " 2 k str", "restore overwritten"},
	{"RPUSH k a", "EVAL " + restoreString + " 2 k str", "restore overwritten type_changed"},
	{"DEL k", "EVAL " + restoreString + " 2 k str", "restore"},
}

const restoreString = "redis.call('RESTORE',KEYS[1],0,redis.call('DUMP',KEYS[2]),'REPLACE')"

func TestListenersHearWhatIsOverwrittenAsFromRedis86(t *testing.T) {
	rig.WithPeers(t, []string{"redis86"}, func(t *testing.T, i *servertest.Instance) {
		c, listener := i.Client(t), i.Client(t)
		c.Must("OK", "CONFIG", "SET", "notify-keyspace-events", "Kg$lshzxoc")
		listener.Do("SUBSCRIBE", "__keyspace@0__:k")
		for _, row := range overwriting {
			for _, line := range []string{"FLUSHALL", "SET str x", "RPUSH list 1", "SADD set 1", "ZADD zset 1 a", "GEOADD geo 1 1 a", "PFADD hll b", row.before} {
				c.Do(strings.Fields(line)...)
			}
			c.Do("PUBLISH", "__keyspace@0__:k", "begin")
			c.Do(strings.Fields(row.call)...)
			c.Do("PUBLISH", "__keyspace@0__:k", "end")
			var events []string
			for len(events) == 0 || events[len(events)-1] != "end" {
				events = append(events, listener.Receive().([]any)[2].(string))
			}
			events = events[slices.Index(events, "begin")+1 : len(events)-1]
			if got := strings.Join(events, " "); got != row.events {
				t.Errorf("%s after %s: %s; want %s", row.call, row.before, got, row.events)
			}
		}
	})
}
