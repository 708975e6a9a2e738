package e2e

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

const argoNamespace = "argocd"

// argoCD is Argo CD's application controller and repo server, and the Git repository that they follow.
// No image of Argo CD is at hand, so both run as processes on the control plane's network, as its administrator.
type argoCD struct {
	t          *testing.T
	repository string // a directory, which begins with a copy of charts/
}

// startArgoCD configures it with the health checks of the manual, and otherwise with its defaults.
func startArgoCD(t *testing.T) *argoCD {
	t.Helper()
	program := needed(t, "LOCKSTEP_ARGOCD", "test-argocd")
	a := &argoCD{t: t, repository: t.TempDir()}
	succeed(t, os.CopyFS(filepath.Join(a.repository, "charts"), os.DirFS("charts")))
	a.git("init", "--initial-branch=main")

	installCRDs(t, filepath.Join(os.Getenv("LOCKSTEP_ARGOCD_CRDS"), "application-crd.yaml"))
	installCRDs(t, filepath.Join(os.Getenv("LOCKSTEP_ARGOCD_CRDS"), "appproject-crd.yaml"))
	named := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: argoNamespace, Name: name, Labels: map[string]string{"app.kubernetes.io/part-of": "argocd"}}
	}
	settings := &corev1.ConfigMap{ObjectMeta: named("argocd-cm")}
	succeed(t, yaml.Unmarshal([]byte(yamlInManual(t, "docs/production.md", "resource.customizations.health")), &settings.Data))
	secret := &corev1.Secret{ObjectMeta: named("argocd-secret"), StringData: map[string]string{"server.secretkey": rand.Text()}}
	succeed(t, kube.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: argoNamespace}}))
	succeed(t, kube.Create(t.Context(), settings))
	succeed(t, kube.Create(t.Context(), secret))
	applyManifest(t, argoNamespace, `
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: {name: default}
spec:
  sourceRepos: ["*"]
  destinations: [{server: "*", namespace: "*"}]
  clusterResourceWhitelist: [{group: "*", kind: "*"}]`)

	home, cache := t.TempDir(), servertest.Start(t) // Argo CD needs a Redis
	start := func(component string, args ...string) {
		common := []string{"--redis", cache.Addr, "--metrics-port", strconv.Itoa(rig.FreePort(t)), "--loglevel", "warn"}
		cmd := exec.Command(program, append(common, args...)...)
		cmd.Env = append(os.Environ(), "ARGOCD_BINARY_NAME="+component, "HOME="+home, "TMPDIR="+home,
			"PATH="+filepath.Dir(os.Getenv("LOCKSTEP_ARGOCD_HELM"))+":"+os.Getenv("PATH"),
			"ARGOCD_FAKE_IN_CLUSTER=true", // KUBECONFIG stands for the pod's service account
			"ARGOCD_GPG_ENABLED=false")
		rig.Start(t, cmd, "")
	}
	port := strconv.Itoa(rig.FreePort(t))
	start("argocd-repo-server", "--address", "127.0.0.1", "--port", port, "--disable-tls")
	start("argocd-application-controller", "--namespace", argoNamespace, "--repo-server", "127.0.0.1:"+port, "--repo-server-plaintext")
	return a
}

func (a *argoCD) git(args ...string) string {
	a.t.Helper()
	options := []string{"-C", a.repository, "-c", "user.name=test", "-c", "user.email=test@localhost", "-c", "commit.gpgsign=false"}
	return strings.TrimSpace(outputOf(a.t, exec.Command("git", append(options, args...)...)))
}

// application is an Application of Argo CD: a chart of the repository, with a values file of its own.
type application struct {
	*argoCD
	name, chart string
}

// create has Argo CD sync and prune at each commit. It does not heal, which would hide drift.
// The ignored fields and the sync options are those that docs/cluster-chart.md gives for scaling.
func (a *argoCD) create(name, chart, namespace, values string) application {
	a.t.Helper()
	app := application{a, name, chart}
	app.commit(values)
	applyManifest(a.t, argoNamespace, fmt.Sprintf(`
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: %[1]s
  finalizers: [resources-finalizer.argocd.argoproj.io]
spec:
  project: default
  source: {repoURL: "file://%[2]s", targetRevision: main, path: charts/%[3]s, helm: {valueFiles: [%[1]s.yaml]}}
  destination: {server: "https://kubernetes.default.svc", namespace: %[4]s}
  ignoreDifferences:
  - {group: lockstep.dev, kind: LockstepCluster, jsonPointers: [/spec/instances]}
  syncPolicy:
    automated: {prune: true}
    syncOptions: [CreateNamespace=true, RespectIgnoreDifferences=true]`, name, a.repository, chart, namespace))
	return app
}

