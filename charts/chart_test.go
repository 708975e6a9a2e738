// Package charts tests the Helm chart: what it renders, what it refuses, and
// that it installs the same as the manifests in config.
package charts

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	v2 "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"helm.sh/helm/v4/pkg/engine"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/fake"
	podsecurity "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
	sigsyaml "sigs.k8s.io/yaml"
)

// render is what "helm template lockstep charts/lockstep -n lockstep-system"
// does, with the given values in YAML.
func render(t *testing.T, values string) (map[string]string, error) {
	t.Helper()
	chart, all, err := prepare(t, common.ReleaseOptions{Name: "lockstep", Namespace: "lockstep-system"}, values)
	if err != nil {
		return nil, err
	}
	return engine.Engine{Strict: true}.RenderWithContext(t.Context(), chart, all)
}

// prepare loads the chart and checks the values for a release.
func prepare(t *testing.T, release common.ReleaseOptions, values string) (*v2.Chart, common.Values, error) {
	t.Helper()
	chart, err := loader.LoadDir("lockstep")
	if err != nil {
		t.Fatalf("load the chart: %v", err)
	}
	given := map[string]any{}
	if err := sigsyaml.Unmarshal([]byte(values), &given); err != nil {
		t.Fatalf("parse the values of the test: %v", err)
	}
	release.Revision, release.IsInstall = 1, true
	all, err := util.ToRenderValues(chart, given, release, common.DefaultCapabilities)
	return chart, all, err
}

// objects are all Kubernetes objects that the chart renders.
func objects(t *testing.T, values string) []*unstructured.Unstructured {
	t.Helper()
	files, err := render(t, values)
	if err != nil {
		t.Fatalf("render the chart with %q: %v", values, err)
	}
	var all []*unstructured.Unstructured
	for name, text := range files {
		if filepath.Ext(name) == ".yaml" {
			all = append(all, parse(t, name, text)...)
		}
	}
	return all
}

func parse(t *testing.T, name, text string) []*unstructured.Unstructured {
	t.Helper()
	var all []*unstructured.Unstructured
	decoder := yaml.NewYAMLOrJSONDecoder(strings.NewReader(text), 4096)
	for {
		object := &unstructured.Unstructured{}
		err := decoder.Decode(&object.Object)
		if errors.Is(err, io.EOF) {
			return all
		}
		if err != nil {
			t.Fatalf("parse %s: %v\n%s", name, err, text)
		}
		if len(object.Object) > 0 {
			all = append(all, object)
		}
	}
}

func readManifests(t *testing.T, files ...string) []*unstructured.Unstructured {
	t.Helper()
	var all []*unstructured.Unstructured
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, parse(t, file, string(text))...)
	}
	return all
}

// find returns the only object of the kind whose name has the given end.
func find[T any](t *testing.T, all []*unstructured.Unstructured, kind, nameEnd string) *T {
	t.Helper()
	typed := new(T)
	found := 0
	for _, object := range all {
		if object.GetKind() != kind || !strings.HasSuffix(object.GetName(), nameEnd) {
			continue
		}
		found++
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, typed); err != nil {
			t.Fatalf("decode %s %s: %v", kind, object.GetName(), err)
		}
	}
	if found != 1 {
		t.Fatalf("%d objects %s *%s, want one", found, kind, nameEnd)
	}
	return typed
}

func TestTheChartInstallsTheGeneratedDefinitionAndKeepsIt(t *testing.T) {
	installsAndKeeps(t, "../config/crd/bases/lockstep.dev_lockstepclusters.yaml")
	installsAndKeeps(t, "../config/crd/bases/lockstep.dev_lockstepbackups.yaml")
	installsAndKeeps(t, "../config/crd/bases/lockstep.dev_lockstepshardsets.yaml")
}

