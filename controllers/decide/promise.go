package decide

import (
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// promise says which acknowledged writes are on replicas. Mode Quorum and durability.maxLoss differ only in the grace
// period, so both follow the rules of quorum.go and weigh.go. The zero value promises nothing.
type promise struct {
	replicas int           // this many voters besides the primary hold each acknowledged write
	maxLoss  time.Duration // the grace period: the newest writes, for up to this long, may be on the primary alone
}

// promiseOf returns the promise that a primary keeps with these settings for its quorum.
func promiseOf(t instance.SyncTerms) promise {
	return promise{t.Replicas, time.Duration(t.MaxLossMillis) * time.Millisecond}
}

// storedPromise is the promise that elections go by.
func storedPromise(status *v1alpha1.LockstepClusterStatus) promise {
	if bound := status.LossBound; bound != nil && status.SyncReplicas == 0 {
		return promise{int(bound.Replicas), bound.MaxLoss.Duration}
	}
	return promise{replicas: int(status.SyncReplicas)}
}

// inStatus returns the promise as the status has it, beside the present target of mode Auto.
func (p promise) inStatus(target *v1alpha1.SyncTarget) *StoredPromise {
	if p.maxLoss == 0 {
		return &StoredPromise{SyncReplicas: int32(p.replicas), SyncTarget: target}
	}
	return &StoredPromise{LossBound: &v1alpha1.LossBound{Replicas: int32(p.replicas), MaxLoss: metav1.Duration{Duration: p.maxLoss}}}
}

// implies reports whether a primary that keeps p also keeps other.
func (p promise) implies(other promise) bool {
	return other.replicas == 0 || (p.replicas >= other.replicas && p.maxLoss <= other.maxLoss)
}

// and returns the weakest promise that implies both p and other.
func (p promise) and(other promise) promise {
	switch {
	case p.replicas == 0:
		return other
	case other.replicas == 0:
		return p
	}
	return promise{max(p.replicas, other.replicas), min(p.maxLoss, other.maxLoss)}
}

// or returns the strongest promise that holds whichever of p and other the primary keeps.
func (p promise) or(other promise) promise {
	if p.replicas == 0 || other.replicas == 0 {
		return promise{}
	}
	return promise{min(p.replicas, other.replicas), max(p.maxLoss, other.maxLoss)}
}

// wantedPromise is what the spec asks for.
func (fs facts) wantedPromise() promise {
	durability, replicas := fs.cluster.Spec.Durability, fs.wantedSync()
	if target := fs.status.SyncTarget; fs.adapts() && target != nil {
		return promise{replicas: int(target.Replicas)}
	}
	if fs.adapts() {
		return promise{replicas: int(fs.status.SyncReplicas)} // the mode begins with what is in force
	}
	if replicas == 0 || durability.ResolvedMode() == v1alpha1.DurabilityQuorum {
		return promise{replicas: replicas}
	}
	return promise{replicas, durability.MaxLoss.Truncate(time.Millisecond)}
}

// keepsPromise reports whether elections count the holders of writes: a promise is in force, and the spec still asks
// for a promise.
func (fs facts) keepsPromise() bool {
	asksForOne := fs.wantedSync() != 0 || fs.adapts() // mode Auto does, also while the cluster shrinks to one instance
	return fs.keepsAuto() || (storedPromise(fs.status).replicas != 0 && asksForOne)
}

// keepsQuorum reports whether elections keep a promise that covers every acknowledged write, as in modes Auto and Quorum.
func (fs facts) keepsQuorum() bool {
	return fs.keepsAuto() || (fs.keepsPromise() && fs.status.SyncReplicas != 0)
}

// replicasForWrites is how many replicas a primary needs before it accepts a write.
func (fs facts) replicasForWrites() int {
	needed, err := strconv.Atoi(string(fs.cluster.Spec.Config["min-replicas-to-write"]))
	if err != nil {
		needed = 0 // the directive is not set, or the operator refuses the spec
	}
	if fs.keepsPromise() {
		needed = max(needed, fs.status.PromisedReplicas())
	}
	return needed
}
