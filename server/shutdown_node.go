package server

import "time"

// A node that shuts down sends the same SIGTERM as the deletion of a pod, but leaves only seconds, and may never come back. The
// operator may be on that node too. So the server of a cluster hurries, until the operator says that the pod was deleted.

const (
	// hurriedWait is how long such a server waits for a successor, for its replicas and for late clients. GKE leaves the pods of a
	// spot node 15 s, and the kubelet has to unmount their volumes within that time: a volume that stays mounted is detached only
	// after six minutes. The wait still outlasts the 10 s that GKE's kube-proxy may take.
	hurriedWait = 11 * time.Second
	// lastProxiedReplies is how much longer the replies to proxied requests may take.
	lastProxiedReplies = time.Second
)

// mustFreeVolume reports whether a server that hurries has waited as long as it can.
func (st *stopping) mustFreeVolume(now time.Duration) bool {
	return st.hurries && st.step <= stopAwaitsReplicas && now >= st.began+hurriedWait
}

// mayAwaitProxy reports whether such a server still has time for the replies to proxied requests.
func (st *stopping) mayAwaitProxy(now time.Duration) bool {
	return now < st.began+hurriedWait+lastProxiedReplies
}