func installsAndKeeps(t *testing.T, generated string) {
	t.Helper()
	want := readManifests(t, generated)[0]
	got := find[map[string]any](t, objects(t, ""), "CustomResourceDefinition", want.GetName())
	object := &unstructured.Unstructured{Object: *got}
	annotations := object.GetAnnotations()
	if annotations["helm.sh/resource-policy"] != "keep" {
		t.Error("uninstalling the chart would delete every cluster")
	}
	delete(annotations, "helm.sh/resource-policy")
	object.SetAnnotations(annotations)
	if !reflect.DeepEqual(object.Object, want.Object) {
		t.Errorf("the chart's definition is not %s; run: make generate", generated)
	}
}

func TestTheChartGrantsWhatTheGeneratedRoleGrants(t *testing.T) {
	generated := readManifests(t, "../config/rbac/role.yaml")
	rendered := objects(t, "")
	wantCluster := find[rbacv1.ClusterRole](t, generated, "ClusterRole", "lockstep-operator")
	gotCluster := find[rbacv1.ClusterRole](t, rendered, "ClusterRole", "lockstep-operator")
	if !reflect.DeepEqual(gotCluster.Rules, wantCluster.Rules) {
		t.Error("the chart's cluster role is not config/rbac/role.yaml's; run: make generate")
	}
	wantRole := find[rbacv1.Role](t, generated, "Role", "lockstep-operator")
	gotRole := find[rbacv1.Role](t, rendered, "Role", "lockstep-operator")
	if !reflect.DeepEqual(gotRole.Rules, wantRole.Rules) || len(gotRole.Rules) == 0 {
		t.Error("the chart's role is not config/rbac/role.yaml's; run: make generate")
	}
}

// TestTheOperatorMayLeadServicesToPodsOnOpenShift, which refuses slices with the addresses of pods from everybody
// who lacks this permission: clusters had a primary there, and no client reached it.
func TestTheOperatorMayLeadServicesToPodsOnOpenShift(t *testing.T) {
	role := find[rbacv1.ClusterRole](t, objects(t, ""), "ClusterRole", "lockstep-operator")
	if !slices.ContainsFunc(role.Rules, func(rule rbacv1.PolicyRule) bool {
		return slices.Contains(rule.APIGroups, "discovery.k8s.io") && slices.Contains(rule.Resources, "endpointslices/restricted") && slices.Contains(rule.Verbs, "create")
	}) {
		t.Errorf("the role lacks endpointslices/restricted: %v", role.Rules)
	}
}

// TestThePlatformMayChooseTheOperatorsUser, as OpenShift insists to.
func TestThePlatformMayChooseTheOperatorsUser(t *testing.T) {
	const openShift = "podSecurityContext: {runAsUser: null, runAsGroup: null}"
	for values, fixed := range map[string]bool{"": true, openShift: false} {
		pod := find[appsv1.Deployment](t, objects(t, values), "Deployment", "lockstep-operator").Spec.Template.Spec.SecurityContext
		if (pod.RunAsUser != nil) != fixed || (pod.RunAsGroup != nil) != fixed || !*pod.RunAsNonRoot || pod.SeccompProfile == nil {
			t.Errorf("with %q the security context is %+v", values, pod)
		}
	}
}

