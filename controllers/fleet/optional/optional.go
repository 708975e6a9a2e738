// Package optional lets the operator start without one of its CRDs, and take that CRD in when it arrives.
//
// An operator that was upgraded without its CRDs or its role must still fail clusters over, and a watch that never
// begins would stop it. In a first installation, too, the operator may start before the API server serves all CRDs.
package optional

import (
	"context"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

const (
	firstRetry     = time.Second
	lastRetry      = 30 * time.Second
	requestTimeout = 30 * time.Second
)

// Kind is a resource that the operator can run without.
type Kind struct {
	Name       string
	List       client.ObjectList // is overwritten
	Live       client.Reader     // reads from the API server
	Namespaces []string          // that the caches hold; empty: all
}

// Manager is the part of controller-runtime's manager that a Kind needs.
type Manager interface {
	Add(manager.Runnable) error
	GetLogger() logr.Logger
}

// WhenAvailable calls watch once, as soon as the kind can be listed. That may be after the manager has started.
func (k Kind) WhenAvailable(mgr Manager, watch func() error) error {
	remedy, err := k.remedy(context.Background())
	if err != nil {
		return err
	}
	if remedy == "" {
		return watch()
	}
	log := mgr.GetLogger().WithValues("kind", k.Name)
	log.Info("these resources are ignored for now: " + remedy)
	return mgr.Add(waiter{k, log, watch})
}

// remedy says what to do if the kind cannot be listed; empty if it can.
func (k Kind) remedy(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	namespaces := k.Namespaces
	if len(namespaces) == 0 {
		namespaces = []string{corev1.NamespaceAll}
	}
	for _, namespace := range namespaces {
		switch err := k.Live.List(ctx, k.List, client.InNamespace(namespace), client.Limit(1)); {
		case meta.IsNoMatchError(err), apierrors.IsNotFound(err):
			return "install their CRD", nil
		case apierrors.IsForbidden(err):
			return "update the operator's role to config/rbac/role.yaml", nil
		case err != nil:
			return "", fmt.Errorf("list %s: %w", k.Name, err)
		}
	}
	return "", nil
}

type waiter struct {
	Kind
	log   logr.Logger
	watch func() error
}

// NeedLeaderElection says that a standby waits too, so that it is complete when it takes over.
func (waiter) NeedLeaderElection() bool { return false }

// Start returns when the kind is watched, or the context ends.
func (w waiter) Start(ctx context.Context) error {
	for pause := firstRetry; ; pause = min(2*pause, lastRetry) {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
		// The API server may be away, which is no news about the kind.
		if remedy, err := w.remedy(ctx); err == nil && remedy == "" {
			w.log.Info("these resources are available now")
			return w.watch()
		}
	}
}
