// Package scope is what the parts of one reconcile of a cluster share: what was observed, the clients, and the means
// to report. Whatever outlasts the reconcile belongs to the package of its concern, such as routes or users.
//
// A Scope belongs to the goroutine of its reconcile. Only package controllers and the failover driver change the observation and
// the decision: to all other parts they are read-only, which a test enforces.
package scope

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
)

// Scope is one reconcile of one cluster.
type Scope struct {
	failover.State
	Key client.ObjectKey
	// Pods are the objects behind Obs, by name; nil before the first observation.
	Pods map[string]*corev1.Pod
	// Problems are what keeps the cluster from matching its spec. The condition Stalled shows them.
	Problems []decide.Problem

	Client  client.Client // reads from caches
	Live    client.Reader // reads from the API server
	Events  events.EventRecorder
	Now     func() time.Time
	Applied owned.Applied
}

// AllWell reports whether there is nothing to keep an eye on.
func (s *Scope) AllWell() bool {
	return s.Cluster.Status.Phase == v1alpha1.PhaseHealthy || s.Cluster.Status.Phase == v1alpha1.PhaseHibernated
}

// Accepted is the cluster to build objects from. While the spec has a mistake it has what was last accepted, so that
// a lost pod comes back and a failover can be routed. It must not be changed.
func (s *Scope) Accepted() *v1alpha1.LockstepCluster {
	if s.Obs.SpecError == "" {
		return s.Cluster
	}
	c, last := *s.Cluster, s.Cluster.Status.Accepted
	if last == nil {
		last = &v1alpha1.AcceptedSpec{Config: c.Spec.Config} // better no server than one without its directives
	}
	c.Spec.Config, c.Spec.InheritedMetadata, c.Spec.PodTemplate = last.Config, last.InheritedMetadata, last.PodTemplate
	return &c
}

// NeverAccepted reports whether the cluster was created with a mistake. It gets neither pods nor volumes.
func (s *Scope) NeverAccepted() bool {
	return s.Obs.SpecError != "" && s.Cluster.Status.Accepted == nil && s.Cluster.Status.Epoch == 0
}

// ClusterIndex is an index of the caches, by the label that names an object's cluster. Without it each search would look
// at the objects of all clusters in the namespace, and hundreds of clusters would keep the operator busy with that.
const ClusterIndex = "cluster"

// Of selects a cluster's objects, which are of an indexed kind.
func Of(c *v1alpha1.LockstepCluster) client.ListOption {
	return &client.ListOptions{Namespace: c.Namespace, FieldSelector: fields.OneTermEqualSelector(ClusterIndex, c.Name)}
}