func TestTheOperatorCanNotListSecretsNorDoEverything(t *testing.T) {
	for _, role := range objects(t, "") {
		if role.GetKind() != "ClusterRole" && role.GetKind() != "Role" {
			continue
		}
		typed := &rbacv1.ClusterRole{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(role.Object, typed); err != nil {
			t.Fatal(err)
		}
		for _, rule := range typed.Rules {
			if slices.Contains(rule.Verbs, "*") || slices.Contains(rule.Resources, "*") || slices.Contains(rule.APIGroups, "*") {
				t.Errorf("%s grants everything: %v", typed.Name, rule)
			}
			if slices.Contains(rule.Resources, "secrets") && (slices.Contains(rule.Verbs, "list") || slices.Contains(rule.Verbs, "watch")) {
				t.Errorf("%s lets the operator read secrets whose names it does not know", typed.Name)
			}
		}
	}
}

func TestKustomizeInstallsTheSameOperator(t *testing.T) {
	manifest := find[appsv1.Deployment](t, readManifests(t, "../config/manager/operator.yaml"), "Deployment", "lockstep-operator")
	chart := find[appsv1.Deployment](t, objects(t, ""), "Deployment", "lockstep-operator")
	resolveInstanceImage(&manifest.Spec.Template)
	// The chart's labels also name the release.
	selector := manifest.Spec.Selector
	chart.Spec.Template.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution[0].PodAffinityTerm.LabelSelector = selector
	chart.Spec.Template.Labels = manifest.Spec.Template.Labels
	chart.Spec.Selector = selector
	if !reflect.DeepEqual(chart.Spec, manifest.Spec) {
		t.Errorf("config/manager/operator.yaml:\n%s\nthe chart:\n%s", encode(t, manifest.Spec), encode(t, chart.Spec))
	}
}

func encode(t *testing.T, object any) string {
	t.Helper()
	text, err := sigsyaml.Marshal(object)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestTheOperatorsPodsSatisfyTheRestrictedStandard(t *testing.T) {
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		t.Fatal(err)
	}
	deployment := find[appsv1.Deployment](t, objects(t, ""), "Deployment", "lockstep-operator")
	template := deployment.Spec.Template
	level := podsecurity.LevelVersion{Level: podsecurity.LevelRestricted, Version: podsecurity.LatestVersion()}
	for _, result := range evaluator.EvaluatePod(level, &template.ObjectMeta, &template.Spec) {
		if !result.Allowed {
			t.Errorf("%s: %s", result.ForbiddenReason, result.ForbiddenDetail)
		}
	}
	if *deployment.Spec.Replicas != 2 {
		t.Errorf("%d operator pods by default, want 2", *deployment.Spec.Replicas)
	}
}

func TestWhatTheImageValuesMean(t *testing.T) {
	digest := "sha256:" + strings.Repeat("a", 64)
	tests := []struct {
		name, values    string
		image, instance string
	}{
		{"by default it is the chart's appVersion, for both", "",
			"ghcr.io/lockstep-db/lockstep:0.9.0", "ghcr.io/lockstep-db/lockstep:0.9.0"},
		{"a tag changes both", "image: {repository: localhost/lockstep, tag: dev}", "localhost/lockstep:dev", "localhost/lockstep:dev"},
		{"a digest is used instead of the tag", "image: {tag: dev, digest: " + `"` + digest + `"}`, "ghcr.io/lockstep-db/lockstep@" + digest, "ghcr.io/lockstep-db/lockstep@" + digest},
		{"instances can run another image", "instanceImage: other:1", "ghcr.io/lockstep-db/lockstep:0.9.0", "other:1"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			container := find[appsv1.Deployment](t, objects(t, test.values), "Deployment", "lockstep-operator").Spec.Template.Spec.Containers[0]
			if container.Image != test.image {
				t.Errorf("the operator runs %s, want %s", container.Image, test.image)
			}
			for _, variable := range container.Env {
				if variable.Name == "INSTANCE_IMAGE" && variable.Value != test.instance {
					t.Errorf("instances run %s, want %s", variable.Value, test.instance)
				}
			}
		})
	}
}

func TestWithNamespacesListedTheRightsEndThere(t *testing.T) {
	all := objects(t, "namespaces: [one, two]")
	var bound []string
	for _, object := range all {
		switch object.GetKind() {
		case "RoleBinding":
			binding := &rbacv1.RoleBinding{}
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, binding); err != nil {
				t.Fatal(err)
			}
			if binding.RoleRef.Kind == "ClusterRole" {
				bound = append(bound, binding.Namespace)
			}
		case "ClusterRoleBinding":
			binding := &rbacv1.ClusterRoleBinding{}
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, binding); err != nil {
				t.Fatal(err)
			}
			if !strings.HasSuffix(binding.RoleRef.Name, "-nodes") {
				t.Errorf("%s is granted in every namespace", binding.RoleRef.Name)
			}
		}
	}
	slices.Sort(bound)
	if !slices.Equal(bound, []string{"one", "two"}) {
		t.Errorf("the rights are granted in %v", bound)
	}
	args := find[appsv1.Deployment](t, all, "Deployment", "lockstep-operator").Spec.Template.Spec.Containers[0].Args
	if !slices.Contains(args, "--namespaces=one,two") {
		t.Errorf("the operator is started with %v", args)
	}
}

