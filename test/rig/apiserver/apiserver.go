// Package apiserver runs a real kube-apiserver and etcd on loopback, from the folder in KUBEBUILDER_ASSETS.
// There are no controllers: nothing schedules pods or collects garbage.
package apiserver

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// programsFolder names the environment variable with the folder of kube-apiserver and etcd.
const programsFolder = "KUBEBUILDER_ASSETS"

// Available reports whether there are programs to start.
func Available() bool { return os.Getenv(programsFolder) != "" }

// Require skips the test unless there are.
func Require(t testing.TB) {
	t.Helper()
	if !Available() {
		t.Skip("needs a kube-apiserver in " + programsFolder + ": run make test-apiserver")
	}
}

// Options may all be left out.
type Options struct {
	Scheme     *runtime.Scheme // the types that the client knows; by default Kubernetes' own
	CRDFolders []string
	Flags      map[string]string // of kube-apiserver, added to the values that it has already
}

// Server is a running API server, as its administrator sees it.
type Server struct {
	Config     *rest.Config
	Client     client.Client
	Kubeconfig []byte

	environment *envtest.Environment
}

// Start returns when the CRDs are served.
func Start(o Options) (*Server, error) {
	environment := &envtest.Environment{
		CRDDirectoryPaths: o.CRDFolders, ErrorIfCRDPathMissing: true, CRDInstallOptions: envtest.CRDInstallOptions{MaxTime: time.Minute},
		ControlPlaneStartTimeout: 3 * time.Minute, ControlPlaneStopTimeout: time.Minute,
		UseExistingCluster: new(false), // whatever the user's environment says
	}
	flags := environment.ControlPlane.GetAPIServer().Configure()
	flags.Set("advertise-address", "192.0.2.1")           // nobody dials it, but there may be no default route to take it from
	flags.Set("service-cluster-ip-range", "10.96.0.0/12") // nothing collects the Services of tests that have ended
	for name, value := range o.Flags {
		flags.Append(name, value)
	}
	config, err := Launch(environment)
	if err != nil {
		return nil, fmt.Errorf("start kube-apiserver and etcd: %w", err)
	}
	config.QPS = -1
	s := &Server{Config: config, Kubeconfig: environment.KubeConfig, environment: environment}
	if s.Client, err = client.New(config, client.Options{Scheme: o.Scheme}); err != nil {
		return nil, errors.Join(fmt.Errorf("connect to kube-apiserver: %w", err), s.Stop())
	}
	return s, nil
}

// Stop ends both programs, and removes their data.
func (s *Server) Stop() error { return s.environment.Stop() }
