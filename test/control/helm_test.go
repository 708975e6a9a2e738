package control

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/usercert"
)

var (
	helm3 = flag.String("helm3", "", "the path of Helm 3")
	helm4 = flag.String("helm4", "", "the path of Helm 4")
)

// applicationChart is a chart that depends on lockstep-cluster. The value broken adds an object that the API server refuses.
var applicationChart = fstest.MapFS{
	"Chart.yaml": {Data: []byte(`{apiVersion: v2, name: shop, version: 1.0.0,
  dependencies: [{name: lockstep-cluster, alias: redis, version: ">=0.5.0"}]}`)},
	"values.yaml": {Data: []byte(`{greeting: hello, broken: false, redis: {name: demo, spec: {instances: 1}}}`)},
	"templates/settings.yaml": {Data: []byte(`apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data:
  {{ ternary "no key" "greeting" .Values.broken }}: {{ .Values.greeting }}
`)},
}

const clusterValues = `{tls: {certificateSecret: {name: ` + usercert.SecretName + `}, plaintext: Accepted}, config: {activerehashing: no}}`

// release is the application, installed by one version of Helm.
type release struct {
	*world
	helm, chart, values, home string
}

func TestHelmDoesNoHarm(t *testing.T) {
	if *helm3 == "" || *helm4 == "" {
		t.Skip("needs both versions of Helm: run make test-helm")
	}
	for name, helm := range map[string]string{"Helm 3": *helm3, "Helm 4": *helm4} {
		t.Run(name+" with a cluster", func(t *testing.T) {
			t.Parallel()
			r := newRelease(t, helm, `redis: {spec: `+clusterValues+`}`)
			r.liveThrough("lsc", "instances", func() { r.write("kept", "1") }, func() { r.mustHold(r.get().Status.Primary, "kept", "1") })
		})
		t.Run(name+" with a set", func(t *testing.T) {
			t.Parallel()
			r := newRelease(t, helm, `redis: {kind: LockstepShardSet, spec: {instances: null, shards: 1, redirectPeriod: 1s, template: `+
				strings.Replace(clusterValues, "{", "{instances: 1, ", 1)+`}}`)
			set := &shardSet{t, "demo", r.cluster}
			r.liveThrough("lss", "shards", func() { set.put("1", lowKey, highKey) }, func() { set.mustHold("1", lowKey, highKey) })
		})
	}
}

func newRelease(t *testing.T, helm, values string) *release {
	r := &release{world: newWorld(t, habits{}), helm: helm, chart: t.TempDir(), home: t.TempDir()}
	r.values = filepath.Join(r.home, "values.yaml")
	r.succeeds(os.CopyFS(r.chart, applicationChart))
	r.succeeds(os.CopyFS(filepath.Join(r.chart, "charts/lockstep-cluster"), os.DirFS("../../charts/lockstep-cluster")))
	r.succeeds(os.WriteFile(r.values, []byte(values), 0o600))
	r.succeeds(os.WriteFile(filepath.Join(r.home, "kubeconfig"), stage.api.Kubeconfig, 0o600))
	return r
}

