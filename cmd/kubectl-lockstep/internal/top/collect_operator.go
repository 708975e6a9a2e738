package top

import (
	"cmp"
	"context"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

const (
	// operatorGoneAfter is twenty of the leader's renewals, and half the time after which a standby replaces a leader that hangs.
	operatorGoneAfter = 5 * time.Second
	// leaseWatched is how long a Lease must stay unchanged before the time in it is believed. The operator's clock may be behind ours.
	leaseWatched = 2 * time.Second
)

// operatorObservations are what the Lease of the operator's leader election has shown.
type operatorObservations struct {
	lease   string // NAMESPACE/NAME, as status.operator has it; empty: the operator runs without leader election
	problem string // why the last try to read the Lease has failed

	renewedAt time.Time // on the operator's clock; zero if the Lease does not exist
	// renewedAt was first read at since, and last at readAt.
	since, readAt time.Time
	seenRenewal   bool
}

// silence is for how long the Lease has not been renewed. known is false until that can be told.
func (o *operatorObservations) silence() (_ time.Duration, known bool) {
	watched := o.readAt.Sub(o.since)
	switch {
	case o.seenRenewal:
		return watched, true
	case watched < leaseWatched:
		return 0, false
	case o.renewedAt.IsZero():
		return watched, watched >= operatorGoneAfter
	}
	silence := max(watched, o.readAt.Sub(o.renewedAt))
	return silence, silence >= operatorGoneAfter
}

// note takes the answer to a question that was asked and answered at these times. Both ends are taken so that a slow API server
// does not lengthen the silence.
func (o *operatorObservations) note(renewedAt, asked, answered time.Time) {
	if first := o.since.IsZero(); first || !renewedAt.Equal(o.renewedAt) {
		o.renewedAt, o.since, o.seenRenewal = renewedAt, answered, !first
	}
	o.readAt = asked
}

// watchOperator reads the Lease that the status names.
func (c *collector) watchOperator(ctx context.Context) {
	c.every(ctx, func() {
		var lease string
		c.update(func(o *observations) { lease = o.operator.lease })
		namespace, name, named := strings.Cut(lease, "/")
		if !named {
			return
		}
		asking, cancel := context.WithTimeoutCause(ctx, 5*patience, errSilent)
		defer cancel()
		asked := time.Now()
		renewedAt, err := c.kube.LeaseRenewal(asking, namespace, name)
		if apierrors.IsNotFound(err) { // the operator was uninstalled
			err = nil
		}
		c.update(func(o *observations) {
			o.operator.problem = explain(err, "get the Lease "+lease)
			if err == nil {
				o.operator.note(renewedAt, asked, time.Now())
			}
		})
	})
}

// name notes which Lease a status names.
func (o *operatorObservations) name(lease string) { o.lease = cmp.Or(lease, o.lease) }
