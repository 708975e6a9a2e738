package commands_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// fieldEvents are calls on a hash h, with what listeners to __subkeyspace@0__:h hear.
var fieldEvents = []struct{ before, call, hears string }{
	{"", "HSET h a 1 bee 2", "hset|1:a,3:bee"},
	{"", "HSET h a 1 a 2", "hset|1:a,1:a"},
	{"", "HMSET h a 1", "hset|1:a"},
	{"", "HSETNX h a 1", "hset|1:a"},
	{"HSET h a 1", "HSETNX h a 1", ""},
	{"", "HINCRBY h a 1", "hincrby|1:a"},
	{"", "HINCRBYFLOAT h a 1.5", "hincrbyfloat|1:a"},
	{"HSET h a 1 b 2", "HDEL h a none b a", "hdel|1:a,1:b"},
	{"HSET h a 1 b 2", "HGETDEL h FIELDS 2 none b", "hdel|1:b"},
	{"HSET h a 1 b 2", "HEXPIRE h 100 FIELDS 3 a none b", "hexpire|1:a,1:b"},
	{"HSET h a 1 b 2", "HEXPIRE h 0 FIELDS 2 none b", "hdel|1:b"},
	{"HSETEX h EX 100 FIELDS 1 a 1", "HPERSIST h FIELDS 2 a none", "hpersist|1:a"},
	{"", "HSETEX h FIELDS 1 a 1", "hset|1:a"},
	{"", "HSETEX h EX 100 FIELDS 2 a 1 b 2", "hset|1:a,1:b hexpire|1:a,1:b"},
	{"", "HSETEX h EXAT 1 FIELDS 2 a 1 b 2", "hset|1:a,1:b hdel|1:a,1:b"},
	{"HSET h a 1 b 2", "HGETEX h EX 100 FIELDS 2 a none", "hexpire|1:a"},
	{"HSETEX h EX 100 FIELDS 1 a 1", "HGETEX h PERSIST FIELDS 2 a none", "hpersist|1:a"},
	{"HSET h a 1", "DEL h", ""},
	{"", "SET h 1", ""},
	{"", "HSET h a,b 1 c|d 2", "hset|3:a,b,3:c|d"},
}

func TestListenersHearWhichFieldsOfAHashChangeAsFromRedis88(t *testing.T) {
	rig.WithPeers(t, []string{"redis88"}, func(t *testing.T, i *servertest.Instance) {
		c, listener := i.Client(t), i.Client(t)
		c.Must("OK", "CONFIG", "SET", "notify-keyspace-events", "Sh")
		listener.Do("SUBSCRIBE", "__subkeyspace@0__:h")
		for _, row := range fieldEvents {
			c.Do("DEL", "h")
			if row.before != "" {
				c.Do(strings.Fields(row.before)...)
			}
			c.Do("PUBLISH", "__subkeyspace@0__:h", "begin")
			c.Do(strings.Fields(row.call)...)
			c.Do("PUBLISH", "__subkeyspace@0__:h", "end")
			var heard []string
			for !slices.Contains(heard, "end") {
				heard = append(heard, listener.Receive().([]any)[2].(string))
			}
			heard = heard[slices.Index(heard, "begin")+1 : len(heard)-1]
			if got := strings.Join(heard, " "); got != row.hears {
				t.Errorf("%s after %q: %s; want %s", row.call, row.before, got, row.hears)
			}
		}
	})
}

func TestFieldsOfAHashAreAnnouncedOnFourKindsOfChannels(t *testing.T) {
	rig.WithPeers(t, []string{"redis88"}, func(t *testing.T, i *servertest.Instance) {
		c, listener := i.Client(t), i.Client(t)
		listener.Do("PSUBSCRIBE", "__*")
		for _, row := range []struct{ letters, key, hears string }{
			{"KESTIVh", "h", "keyspace@0__:h hset, keyevent@0__:hset h, subkeyspace@0__:h hset|1:a,2:bb, subkeyevent@0__:hset 1:h|1:a,2:bb, " +
				"subkeyspaceitem@0__:h\na hset, subkeyspaceitem@0__:h\nbb hset, subkeyspaceevent@0__:hset|h 1:a,2:bb"},
			{"Th", "h", "subkeyevent@0__:hset 1:h|1:a,2:bb"},
			{"STIVg", "h", ""},
			{"IVh", "new\nline", "subkeyspaceevent@0__:hset|new\nline 1:a,2:bb"},
		} {
			c.Must("OK", "CONFIG", "SET", "notify-keyspace-events", row.letters)
			c.Do("HSET", row.key, "a", "1", "bb", "2")
			c.Do("PUBLISH", "__end", "")
			var heard []string
			for {
				message := listener.Receive().([]any)
				channel := strings.TrimPrefix(message[2].(string), "__")
				if channel == "end" {
					break
				}
				heard = append(heard, channel+" "+message[3].(string))
			}
			if got := strings.Join(heard, ", "); got != row.hears {
				t.Errorf("with %s, listeners hear %q; want %q", row.letters, got, row.hears)
			}
		}
	})
}

func TestListenersHearWhichFieldsHaveExpired(t *testing.T) {
	rig.WithPeers(t, []string{"redis88"}, func(t *testing.T, i *servertest.Instance) {
		c, listener := i.Client(t), i.Client(t)
		c.Must("OK", "CONFIG", "SET", "notify-keyspace-events", "Sh")
		listener.Do("SUBSCRIBE", "__subkeyspace@0__:h")
		for _, row := range []struct{ name, fields, hears string }{
			{"while another one lives", "a 1 b 2", "hexpired|1:a"},
			{"and the hash with the last one", "a 1", "hexpired|1:a"},
		} {
			c.Do("DEL", "h")
			c.Do(strings.Fields("HSET h " + row.fields)...)
			c.Do(strings.Fields("HPEXPIRE h 1 FIELDS 1 a")...)
			for _, want := range []string{"hset|", "hexpire|1:a", row.hears} {
				if got := listener.Receive().([]any)[2].(string); !strings.HasPrefix(got, want) {
					t.Fatalf("%s: got %s, want %s", row.name, got, want)
				}
			}
		}
	})
}
