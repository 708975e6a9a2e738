package controllers

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// An operator that looks after certain namespaces may read nothing in the others. When one of them is
// deleted, the permission to read there goes with it. The caches would then never be complete, and the
// clusters in all other namespaces would have no operator after its next start.

// OpenNamespaces tells the namespaces in which the operator may read clusters from the others.
func OpenNamespaces(ctx context.Context, live client.Reader, namespaces []string) (open, closed []string, err error) {
	for _, namespace := range namespaces {
		err := live.List(ctx, &v1alpha1.LockstepClusterList{}, client.InNamespace(namespace), client.Limit(1))
		switch {
		case apierrors.IsForbidden(err):
			closed = append(closed, namespace)
		case err != nil:
			return nil, nil, fmt.Errorf("look into namespace %s: %w", namespace, err)
		default:
			open = append(open, namespace)
		}
	}
	return open, closed, nil
}

// ClosedNamespaces ends the manager when one of them can be read, so that the next manager takes it in.
type ClosedNamespaces struct {
	Live  client.Reader
	Names []string
}

// lookIntoClosed is how often to try.
const lookIntoClosed = 30 * time.Second

// NeedLeaderElection says that every replica of the operator looks: all fill caches.
func (c ClosedNamespaces) NeedLeaderElection() bool { return false }

// Start looks until the context ends, or returns an error that names what can be read now.
func (c ClosedNamespaces) Start(ctx context.Context) error {
	look := time.NewTicker(lookIntoClosed)
	defer look.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-look.C:
		}
		// The API server may be away, which is no news about the namespaces.
		if open, _, err := OpenNamespaces(ctx, c.Live, c.Names); err == nil && len(open) > 0 {
			return fmt.Errorf("there is more to manage: the namespaces %v can be read now", open)
		}
	}
}
