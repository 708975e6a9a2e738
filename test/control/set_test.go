package control

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/rig"
)

// shardSet is a LockstepShardSet named big, in the namespace of a cluster's operator.
type shardSet struct {
	t    *testing.T
	name string
	home *cluster // its namespace, kubelet and operator; the cluster itself need not exist
}

// newSet creates one in a namespace of its own.
func newSet(t *testing.T, spec v1alpha1.LockstepShardSetSpec) *shardSet {
	t.Helper()
	return newNamespace(t).start().addSet("big", spec)
}

func (c *cluster) addSet(name string, spec v1alpha1.LockstepShardSetSpec) *shardSet {
	c.t.Helper()
	spec.RedirectPeriod, spec.Template = &metav1.Duration{Duration: time.Second}, orAsync(spec.Template)
	c.succeeds(stage.client.Create(c.t.Context(), &v1alpha1.LockstepShardSet{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: name}, Spec: spec}))
	return &shardSet{c.t, name, c}
}

// shard is one of the set's clusters.
func (s *shardSet) shard(name string) *cluster {
	c := *s.home
	c.key.Name = name
	return &c
}

func (s *shardSet) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: s.home.namespace, Name: name}
}

func (s *shardSet) get() *v1alpha1.LockstepShardSet {
	s.t.Helper()
	set := &v1alpha1.LockstepShardSet{}
	s.home.succeeds(stage.client.Get(s.t.Context(), s.key(s.name), set))
	return set
}

func (s *shardSet) clusters() []v1alpha1.LockstepCluster {
	s.t.Helper()
	var list v1alpha1.LockstepClusterList
	s.home.succeeds(stage.client.List(s.t.Context(), &list, client.InNamespace(s.home.namespace), client.MatchingLabels{v1alpha1.LabelShardSet: s.name}))
	return list.Items
}

func (s *shardSet) secret(suffix, key string) []byte {
	s.t.Helper()
	secret := &corev1.Secret{}
	s.home.succeeds(stage.client.Get(s.t.Context(), s.key(s.name+suffix), secret))
	return secret.Data[key]
}

func (s *shardSet) mergeSpec(spec string) {
	s.t.Helper()
	s.home.succeeds(stage.client.Patch(s.t.Context(), s.get(), client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))))
}

// scale does what kubectl scale does.
func (s *shardSet) scale(shards int32) {
	s.t.Helper()
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, shards))
	s.home.succeeds(stage.client.SubResource("scale").Patch(s.t.Context(), s.get(), patch, client.WithSubResourceBody(&autoscalingv1.Scale{})))
}

func (s *shardSet) eventually(what string, check func(*v1alpha1.LockstepShardSet) bool) (set *v1alpha1.LockstepShardSet) {
	s.t.Helper()
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		if set = s.get(); check(set) {
			return set
		}
		// A reconcile that was under way may have created objects for a deleted set.
		ready := meta.FindStatusCondition(set.Status.Conditions, v1alpha1.ConditionReady)
		if ready != nil && ready.Reason == v1alpha1.ReasonObjectNotOwned {
			s.home.collectGarbage(nil)
		}
	}
	for _, c := range s.clusters() {
		s.t.Logf("%s: floor=%d %s", c.Name, c.Status.SlotFloor, inWords(&c))
	}
	status, _ := json.Marshal(set.Status) // it came as JSON
	s.t.Fatalf("after %v still not: %s; last seen: %s", patience, what, status)
	return nil
}

// says waits until a condition of the present spec has a reason, and a text in its message.
func (s *shardSet) says(kind, reason, text string) *v1alpha1.LockstepShardSet {
	s.t.Helper()
	return s.eventually(fmt.Sprintf("%s is %s with %q", kind, reason, text), func(set *v1alpha1.LockstepShardSet) bool {
		got := meta.FindStatusCondition(set.Status.Conditions, kind)
		return got != nil && got.ObservedGeneration == set.Generation && got.Reason == reason && strings.Contains(got.Message, text)
	})
}

// balanced waits until the set is ready, and emptied shards are gone.
func (s *shardSet) balanced() *v1alpha1.LockstepShardSet {
	s.t.Helper()
	return s.says(v1alpha1.ConditionReady, v1alpha1.ReasonBalanced, "")
}

// options are those of an application that knows only the set's Secrets. Its dialer stands in for DNS and kube-proxy.
func (s *shardSet) options() *redis.ClusterOptions { return s.optionsOf("uri") }

