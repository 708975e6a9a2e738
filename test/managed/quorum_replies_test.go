package managed

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// syncTerms changes how many replicas the primary of a pair waits for.
func (m *member) syncTerms(sync *instance.SyncTerms) {
	m.t.Helper()
	st := m.status()
	m.must(m.api.Terms(m.ctx(), instance.TermsRequest{
		Epoch: 1, BootID: st.BootID, StatusSeq: st.Seq, Members: 2, LeaseMillis: longLease, Sync: sync,
	}))
}

// unanswered sends a request on c, and checks that m executes it and holds back the reply. It disconnects all clients.
func (m *member) unanswered(c *servertest.Client, request string) {
	m.t.Helper()
	admin := m.Client(m.t)
	admin.Must("PONG", "PING")
	c.Write([]byte(request + "\r\nBLPOP never 0\r\n"))
	admin.AwaitBlocked(1)
	admin.Do("CLIENT", "KILL", "TYPE", "normal")
	if reply := c.AwaitClose(); reply != "" {
		m.t.Errorf("%s was answered with %q", strings.ReplaceAll(request, "\r\n", "; "), reply)
	}
}

// TestAnEarlierWaitReleasesNoReply: a client that had waited when quorum mode was switched off got its next reply
// at once when the mode was on again.
func TestAnEarlierWaitReleasesNoReply(t *testing.T) {
	t.Parallel()
	primary, replica := pair(t, longLease)
	primary.syncTerms(&instance.SyncTerms{Replicas: 1, Instances: []string{strings.Repeat("0", 40)}}) // who is not there
	writer := primary.Client(t)
	writer.Send("SET", "key", "old")
	primary.awaitWaiting(1)
	primary.syncTerms(&instance.SyncTerms{})
	writer.Receive()
	primary.syncTerms(&instance.SyncTerms{Replicas: 1, Instances: []string{replica.status().InstanceID}})
	primary.Client(t).Must("old", "GET", "key")
	replica.freeze()
	primary.unanswered(writer, "SET key new")
}

// TestALaterReadDoesNotEndTheWaitOfAnEarlierOne: the reply of a transaction or a script shows what all of its reads
// have seen, also if the last one is of a key that the replicas have.
func TestALaterReadDoesNotEndTheWaitOfAnEarlierOne(t *testing.T) {
	t.Parallel()
	for name, request := range map[string]string{
		"transaction": "MULTI\r\nGET fresh\r\nGET settled\r\nEXEC",
		"script":      `EVAL "return {redis.call('GET', 'fresh'), redis.call('GET', 'settled')}" 0`,
	} {
		t.Run(name, func(t *testing.T) {
			primary, replica := pair(t, longLease)
			primary.Client(t).Must("OK", "SET", "settled", "old")
			replica.freeze()
			primary.Client(t).Send("SET", "fresh", "unreplicated")
			primary.awaitWaiting(1)
			reader, admin := primary.Client(t), primary.Client(t)
			reader.Write([]byte(request + "\r\nBLPOP never 0\r\n"))
			admin.AwaitBlocked(1)
			admin.Do("CLIENT", "KILL", "TYPE", "normal")
			if reply := reader.AwaitClose(); strings.Contains(reply, "unreplicated") {
				t.Errorf("a client has read a write that no replica has: %q", reply)
			}
		})
	}
}

// TestScriptsShowNoEvictionThatReplicasLack: they showed that a key was gone which the server had evicted just before them.
func TestScriptsShowNoEvictionThatReplicasLack(t *testing.T) {
	t.Parallel()
	primary, replica := pair(t, longLease)
	doAll(t, primary.Client(t), "SET key value; CONFIG SET maxmemory 1")
	replica.freeze()
	primary.unanswered(primary.Client(t), "CONFIG SET maxmemory-policy allkeys-random\r\n"+`EVAL "return redis.call('GET', 'key')" 0`)
}

// TestNoReadShowsWhatThePrimarysLogLacks: an election trusts the intact log of a killed primary, without the
// replicas. But with a slow disk, readers saw a write that only a replica had.
func TestNoReadShowsWhatThePrimarysLogLacks(t *testing.T) {
	t.Parallel()
	c, disk := newCluster(t, longLease), &servertest.Disk{}
	primary, replica := c.startOn("demo-1", disk, "--appendonly", "yes"), c.start("demo-2")
	primary.promoteSync(1, 2, 1, replica)
	replica.follow(1, primary)
	writer := primary.Client(t)
	doAll(t, writer, "SET other there; WAITAOF 1 0 0")
	release := disk.Hang("write")
	defer release()
	writer.Send("SET", "key", "value")
	replica.awaitValue("key", "value")
	primary.awaitWaiting(0)
	primary.Client(t).Must("there", "GET", "other")
	primary.unanswered(primary.Client(t), "GET key")
	release()
	primary.Client(t).Must("value", "GET", "key")
}

// TestASafeReplyDoesNotWaitForTheNextOne: with a disk that was slower than the replica, a client that never
// paused got no replies at all.
func TestASafeReplyDoesNotWaitForTheNextOne(t *testing.T) {
	t.Parallel()
	c, disk := newCluster(t, longLease), &servertest.Disk{}
	primary, replica := c.startOn("demo-1", disk, "--appendonly", "yes"), c.startProcess("demo-2")
	primary.promoteSync(1, 2, 1, replica)
	replica.follow(1, primary)
	writer := primary.Client(t)
	doAll(t, writer, "SET other there; WAITAOF 1 0 0")
	release := disk.Hang("write")
	defer release()
	writer.Send("SET", "first", "value")
	replica.awaitValue("first", "value")
	primary.awaitWaiting(0)
	replica.freeze()
	writer.Send("SET", "second", "value")
	primary.awaitWaiting(1)
	release()
	expect(t, writer, "OK")
	primary.unanswered(writer, "PING")
}