// TestAnUpgradeMayChangeTheNamespaces: Kubernetes never changes some fields, such as the role of a binding, so Helm could
// not limit an operator that had looked after all namespaces, and not take the limit away either.
func TestAnUpgradeMayChangeTheNamespaces(t *testing.T) {
	fixed := map[string][]string{
		"ClusterRoleBinding": {"roleRef"}, "RoleBinding": {"roleRef"}, "Deployment": {"spec", "selector"}, "Service": {"spec", "clusterIP"},
	}
	before, compared := map[string]string{}, 0
	for _, values := range []string{"", "namespaces: [lockstep-system, shop]"} {
		for _, object := range objects(t, values) {
			path, ok := fixed[object.GetKind()]
			if !ok {
				continue
			}
			field, _, err := unstructured.NestedFieldNoCopy(object.Object, path...)
			if err != nil {
				t.Fatal(err)
			}
			id, now := object.GetKind()+" "+object.GetNamespace()+"/"+object.GetName(), encode(t, field)
			if was, known := before[id]; known {
				compared++
				if was != now {
					t.Errorf("%s: the field %v would change from %s to %s", id, path, was, now)
				}
			}
			before[id] = now
		}
	}
	if compared < 3 {
		t.Errorf("only %d objects are in both", compared)
	}
}

func TestEveryValueCanBeSet(t *testing.T) {
	all := objects(t, `
replicas: 1
image: {pullSecrets: [registry]}
crds: {install: false}
serviceAccount: {create: false, name: mine}
log: {format: text, level: debug}
metrics: {service: false, scrapeAnnotations: false}
podDisruptionBudget: {create: false}
podAnnotations: {a: b}
podLabels: {c: d}
priorityClassName: high
nodeSelector: {e: f}
affinity: {nodeAffinity: {}}
tolerations: []
fullnameOverride: redis-operator
rbac: {aggregateToUserRoles: false}
`)
	deployment := find[appsv1.Deployment](t, all, "Deployment", "redis-operator")
	pod := deployment.Spec.Template
	if pod.Spec.ServiceAccountName != "mine" || pod.Spec.PriorityClassName != "high" || pod.Labels["c"] != "d" ||
		pod.Annotations["a"] != "b" || !reflect.DeepEqual(pod.Spec.ImagePullSecrets, []corev1.LocalObjectReference{{Name: "registry"}}) ||
		pod.Spec.Affinity.PodAntiAffinity != nil || len(pod.Spec.Tolerations) != 0 {
		t.Errorf("not all values arrived in:\n%s", encode(t, pod))
	}
	for _, object := range all {
		switch kind := object.GetKind(); kind {
		case "CustomResourceDefinition", "ServiceAccount", "Service", "PodDisruptionBudget":
			t.Errorf("%s %s is installed although it was switched off", kind, object.GetName())
		}
	}
}

