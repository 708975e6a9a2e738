package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// quickStartSetup gives the shell what the page asks of its reader: an image, here the one that is installed
// already, and the plugin. The namespace is chosen in a copy of the kubeconfig.
const quickStartSetup = `
kubectl config view --raw --flatten >"$1/kubeconfig"
export KUBECONFIG=$1/kubeconfig PATH=$PWD/dist/plugin:$PATH
kubectl config set-context --current --namespace "$2"
IMAGE=$(kubectl get deployment lockstep-operator -n lockstep-system -o jsonpath='{.spec.template.spec.containers[0].image}')
`

// TestQuickStart runs the commands of docs/quickstart.md in one shell. What a comment there says that a
// command prints must be a line of the output, in that order.
func TestQuickStart(t *testing.T) {
	t.Chdir(filepath.Join(filepath.Dir(os.Getenv(envTool)), "../.."))
	if _, err := os.Stat("dist/plugin/kubectl-lockstep"); err != nil {
		t.Skip("needs the plugin: run make test-quickstart")
	}
	page, err := os.ReadFile("docs/quickstart.md")
	if err != nil {
		t.Fatal(err)
	}
	script := quickStartSetup
	for _, block := range regexp.MustCompile("(?s)```console\n(.*?)```").FindAllSubmatch(page, -1) {
		script += string(block[1])
	}
	promised := regexp.MustCompile(`# prints (.*)`).FindAllStringSubmatch(script, -1)
	if len(promised) == 0 {
		t.Fatal("the page promises no output; has its form changed?")
	}

	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "e2e-quickstart"}}
	if err := kube.Create(t.Context(), ns); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { removeNamespace(t, ns) })
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	var trace strings.Builder
	shell := exec.CommandContext(ctx, "bash", "-euxo", "pipefail", "-c", script, "quickstart", t.TempDir(), ns.Name)
	shell.Stderr, shell.WaitDelay = &trace, time.Second
	out, err := shell.Output()
	t.Logf("%s", out)
	if err != nil {
		t.Fatalf("%v after:\n%s", err, &trace)
	}
	rest := string(out)
	for _, line := range promised {
		var found bool
		if _, rest, found = strings.Cut("\n"+rest, "\n"+line[1]+"\n"); !found {
			t.Fatalf("the page promises the line %q, which is not printed there", line[1])
		}
	}
}
