package e2e

import (
	"archive/zip"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// needPlugin puts kubectl-lockstep on the PATH, or skips the test.
func needPlugin(t *testing.T, target string) {
	t.Helper()
	dir := os.Getenv("LOCKSTEP_PLUGIN_DIR")
	if dir == "" {
		t.Skip("has a target of its own: make " + target)
	}
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}

// plugin is a command line as a user types it after "kubectl lockstep".
func (c *cluster) plugin(line string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(c.t.Context(), 3*settle)
	c.t.Cleanup(cancel)
	return exec.CommandContext(ctx, "kubectl", append([]string{"lockstep", "-n", c.namespace}, strings.Fields(line)...)...)
}

// expect returns what the pattern's last group has matched.
func (c *cluster) expect(cmd *exec.Cmd, succeeds bool, pattern string) string {
	c.t.Helper()
	out, err := cmd.CombinedOutput()
	c.t.Logf("$ %s\n%.2500s", strings.Join(cmd.Args, " "), out)
	match := regexp.MustCompile(pattern).FindSubmatch(out)
	if (err == nil) != succeeds || match == nil {
		c.t.Fatalf("ended with %v; want success %v and %q", err, succeeds, pattern)
	}
	return string(match[len(match)-1])
}

func (c *cluster) succeeds(line, pattern string) string {
	c.t.Helper()
	return c.expect(c.plugin(line), true, pattern)
}
func (c *cluster) fails(line, pattern string) { c.t.Helper(); c.expect(c.plugin(line), false, pattern) }

// background starts a verb that runs until the test ends, and returns a function that waits for its output.
func (c *cluster) background(line string) (await func(pattern string) string) {
	c.t.Helper()
	var out servertest.Output
	cmd := c.plugin(line)
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
	return func(pattern string) (match string) {
		c.t.Helper()
		eventually(c.t, settle, line+" to print "+pattern, func() (bool, string) {
			match = regexp.MustCompile(pattern).FindString(out.String())
			return match != "", out.String()
		})
		return match
	}
}

func (c *cluster) waitTrue(kind string) (is *metav1.Condition) {
	c.t.Helper()
	eventually(c.t, settle, kind, func() (bool, string) {
		is = meta.FindStatusCondition(c.get().Status.Conditions, kind)
		return is != nil && is.Status == metav1.ConditionTrue, is.String()
	})
	return is
}

func TestPluginOperatesACluster(t *testing.T) {
	needPlugin(t, "test-nodes")
	c := newCluster(t, "ops", func(lc *v1alpha1.LockstepCluster) { lc.Spec.TLS = &v1alpha1.TLSSpec{} })
	c.succeeds("status ops", `ops-\d +ops-\d +[0-9a-f]{40} +\d+%`)
	c.succeeds("status ops -o json", `"kind": "LockstepCluster"`)
	c.succeeds("__complete fence ops ops", "ops-1\nops-2\nops-3\n")
	c.succeeds("cli ops RPUSH jobs a b", "^2\n$")
	c.fails("cli ops GET jobs", "WRONGTYPE")
	script := c.plugin("cli ops --db 3")
	script.Stdin = strings.NewReader("SET greeting 'two words'\nGET greeting")
	c.expect(script, true, "^OK\ntwo words\n$")

	watch, logs := c.background("status ops --watch"), c.background("logs ops -f --tail 0")
	trust, roots := &corev1.Secret{}, x509.NewCertPool()
	if err := kube.Get(t.Context(), client.ObjectKey{Namespace: c.namespace, Name: "ops-trust"}, trust); err != nil {
		t.Fatal(err)
	}
	roots.AppendCertsFromPEM(trust.Data["ca.crt"])
	forwarded := redis.NewClient(&redis.Options{
		Addr: c.background("port-forward ops 0")(`127\.0\.0\.1:\d+`), Password: c.password(), TLSConfig: &tls.Config{RootCAs: roots, ServerName: "localhost"},
	})
	defer forwarded.Close()
	write := func() {
		eventually(t, settle, "a write through the forwarded port", func() (bool, string) {
			reply := forwarded.Incr(t.Context(), "forwarded")
			return reply.Err() == nil, reply.String()
		})
	}
	write()
	c.succeeds("switchover ops", "Done: ops-. is the primary")
	watch(`\(Switchover\)`)
	c.waitReady()
	primary := c.get().Status.Primary
	write()
	c.fails("resync ops "+primary, "is the primary")
	c.succeeds("fence ops "+primary, "Done: "+primary+" is stopped")
	write()
	c.succeeds("unfence ops "+primary, "Done: "+primary+" is ready")
	logs(`\[` + primary + `\].*Server initialized`)
	c.succeeds("resync ops "+primary, "has finished its full resync")
	before := c.pod("ops-1").UID
	if c.succeeds("restart ops", "every pod is new"); c.pod("ops-1").UID == before {
		t.Error("ops-1 has its old pod")
	}
	c.succeeds("hibernate ops", "Done: ops is hibernated")
	c.fails("cli ops PING", "lockstep wake ops")
	c.succeeds("wake ops", "Done")
	c.succeeds("cli ops -- LRANGE jobs 0 -1", "^a\nb\n$")
	c.succeeds("logs ops 2 --tail 2", `^(\[ops-2\] .*\n){2}$`)
	c.checkReport()
}

func (c *cluster) checkReport() {
	path := filepath.Join(c.t.TempDir(), "report.zip")
	c.succeeds("report "+c.name+" --to-file "+path, "Done")
	report, err := zip.OpenReader(path)
	if err != nil {
		c.t.Fatal(err)
	}
	defer report.Close()
	wanted := map[string]string{"operator.log": "election", "info-ops-1.txt": "master_replid", "pods.yaml": "name: ops-3", "events.txt": "SwitchoverDone"}
	for _, f := range report.File {
		content, err := fs.ReadFile(report, f.Name)
		if text := string(content); err != nil || !strings.Contains(text, wanted[f.Name]) || regexp.MustCompile("# incomplete|PRIVATE KEY|"+regexp.QuoteMeta(c.password())).MatchString(text) {
			c.t.Errorf("%s is incomplete or has a secret (%v):\n%.2000s", f.Name, err, text)
		}
		delete(wanted, f.Name)
	}
	if len(wanted) > 0 {
		c.t.Errorf("the report lacks %v", wanted)
	}
}

func originNamed(name string) *v1alpha1.OriginSpec {
	return &v1alpha1.OriginSpec{Host: name + "-rw", PasswordSecret: &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: name + "-app"}, Key: "password"}}
}

