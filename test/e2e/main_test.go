package e2e

import (
	"fmt"
	"net/url"
	"os"
	"strconv"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/redis/go-redis/v9/logging"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const (
	// envEnable is set by hack/e2e once the cluster, the image and the chart
	// are in place.
	envEnable = "LOCKSTEP_E2E"
	// envTool is the path of hack/cluster/cluster.
	envTool = "LOCKSTEP_CLUSTER_TOOL"
	// envRuns is how often each measured fault is repeated.
	envRuns = "RUNS"
	// envData is how much data a primary holds that is moved as planned, in MiB.
	envData = "DATA_MIB"
	// envClusters is how many clusters lose their primaries in the same moment.
	envClusters = "CLUSTERS"
	// envProxySync is how long kube-proxy waits between two changes of services, if the cluster was
	// started with it.
	envProxySync = "CLUSTER_PROXY_SYNC"
	// envEarlier is the commit that hack/e2e has installed instead of this clone's code, if any.
	envEarlier = "UPGRADE_FROM"

	operatorNamespace = "lockstep-system"
)

// kube is the client of all tests; it is safe for concurrent use.
var kube client.WithWatch

// controlPlane is the address at which pods reach what a test starts: see hack/cluster.
var controlPlane string

func TestMain(m *testing.M) {
	if os.Getenv(envEnable) == "" {
		fmt.Printf("e2e: skipped: %s is not set. Run `make test-e2e`, which brings up a cluster first.\n", envEnable)
		return
	}
	if err := connect(); err != nil {
		fmt.Fprintf(os.Stderr, "e2e: %v\n", err)
		os.Exit(1)
	}
	code := m.Run()
	printMeasurements()
	os.Exit(code)
}

func connect() error {
	logging.Disable() // each failed dial would be a line; the tests count them

	scheme := runtime.NewScheme()
	utilruntime.Must(corev1.AddToScheme(scheme))
	utilruntime.Must(discoveryv1.AddToScheme(scheme))
	utilruntime.Must(coordinationv1.AddToScheme(scheme))
	utilruntime.Must(networkingv1.AddToScheme(scheme))
	utilruntime.Must(policyv1.AddToScheme(scheme))
	utilruntime.Must(storagev1.AddToScheme(scheme))
	utilruntime.Must(v1alpha1.AddToScheme(scheme))
	config, err := ctrl.GetConfig()
	if err != nil {
		return fmt.Errorf("read KUBECONFIG: %w", err)
	}
	apiServer, err := url.Parse(config.Host)
	if err != nil {
		return fmt.Errorf("read the API server's address: %w", err)
	}
	controlPlane = apiServer.Hostname()
	config.QPS, config.Burst = 200, 400 // the tests poll; client-side throttling would measure itself
	kube, err = client.NewWithWatch(config, client.Options{Scheme: scheme})
	if err != nil {
		return fmt.Errorf("connect to the API server: %w", err)
	}
	return nil
}

// runs returns how often a measured fault is repeated.
func runs(t *testing.T) int {
	t.Helper()
	return number(t, envRuns, 10)
}

// number returns the value of an environment variable, or what holds without it.
func number(t *testing.T, name string, otherwise int) int {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return otherwise
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("%s=%q: want a whole number of 1 or more", name, text)
	}
	return n
}