// liveThrough takes the release through its life. kind is kubectl's short name, and field is what kubectl scale sets.
func (r *release) liveThrough(kind, field string, write, mustHaveKeys func()) {
	rollBack := "--rollback-on-failure"
	if r.helm == *helm3 {
		rollBack = "--atomic"
	}
	intact := func(replicas string) {
		r.t.Helper()
		r.kubectl("wait", "-n", r.namespace, kind+"/demo", "--for=jsonpath={.spec."+field+"}="+replicas, "--timeout=0")
		r.awaitReady()
		mustHaveKeys()
	}

	r.t.Log("a misspelt field is refused")
	r.refuses("durabilty", "install", "--set", "redis.spec.durabilty.mode=Quorum")
	r.refuses("durabilty", "template", "--set", "redis.spec.durabilty.mode=Quorum")

	r.t.Log("the certificate comes three seconds after the operator has missed it")
	var missedAt time.Time
	installed := r.start("install", "--wait", rollBack)
	r.until("the certificate has been missing for a while", func() bool {
		if s := r.store("demo"); missedAt.IsZero() && s != nil && s.stalled() != nil {
			missedAt = time.Now()
		}
		return !missedAt.IsZero() && time.Since(missedAt) > 3*time.Second
	})
	usercert.Issue(r.t, stage.client, r.namespace, "demo-rw", "demo-0-rw", "demo-1-rw", "demo-2-rw")
	r.mustSucceed(installed)
	r.awaitReady()
	write()

	r.t.Log("an upgrade and a rollback keep what kubectl scale has set")
	r.kubectl("scale", "-n", r.namespace, kind+"/demo", "--replicas=2")
	r.mustSucceed(r.start("upgrade", "--wait", "--set", "greeting=hi"))
	intact("2")
	r.refuses("has been rolled back", "upgrade", rollBack, "--set", "broken=true")
	intact("2")

	r.t.Log("so does a rollback to the revision before the scaling, which Helm 4 refuses")
	if r.helm == *helm4 {
		r.refuses("conflict", "rollback", "1")
	} else {
		r.mustSucceed(r.start("rollback", "1"))
	}
	r.mustSucceed(r.start("upgrade"))
	intact("2")

	r.t.Log("another name is refused")
	r.refuses("set name back to demo", "upgrade", "--set", "redis.name=other")
	intact("2")

	r.t.Log("a new number in the values counts")
	scaleUp := []string{"--wait", "--set", "redis.spec." + field + "=3"}
	if r.helm == *helm4 {
		r.refuses("conflict", "upgrade", scaleUp...)
		scaleUp = append(scaleUp, "--force-conflicts")
	}
	r.mustSucceed(r.start("upgrade", scaleUp...))
	intact("3")

	r.t.Log("the next install meets the objects that the garbage collector has yet to remove")
	r.mustSucceed(r.start("uninstall"))
	r.until("the store is gone", func() bool { return r.store("demo") == nil })
	installed = r.start("install", "--wait", rollBack, "--set", "redis.spec."+field+"=3")
	r.until("the operator has met the leftovers", func() bool {
		s := r.store("demo")
		return s != nil && len(s.conditions) > 0
	})
	r.until("the leftovers are gone, and the store is ready", func() bool {
		r.collectGarbage(nil)
		return r.isReady()
	})
	r.mustSucceed(installed)
	intact("3")
}

// outcome is how a command of Helm has ended.
type outcome struct {
	output string
	err    error
}

func (r *release) start(verb string, args ...string) <-chan outcome {
	all := []string{verb, "shop", "--namespace", r.namespace, "--timeout", (2 * patience).String()}
	if verb != "uninstall" && verb != "rollback" {
		all = append(all, r.chart, "--values", r.values)
	}
	command := exec.CommandContext(r.t.Context(), r.helm, append(all, args...)...)
	command.Env = []string{"HOME=" + r.home, "KUBECONFIG=" + filepath.Join(r.home, "kubeconfig")}
	ended := make(chan outcome, 1)
	go func() {
		output, err := command.CombinedOutput()
		ended <- outcome{string(output), err}
	}()
	return ended
}

func (r *release) mustSucceed(ended <-chan outcome) {
	r.t.Helper()
	if o := <-ended; o.err != nil {
		r.t.Fatalf("helm: %v\n%s", o.err, o.output)
	}
}

func (r *release) refuses(reason, verb string, args ...string) {
	r.t.Helper()
	if o := <-r.start(verb, args...); o.err == nil || !strings.Contains(o.output, reason) {
		r.t.Fatalf("helm %s %s: %v, want a refusal with %q\n%s", verb, args, o.err, reason, o.output)
	}
}

func (r *release) isReady() bool {
	s := r.store("demo")
	if s == nil {
		return false
	}
	ready := meta.FindStatusCondition(s.conditions, v1alpha1.ConditionReady)
	return ready != nil && ready.ObservedGeneration == s.GetGeneration() && s.phase == v1alpha1.PhaseHealthy
}

func (r *release) awaitReady() {
	r.t.Helper()
	r.until("the store is ready", r.isReady)
}

func (r *release) until(what string, holds func() bool) {
	r.t.Helper()
	for deadline := time.Now().Add(2 * patience); !holds(); time.Sleep(250 * time.Millisecond) {
		if time.Now().After(deadline) {
			r.t.Fatalf("still not: %s; the store is %+v", what, r.store("demo"))
		}
	}
}
