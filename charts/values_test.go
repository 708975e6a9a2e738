package charts

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

func TestWhatAPlatformAddsReachesTheOperator(t *testing.T) {
	all := objects(t, `
commonLabels: {team: data, app.kubernetes.io/name: other}
deploymentAnnotations: {a: b}
extraArgs: [--workers=16]
extraEnv: [{name: TZ, value: UTC}]
extraVolumes: [{name: ca, emptyDir: {}}]
extraVolumeMounts: [{name: ca, mountPath: /ca}]
topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]
`)
	for _, o := range all {
		withCRDs := o.GetKind() == "CustomResourceDefinition" || strings.HasPrefix(o.GetKind(), "ValidatingAdmissionPolicy")
		if l := o.GetLabels(); !withCRDs && (l["team"] != "data" || l["app.kubernetes.io/name"] != "lockstep") {
			t.Errorf("%s %s has the labels %v", o.GetKind(), o.GetName(), l)
		}
	}
	deployment := find[appsv1.Deployment](t, all, "Deployment", "lockstep-operator")
	pod := deployment.Spec.Template.Spec
	if c := pod.Containers[0]; !slices.Contains(c.Args, "--workers=16") || !slices.Contains(c.Env, corev1.EnvVar{Name: "TZ", Value: "UTC"}) ||
		len(c.VolumeMounts) != 1 || len(pod.Volumes) != 1 || len(pod.TopologySpreadConstraints) != 1 || deployment.Annotations["a"] != "b" {
		t.Errorf("not all values arrived in:\n%s", encode(t, deployment))
	}
}

// A cluster IP cannot be changed, so an upgrade from either release needs both as they were.
func TestBothReleasedMetricsServicesStay(t *testing.T) {
	chart, base := objects(t, ""), readManifests(t, "../config/manager/operator.yaml")
	for name, want := range map[string]string{"lockstep-operator-metrics": "", "lockstep-operator-pods": corev1.ClusterIPNone} {
		for _, s := range []*corev1.Service{find[corev1.Service](t, chart, "Service", name), find[corev1.Service](t, base, "Service", name)} {
			if s.Spec.ClusterIP != want || s.Spec.Selector["app.kubernetes.io/component"] != "operator" {
				t.Errorf("%s is:\n%s", name, encode(t, s))
			}
		}
	}
}
