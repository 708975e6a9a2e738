package server

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/admit"
)

// A primary with a role and a lease can still refuse writes: when its disk fails, when its memory
// is full, or when too few replicas keep up. Its status names the reason, so that the cluster
// does not look healthy.

// refusalLasts is how long the status keeps a reason after it last applied. When memory is close
// to maxmemory, the reason appears and disappears with every key.
const refusalLasts = 5 * time.Second

// toldRefusal is the reason that the status names.
type toldRefusal struct {
	why  *instance.Refusal
	seen time.Duration
}

// refusal returns why this server refuses writes that its role would allow, now or a
// moment ago; nil when it does not.
func (s *Server) refusal(now time.Duration) *instance.Refusal {
	told := &s.managed.refusal
	if why := s.resourceRefusal(); why != nil {
		if told.why == nil || *told.why != *why {
			told.why = why
		}
		told.seen = now
	} else if now-told.seen > refusalLasts || told.why != nil && told.why.Reason == instance.RefusesDisk {
		told.why = nil // a disk that works again does not fail a moment later, so the status need not keep this reason
	}
	return told.why
}

func (s *Server) resourceRefusal() *instance.Refusal {
	switch state := s.state(); {
	case state.Any(admit.DiskFailing):
		_, why := s.diskHealth()
		if s.aofFailure() != nil {
			return &instance.Refusal{Reason: instance.RefusesDisk, Message: fmt.Sprintf("the log on disk cannot be written (%s)", why)}
		}
		return &instance.Refusal{Reason: instance.RefusesDisk, Message: fmt.Sprintf(
			"the last snapshot could not be written (%s), and stop-writes-on-bgsave-error is set", why)}
	case s.eviction.Exhausted() && !s.managed.backpressure.ExpectsGrowth():
		return &instance.Refusal{Reason: instance.RefusesMemory, Message: fmt.Sprintf(
			"its memory is full: maxmemory is %d bytes, and maxmemory-policy %s leaves nothing to evict", s.config.Maxmemory, s.config.MaxmemoryPolicy)}
	case state.Any(admit.QuorumLost) && s.repl.Sync().MaxLoss > 0:
		return &instance.Refusal{Reason: instance.RefusesReplicas, Message: fmt.Sprintf(
			"fewer than %d replicas acknowledge writes, and a failover could lose more than durability.maxLoss (%v) allows",
			s.repl.Sync().Replicas, s.repl.Sync().MaxLoss)}
	case state.Any(admit.QuorumLost):
		return &instance.Refusal{Reason: instance.RefusesReplicas, Message: fmt.Sprintf(
			"fewer than %d replicas acknowledge writes, which durability.mode Quorum asks for; reads of what they lack fail too",
			s.repl.Sync().Replicas)}
	case s.refusesForLastCopy():
		return &instance.Refusal{Reason: instance.RefusesReplicas,
			Message: "its data ends with its pod, which is being deleted, and no replica has taken over yet"}
	case state.Any(admit.FewReplicas):
		return &instance.Refusal{Reason: instance.RefusesReplicas, Message: fmt.Sprintf(
			"fewer than %d replicas are in step, which min-replicas-to-write asks for", s.config.MinReplicasToWrite)}
	}
	return nil
}

// diskHealth returns the verdict on the disk, and why the data directory cannot be written; "" when it can.
func (s *Server) diskHealth() (disk *instance.Disk, why string) {
	err := s.aofFailure()
	// A failed snapshot counts only if the server keeps such files by itself. A file that only a client has asked for
	// is not tried again, so its failure would outlast the fault of the disk.
	if s.config.AppendOnly {
		err = cmp.Or(err, s.core.BaseFailure())
	}
	if len(s.config.Save) > 0 {
		err = cmp.Or(err, s.saver.Failure())
	}
	if l := s.managed.ledger; l != nil && l.Failure() != nil {
		err = l.Failure()
	}
	disk, err = s.aof.Health(err)
	return disk, withoutFileName(err)
}

// withoutFileName spells an error for the status. Each attempt writes to another file, whose name would change the
// status each time.
func withoutFileName(err error) string {
	var path *fs.PathError
	var rename *os.LinkError
	switch {
	case err == nil:
		return ""
	case errors.As(err, &path):
		return path.Op + ": " + path.Err.Error()
	case errors.As(err, &rename):
		return rename.Op + ": " + rename.Err.Error()
	}
	return err.Error()
}
