package plugin

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// kubeconfig logs in with OIDC, which needs a provider to be linked. Nothing is sent to its addresses.
const kubeconfig = `apiVersion: v1
kind: Config
current-context: here
contexts: [{name: here, context: {cluster: here, user: me, namespace: prod}}, {name: there, context: {cluster: here, user: me, namespace: test}}]
clusters: [{name: here, cluster: {server: "https://127.0.0.1:1"}}]
users: [{name: me, user: {auth-provider: {name: oidc, config: {idp-issuer-url: "https://127.0.0.1:2", client-id: kubectl}}}}]
`

// invoke runs a command line on an API server in memory, which has the cluster prod/demo and no operator.
func invoke(t *testing.T, line string, prepare ...func(*plugin)) (status int, stdout, stderr string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "config")
	if err := os.WriteFile(path, []byte(kubeconfig), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("KUBECONFIG", path)
	scheme, err := newScheme()
	if err != nil {
		t.Fatal(err)
	}
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "demo", UID: "uid"}}
	c.Spec.Backup = &v1alpha1.BackupSpec{Destination: "s3://bucket"}
	c.Status = v1alpha1.LockstepClusterStatus{Epoch: 1, Primary: "demo-1", WindowBytes: new(int64(1000)), Members: []v1alpha1.Member{
		{Name: "demo-1", Role: v1alpha1.MemberPrimary},
		{Name: "demo-2", Role: v1alpha1.MemberReplica, State: v1alpha1.MemberReady, LagBytes: new(int64(1001))},
		{Name: "demo-3", Role: v1alpha1.MemberReplica, State: v1alpha1.MemberReady, LagBytes: new(int64(250)), Epoch: new(int64(1))},
	}}
	streams, _, out, errOut := genericiooptions.NewTestIOStreams()
	p := &plugin{IOStreams: streams, client: fake.NewClientBuilder().WithScheme(scheme).WithObjects(c).Build()}
	p.carry = func(_ context.Context, _ string, local net.Conn) error {
		return errors.Join(errors.New("no tunnel"), local.Close())
	}
	for _, f := range prepare {
		f(p)
	}
	return p.execute(t.Context(), strings.Fields(line)), out.String(), errOut.String()
}

func TestCommandLines(t *testing.T) {
	for line, want := range map[string]string{
		"":                                     "kubectl lockstep",
		"version":                              "^kubectl-lockstep ",
		"restore --help":                       "Examples:",
		"status demo":                          `demo-2 .* needs a full resync\n +demo-3 +demo-1 .* 75% \(750 bytes\)`,
		"--context there -n prod status demo":  "prod/demo",
		"status --context=there demo -n prod":  "prod/demo",
		"status lsc/demo":                      "prod/demo",
		"status demo -o json":                  `^\{\s+"kind": "LockstepCluster"`,
		"switchover demo --wait=false -o yaml": "(?s)^apiVersion.*switchover-to: demo-3",
		"fence demo 2 --wait=false -o yaml":    `fencedInstances:\s+- demo-2`,
		"backup demo --wait=false -o yaml":     "clusterName: demo",

		"restore new --from demo --until 2026-01-01T01:00:00.5+01:00 --dry-run": `(?s)clusterName: demo.*-uid.*s3://bucket.*2026-01-01T00:00:00.5Z`,
	} {
		if status, out, errOut := invoke(t, "kubectl-lockstep "+line); status != 0 || !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("%s: status %d, want %q in\n%s%s", line, status, want, out, errOut)
		}
	}
}

func TestMistakesAreExplained(t *testing.T) {
	for line, want := range map[string]string{
		"statsu demo":                       "Did you mean",
		"status -n prod":                    "which cluster?",
		"status demo other":                 `"other" is not understood`,
		"status demo --namespace test":      "test/demo",
		"status demo -n other":              "these exist: demo -n prod",
		"top dmeo":                          "these exist: demo\n",
		"restart lss/demo":                  "get shard set prod/demo",
		"top pod/demo-1":                    "want NAME, lsc/NAME or lss/NAME",
		"status demo -o wide":               "want json or yaml",
		"cutover demo --writers-stopped":    "nothing to cut over",
		"fence demo":                        "fence NAME INSTANCE",
		"fence demo 7":                      "demo-1, demo-2, demo-3",
		"resync demo 1":                     "switchover demo",
		"promote demo":                      "not a standby",
		"demote demo":                       "--host",
		"cli demo LRANGE k 0 -1":            "put -- before",
		"cli demo --login nobody":           "no user",
		"port-forward demo 1:2":             "want a number",
		"hibernate demo --timeout 1ms":      "not done after 1ms; the operator continues",
		"restore demo --from demo":          "never overwrites",
		"restore new --from gone":           "the URL",
		"restore new --from-file cli.go":    "not an RDB file",
		"restore new --from demo --until x": "--until",
		"backup demo --to-file cli.go":      "exists",

		"archives gone":                                            "the URL",
		"archives demo":                                            "--image",
		"search demo --until x":                                    "--until",
		"search demo --image i --timeout 1ms":                      "not done after 1ms",
		"restore-keys demo --before-flush":                         `"match" not set`,
		"restore-keys demo --match *":                              "until backup before-flush",
		"restore-keys gone --from s3://b --match * --before-flush": "has no primary",
		"demote demo --host h --password-secret typo":              `"typo" not found`,
	} {
		if status, _, errOut := invoke(t, "kubectl-lockstep "+line); status != 1 || !strings.Contains(errOut, want) {
			t.Errorf("%s: status %d, want %q in %q", line, status, want, errOut)
		}
	}
}

func TestKubectlAsksForCompletionsUnderAnotherName(t *testing.T) {
	if _, out, _ := invoke(t, "/bin/kubectl_complete-lockstep fence demo d"); out != "demo-1\ndemo-2\ndemo-3\n:4\n" {
		t.Errorf("got %q", out)
	}
}

func TestAReportLeavesOutFreeText(t *testing.T) {
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Env: []corev1.EnvVar{{Name: "TOKEN", Value: "hush"}}, Args: []string{"--token=hush"}}}}}
	pod.Annotations = map[string]string{corev1.LastAppliedConfigAnnotation: "hush", v1alpha1.AnnotationRevision: "kept"}
	var out strings.Builder
	if err := writeRedacted(&out, pod); err != nil || strings.Contains(out.String(), "hush") || !strings.Contains(out.String(), "kept") {
		t.Errorf("%v:\n%s", err, &out)
	}
}
