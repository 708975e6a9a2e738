package docs

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

var (
	demo   = flag.Bool("demo", false, "start the embedded demo, and remove it afterwards")
	onKind = flag.Bool("on-kind", false, "start the demo on kind, and remove it afterwards")
)

// inTheDemo is what the quick start's first block leaves in its reader's shell.
const inTheDemo = `
export KUBECONFIG=$PWD/dist/embedded/kubeconfig PATH=$PWD/dist/demo:$PATH DEMO_HOSTS=dist/embedded/hosts
`

// TestInTheDemo does what a stranger does. The quick start comes first, because it starts the demo.
func TestInTheDemo(t *testing.T) {
	if !*demo {
		t.Skip("starts the embedded demo: run make test-demo")
	}
	t.Cleanup(func() { shell(t, "make demo-down CLUSTER=embedded") })
	useTheAwkOfMacOS(t)
	if !t.Run("the quick start", func(t *testing.T) { runQuickStart(t, "The embedded demo", "") }) {
		return
	}
	t.Run("the samples", runSamples)
	t.Run("the chart for clusters", runClusterChart)
}

// useTheAwkOfMacOS puts the original awk first on the PATH, if it is installed. Its grammar is stricter than that of mawk and gawk.
func useTheAwkOfMacOS(t *testing.T) {
	original, err := exec.LookPath("original-awk")
	if err != nil {
		t.Log("the demo runs with this machine's awk; hack/install-packages gets that of macOS")
		return
	}
	dir := t.TempDir()
	if err := os.Symlink(original, filepath.Join(dir, "awk")); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}

func TestTheQuickStartOnKind(t *testing.T) {
	if !*onKind {
		t.Skip("needs Docker and kind: run make test-kind")
	}
	t.Cleanup(func() { shell(t, "make demo-down CLUSTER=kind") })
	runQuickStart(t, "kind", growPast2GiB(t))
}

// growPast2GiB is a script that applies the README's manifest and writes 2,240 MiB, as fast as the server takes them.
// kind's storage class cannot expand volumes.
func growPast2GiB(t *testing.T) string {
	manifest := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindSubmatch(read(t, repository, "README.md"))
	if manifest == nil {
		t.Fatal("the README has no manifest")
	}
	return "kubectl create namespace growing\nkubectl apply --namespace growing -f - <<END\n" + string(manifest[1]) + `END
		kubectl wait --namespace growing lsc/demo --for=condition=Ready --timeout=5m
		URI=$(kubectl get --namespace growing secret demo-app -o go-template='{{.data.uri | base64decode}}')
		for batch in $(seq 140); do
			cli -u "$URI" EVAL "for n = 1, 16 do redis.call('SET', ARGV[1]..':'..n, string.rep('x', 1048576)) end return 1" 0 "$batch"
		done
		cli -u "$URI" DBSIZE # prints 2240
	`
}

// shell runs a script in the repository's root. Each line that a comment "# prints LINE" promises has to be
// in the output, in that order.
func shell(t *testing.T, script string) {
	t.Helper()
	// The first run builds the programs, and may have to get Kubernetes. The test's own context has ended in a cleanup.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), time.Hour)
	defer cancel()
	var trace strings.Builder
	command := exec.CommandContext(ctx, "bash", "-euxo", "pipefail", "-c", script)
	command.Dir, command.Stderr, command.WaitDelay = root, &trace, time.Second
	private := t.TempDir()
	command.Env = append(os.Environ(), "KUBECACHEDIR="+private, "HELM_CACHE_HOME="+private, "HELM_CONFIG_HOME="+private)
	out, err := command.Output()
	if err != nil { // the cause comes first, since reports of long logs are cut short
		t.Fatalf("%v after:\n%s\nIt had printed:\n%s", err, lastLines(trace.String(), 60), out)
	}
	t.Logf("%s", out)
	rest := string(out)
	for _, line := range regexp.MustCompile(`# prints (.*)`).FindAllStringSubmatch(script, -1) {
		var found bool
		if _, rest, found = strings.Cut("\n"+rest, "\n"+line[1]+"\n"); !found {
			t.Fatalf("the line %q is promised, and not printed there", line[1])
		}
	}
}

