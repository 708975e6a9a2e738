package controllers

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The operator may be installed more than once in a Kubernetes cluster, each time with
// a leader's lock of its own. Two leaders of one LockstepCluster would replace each
// other's pods for ever, so the status names the installation that looks after it, and
// says when that was last seen.

const (
	// seenEvery is how often an installation reports that it is still there.
	seenEvery = time.Minute
	// goneAfter is how long it must have been silent before another one takes its
	// clusters over. Primaries need no operator meanwhile.
	goneAfter = v1alpha1.OperatorGoneAfter
)

// otherInstallation names the installation that looks after a cluster instead of
// own; empty when there is none.
func otherInstallation(st *v1alpha1.LockstepClusterStatus, own string, now time.Time) string {
	if own == "" || st.Operator == own || st.OperatorSeenAt == nil || now.Sub(st.OperatorSeenAt.Time) >= goneAfter {
		return ""
	}
	return st.Operator
}

// presence is the last sign of another installation, and when it was first seen.
type presence struct{ sign, seenAt time.Time }

// otherInstallation also measures by this operator's own clock how long the other one has been silent. If the other's
// clock was ahead, its last sign lies in the future, and the cluster would have no operator until then.
func (m *memory) otherInstallation(st *v1alpha1.LockstepClusterStatus, own string, now time.Time) string {
	other := otherInstallation(st, own, now)
	if other == "" {
		return ""
	}
	if sign := st.OperatorSeenAt.Time; !sign.Equal(m.presence.sign) {
		m.presence = presence{sign, now}
	}
	if now.Sub(m.presence.seenAt) >= goneAfter {
		return ""
	}
	return other
}

// leaveTo leaves a cluster alone, and says so once.
func (p *pass) leaveTo(other string) {
	p.Leases.Revoke(p.Key)
	p.Metrics.leave(p.Key)
	p.schedule.Forget(p.Key)
	p.memory.takenOn = false
	if p.memory.leftTo == other {
		return
	}
	p.memory.leftTo = other
	p.Warn("LeftAlone", "Reconcile", "the operator %s ignores this cluster, because the operator %s manages it: "+
		"uninstall one of the two, or give them different namespaces to manage", p.Installation, other)
}

// takeOn stores that this installation looks after the cluster, before it first acts.
func (p *pass) takeOn(ctx context.Context) error {
	p.memory.leftTo = ""
	if p.Installation == "" || p.memory.takenOn || p.Cluster.Status.Operator == p.Installation {
		return nil
	}
	next := p.Cluster.DeepCopy()
	p.sayPresent(&next.Status)
	if err := p.status().Store(ctx, next); err != nil {
		return err
	}
	p.memory.takenOn = true // a CRD of an older version would not keep it
	return nil
}

// sayPresent reports that this installation is still there, when that is due.
func (p *pass) sayPresent(st *v1alpha1.LockstepClusterStatus) {
	now := p.Now()
	if p.Installation == "" || st.Operator == p.Installation && st.OperatorSeenAt != nil && now.Sub(st.OperatorSeenAt.Time) < seenEvery {
		return
	}
	st.Operator, st.OperatorSeenAt = p.Installation, &metav1.Time{Time: now}
}
