package controllers

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	eventsv1 "k8s.io/api/events/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/api/v1alpha1/admissiontest"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// Without an API server the scenes play in memory: the same operator, instances and
// kubelet, on a client that stores objects, and refuses outdated writes and statuses that
// break the CRD's rules. No cache is ever behind.

func newSceneInMemory(t *testing.T) *scene {
	t.Helper()
	likeAnAPIServer := interceptor.Funcs{
		Create: func(ctx context.Context, inner client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			o.SetUID(types.UID(randomID()))
			return inner.Create(ctx, o, opts...)
		},
		SubResourceUpdate: func(ctx context.Context, inner client.Client, sub string, o client.Object, opts ...client.SubResourceUpdateOption) error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if c, ok := o.(*v1alpha1.LockstepCluster); ok {
				if err := refusalOf(ctx, inner, c); err != nil {
					return err
				}
			}
			return inner.SubResource(sub).Update(ctx, o, opts...)
		},
	}
	kube := fake.NewClientBuilder().WithScheme(schemeOfScenes(t)).
		WithStatusSubresource(&v1alpha1.LockstepCluster{}, &corev1.Pod{}, &corev1.PersistentVolumeClaim{}).WithInterceptorFuncs(likeAnAPIServer)
	for _, kind := range indexed {
		kube = kube.WithIndex(kind, scope.ClusterIndex, clusterOf)
	}
	s := &scene{t: t, client: kube.Build(), world: newFakeWorld(), namespace: "test", inMemory: true}
	s.begin()
	return s
}

// schemeOfScenes has only the groups in use, because the client in memory indexes its whole scheme for every write.
func schemeOfScenes(t *testing.T) *runtime.Scheme {
	t.Helper()
	groups := runtime.NewSchemeBuilder(v1alpha1.AddToScheme, coordinationv1.AddToScheme, corev1.AddToScheme, discoveryv1.AddToScheme,
		eventsv1.AddToScheme, networkingv1.AddToScheme, policyv1.AddToScheme, rbacv1.AddToScheme, storagev1.AddToScheme)
	scheme := runtime.NewScheme()
	if err := groups.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	return scheme
}

var crdRules = sync.OnceValues(func() (*admissiontest.Rules, error) {
	return admissiontest.New("../config/crd/bases/lockstep.dev_lockstepclusters.yaml")
})

// refusalOf is what the API server answers to a status that breaks the CRD's rules; nil
// when it breaks none.
func refusalOf(ctx context.Context, kube client.Reader, c *v1alpha1.LockstepCluster) error {
	rules, err := crdRules()
	if err != nil {
		return err
	}
	present := &v1alpha1.LockstepCluster{}
	if err := kube.Get(ctx, client.ObjectKeyFromObject(c), present); err != nil {
		return err
	}
	next, err := asStored(c)
	if err != nil {
		return err
	}
	old, err := asStored(present)
	if err != nil {
		return err
	}
	if answer := rules.Admit(next, old); answer != "" {
		refusal := apierrors.NewInvalid(schema.GroupKind{Group: v1alpha1.GroupVersion.Group, Kind: v1alpha1.Kind}, c.Name, nil)
		refusal.ErrStatus.Message += answer
		return refusal
	}
	return nil
}

func asStored(c *v1alpha1.LockstepCluster) (map[string]any, error) {
	object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(c)
	if err != nil {
		return nil, err
	}
	object["apiVersion"], object["kind"] = v1alpha1.GroupVersion.String(), v1alpha1.Kind
	return object, nil
}

// startOperatorInMemory reconciles every cluster all the time.
func (s *scene) startOperatorInMemory(beforeWrite func(what string) error) *runningOperator {
	leadership := NewLeadership(0, time.Now)
	r := NewReconciler(Options{
		Client: hooked(s.client, beforeWrite), Live: s.client, Connect: s.world, Leadership: leadership,
		Events: storedEvents{s.client}, Metrics: NewMetrics(prometheus.NewRegistry()),
		Installation: "here/lockstep-operator", Image: "localhost/lockstep:test", Now: time.Now, PasswordsEvery: 50 * time.Millisecond, Workers: 1,
	})
	ctx, cancel := context.WithCancel(context.Background())
	o := &runningOperator{reconciler: r, cancel: cancel, done: make(chan struct{})}
	var wg sync.WaitGroup
	for _, part := range []interface{ Start(context.Context) error }{leadership, r.Fleet, r.Leases} {
		wg.Go(func() { _ = part.Start(ctx) })
	}
	wg.Go(func() {
		for ctx.Err() == nil {
			clusters := &v1alpha1.LockstepClusterList{}
			if err := s.client.List(ctx, clusters, client.InNamespace(s.namespace)); err != nil {
				s.t.Errorf("list clusters: %v", err)
			}
			var round sync.WaitGroup
			for i := range clusters.Items {
				round.Go(func() {
					_, _ = r.Reconcile(ctx, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&clusters.Items[i])})
				})
			}
			round.Wait()
			select {
			case <-ctx.Done():
			case <-time.After(10 * time.Millisecond):
			}
		}
	})
	go func() {
		defer close(o.done)
		wg.Wait()
		r.background.Wait()
	}()
	return o
}

// storedEvents writes events as objects.
type storedEvents struct{ client client.Client }

func (e storedEvents) Eventf(about, _ runtime.Object, kind, reason, action, note string, args ...any) {
	event := &eventsv1.Event{
		ObjectMeta: metav1.ObjectMeta{Namespace: about.(client.Object).GetNamespace(), Name: "event-" + randomID()},
		Type:       kind, Reason: reason, Action: action, Note: fmt.Sprintf(note, args...),
	}
	if err := e.client.Create(context.Background(), event); err != nil {
		panic(err)
	}
}
