package managed

import (
	"bytes"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// limitReplicas lets 16 MiB wait for a replica, and so 4 MiB for the disk.
func limitReplicas(admin *servertest.Client) {
	admin.Must("OK", "CONFIG", "SET", "client-output-buffer-limit", "replica 16mb 0 0", "repl-backlog-size", "1mb")
}

// pour sends so many writes of a MiB without waiting for the server to take them.
func pour(t *testing.T, c *servertest.Client, writes int) {
	requests := bytes.Repeat(servertest.Request("SET", "key", strings.Repeat("v", 1<<20)), writes)
	done := make(chan struct{})
	go func() {
		defer close(done)
		_, _ = c.Conn().Write(requests) // the replies tell how it went
	}()
	t.Cleanup(func() {
		c.Close()
		<-done
	})
}

// TestAPipelineDoesNotOutrunTheQuorum: the primary disconnected the replicas that its clients were waiting for.
func TestAPipelineDoesNotOutrunTheQuorum(t *testing.T) {
	const writes = 40
	for _, end := range []string{"the replica goes on", "the mode ends"} {
		t.Run(end, func(t *testing.T) {
			primary, replica := pair(t, longLease)
			admin, writer := primary.Client(t), primary.Client(t)
			limitReplicas(admin)
			admin.Must("OK", "SET", "other", "there")
			replica.freeze()
			pour(t, writer, writes)
			primary.until("the replica lacks 4 MiB", func(st *instance.Status) bool { return *st.Offset-st.Sync.HeldOffset > 4<<20 })
			admin.AwaitBlocked(1)
			admin.Must("there", "GET", "other")
			if end == "the mode ends" {
				primary.syncTerms(&instance.SyncTerms{})
			} else {
				replica.Signal(t, syscall.SIGCONT)
			}
			for range writes {
				expect(t, writer, "OK")
			}
			if n := admin.Info()["client_output_buffer_limit_disconnections"]; n != "0" && end != "the mode ends" {
				t.Errorf("the replica was disconnected %s times", n)
			}
		})
	}
}

// TestWritesThatWaitForSilentReplicasAreRefusedInTheEnd, also when no reply waits.
func TestWritesThatWaitForSilentReplicasAreRefusedInTheEnd(t *testing.T) {
	primary, replica := pair(t, shortLease)
	defer primary.keepGranting(1, shortLease)()
	primary.verdict(instance.WritesAllowed)
	admin, silent := primary.Client(t), primary.Client(t)
	limitReplicas(admin)
	replica.freeze()
	silent.Send("CLIENT", "REPLY", "OFF")
	pour(t, silent, 8)
	primary.until("the replica lacks 4 MiB", func(st *instance.Status) bool { return *st.Offset-st.Sync.HeldOffset > 4<<20 })
	if reply := admin.Do("SET", "other", "value"); !refused(reply, "NOREPLICAS") {
		t.Errorf("the next write: %v", reply)
	}
}

// TestOneTurnAddsNoMoreThanMayWaitForTheDisk: writes that had waited all ran in one turn, which added more to the
// stream than the pod had memory for, and than any replica was allowed to be behind.
func TestOneTurnAddsNoMoreThanMayWaitForTheDisk(t *testing.T) {
	c, disk := newCluster(t, longLease), &servertest.Disk{}
	primary := c.startOn("demo-1", disk, "--appendonly", "yes")
	primary.promote(1, 1)
	admin := primary.Client(t)
	limitReplicas(admin)
	doAll(t, admin, "SET key value; WAITAOF 1 0 0; DEL key; CLIENT PAUSE 600000 WRITE")
	var writers []*servertest.Client
	for i := range 20 {
		writers = append(writers, primary.Client(t))
		writers[i].Send("SET", fmt.Sprint("key", i), strings.Repeat("v", 1<<20))
	}
	admin.AwaitBlocked(len(writers))
	release := disk.Hang("write")
	defer release()
	admin.Must("OK", "CLIENT", "UNPAUSE")
	if n := admin.Do("DBSIZE").(int64); n > 4 {
		t.Errorf("%d MiB wait for the disk", n)
	}
	release()
	for _, w := range writers {
		expect(t, w, "OK")
	}
}
