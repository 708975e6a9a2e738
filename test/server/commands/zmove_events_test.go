package commands_test

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func TestZMoveRaisesTheEventsOfTheNewestRedis(t *testing.T) {
	rig.WithPeers(t, []string{"redis812"}, func(t *testing.T, i *servertest.Instance) {
		c, subscriber := i.Client(t), i.Client(t)
		c.Must("6", "ZADD", "from", "1", "a", "2", "b", "3", "c", "4", "d", "5", "e", "6", "f")
		c.Must("OK", "CONFIG", "SET", "notify-keyspace-events", "KA")
		subscriber.Do("PSUBSCRIBE", "*")
		for _, step := range [][2]string{
			{"ZMOVE from to MIN", "from zpopmin, to zadd"},
			{"ZMOVE from to MAX", "from zpopmax, to zadd"},
			{"BZMOVE from to MIN 0", "from zpopmin, to zadd"},
			{"ZMOVE from to BYSCORE 7 9", ""},
			{"ZMOVE from to BYSCORE 3 3", "from zrem, to zadd"},
			{"ZMOVEMEMBER from to MEMBERS 1 d", "from zrem, to zadd"},
			{"BZMOVE from to MAX 0 COUNT 9", "from zpopmax, from del, to zadd"},
		} {
			c.Do(strings.Fields(step[0])...)
			c.Must("1", "PUBLISH", "end", "")
			var events []string
			for message := subscriber.Receive().([]any); message[2] != "end"; message = subscriber.Receive().([]any) {
				events = append(events, strings.TrimPrefix(message[2].(string), "__keyspace@0__:")+" "+message[3].(string))
			}
			if got := strings.Join(events, ", "); got != step[1] {
				t.Errorf("%s raises %q, want %q", step[0], got, step[1])
			}
		}
	})
}