// TestALargeValueDoesNotWaitForTheNextReply: a client that read such values and never paused with its writes got no
// replies at all. Later replies must not leave with it.
func TestALargeValueDoesNotWaitForTheNextReply(t *testing.T) {
	t.Parallel()
	for _, encrypted := range []bool{false, true} {
		c, ca := newCluster(t, longLease), newClientAuthority(t)
		primary, replica := c.startEncrypted("demo-1", ca, "--lockstep-tls-plaintext", "yes"), c.startProcess("demo-2")
		primary.promoteSync(1, 2, 1, replica)
		replica.follow(1, primary)
		writer, large := primary.Client(t), strings.Repeat("v", 32<<10)
		if encrypted {
			writer = primary.encryptedOrNot(ca)
		}
		writer.Must("OK", "SET", "large", large)
		primary.syncTerms(&instance.SyncTerms{Replicas: 1, Instances: []string{strings.Repeat("0", 40)}}) // who is not there
		id := replica.status().InstanceID
		writer.Write([]byte("GET large\r\nSET first value\r\n"))
		primary.awaitWaiting(1)
		end := *primary.newStatus().Offset
		primary.until("the replica has it", func(st *instance.Status) bool {
			return len(st.Replicas) == 1 && st.Replicas[0].AckedOffset != nil && *st.Replicas[0].AckedOffset >= end
		})
		replica.freeze()
		writer.Write([]byte("SET second value\r\nGET large\r\n"))
		primary.until("the second write is there", func(st *instance.Status) bool { return *st.Offset > end })
		primary.syncTerms(&instance.SyncTerms{Replicas: 1, Instances: []string{id}})
		expect(t, writer, large)
		expect(t, writer, "OK")
		primary.unanswered(writer, "PING")
	}
}

// TestReplicasSyncForAPrimaryThatCountsOnlyTheirDisks: when a cluster went from fsync Always to No, the replicas were
// the first to get that, and the primary's writes stopped.
func TestReplicasSyncForAPrimaryThatCountsOnlyTheirDisks(t *testing.T) {
	t.Parallel()
	for _, first := range []string{"always", "no"} {
		t.Run("it starts with appendfsync "+first, func(t *testing.T) {
			c := newCluster(t, longLease)
			primary := c.start("demo-1", "--appendonly", "yes", "--appendfsync", first)
			replica := c.start("demo-2", "--appendonly", "yes", "--appendfsync", "no")
			primary.promoteSync(1, 2, 1, replica)
			replica.follow(1, primary)
			writer := primary.Client(t)
			doAll(t, writer, "SET key old; CONFIG SET appendfsync always")
			before := *primary.newStatus().Offset
			writer.Must("OK", "SET", "key", "new")
			if log := replica.newStatus().Log; log == nil || log.SyncedOffset <= before {
				t.Errorf("a write behind offset %d is answered, and the replica's log is %+v", before, log)
			}
		})
	}
}

// TestQuorumModeIsNotSettledBeforeTheLogHasEarlierWrites: an election would trust that log after a kill.
func TestQuorumModeIsNotSettledBeforeTheLogHasEarlierWrites(t *testing.T) {
	t.Parallel()
	c, disk := newCluster(t, longLease), &servertest.Disk{}
	primary, replica := c.startOn("demo-1", disk, "--appendonly", "yes"), c.start("demo-2")
	primary.lead(replica)
	release := disk.Hang("write")
	defer release()
	primary.Client(t).Must("OK", "SET", "key", "value")
	primary.syncTerms(&instance.SyncTerms{Replicas: 1, Instances: []string{replica.status().InstanceID}})
	end := *primary.newStatus().Offset
	if st := primary.until("the replica has everything", func(st *instance.Status) bool { return st.Sync.HeldOffset >= end }); st.Sync.Settled {
		t.Error("it is settled")
	}
	release()
	primary.until("it is settled", func(st *instance.Status) bool { return st.Sync.Settled })
}

// TestAWriteOfAnEarlierHistoryWaitsForNoHeartbeat: a client that had stayed since an earlier term waited for the very end of
// the stream. No replica syncs for a heartbeat, so the primary took them for silent, and refused all writes for good.
func TestAWriteOfAnEarlierHistoryWaitsForNoHeartbeat(t *testing.T) {
	c, synced := newCluster(t, shortLease), append([]string{"--appendfsync", "always"}, withLog...)
	one, two := c.start("demo-1", synced...), c.start("demo-2", synced...)
	one.promote(1, 1) // alone, it needs no lease
	client := one.Client(t)
	client.Must("OK", "CLIENT", "CAPA", "redirect")
	client.Must("OK", "SET", "lost", strings.Repeat("x", 100_000))
	two.promote(2, 1)
	one.follow(2, two)
	one.caughtUp(two)

	two.fence(3)
	one.promoteSync(3, 1, 1, two)
	two.follow(3, one)
	two.connected()
	end := *one.write("key", 1).Offset
	one.until("a heartbeat follows", func(st *instance.Status) bool { return *st.Offset > end })
	client.Must("key", "GET", "key0")
}
