package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/api/v1alpha1/admissiontest"
)

// startKubernetes starts kube-apiserver and etcd, and writes a kubeconfig into dir. The manager is yet to be started.
func startKubernetes(dir string) (mgr ctrl.Manager, stop func() error, err error) {
	ctrl.SetLogger(logr.Discard())
	environment := &envtest.Environment{
		CRDDirectoryPaths: []string{"config/crd/bases"}, ErrorIfCRDPathMissing: true, UseExistingCluster: new(false),
		ControlPlaneStartTimeout: 3 * time.Minute, ControlPlaneStopTimeout: time.Minute,
	}
	environment.ControlPlane.GetAPIServer().Configure().
		Set("advertise-address", podNetwork+".0.1"). // there is no default route to take it from
		Set("service-cluster-ip-range", "10.96.0.0/12")
	config, err := admissiontest.Start(environment)
	if err != nil {
		return nil, nil, fmt.Errorf("start the API server: %w", err)
	}
	config.QPS = -1
	scheme := runtime.NewScheme()
	err = errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme), os.WriteFile(filepath.Join(dir, "kubeconfig"), environment.KubeConfig, 0o600))
	if err == nil {
		mgr, err = ctrl.NewManager(config, ctrl.Options{
			Scheme: scheme, Metrics: metricsserver.Options{BindAddress: "0"},
			Cache: cache.Options{DefaultTransform: cache.TransformStripManagedFields()},
		})
	}
	if err != nil {
		return nil, nil, errors.Join(err, environment.Stop())
	}
	return mgr, environment.Stop, nil
}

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
	return &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}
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
		if by := cluster.Status.Operator; by != "" && by != cluster.Namespace+"/lockstep-operator" {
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