func TestAValueThatIsWrongIsRefusedByName(t *testing.T) {
	tests := []struct {
		name, values, want string
	}{
		{"an unknown value is not ignored", "replicaCount: 3", "replicaCount"},
		{"an unknown value below another is not ignored", "image: {name: x}", "name"},
		{"no operator at all", "replicas: 0", "replicas"},
		{"a pull policy that does not exist", "image: {pullPolicy: Sometimes}", "pullPolicy"},
		{"a log level that does not exist", "log: {level: loud}", "level"},
		{"a digest without its algorithm", "image: {digest: abc}", "digest"},
		{"a namespace that cannot be one", "namespaces: [My_Space]", "namespaces"},
		{"a name that no object can have", "fullnameOverride: Lockstep_Operator", "fullnameOverride"},
		{"a label of the pods that the Deployment finds them by", "podLabels: {app.kubernetes.io/name: redis}", "podLabels cannot set app.kubernetes.io/name"},
		{"somebody else's service account without its name", "serviceAccount: {create: false}", "serviceAccount.name must name"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			_, err := render(t, test.values)
			if err == nil {
				t.Fatal("it was accepted")
			}
			if !strings.Contains(err.Error(), test.want) {
				t.Errorf("the refusal does not name %q: %v", test.want, err)
			}
		})
	}
}

func TestTheNotesSayHowToGoOn(t *testing.T) {
	files, err := render(t, "namespaces: [shop]")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"rollout status deployment/lockstep-operator", "kind: LockstepCluster", "--namespace shop", "demo-rw"} {
		if !strings.Contains(files["lockstep/templates/NOTES.txt"], want) {
			t.Errorf("the notes do not say %q:\n%s", want, files["lockstep/templates/NOTES.txt"])
		}
	}
}

// TestTheExampleInTheNotesCanBePasted: a shell ends a here-document only at a line that holds nothing but its word.
func TestTheExampleInTheNotesCanBePasted(t *testing.T) {
	files, err := render(t, "")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(files["lockstep/templates/NOTES.txt"], "<<END\n")
	manifest, _, ended := strings.Cut(rest, "\nEND\n")
	if !ended {
		t.Fatalf("the here-document does not end:\n%s", rest)
	}
	find[map[string]any](t, parse(t, "the example", manifest), "LockstepCluster", "demo")
}

// TestAnotherChartCanHaveThisOneAsADependency that can be switched off: Helm then hands "enabled" on to it.
func TestAnotherChartCanHaveThisOneAsADependency(t *testing.T) {
	if _, err := render(t, "{enabled: true, global: {imageRegistry: registry.example.com}}"); err != nil {
		t.Error(err)
	}
}

// TestNamesThatLookLikeNumbersStayNames, and those with dots give a service a name that it can have.
func TestNamesThatLookLikeNumbersStayNames(t *testing.T) {
	for _, name := range []string{"123", "1e3", "lockstep.v2"} {
		chart, all, err := prepare(t, common.ReleaseOptions{Name: name, Namespace: "42"}, `{namespaces: ["7"], priorityClassName: "9", image: {pullSecrets: ["5"]}}`)
		if err != nil {
			t.Fatal(err)
		}
		files, err := engine.Engine{Strict: true}.RenderWithContext(t.Context(), chart, all)
		if err != nil {
			t.Fatal(err)
		}
		for file, text := range files {
			if filepath.Ext(file) != ".yaml" {
				continue
			}
			for _, object := range parse(t, file, text) {
				if _, isText, err := unstructured.NestedString(object.Object, "metadata", "namespace"); err != nil {
					t.Errorf("release %s: the namespace of %s %s is not a text (%v): %v", name, object.GetKind(), object.GetName(), isText, err)
				}
				switch object.GetKind() {
				case "Service":
					if wrong := validation.IsDNS1035Label(object.GetName()); len(wrong) > 0 {
						t.Errorf("release %s: no service can be called %s: %v", name, object.GetName(), wrong)
					}
				case "Deployment":
					typed := &appsv1.Deployment{}
					if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, typed); err != nil {
						t.Errorf("release %s: %v", name, err)
					}
				}
			}
		}
	}
}

