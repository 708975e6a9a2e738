package desired

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func withSpec(t *testing.T, spec string) *v1alpha1.LockstepCluster {
	t.Helper()
	c := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
	if err := yaml.UnmarshalStrict([]byte(spec), &c.Spec); err != nil {
		t.Fatal(err)
	}
	return c
}

// With other revisions, an upgrade replaces even the pods of a pinned image, and its notes must say so. That of "tls: {}" was
// computed by the release fca52b6a. The others are of 0.9.0, which gives every pod TLS.
func TestPodsOfTheLastReleaseKeepTheirRevisions(t *testing.T) {
	for spec, want := range map[string]string{
		"resources: {limits: {memory: 4Gi}}": "3cadfee291",
		"resources: {requests: {cpu: 2}}":    "884a551f90",
		"storage: {ephemeral: true}":         "138708b22e",
		"tls: {}":                            "b9d861092c",
		"{instances: 1, storage: {size: 128Mi}, config: {timeout: '5'}, monitoring: {podLabels: {a: b}}}": "a1e33af079",
		"{}": "990cbab0fa",
	} {
		if got := Pod(withSpec(t, spec), "demo-1", inputs).Annotations[v1alpha1.AnnotationRevision]; got != want {
			t.Errorf("%s has the revision %s, want %s", spec, got, want)
		}
	}
}

func TestEachResourceHasItsOwnDefault(t *testing.T) {
	for spec, want := range map[string]string{
		"resources: {limits: {memory: 1Gi}}": "100m 1Gi",
		"resources: {requests: {cpu: 2}}":    "2 128Mi",
		"resources: {limits: {cpu: 50m}}":    "50m 128Mi",
	} {
		r := Server(Pod(withSpec(t, spec), "demo-1", inputs)).Resources.Requests
		if got := r.Cpu().String() + " " + r.Memory().String(); got != want {
			t.Errorf("%s requests %s, want %s", spec, got, want)
		}
	}
}

func TestATemplateAddsToThePod(t *testing.T) {
	pod := Pod(withSpec(t, `
instances: 1
podTemplate:
  metadata: {annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "true"}}
  spec:
    serviceAccountName: mine
    terminationGracePeriodSeconds: 300
    volumes: [{name: scratch, emptyDir: {}}]
    containers:
    - {name: agent, image: agent, volumeMounts: [{name: data, mountPath: /data, readOnly: true}]}
    - {name: server, env: [{name: TZ, value: UTC}], securityContext: {runAsUser: 7}}
`), "demo-1", inputs)
	spec, server := pod.Spec, pod.Spec.Containers[0]
	if spec.ServiceAccountName != "mine" || *spec.TerminationGracePeriodSeconds != 300 ||
		len(spec.Volumes) != 5 || len(spec.Containers) != 2 ||
		len(server.Env) != 1 || *server.SecurityContext.RunAsUser != 7 || !*server.SecurityContext.ReadOnlyRootFilesystem ||
		pod.Annotations["cluster-autoscaler.kubernetes.io/safe-to-evict"] != "true" || pod.Annotations["karpenter.sh/do-not-disrupt"] != "true" {
		t.Errorf("not all of it arrived in %v", pod)
	}
}

func TestATemplateThatWouldBreakAGuaranteeIsRefused(t *testing.T) {
	for template, want := range map[string]string{
		"hostNetwork: true":                                        "hostNetwork cannot be set",
		"restartPolicy: Never":                                     "restartPolicy cannot be set",
		"terminationGracePeriodSeconds: 1":                         "at least 30",
		"volumes: [{name: data, emptyDir: {}}]":                    "the volume name data is reserved",
		"volumes: null":                                            "cannot be null",
		"containers: null":                                         "cannot be null",
		"contaners: []":                                            `unknown field "contaners"`,
		"containers: [{name: redis, env: []}]":                     `is named "server"`,
		"containers: [{name: server, $patch: delete}]":             "unknown field",
		"containers: [{name: server, livenessProbe: null}]":        "livenessProbe of the container server",
		"containers: [{name: server, args: [--appendonly, 'no']}]": "args of the container server",
		"containers: [{name: server, volumeMounts: [{name: x, mountPath: /data/aof}]}]":      "would hide",
		"containers: [{name: a, image: a, ports: [{containerPort: 8080}]}]":                  "port 8080",
		"initContainers: [{name: a, image: a, volumeMounts: [{name: data, mountPath: /d}]}]": "readOnly",
	} {
		if err := CheckPlatform(withSpec(t, "podTemplate: {spec: {"+template+"}}")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", template, err, want)
		}
	}
}

func TestTheProductionSampleIsPrivateAndEncrypted(t *testing.T) {
	c := sample(t, "lockstep_v1alpha1_production.yaml")
	for _, service := range Services(c) {
		if service.Spec.Type != "ClusterIP" || c.Spec.TLS == nil {
			t.Errorf("%s has the type %s, and spec.tls is %v", service.Name, service.Spec.Type, c.Spec.TLS)
		}
	}
}
