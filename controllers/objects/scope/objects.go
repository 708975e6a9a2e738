package scope

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
)

// Writer writes the cluster's objects.
func (s *Scope) Writer() owned.Writer {
	return owned.Writer{Client: s.Client, Live: s.Live, Owner: owned.Cluster(s.Accepted()), Applied: s.Applied}
}

// Apply brings an object to the desired state. It returns only errors that another attempt may end.
func (s *Scope) Apply(ctx context.Context, object client.Object) error {
	return s.Lasting(s.Writer().Apply(ctx, object))
}

// Lasting turns an error of package owned into a problem, if only a person can end it. It returns any other.
func (s *Scope) Lasting(err error) error {
	if foreign, ok := errors.AsType[*owned.NotOurs](err); ok {
		s.notOurs(foreign)
		return nil
	}
	if owned.Refused(err) {
		s.Problem(v1alpha1.ReasonObjectRefused, "the API server refuses to %v", err)
		return nil
	}
	return err
}

// Owns reports whether an object is the cluster's. If not, that is a problem.
func (s *Scope) Owns(kind string, object client.Object) bool {
	err := s.Writer().Check(kind, object)
	_ = s.Lasting(err) // Check returns no other error
	return err == nil
}

// notOurs says what to do about an object that is in the way. One with the cluster's label most likely goes with an
// earlier cluster that was deleted a moment ago.
func (s *Scope) notOurs(foreign *owned.NotOurs) {
	kind, name := foreign.Kind, foreign.Object.GetName()
	if foreign.Object.GetLabels()[v1alpha1.LabelCluster] != s.Cluster.Name {
		s.Problem(v1alpha1.ReasonObjectNotOwned, "%s %s exists and does not belong to this cluster: delete it, or give the cluster another name", kind, name)
		return
	}
	s.Problem(v1alpha1.ReasonObjectNotOwned,
		"%s %s belongs to an earlier cluster of this name, and Kubernetes should delete it soon; if it stays, delete that cluster's objects, but not its volumes: kubectl delete --namespace %s --selector %s=%s pods,services,endpointslices,configmaps,secrets,serviceaccounts,poddisruptionbudgets",
		kind, name, s.Cluster.Namespace, v1alpha1.LabelCluster, s.Cluster.Name)
}

// Secret reads one from the API server; nil when there is none.
func (s *Scope) Secret(ctx context.Context, name string) (*corev1.Secret, error) {
	return s.Writer().Secret(ctx, name)
}

// SecretKey reads one key of a secret from the API server; empty when none is named. A key
// that does not exist is also a problem for the status, which names the field that needs it.
func (s *Scope) SecretKey(ctx context.Context, field string, from *corev1.SecretKeySelector) (string, error) {
	if from == nil {
		return "", nil
	}
	secret := &corev1.Secret{}
	err := s.Live.Get(ctx, types.NamespacedName{Namespace: s.Cluster.Namespace, Name: from.Name}, secret)
	if err != nil && !apierrors.IsNotFound(err) {
		return "", fmt.Errorf("get secret %s: %w", from.Name, err)
	}
	value, ok := secret.Data[from.Key]
	switch {
	case ok:
		return string(value), nil
	case from.Optional != nil && *from.Optional:
		return "", nil
	}
	missing := fmt.Sprintf("%s needs the key %q of Secret %s, which does not exist: create it", field, from.Key, from.Name)
	s.Problem(v1alpha1.ReasonCredentialMissing, "%s", missing)
	return "", errors.New(missing)
}

// SharedSecret returns the data of the set's Secret of a kind. It is nil for a cluster that is no shard, and while
// the set has none: the shard goes on with its copy then.
func (s *Scope) SharedSecret(ctx context.Context, name func(string) string) (map[string][]byte, error) {
	set, secret := s.Cluster.ShardSet(), &corev1.Secret{}
	if set == "" {
		return nil, nil
	}
	if err := s.Live.Get(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: name(set)}, secret); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("get secret %s: %w", name(set), err)
	}
	if secret.Labels[v1alpha1.LabelShardSet] != set {
		return nil, nil
	}
	return secret.Data, nil
}