func TestPluginMovesData(t *testing.T) {
	needPlugin(t, "test-nodes")
	t.Chdir(t.TempDir())
	c := newCluster(t, "east", func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Instances, lc.Spec.Config = 2, map[string]v1alpha1.DirectiveValue{"rdbcompression": "no"}
	})
	c.succeeds("cli east SETRANGE large 20000000 end", "20000003")
	c.waitSameData()
	c.succeeds("backup east --to-file dump.rdb", "Done: dump.rdb")
	c.fails("backup east --to-file dump.rdb", "exists")
	dump, err := os.ReadFile("dump.rdb")
	if err := cmp.Or(err, os.WriteFile("cut.rdb", dump[:len(dump)/2], 0o600), os.WriteFile("one.yaml", []byte("spec: {instances: 1}"), 0o600)); err != nil {
		t.Fatal(err)
	}
	c.fails("restore east --from-file dump.rdb", "never overwrites")
	c.fails("restore copy -f one.yaml --from-file cut.rdb", "has refused cut.rdb.*damaged")
	c.succeeds("restore copy -f one.yaml --from-file dump.rdb", "Done")
	c.succeeds("cli copy -- GETRANGE large -3 -1", "^end\n$")

	west := &cluster{t: t, name: "west", namespace: c.namespace}
	west.create(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Instances, lc.Spec.Standby = 2, &v1alpha1.StandbySpec{OriginSpec: *originNamed("east")}
	})
	c.succeeds("status west", `Standby of: +east-rw:6379 \(Following\), \d+ seconds behind`)
	c.fails("cli west SET side west", "READONLY")
	// The promotion may elect either instance.
	fullResyncs := func() [2]string {
		of := func(instance string) string { return west.infoField(west.address(instance), "stats", "sync_full") }
		return [2]string{of("west-1"), of("west-2")}
	}
	before := fullResyncs()
	promotion := c.background("promote west")
	promotion("has stopped its writes")
	c.succeeds("cli east SET side east", "OK")
	c.succeeds("demote east --host west-rw --password-secret west-app", "accepts no writes")
	promotion("Done.*nothing was lost")
	c.succeeds("cli west SET side west GET", "^east\n$")
	c.waitTrue(v1alpha1.ConditionStandbyInSync)
	c.succeeds("cli east INFO replication", "(?s)role:slave.*master_link_status:up")
	if after := fullResyncs(); after != before {
		t.Errorf("the change of sides has cost a full resync: sync_full of west's instances was %v, and is %v", before, after)
	}
	c.succeeds("hibernate west", "Done")
	c.succeeds("promote east --force", "may be lost")
	c.succeeds("cli east SET side east GET", "^west\n$")

	moved := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "moved"}}
	moved.Spec.Instances, moved.Spec.Bootstrap = 1, &v1alpha1.BootstrapSpec{ReplicaOf: originNamed("copy")}
	if err := kube.Create(t.Context(), moved); err != nil {
		t.Fatal(err)
	}
	(&cluster{t: t, name: moved.Name, namespace: c.namespace}).waitTrue(v1alpha1.ConditionCutoverReady)
	c.succeeds("cutover moved", "accepts the writes now")
}
