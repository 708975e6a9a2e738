package server

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// A node that shuts down sends the same SIGTERM as the deletion of a pod, but leaves only seconds, and may never come back. The
// operator may be on that node too. So the server of a cluster hurries, until the operator says that the pod was deleted.

const (
	// hurriedWait is how long such a server waits for a successor, for its replicas and for late clients. GKE leaves the pods of a
	// spot node 15 s, and the kubelet has to unmount their volumes within that time: a volume that stays mounted is detached only
	// after six minutes. The wait still outlasts the 10 s that GKE's kube-proxy may take.
	hurriedWait = 11 * time.Second
	// hurriedExit leaves another second for the replies to proxied requests, and for the final snapshot.
	hurriedExit = hurriedWait + time.Second
)

// hurry does what is due if the node shuts down, and reports whether that replaces the present step of the shutdown.
func (s *Server) hurry(now time.Duration) bool {
	st := s.stopping
	switch passed := now - st.began; {
	case st.step == stopSaves && passed >= hurriedExit:
		// A server that may have the last copy of a write saves until it is killed: a volume that stays mounted costs minutes, but no data.
		inAOF := s.config.AppendOnly && s.core.LogIsComplete() && s.core.Unfiled() == 0
		atPrimary := s.managed.machine.Role() == instance.RoleReplica && s.repl.Follows() && !s.repl.Stale()
		if inAOF || atPrimary || s.saver.EarlySaveHasAll() {
			s.log.Warningf("Exiting without the final snapshot, which no write needs: the node may have to unmount the volume now.")
			_ = s.exitUnlessUnsaved(nil) // there is no error to return
			s.saver.Abort()
		}
		return true
	case st.step > stopAwaitsReplicas:
	case passed >= hurriedWait:
		s.proxy.Stop()
		if !s.proxy.Active() || passed >= hurriedExit {
			s.log.Noticef("Waiting no longer: the node may be shutting down, and has to unmount the volume first.")
			_ = s.finishShutdown() // cancelShutdown tells those who wait of a failure
		}
		return true
	case passed >= successorSettles: // by then the operator has also told a server whose pod is merely deleted
		if !s.config.AppendOnly && st.wantsSnapshot(s.dataFile.SavesByItself()) && !s.loader.Loading() {
			s.saver.SaveEarly()
		}
	}
	return false
}
