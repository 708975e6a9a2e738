// Package testoperator lets a test be the operator of managed servers, without Kubernetes. It starts them, and sends
// the orders of the instance API. It decides nothing: who is promoted, and when, is up to the test.
//
// Member is for tests, which it fails on an error. Orders returns errors, for benchmarks and for orders that may be refused.
package testoperator

import (
	"context"

	"github.com/lockstep-db/lockstep/api/instance"
)

// Directives make a server a managed instance of the cluster with that name, in the namespace default.
func Directives(cluster, name string, files instance.Files) []string {
	return []string{
		"--lockstep-managed", "yes", "--lockstep-cluster", "default/" + cluster, "--lockstep-instance-name", name,
		"--lockstep-api-cert-file", files.Cert, "--lockstep-api-key-file", files.Key, "--lockstep-api-ca-file", files.CA,
		"--repl-diskless-sync-delay", "0", // no other replica is coming
	}
}

// Orders sends each request as an operator does that has just read the instance's status: it fills in BootID and
// StatusSeq. It is safe for concurrent use.
type Orders struct{ API *instance.Client }

// Promote makes the instance the primary.
func (o Orders) Promote(ctx context.Context, r instance.PromoteRequest) (*instance.Status, error) {
	return o.send(ctx, &r.BootID, &r.StatusSeq, func() (*instance.Status, error) { return o.API.Promote(ctx, r) })
}

// Follow makes it a replica.
func (o Orders) Follow(ctx context.Context, r instance.FollowRequest) (*instance.Status, error) {
	return o.send(ctx, &r.BootID, &r.StatusSeq, func() (*instance.Status, error) { return o.API.Follow(ctx, r) })
}

// Terms changes the terms of a primary's lease and quorum.
func (o Orders) Terms(ctx context.Context, r instance.TermsRequest) (*instance.Status, error) {
	return o.send(ctx, &r.BootID, &r.StatusSeq, func() (*instance.Status, error) { return o.API.Terms(ctx, r) })
}

// Handover has a primary stop writes, and wait until its successor has all of them.
func (o Orders) Handover(ctx context.Context, r instance.HandoverRequest) (*instance.Status, error) {
	return o.send(ctx, &r.BootID, &r.StatusSeq, func() (*instance.Status, error) { return o.API.Handover(ctx, r) })
}

// Grant renews a primary's lease.
func (o Orders) Grant(ctx context.Context, epoch uint64) (*instance.Status, error) {
	r := instance.LeaseRequest{Epoch: epoch}
	return o.send(ctx, &r.BootID, &r.StatusSeq, func() (*instance.Status, error) { return o.API.Lease(ctx, r) })
}

// send cites the newest status in an order. A server that has just been thawed may still show a status from before its
// freeze, and refuses an order that cites one so old. As the operator does, send then cites the next status.
func (o Orders) send(ctx context.Context, bootID *string, seq *uint64, order func() (*instance.Status, error)) (*instance.Status, error) {
	const mostAttempts = 3
	for attempt := 1; ; attempt++ {
		cited, err := o.API.Status(ctx)
		if err != nil {
			return nil, err
		}
		*bootID, *seq = cited.BootID, cited.Seq
		answer, err := order()
		if instance.CodeOf(err) != instance.CodeOutdated || attempt == mostAttempts {
			return answer, err
		}
	}
}