// TestALabelOrAnnotationOfTheUserReplacesTheChartsOwn: given twice, the manifest would be refused by Flux and by
// whatever else reads YAML strictly.
func TestALabelOrAnnotationOfTheUserReplacesTheChartsOwn(t *testing.T) {
	files, err := render(t, `{podLabels: {app.kubernetes.io/version: mine}, podAnnotations: {prometheus.io/scrape: "false"}}`)
	if err != nil {
		t.Fatal(err)
	}
	deployment := &appsv1.Deployment{}
	if err := sigsyaml.UnmarshalStrict([]byte(files["lockstep/templates/deployment.yaml"]), deployment); err != nil {
		t.Fatal(err)
	}
	pod := deployment.Spec.Template
	if pod.Labels["app.kubernetes.io/version"] != "mine" || pod.Annotations["prometheus.io/scrape"] != "false" || pod.Annotations["prometheus.io/port"] != "8080" {
		t.Errorf("the pods have the labels %v and annotations %v", pod.Labels, pod.Annotations)
	}
}

// TestTheDefinitionOfAnEarlierReleaseCanBeTakenOver, as after the operator was uninstalled and is to be installed in
// another namespace: whoever was told to leave the definition out would never get a newer one.
func TestTheDefinitionOfAnEarlierReleaseCanBeTakenOver(t *testing.T) {
	chart, all, err := prepare(t, common.ReleaseOptions{Name: "redis", Namespace: "data"}, "")
	if err != nil {
		t.Fatal(err)
	}
	_, err = engine.RenderWithClientProvider(chart, all, installed{release: "lockstep", namespace: "lockstep-system"})
	if err == nil {
		t.Fatal("the release would fail half-way")
	}
	for _, want := range []string{
		"the release lockstep in namespace lockstep-system", "crds.install=false",
		"meta.helm.sh/release-name=redis meta.helm.sh/release-namespace=data",
	} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("the refusal does not say %q: %v", want, err)
		}
	}
	if _, err := engine.RenderWithClientProvider(chart, all, installed{release: "redis", namespace: "data"}); err != nil {
		t.Errorf("a release cannot upgrade its own definition: %v", err)
	}
}

// TestTwoReleasesDoNotShareANamespace: their operators would share a lock, and the clusters of one would have none.
func TestTwoReleasesDoNotShareANamespace(t *testing.T) {
	for _, release := range []string{"lockstep", "redis"} {
		chart, all, err := prepare(t, common.ReleaseOptions{Name: release, Namespace: "lockstep-system"}, "crds: {install: false}")
		if err != nil {
			t.Fatal(err)
		}
		_, err = engine.RenderWithClientProvider(chart, all, installed{release: "lockstep", namespace: "lockstep-system"})
		if other := release != "lockstep"; (err != nil) != other || other && !strings.Contains(err.Error(), "install this release in another namespace") {
			t.Errorf("release %s beside the release lockstep: %v", release, err)
		}
	}
}

// installed is a Kubernetes cluster with the definition and the operator of a release.
type installed struct{ release, namespace string }

func (d installed) GetClientFor(_, kind string) (dynamic.NamespaceableResourceInterface, bool, error) {
	definition := &unstructured.Unstructured{}
	definition.SetAPIVersion("apiextensions.k8s.io/v1")
	definition.SetKind("CustomResourceDefinition")
	definition.SetName("lockstepclusters.lockstep.dev")
	definition.SetAnnotations(map[string]string{"meta.helm.sh/release-name": d.release, "meta.helm.sh/release-namespace": d.namespace})
	operator := &unstructured.Unstructured{}
	operator.SetAPIVersion("apps/v1")
	operator.SetKind("Deployment")
	operator.SetNamespace(d.namespace)
	operator.SetName(d.release + "-operator")
	operator.SetLabels(map[string]string{"app.kubernetes.io/name": "lockstep", "app.kubernetes.io/component": "operator", "app.kubernetes.io/instance": d.release})
	definitions := schema.GroupVersionResource{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"}
	deployments := schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "deployments"}
	client := fake.NewSimpleDynamicClient(runtime.NewScheme(), definition, operator)
	if kind == "Deployment" {
		return client.Resource(deployments), true, nil
	}
	return client.Resource(definitions), false, nil
}
