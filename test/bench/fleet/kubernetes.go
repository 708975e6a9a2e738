package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/server/servertest/scratch"
	"github.com/lockstep-db/lockstep/test/rig/apiserver"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

// onKubernetes calls run while kube-apiserver, etcd and the nodes are up. Their kubeconfig is in b.dir.
func (b *bench) onKubernetes(ctx context.Context, run func(context.Context) error) (err error) {
	ctrl.SetLogger(logr.Discard())
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return err
	}
	api, err := apiserver.Start(apiserver.Options{Scheme: scheme, CRDFolders: []string{"config/crd/bases"}, Flags: kubelet.APIServerFlags()})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, api.Stop()) }()
	mgr, err := ctrl.NewManager(api.Config, ctrl.Options{
		Scheme: scheme, Metrics: metricsserver.Options{BindAddress: "0"},
		Cache: cache.Options{DefaultTransform: cache.TransformStripManagedFields()},
	})
	if err := errors.Join(err, os.WriteFile(filepath.Join(b.dir, "kubeconfig"), api.Kubeconfig, 0o600)); err != nil {
		return err
	}
	network, err := kubelet.NewNetwork(ctx, api.Client)
	if err != nil {
		return err
	}
	defer network.Close()
	memory, remove, err := scratch.Memory()
	if err != nil {
		return err
	}
	defer remove()
	b.client, b.live = mgr.GetClient(), mgr.GetAPIReader()
	b.nodes = &nodes{allReal: b.real, groups: map[client.ObjectKey]*group{}, byIP: map[string]*group{}}
	b.nodes.Kubelet = &kubelet.Kubelet{
		API: api, Network: network, Dir: b.dir, Nodes: nodeCount, SharedMemory: memory, Logf: progress, Simulate: b.nodes.simulate,
		Program: func(_, _ string) (string, error) { return filepath.Abs(b.server) },
	}

	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	running.Go(func() { cancel(mgr.Start(ctx)) })
	running.Go(func() { cancel(b.nodes.Run(ctx)) })
	return run(ctx)
}

// lockName is that of the Lease which an installation's leader holds.
const lockName = "lockstep-operator"

// namespace holds the lock and the clusters of one installation of the operator.
func namespace(installation int) string { return fmt.Sprint("fleet-", installation) }

func createNamespaces(ctx context.Context, c client.Client, installations int) error {
	for i := range installations {
		if err := c.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace(i)}}); err != nil {
			return fmt.Errorf("create namespace: %w", err)
		}
	}
	return nil
}

func newCluster(key client.ObjectKey) *v1alpha1.LockstepCluster {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}
	c.Spec.Durability.Mode = v1alpha1.DurabilityAsync // the stand-ins acknowledge nothing
	return c
}

// census sums up the statuses of all clusters.
type census struct {
	healthy int
	epochs  int64  // each election adds one
	unwell  string // an example
}

func takeCensus(ctx context.Context, c client.Reader) (census, error) {
	var list v1alpha1.LockstepClusterList
	if err := c.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return census{}, fmt.Errorf("list clusters: %w", err)
	}
	var sum census
	for i := range list.Items {
		cluster := &list.Items[i]
		sum.epochs += cluster.Status.Epoch
		if by := cluster.Status.Operator; by != "" && by != cluster.Namespace+"/"+lockName {
			return census{}, fmt.Errorf("operator %s has taken %s/%s from another installation", by, cluster.Namespace, cluster.Name)
		}
		if cluster.Status.Phase == v1alpha1.PhaseHealthy {
			sum.healthy++
		} else if sum.unwell == "" {
			sum.unwell = fmt.Sprintf("%s is %s: %v", cluster.Name, cluster.Status.Phase, cluster.Status.Conditions)
		}
	}
	return sum, nil
}
