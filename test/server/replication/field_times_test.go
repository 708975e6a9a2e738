package replication_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// Fields that have a time until long after the test, in a small and in a large hash.
func setFieldTimes(c *servertest.Client) {
	for _, fields := range []int{5, 5000} {
		key := fmt.Sprint("timed:", fields)
		set := []string{"HSET", key}
		for f := range fields {
			set = append(set, fmt.Sprint("f", f), strconv.Itoa(f))
		}
		c.Do(set...)
		for f := 0; f < fields; f += 2 {
			c.Send("HPEXPIREAT", key, strconv.Itoa(20_000_000_000_000+f), "FIELDS", "1", fmt.Sprint("f", f))
		}
		for f := 0; f < fields; f += 2 {
			c.Receive()
		}
	}
}

// fieldTimes are the times of all fields, as HPEXPIRETIME tells them.
func fieldTimes(c *servertest.Client) string {
	var all strings.Builder
	for _, fields := range []int{5, 5000} {
		ask := []string{"HPEXPIRETIME", fmt.Sprint("timed:", fields), "FIELDS", strconv.Itoa(fields)}
		for f := range fields {
			ask = append(ask, fmt.Sprint("f", f))
		}
		fmt.Fprintln(&all, c.Do(ask...))
	}
	return all.String()
}

func TestTimesOfFieldsOutliveARestartAndReachReplicas(t *testing.T) {
	dir := t.TempDir()
	i := servertest.Start(t, "--dir", dir)
	c := i.Client(t)
	setFieldTimes(c)
	want := fieldTimes(c)
	if !strings.Contains(want, "20000000004998") || !strings.Contains(want, "-1") {
		t.Fatalf("the times are %.200s", want)
	}
	replica := servertest.Start(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(i.Port)).Client(t)
	awaitFieldTimes(t, replica, want)
	c.Must("OK", "SAVE")
	i.Stop(t)
	if got := fieldTimes(servertest.Start(t, "--dir", dir).Client(t)); got != want {
		t.Errorf("after a restart the times are %.200s; want %.200s", got, want)
	}
}

func awaitFieldTimes(t *testing.T, c *servertest.Client, want string) {
	t.Helper()
	servertest.Until(t, "the replica has the times", func() error {
		if got := fieldTimes(c); got != want {
			return fmt.Errorf("they are %.200s; want %.200s", got, want)
		}
		return nil
	})
}

// A replica hides what is over, and removes it when the primary says so.
func TestFieldsThatRunOutGoWithoutBeingAskedFor(t *testing.T) {
	i := servertest.Start(t, "--enable-debug-command", "yes")
	c := i.Client(t)
	replica := servertest.Start(t, "--enable-debug-command", "yes", "--replicaof", "127.0.0.1 "+strconv.Itoa(i.Port)).Client(t)
	replica.AwaitInfo("replication", "master_link_status", "up")
	const fields = 3000
	all := []string{"HSETEX", "h", "PX", "100", "FIELDS", strconv.Itoa(fields)}
	for f := range fields {
		all = append(all, fmt.Sprint("f", f), "v")
	}
	c.Must("1", "HSET", "h", "stays", "v") // first: on a busy machine the others may be over before the next command
	c.Must("1", all...)
	c.Must("1", "HSETEX", "whole", "PX", "100", "FIELDS", "1", "f", "v")
	for name, c := range map[string]*servertest.Client{"primary": c, "replica": replica} {
		servertest.Until(t, "only one field is left at the "+name, func() error {
			if keys, table := c.Do("DBSIZE"), fmt.Sprint(c.Do("DEBUG", "HTSTATS-KEY", "h")); keys != int64(1) || !strings.Contains(table, "number of elements: 1\n") {
				return fmt.Errorf("%v keys, %s", keys, table)
			}
			return nil
		})
	}
	if n := c.Info("stats")["expired_fields"]; n != strconv.Itoa(fields+1) {
		t.Errorf("expired_fields is %s", n)
	}
}

// Redis 7 does not know the commands. In a transaction such a command would cost it all
// the others.
func TestARedisThatKnowsNoTimesOfFieldsFollowsAllTheSame(t *testing.T) {
	i := servertest.Start(t)
	c := i.Client(t)
	setFieldTimes(c)
	redis := servertest.StartRedis(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(i.Port)).Client(t)
	ours := servertest.Start(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(i.Port)).Client(t)
	c.Must("OK", "MULTI")
	for _, line := range []string{"HSET t a 1 b 2", "HEXPIRE t 1000 FIELDS 1 a", "HPERSIST timed:5 FIELDS 1 f0", "SET s v"} {
		c.Must("QUEUED", strings.Fields(line)...)
	}
	c.Do("EXEC")
	c.Must("1", "HSETEX", "x", "EX", "1000", "FIELDS", "2", "a", "1", "b", "2")
	payload := c.Text("DUMP", "t")
	c.Must("OK", "RESTORE", "r", "0", payload)
	c.Must("OK", "SET", "last", "v")
	for name, replica := range map[string]*servertest.Client{"Redis 7": redis, "Lockstep": ours} {
		servertest.Until(t, name+" has all values", func() error {
			for _, key := range []string{"t", "x", "r"} {
				got := replica.Do("HGETALL", key)
				if all, _ := got.([]any); len(all) != 4 { // or an error, while it loads
					return fmt.Errorf("%s is %v", key, got)
				}
			}
			if n := replica.Do("DBSIZE"); n != c.Do("DBSIZE") {
				return fmt.Errorf("%v keys", n)
			}
			return nil
		})
	}
	for _, ask := range []string{"HPEXPIRETIME t FIELDS 2 a b", "HPEXPIRETIME x FIELDS 2 a b", "HPEXPIRETIME r FIELDS 2 a b", "HPEXPIRETIME timed:5 FIELDS 2 f0 f2"} {
		if got, want := fmt.Sprint(ours.Do(strings.Fields(ask)...)), fmt.Sprint(c.Do(strings.Fields(ask)...)); got != want || strings.Contains(got, "-2") {
			t.Errorf("%s is %s at the replica, and %s at the primary", ask, got, want)
		}
	}
}

func TestWatchersAndCachesHearOfAFieldThatIsOver(t *testing.T) {
	i := servertest.Start(t)
	c, other := i.Client(t), i.Client(t)
	c.Do("HELLO", "3")
	c.Must("OK", "CLIENT", "TRACKING", "ON")
	other.Must("2", "HSET", "h", "a", "1", "b", "2")
	c.Must("OK", "WATCH", "h")
	c.Must("1", "HGET", "h", "a")
	if got := fmt.Sprint(other.Do("HPEXPIRE", "h", "1", "FIELDS", "1", "a")); got != "[1]" {
		t.Fatalf("HPEXPIRE replied %s", got)
	}
	if got := fmt.Sprint(c.Receive()); !strings.Contains(got, "invalidate") {
		t.Errorf("the cache hears %s", got)
	}
	c.Must("OK", "MULTI")
	c.Must("QUEUED", "PING")
	if got := c.Do("EXEC"); got != nil {
		t.Errorf("EXEC replied %v", got)
	}
}
