package compat

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/server/replication/role"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/apiserver"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

// The present operator finds the objects and volumes of each release without pods, as after a stop of all nodes.
// Then the present plugin compares the keys with the release's saved reports.
func TestStoredClustersServeTheirDataAgain(t *testing.T) {
	if !apiserver.Available() {
		t.Skip("needs a kube-apiserver: run make test-compat")
	}
	operator, plugin := rig.Program(t, "lockstep-operator"), rig.Program(t, "kubectl-lockstep")
	k := startKubernetes(t, present, rig.Program(t, "lockstep-server"), func(nodes *kubelet.Kubelet) { nodes.Adjust = allowDebug })
	contents := map[string]primaries{} // by namespace
	for _, r := range releases {
		for _, s := range situations {
			if r.isTested() && s.isIn(r) && s.hasVolumes {
				contents[s.namespace(r)] = k.restore(t, s, r)
			}
		}
	}
	k.startOperator(t, operator)

	forReleasesSince(t, firstRelease, func(t *testing.T, r release) {
		for _, s := range situations {
			if s.isIn(r) && s.hasVolumes {
				t.Run(s.name, func(t *testing.T) { k.servesAgain(t, s, r, contents[s.namespace(r)]) })
			}
		}
		if r.since(firstWithKeyReports) {
			t.Run("key reports", func(t *testing.T) { k.comparesKeyReports(t, plugin, r) })
		}
	})
}

// restore creates the stored objects, with their statuses and volumes. An API server gives each object a new UID, so
// restore replaces the stored UIDs wherever objects and state files name them.
func (k *kubernetes) restore(t *testing.T, s situation, r release) primaries {
	t.Helper()
	k.createNamespace(t, s.namespace(r))
	volumes, want := unpack[primaries](t, r, s.name+"-volumes.zip")
	var uids []string // pairs of the stored one and the new one
	withNewUIDs := func(text string) []byte { return []byte(strings.NewReplacer(uids...).Replace(text)) }
	for _, document := range s.documents(t, r) {
		object := decode[*untyped](t, withNewUIDs(document))
		storedUID := object.GetUID()
		must(t, k.Create(t.Context(), object, client.FieldValidation("Strict")))
		uids = append(uids, string(storedUID), string(object.GetUID()))
		if status, has := decode[*untyped](t, withNewUIDs(document)).Object["status"]; has {
			object.Object["status"] = status
			must(t, k.Status().Update(t.Context(), object, client.FieldValidation("Strict")))
		}
		if object.GetKind() == claimKind {
			must(t, os.CopyFS(k.volume(object), os.DirFS(filepath.Join(volumes, object.GetName()))))
			state := filepath.Join(k.volume(object), role.FileName)
			must(t, os.WriteFile(state, withNewUIDs(string(read(t, state))), 0o600))
		}
	}
	return want
}

func (k *kubernetes) servesAgain(t *testing.T, s situation, r release, want primaries) {
	namespace, stored := s.namespace(r), s.objects(t, r)
	if len(want) == 0 {
		t.Fatal("no content was recorded")
	}
	for name, content := range want {
		// The phase may be Stalled, because the default volume of the first releases is too small for the memory limit.
		cluster := k.await(t, clusterKind, namespace, name, "it has a new primary", func(object *untyped) bool {
			c := typed[v1alpha1.LockstepCluster](t, object)
			hasElected := c.Status.Epoch > stored.cluster.Status.Epoch && c.Status.Failover == nil
			return hasElected && c.Status.ReadyInstances == c.Spec.Instances
		})
		content.heldBy(t, k.connect(t, namespace, typed[v1alpha1.LockstepCluster](t, cluster).Status.Primary))
	}
	if s.kind == setKind {
		k.awaitReady(t, setKind, namespace)
	}

	if then := stored.secrets[desired.AppSecretName(storeName)]; then != nil {
		now := &corev1.Secret{}
		must(t, k.Get(t.Context(), client.ObjectKeyFromObject(then), now))
		if !bytes.Equal(now.Data[corev1.BasicAuthPasswordKey], then.Data[corev1.BasicAuthPasswordKey]) {
			t.Error("the password has changed")
		}
	}
}

func (k *kubernetes) comparesKeyReports(t *testing.T, plugin string, r release) {
	type amount struct{ Keys int64 }
	type report struct {
		Time, ComparedWith string
		Total              amount
		Groups             []struct{ Growth *amount }
	}
	for _, format := range keyReportFormats {
		saved := r.file("keys." + format)
		then := decode[report](t, read(t, saved))
		text := k.keys(t, plugin, healthyCluster.namespace(r), "--compare", saved, "-o", "json")
		now := decode[report](t, []byte(text))
		if now.ComparedWith != then.Time || now.Total != then.Total || len(now.Groups) == 0 {
			t.Fatalf("compared with %s, the report is %s", saved, text)
		}
		for _, group := range now.Groups {
			if group.Growth == nil || group.Growth.Keys != 0 {
				t.Fatalf("compared with %s, the same keys have the growth %+v: %s", saved, group.Growth, text)
			}
		}
	}
}