// commit commits new values, and whatever else has changed in the repository.
func (app application) commit(values string) {
	app.t.Helper()
	succeed(app.t, os.WriteFile(filepath.Join(app.repository, "charts", app.chart, app.name+".yaml"), []byte(values), 0o600))
	app.git("add", "--all")
	app.git("commit", "--message", "Change "+app.name)
}

// push commits, and returns when Argo CD has synced that commit.
func (app application) push(values string) {
	app.t.Helper()
	app.commit(values)
	app.refresh()
	app.awaitSync()
}

// applicationState is what the tests read of an Application.
type applicationState struct {
	Metadata struct{ Annotations map[string]string }
	Status   struct {
		Sync, Health   struct{ Status string }
		Conditions     []struct{ Message string }
		Resources      []struct{ Kind, Name, Status string }
		OperationState struct {
			Phase, Message string
			SyncResult     struct{ Revision string }
		}
	}
}

func (app application) state() (state applicationState) {
	app.t.Helper()
	object := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "argoproj.io/v1alpha1", "kind": "Application"}}
	succeed(app.t, kube.Get(app.t.Context(), client.ObjectKey{Namespace: argoNamespace, Name: app.name}, object))
	text, err := object.MarshalJSON()
	succeed(app.t, err)
	succeed(app.t, json.Unmarshal(text, &state))
	return state
}

// drifted names the objects that Argo CD does not find in sync.
func (s applicationState) drifted() (names []string) {
	for _, resource := range s.Status.Resources {
		if resource.Status != "Synced" {
			names = append(names, resource.Kind+"/"+resource.Name)
		}
	}
	return names
}

func (s applicationState) String() string {
	return fmt.Sprintf("%s and %s, drifted %v, conditions %v, last sync %+v",
		s.Status.Sync.Status, s.Status.Health.Status, s.drifted(), s.Status.Conditions, s.Status.OperationState)
}

func (app application) await(what string, holds func(applicationState) bool) (state applicationState) {
	app.t.Helper()
	eventually(app.t, 2*settle, app.name+": "+what, func() (bool, string) {
		state = app.state()
		return holds(state), state.String()
	})
	return state
}

// refresh has Argo CD render the chart anew, past its cache, and compare. It removes the annotation when it has.
func (app application) refresh() applicationState {
	app.t.Helper()
	const annotation = "argocd.argoproj.io/refresh"
	runKubectl(app.t, "annotate", "application", app.name, "-n", argoNamespace, "--overwrite", annotation+"=hard")
	return app.await("a hard refresh", func(s applicationState) bool { return s.Metadata.Annotations[annotation] == "" })
}

// awaitSync waits for a sync of the last commit that has changed the values, or of a later one.
func (app application) awaitSync() {
	app.t.Helper()
	changed := app.git("log", "-1", "--format=%H", "--", "charts/"+app.chart+"/"+app.name+".yaml")
	since := append(strings.Fields(app.git("rev-list", changed+"..")), changed)
	app.await("a sync of "+changed, func(s applicationState) bool {
		sync := s.Status.OperationState
		return sync.Phase == "Succeeded" && slices.Contains(since, sync.SyncResult.Revision)
	})
}

func (app application) awaitHealth(want string) {
	app.t.Helper()
	app.refresh() // the health of the spec before the last sync does not count
	app.await("the health "+want, func(s applicationState) bool { return s.Status.Health.Status == want })
}

func (app application) mustNotDrift(when string) {
	app.t.Helper()
	state := app.refresh()
	if state.Status.Sync.Status != "Synced" || len(state.Status.Resources) == 0 || len(state.Status.Conditions) > 0 {
		app.t.Fatalf("%s, %s is %s", when, app.name, state)
	}
	app.t.Logf("%s, the %d objects of %s are in sync", when, len(state.Status.Resources), app.name)
}

// delete returns when Argo CD has deleted the application's objects.
func (app application) delete() {
	app.t.Helper()
	runKubectl(app.t, "delete", "application", app.name, "-n", argoNamespace, "--timeout", settle.String())
}