// optionsOf takes the URI from a key of NAME-app.
func (s *shardSet) optionsOf(uriKey string) *redis.ClusterOptions {
	s.t.Helper()
	o, err := redis.ParseClusterURL(string(s.secret("-app", uriKey)))
	s.home.succeeds(err)
	roots, encrypts := x509.NewCertPool(), o.TLSConfig != nil
	if encrypts {
		roots.AppendCertsFromPEM(s.secret("-app", desired.TrustKey))
	}
	o.ReadTimeout, o.WriteTimeout = rig.Deadline, rig.Deadline
	o.Dialer = func(ctx context.Context, network, address string) (net.Conn, error) {
		host, _, _ := strings.Cut(address, ":")
		name, _, _ := strings.Cut(host, ".")
		route, err := stage.network.Route(ctx, s.home.namespace, name)
		if route = cmp.Or(route, s.home.kubelet.clientAddress(name)); route == "" {
			return nil, errors.Join(fmt.Errorf("%s leads nowhere", address), err)
		}
		if encrypts {
			return (&tls.Dialer{Config: &tls.Config{RootCAs: roots, ServerName: host}}).DialContext(ctx, network, route)
		}
		return (&net.Dialer{}).DialContext(ctx, network, route)
	}
	return o
}

func (s *shardSet) client() *redis.ClusterClient {
	s.t.Helper()
	app := redis.NewClusterClient(s.options())
	s.t.Cleanup(func() { _ = app.Close() })
	return app
}

// delete deletes the set, and then what it owns, as Kubernetes' garbage collector would.
func (s *shardSet) delete() {
	s.t.Helper()
	collect := func(label, value string, kinds ...client.Object) {
		for _, kind := range kinds {
			s.home.succeeds(stage.client.DeleteAllOf(s.t.Context(), kind, client.InNamespace(s.home.namespace), client.MatchingLabels{label: value}))
		}
	}
	shards := s.clusters()
	s.home.succeeds(stage.client.Delete(s.t.Context(), s.get()))
	collect(v1alpha1.LabelShardSet, s.name, &v1alpha1.LockstepCluster{})
	rig.Until(s.t, "the shards are gone", func() error {
		if left := s.clusters(); len(left) > 0 {
			return fmt.Errorf("%s has the finalizers %v", left[0].Name, left[0].Finalizers)
		}
		return nil
	})
	collect(v1alpha1.LabelShardSet, s.name, &corev1.Secret{}, &corev1.Service{}, &discoveryv1.EndpointSlice{})
	for _, c := range shards {
		collect(v1alpha1.LabelCluster, c.Name, &corev1.Pod{}, &corev1.Secret{}, &corev1.Service{}, &discoveryv1.EndpointSlice{},
			&corev1.ConfigMap{}, &corev1.ServiceAccount{}, &policyv1.PodDisruptionBudget{})
	}
}

func TestASetIsNotReadyWhileALeftoverSecretKeepsAllLoginsOut(t *testing.T) {
	t.Parallel()
	home := newNamespace(t).start()
	earlier := metav1.OwnerReference{
		APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.Kind, Name: "big-0", UID: "earlier", Controller: new(true),
	}
	leftover := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{
		Namespace: home.namespace, Name: desired.CredentialsSecretName("big-0"),
		Labels: map[string]string{v1alpha1.LabelCluster: "big-0"}, OwnerReferences: []metav1.OwnerReference{earlier},
	}}
	home.succeeds(stage.client.Create(t.Context(), leftover))
	s := home.addSet("big", shardsOf(1, 1))
	rig.Until(t, "the shard exists", func() error {
		return stage.client.Get(t.Context(), client.ObjectKey{Namespace: home.namespace, Name: "big-0"}, &v1alpha1.LockstepCluster{})
	})
	shard := s.shard("big-0").eventually("a primary is elected", func(o *v1alpha1.LockstepCluster) bool {
		return meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.ConditionPrimaryAvailable)
	})
	if ready := meta.FindStatusCondition(shard.Status.Conditions, v1alpha1.ConditionReady); ready.Status != metav1.ConditionFalse {
		t.Fatalf("nobody can log in, but Ready is %+v", ready)
	}
	s.balanced()
	s.put("value", lowKey)
	s.mustHold("value", lowKey)
}
