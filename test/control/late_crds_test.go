package control

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/apiserver"
)

// Helm creates the CRDs and the operator together, so the operator may start while the API server serves only some CRDs.
func TestCRDsThatComeAfterTheOperatorNeedNoRestart(t *testing.T) {
	apiserver.Require(t)
	succeeds := func(what string, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}
	const crds = "../../config/crd/bases"
	api, err := apiserver.Start(apiserver.Options{Scheme: scheme(), CRDFolders: []string{crds + "/lockstep.dev_lockstepclusters.yaml"}})
	succeeds("start the API server", err)
	t.Cleanup(func() { _ = api.Stop() })
	rig.Start(t, operatorCommand(t, api, "default", "--metrics-address=0"), "Starting workers")

	_, err = envtest.InstallCRDs(api.Config, envtest.CRDInstallOptions{Paths: []string{crds}, MaxTime: patience})
	succeeds("install the other CRDs", err)
	name := metav1.ObjectMeta{Namespace: "default", Name: "late"}
	set, backup := &v1alpha1.LockstepShardSet{ObjectMeta: name}, &v1alpha1.LockstepBackup{ObjectMeta: name}
	set.Spec.Shards, backup.Spec.ClusterName = 1, "none"
	answers := func(object client.Object, hasStatus func() bool) error {
		succeeds("create an object", api.Client.Create(t.Context(), object))
		return wait.PollUntilContextTimeout(t.Context(), 100*time.Millisecond, patience, true, func(ctx context.Context) (bool, error) {
			err := api.Client.Get(ctx, client.ObjectKeyFromObject(object), object)
			return hasStatus(), err
		})
	}
	succeeds("wait for the set's status", answers(set, func() bool { return set.Status.Phase != "" }))
	succeeds("wait for the backup's status", answers(backup, func() bool { return backup.Status.Message != "" }))
}