func lastLines(text string, n int) string {
	lines := strings.Split(text, "\n")
	return strings.Join(lines[max(0, len(lines)-n):], "\n")
}

// explainFailure adds to the trace what the resources say when a command fails, because the cleanup removes them.
const explainFailure = `
explain() {
	set +ex
	kubectl get lsc,lss,pods
	kubectl get lsc,lss -o jsonpath='{range .items[*].status.conditions[?(@.status=="False")]}{.type} {.reason}: {.message}{"\n"}{end}' | sort -u
	exit 1
} >&2
trap explain ERR
`

// runQuickStart runs the page in one shell: the block below the heading of one way to start, and the console blocks after all ways.
// The script afterwards follows in the same shell.
func runQuickStart(t *testing.T, way, afterwards string) {
	// The page waits in a loop, which has to end here if it waits in vain.
	script := "naps=0; sleep() { ((++naps < 300)) || exit; command sleep \"$@\"; }\n"
	ways, steps, _ := strings.Cut(string(read(t, repository, "docs/quickstart.md")), "\n## Create a cluster\n")
	_, start, _ := strings.Cut(ways, "\n### "+way+"\n")
	console := regexp.MustCompile("(?s)```console\n(.*?)```")
	first := console.FindStringSubmatch(start)
	if first == nil {
		t.Fatalf("the page has no commands below the heading %q", way)
	}
	script += first[1] + explainFailure
	for _, block := range console.FindAllStringSubmatch(steps, -1) {
		script += block[1]
	}
	if !strings.Contains(script, "# prints") {
		t.Fatal("the page promises no output; has its form changed?")
	}
	shell(t, script+afterwards)
}

// runSamples starts those that need nothing outside of Kubernetes, and that the quick start has not.
func runSamples(t *testing.T) {
	shell(t, inTheDemo+`
		kubectl create secret generic reports-login --from-literal password=only-for-this-test
		for sample in cache queue ephemeral sentinel users; do kubectl apply -f config/samples/lockstep_v1alpha1_$sample.yaml; done
		kubectl wait lsc cache jobs sessions legacy accounts --for=condition=Ready --timeout=10m
		kubectl wait lsc accounts --for=condition=UsersReady --timeout=5m
		kubectl wait lsc jobs --for=jsonpath='{.status.conditions[?(@.type=="QuorumSatisfied")].reason}'=WritesHeld --timeout=5m
		kubectl wait lsc cache jobs --for=condition=StorageReady --timeout=5m
		kubectl wait lsc cache jobs --for=condition=MemoryBounded --timeout=5m
		uri() { kubectl get secret "$1-app" -o go-template='{{.data.uri | base64decode}}'; }
		demo-client -u "$(uri cache)" CONFIG GET maxmemory-policy # prints [maxmemory-policy allkeys-lru]
		demo-client -u "$(uri jobs)" LPUSH jobs first # prints 1
		kubectl get service legacy-sentinel
	`)
}

func runClusterChart(t *testing.T) {
	shell(t, inTheDemo+`
		helm install wide charts/lockstep-cluster --set kind=LockstepShardSet,spec.shards=2,spec.template.instances=1 --wait --timeout 10m
		helm test wide
		refusal=$(! helm upgrade wide charts/lockstep-cluster --set kind=LockstepCluster 2>&1)
		grep -o 'set kind back to LockstepShardSet' <<<"$refusal" # prints set kind back to LockstepShardSet

		helm install locked charts/lockstep-cluster --set-json 'spec={"instances": 1, "users": [{"name": "default", "rules": "~* +@all -@write"}]}' --wait --timeout 10m
		helm test locked || echo 'a cluster that refuses writes fails' # prints a cluster that refuses writes fails
	`)
}
