package replication_test

import (
	"errors"
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// batchingPair is a primary and its replica, with a client of each.
type batchingPair struct {
	replica        *servertest.Instance
	writer, reader *servertest.Client
	written        int64
}

func startBatchingPair(t *testing.T) *batchingPair {
	// Two servers in this process would take all its processors, and no writes would follow each other closely.
	primary := servertest.StartProcess(t, "--repl-diskless-sync-delay", "0")
	replica := servertest.StartProcess(t, "--repl-diskless-sync-delay", "0", "--replicaof", "127.0.0.1", strconv.Itoa(primary.Port))
	p := &batchingPair{replica: replica, writer: primary.Client(t)}
	p.reader = p.replica.Client(t)
	p.reader.AwaitInfo("replication", "master_link_status", "up")
	p.writer.Must("OK", "SET", "n", "0")
	servertest.Until(t, "the stream flows", func() error {
		if p.reader.Do("GET", "n") != "0" {
			return errors.New("the first write is missing")
		}
		return nil
	})
	return p
}

func (p *batchingPair) write(times int) {
	for range times {
		p.written++
		p.writer.Must(strconv.FormatInt(p.written, 10), "INCR", "n")
	}
}

// The primary hands a write to the replica's socket before it replies, and on loopback it has then arrived. A busy kernel
// may put that off, with or without batches, so a few reads may be stale. Without a read of the link before each
// request, seven of eight would be.
func TestAReadAtAReplicaSeesTheWritesThatWereAcknowledgedBefore(t *testing.T) {
	t.Parallel()
	const reads = 1000
	p, stale := startBatchingPair(t), 0
	for i := range reads {
		p.write(1 + i%13)
		if p.reader.Do("GET", "n") != strconv.FormatInt(p.written, 10) {
			stale++
		}
	}
	t.Logf("%d of %d reads were stale", stale, reads)
	if stale > reads/50 {
		t.Fail()
	}
}

// batch is how many bytes the replica lets gather in its link; empty when it reads each write at once.
func (p *batchingPair) batch() string {
	return p.reader.Info("replication")["lockstep_link_batch_bytes"]
}

func TestAReplicaGathersCloseWritesAndAppliesThemUnasked(t *testing.T) {
	t.Parallel()
	p := startBatchingPair(t)
	servertest.Until(t, "the replica gathers writes", func() error {
		p.write(3)
		if p.batch() == "" {
			return errors.New("it wakes up for each")
		}
		return nil
	})
	p.write(1)
	p.writer.Must("1", "WAIT", "1", "0")
}

// A client that only listens asks for nothing, so no request would have the replica read its link.
func TestAReplicaWithAListenerWakesUpForEachWrite(t *testing.T) {
	t.Parallel()
	for name, begin := range map[string]func(*batchingPair, *testing.T){
		"a subscriber": func(p *batchingPair, t *testing.T) { p.replica.Client(t).Do("SUBSCRIBE", "news") },
		"tracking":     func(p *batchingPair, t *testing.T) { p.replica.Client(t).Must("OK", "CLIENT", "TRACKING", "ON") },
		"a monitor":    func(p *batchingPair, t *testing.T) { p.replica.Client(t).Must("OK", "MONITOR") },
		"WAIT": func(p *batchingPair, _ *testing.T) {
			// A WAIT that a periodic acknowledgement has satisfied already asks the replica nothing. One for two replicas always asks.
			p.write(1)
			p.writer.Do("WAIT", "2", "1")
			p.write(1)
			p.writer.Must("1", "WAIT", "1", "0")
		},
		"a blocked client": func(p *batchingPair, t *testing.T) {
			p.replica.Client(t).Send("XREAD", "BLOCK", "0", "STREAMS", "s", "$")
			p.reader.AwaitBlocked(1)
		},
		"a replica": func(p *batchingPair, t *testing.T) { rig.DialReplica(t, p.replica).Online() },
	} {
		t.Run(name, func(t *testing.T) {
			p := startBatchingPair(t)
			begin(p, t)
			for range 50 {
				p.write(3)
				if bytes := p.batch(); bytes != "" {
					t.Fatalf("the replica wakes up only for %s bytes", bytes)
				}
			}
		})
	}
}
