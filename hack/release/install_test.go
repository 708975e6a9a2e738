package release

import (
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"runtime"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"
)

func TestInstallFromTheManifest(t *testing.T) {
	term := withKubernetes(t)
	term.run(`"$CLUSTER_TOOL" load-image lockstep_*_image.tar`)
	term.inCluster("kubectl apply --server-side -f install.yaml")
	term.failOver("kubectl apply -f sample.yaml")
}

func TestInstallFromThePackagedCharts(t *testing.T) {
	term := withKubernetes(t)
	term.run(`"$CLUSTER_TOOL" load-image lockstep_*_image.tar`)
	term.inCluster("helm install lockstep lockstep-$RELEASE_VERSION.tgz --namespace lockstep-system --create-namespace")
	term.failOver("helm install demo lockstep-cluster-$RELEASE_VERSION.tgz --wait --timeout 5m")
}

func TestInstallFromAClone(t *testing.T) {
	term := withKubernetes(t)
	serveRegistry(t, "127.0.0.1:5000")
	term.run(`git clone --quiet "file://$CHECKOUT" clone`)
	term.inCluster("make -C clone install REGISTRY=127.0.0.1:5000/team")
	term.failOver("kubectl apply -f clone/config/samples/lockstep_v1alpha1_lockstepcluster.yaml")
	term.expect(term.inCluster("kubectl get pod demo-1 -o jsonpath={.spec.containers[0].image}"), "127.0.0.1:5000/team/lockstep:"+term.version)
}

// withKubernetes starts a local Kubernetes for this test alone, so that nothing of an earlier installation can help.
func withKubernetes(t *testing.T) *terminal {
	t.Helper()
	term := newTerminal(t)
	if term.run(`"$CLUSTER_TOOL" kubeconfig || true`) != "" {
		t.Fatal("this test needs a new local Kubernetes; 'make demo-down' removes the one that runs")
	}
	t.Cleanup(func() {
		defer term.run(`"$CLUSTER_TOOL" down`)
		if t.Failed() {
			t.Log(term.inCluster("kubectl get pods,events --all-namespaces"))
		}
	})
	term.run(`"$CLUSTER_TOOL" up`)
	return term
}

func (term *terminal) inCluster(script string) string {
	term.t.Helper()
	return term.run(`"$CLUSTER_TOOL" run bash -ec "$1"`, script)
}

// failOver creates the cluster demo with a command, kills its primary, and reads the outcome with the released plugin.
func (term *terminal) failOver(create string) {
	term.t.Helper()
	const wait = "kubectl wait lockstepcluster/demo --timeout 5m --for "
	status := func(field string) string {
		return term.inCluster("kubectl get lockstepcluster demo -o jsonpath={.status." + field + "}")
	}
	term.inCluster("kubectl rollout status deployment --namespace lockstep-system --timeout 5m")
	term.inCluster(create)
	term.inCluster(wait + "condition=Ready")

	killed := status("primary")
	uid := term.inCluster("kubectl get pod " + killed + " -o jsonpath={.metadata.uid}")
	term.run(`source "$CHECKOUT/hack/lib/local.sh"; kill -9 "$(local_process "$1" lockstep-server)"`, uid)
	term.inCluster(wait + "jsonpath={.status.lastFailover.from}=" + killed)
	term.inCluster(wait + "condition=Ready")

	report := term.inCluster("kubectl lockstep status demo")
	term.t.Log(report)
	term.expect(report, status("primary"), status("lastFailover.reason"))
}

// serveRegistry serves one registry on the loopback of every node, the only place from which containerd pulls without TLS.
func serveRegistry(t *testing.T, address string) {
	t.Helper()
	server := &http.Server{Handler: registry.New(registry.Logger(log.New(io.Discard, "", 0)))}
	var serving errgroup.Group
	t.Cleanup(func() {
		server.Close()
		_ = serving.Wait() // http.ErrServerClosed
	})
	for _, node := range []string{"cp", "w1", "w2", "w3"} {
		listener, err := listenIn("/run/netns/lockstep"+os.Getenv("CLUSTER_NUMBER")+"-"+node, address)
		if err != nil {
			t.Fatalf("listen on node %s: %v", node, err)
		}
		serving.Go(func() error { return server.Serve(listener) })
	}
}

func listenIn(namespace, address string) (net.Listener, error) {
	file, err := os.Open(namespace)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var listener net.Listener
	var thread errgroup.Group
	thread.Go(func() (err error) {
		runtime.LockOSThread() // for good, so that no other goroutine finds itself in the namespace
		if err = unix.Setns(int(file.Fd()), unix.CLONE_NEWNET); err == nil {
			listener, err = net.Listen("tcp", address)
		}
		return err
	})
	err = thread.Wait()
	return listener, err
}
