package admissiontest

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/lockstep-db/lockstep/test/rig/apiserver"
)

// StartAPIServer starts a real kube-apiserver and etcd for a test, with the CRDs that lie in
// crdFolders. As with kubectl, a field that does not exist is an error for the client, which knows
// the types in known. The test is skipped where the programs are missing.
func StartAPIServer(t *testing.T, known *runtime.Scheme, crdFolders ...string) (*rest.Config, client.Client) {
	t.Helper()
	apiserver.Require(t)
	server, err := apiserver.Start(apiserver.Options{Scheme: known, CRDFolders: crdFolders})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Stop(); err != nil {
			t.Errorf("stop kube-apiserver and etcd: %v", err)
		}
	})
	return server.Config, client.WithFieldValidation(server.Client, metav1.FieldValidationStrict)
}

// Start starts the environment's kube-apiserver and etcd. They end with this process, however it
// ends: a test that panics or runs out of time cannot stop them.
func Start(environment *envtest.Environment) (*rest.Config, error) {
	return apiserver.Launch(environment)
}
