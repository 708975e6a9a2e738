package managed

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// outlastLease is Lua that runs for longer than shortLease.
const outlastLease = `
local function uptime() return tonumber(redis.call('INFO', 'server'):match('uptime_in_seconds:(%d+)')) end
local began = uptime()
while uptime() < began + 2 do end
`

// doAll sends requests that semicolons separate. None may fail.
func doAll(t *testing.T, c *servertest.Client, requests string) {
	t.Helper()
	for request := range strings.SplitSeq(requests, ";") {
		if err, failed := c.Do(strings.Fields(request)...).(error); failed {
			t.Fatalf("%s: %v", request, err)
		}
	}
}

// leaveExpired lets what has a millisecond to live expire, and leaves it in the keyspace.
func leaveExpired(t *testing.T, c *servertest.Client, requests string) {
	t.Helper()
	doAll(t, c, "DEBUG SET-ACTIVE-EXPIRE 0;"+requests+"; DEBUG SLEEP 0.005")
}

// TestWritesOverExpiredDataLeaveReplicasEqual: a replica takes for alive what its primary has not removed. A
// primary that began to hold back writes in the middle of a transaction only hid such data from the rest of it.
func TestWritesOverExpiredDataLeaveReplicasEqual(t *testing.T) {
	t.Parallel()
	const hash = "HSET h f 5 g 6; HPEXPIRE h 1 FIELDS 1 f"
	for _, test := range []struct{ setup, write, read string }{
		{"SET k 5 PX 1", "INCR k", "GET k"},
		{"SADD s a; SADD t b; PEXPIRE s 1", "SUNIONSTORE k s t", "SCARD k"},
		{hash, "HINCRBY h f 1", "HGET h f"},
		{hash, "COPY h k", "HGETALL k"},
		{"RPUSH l h;" + hash, "SORT l BY nosort GET *->f STORE k", "LRANGE k 0 -1"},
		{"RPUSH l h i; HSET i f 3;" + hash, "SORT l BY *->f STORE k", "LRANGE k 0 -1"},
	} {
		for _, before := range []string{"PING", "CLIENT PAUSE 1 WRITE", "CONFIG SET import-mode yes"} {
			t.Run(before+","+test.write, func(t *testing.T) {
				c := newCluster(t, longLease)
				primary, replica := c.start("demo-1"), c.start("demo-2")
				primary.lead(replica)
				replica.connected()
				client := primary.Client(t)
				leaveExpired(t, client, test.setup)
				doAll(t, client, "MULTI;"+before+";"+test.write+"; EXEC; WAIT 1 0")
				read := strings.Fields(test.read)
				replica.Client(t).Must(fmt.Sprint(client.Do(read...)), read...)
			})
		}
	}
}

// TestUnreplicatedScriptsStillRemoveWhatHasExpired: the replica kept the key, and could not apply the next write to it.
func TestUnreplicatedScriptsStillRemoveWhatHasExpired(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary, replica := c.start("demo-1"), c.start("demo-2")
	primary.lead(replica)
	replica.connected()
	client := primary.Client(t)
	leaveExpired(t, client, "SET k 5 PX 1; HSET h f 5 g 6; HPEXPIRE h 1 FIELDS 1 f")
	client.Must("1", "EVAL", "redis.set_repl(redis.REPL_NONE) redis.call('GET', 'k') redis.call('HINCRBY', 'h', 'f', 1) return redis.call('HDEL', 'h', 'f')", "0")
	doAll(t, client, "INCR k; HINCRBY h f 1; WAIT 1 0")
	replica.Client(t).Must("1", "GET", "k")
	replica.Client(t).Must("1", "HGET", "h", "f")
}

// TestAScriptThatOutlastsTheLeaseStaysWhole: its reads and messages were refused after its first write, so that
// half of it stood. And replicas did not learn of the expired keys that it replaced.
func TestAScriptThatOutlastsTheLeaseStaysWhole(t *testing.T) {
	primary, replica := pair(t, longLease)
	client := primary.Client(t)
	client.Must("OK", "CONFIG", "SET", "busy-reply-threshold", "1")
	leaveExpired(t, client, "SET k 5 PX 1")
	primary.terms(1, 2, shortLease)
	primary.grant(1)
	client.Send("EVAL", "redis.call('SET', 'first', 1)"+outlastLease+
		"redis.call('GET', 'first') redis.call('PUBLISH', 'news', 1) return redis.call('INCR', 'k')", "0")
	// A busy machine may confirm the lease too late for a reply.
	if reply, err := client.Read(); err == nil && reply != int64(1) {
		t.Fatalf("the script was answered with %v", reply)
	}
	replica.awaitValue("k", "1")
}

// TestASlowScriptLetsNoReplyPassTheReplicas: while it ran, the server answered the writes before it in the same
// turn, and did not send them to its replicas. The failover that ended the script lost them.
func TestASlowScriptLetsNoReplyPassTheReplicas(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary, replica := c.start("demo-1", "--busy-reply-threshold", "1"), c.start("demo-2")
	primary.lead(replica)
	worker, script, admin := primary.Client(t), primary.Client(t), primary.Client(t)
	doAll(t, script, "SET k old; WAIT 1 0")
	worker.Send("BLPOP", "queue", "0")
	primary.awaitBlocked(1)
	// Only two requests are sure to run in one turn: a third might begin after SCRIPT KILL.
	script.Write(requests([]string{"EVAL", "redis.call('SET', 'k', 'new') redis.call('RPUSH', 'queue', 'job')", "0"},
		[]string{"EVAL", "while true do end", "0"}))
	defer admin.Do("SCRIPT", "KILL")
	worker.Receive()
	replica.awaitValue("k", "new")
}

// awaitValue waits until a key has a value.
func (m *member) awaitValue(key, want string) {
	m.t.Helper()
	c := m.Client(m.t)
	servertest.Until(m.t, key+" is "+want, func() error {
		if got := c.Do("GET", key); got != want {
			return fmt.Errorf("it is %v", got)
		}
		return nil
	})
}
