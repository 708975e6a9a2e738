package controllers

import (
	"context"
	"maps"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// endingPause is how long nothing is made in a namespace after the API server has said that the
// namespace is being deleted. It never comes back, but another one may get its name.
const endingPause = 30 * time.Second

// sparingClient makes no objects in a namespace that is being deleted. The pods may go some time
// before their LockstepCluster does, and each reconcile would try to replace them.
type sparingClient struct {
	client.Client
	now func() time.Time

	mu      sync.Mutex           // guards what follows
	refused map[string]refusalAt // by the namespace
}

// refusalAt is the API server's last answer, which stands for the next ones.
type refusalAt struct {
	err error
	at  time.Time
}

func (c *sparingClient) Create(ctx context.Context, object client.Object, options ...client.CreateOption) error {
	return c.unlessEnding(object.GetNamespace(), func() error { return c.Client.Create(ctx, object, options...) })
}

// Apply makes an object that does not exist.
func (c *sparingClient) Apply(ctx context.Context, object runtime.ApplyConfiguration, options ...client.ApplyOption) error {
	namespace := ""
	if named, ok := object.(interface{ GetNamespace() string }); ok {
		namespace = named.GetNamespace()
	}
	return c.unlessEnding(namespace, func() error { return c.Client.Apply(ctx, object, options...) })
}

func (c *sparingClient) unlessEnding(namespace string, write func() error) error {
	c.mu.Lock()
	last, known := c.refused[namespace]
	c.mu.Unlock()
	if known && c.now().Sub(last.at) < endingPause {
		return last.err
	}
	err := write()
	ending := apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause)
	if !ending && !known {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.refused, namespace)
	maps.DeleteFunc(c.refused, func(_ string, r refusalAt) bool { return c.now().Sub(r.at) >= endingPause }) // most are gone by now
	if ending {
		if c.refused == nil {
			c.refused = map[string]refusalAt{}
		}
		c.refused[namespace] = refusalAt{err, c.now()}
	}
	return err
}
