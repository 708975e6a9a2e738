package control

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/terminal"
)

var predictions = flag.Int("predictions", 2, "how often to compare what top predicts for a frozen replica with what happens")

// hostileName would clear the screen and set the window's title.
const hostileName = "购物车\x1b[2J\x1b]0;owned\a\xff"

// run runs a verb through a kubeconfig, and returns all that it prints.
func (c *cluster) run(kubeconfig string, args ...string) (string, error) {
	program := rig.Program(c.t, "kubectl-lockstep") // building it takes none of the patience
	ctx, cancel := context.WithTimeout(c.t.Context(), patience)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, append(args, "--kubeconfig", kubeconfig)...).CombinedOutput()
	c.t.Logf("%s:\n%.3000s", args, out)
	return string(out), err
}

func (c *cluster) mustMatch(text string, patterns ...string) {
	c.t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			c.t.Errorf("want %q in:\n%s", pattern, text)
		}
	}
}

func (c *cluster) fill(server redis.Cmdable, format string, count int) {
	c.t.Helper()
	_, err := server.Pipelined(c.t.Context(), func(p redis.Pipeliner) error {
		for i := range count {
			p.Set(c.t.Context(), fmt.Sprintf(format, i), "value", 0)
		}
		return nil
	})
	c.succeeds(err)
}

// reporters waits until exactly so many instances have a text in their metrics.
func (c *cluster) reporters(want int, text string) {
	c.t.Helper()
	c.eventually(fmt.Sprintf("%d instances report %s", want, text), func(o *v1alpha1.LockstepCluster) bool {
		found := 0
		for _, m := range o.Status.Members {
			host, _, _ := net.SplitHostPort(c.kubelet.clientAddress(m.Name))
			reply, err := http.Get("http://" + net.JoinHostPort(host, c.httpPort(m.Name)) + "/metrics")
			if err != nil {
				return false
			}
			metrics, _ := io.ReadAll(reply.Body) // a short text counts as a miss
			_ = reply.Body.Close()
			found += min(1, strings.Count(string(metrics), text))
		}
		return found == want
	})
}

// httpPort is not 8080 where another program has that.
func (c *cluster) httpPort(name string) string {
	server := redis.NewClient(options(c.kubelet.clientAddress(name), c.password()))
	defer server.Close()
	return server.ConfigGet(c.t.Context(), "lockstep-http-port").Val()["lockstep-http-port"]
}

func TestKeysAreCountedAndWatchedWithoutANewPod(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Instances: 2})
	primary, pods, config := c.clientOf(c.ready().Status.Primary), c.podsByUID(), c.forwardingKubeconfig()
	c.fill(primary, "user:%d:cart", 500)
	c.fill(primary, "sess:%d", 300)
	c.succeeds(primary.RPush(t.Context(), hostileName, strings.Repeat("x", 2000)).Err())
	c.succeeds(primary.RPush(t.Context(), "my \"jobs\"\n", 1, 2, 3).Err())
	caughtUp := func() { c.succeeds(primary.Do(t.Context(), "WAIT", 1, 0).Err()) }
	caughtUp()

	c.mergeSpec(`{"monitoring": {"keyGroups": ["sess:*"], "keys": [{"name": "my \"jobs\"\n"}]}}`)
	c.reporters(1, `lockstep_key_length{db="db0",key="my \"jobs\"\n"} 3`)
	c.reporters(1, `lockstep_key_group_keys{db="db0",pattern="sess:*"} 300`)
	c.mergeSpec(`{"monitoring": {"keyGroups": ["user:*"], "keys": null}}`)
	c.reporters(1, `lockstep_key_group_keys{db="db0",pattern="user:*"} 500`)
	c.reporters(0, `sess:*`)
	c.reporters(0, `lockstep_key_length`)
	c.mergeSpec(`{"monitoring": {"keyGroups": null}}`)
	c.reporters(0, `lockstep_key_`)
	c.says(v1alpha1.ConditionConfigApplied, v1alpha1.ReasonConfigInForce, "")
	for uid, name := range c.podsByUID() {
		if pods[uid] == "" {
			t.Errorf("%s was replaced", name)
		}
	}

	out, err := c.run(config, "keys", "demo")
	c.succeeds(err)
	c.mustMatch(out, `(?m)^demo-\d \(replica.*: 802 keys`, `\nuser:\*:cart +0 +string +500 `, `\nsess:\* +0 +string +300 `,
		`LARGEST KEYS.*\n`+regexp.QuoteMeta(strconv.Quote(hostileName)))
	for _, format := range []string{"json", "yaml"} {
		saved, err := c.run(config, "keys", "demo", "-o", format)
		file := filepath.Join(t.TempDir(), "report")
		c.succeeds(errors.Join(err, os.WriteFile(file, []byte(saved), 0o600)))
		c.fill(primary, "sess:"+format+"%d", 50)
		caughtUp()
		out, err = c.run(config, "keys", "demo", "--compare", file)
		c.succeeds(err)
		c.mustMatch(out, `NEW KEYS\nsess:\* .* \+50\n`)
	}
}

// viewer is "kubectl lockstep top" on a terminal of 80 by 24.
type viewer struct {
	*terminal.Terminal
	c *cluster
}

func (c *cluster) top(kubeconfig, name string) viewer {
	screen, err := terminal.Start(exec.Command(rig.Program(c.t, "kubectl-lockstep"), "top", name, "--kubeconfig", kubeconfig), 80, 24)
	c.succeeds(err)
	c.t.Cleanup(func() { _ = screen.Close() })
	return viewer{screen, c}
}

// shows waits for a pattern, and returns its groups.
func (v viewer) shows(format string, args ...any) (groups []string) {
	v.c.t.Helper()
	pattern := regexp.MustCompile(fmt.Sprintf(format, args...))
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		text := v.Text()
		if groups = pattern.FindStringSubmatch(text); groups != nil {
			v.c.t.Logf("%s:\n%s", pattern, text)
			return groups
		}
	}
	v.c.t.Fatalf("want %s on the screen:\n%s", pattern, v.Text())
	return nil
}

func (v viewer) quits() {
	v.c.t.Helper()
	v.c.succeeds(v.Type("q"))
	select {
	case <-v.Ended():
	case <-time.After(patience):
		v.c.t.Fatal("q does not end the program")
	}
	if err := v.Close(); err != nil || !v.Untouched() {
		v.c.t.Errorf("it has exited with %v; the terminal is as before: %v", err, v.Untouched())
	}
}

// application runs a Deployment's pod, whose client repeats a command.
func (c *cluster) application(name, server string, command ...any) {
	ctx, ip := c.t.Context(), stage.network.NewAddress()
	controller := func(kind string) []metav1.OwnerReference {
		return []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: kind, Name: name, UID: "any", Controller: new(true)}}
	}
	labels := map[string]string{"app": name}
	spec := corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Image: "app"}}}
	elsewhere := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "app-"}} // where no kubelet gives the pod another address
	c.succeeds(stage.client.Create(ctx, elsewhere))
	c.succeeds(stage.client.Create(ctx, &appsv1.ReplicaSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: elsewhere.Name, Name: name, OwnerReferences: controller("Deployment")},
		Spec: appsv1.ReplicaSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec},
		},
	}))
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: elsewhere.Name, Name: name, OwnerReferences: controller("ReplicaSet")},
		Spec: spec}
	c.succeeds(stage.client.Create(ctx, pod))
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: ip, PodIPs: []corev1.PodIP{{IP: ip}}}
	c.succeeds(stage.client.Status().Update(ctx, pod))

	with := options(c.kubelet.clientAddress(server), c.password())
	with.Dialer = (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(ip)}}).DialContext
	app := redis.NewClient(with)
	var running sync.WaitGroup
	c.t.Cleanup(func() {
		_ = app.Close()
		running.Wait()
	})
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) { // the pause sets the rate
			app.Do(ctx, command...)
		}
	})
}

func TestTopNamesTheLoadAndOutlastsAnOutage(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{})
	first := c.ready().Status.Primary
	server := c.clientOf(first)
	c.succeeds(server.SetRange(t.Context(), hostileName, 4<<20, "x").Err())
	c.application("checkout", first, "BITCOUNT", hostileName)
	c.application("mailer", first, "SETRANGE", "outbox", 0, strings.Repeat("secret value ", 1000))
	config, cutOff := c.breakableKubeconfig()
	v := c.top(config, "demo")
	v.shows(`(?s)> %s +primary .*commands/s.*%% +deploy/checkout in .*%% +"购物车\\x1b\[2J.* BITCOUNT`, first)
	c.succeeds(server.Do(t.Context(), "DEBUG", "SLEEP", "0.7").Err()) // the slowest command, also on a busy machine
	v.shows(`%s +[\d.]+m?s +DEBUG`, first)

	t.Log("a frozen primary holds up neither the other rows nor the report of its failover")
	c.signalAll(syscall.SIGSTOP, first)
	next := c.failedOver(1).To
	reported := time.Now()
	v.shows(`(?s)> %s +primary.*failover %s to %s in`, next, first, next)
	t.Logf("the screen has it %v after the status", time.Since(reported))
	v.shows(`(?s)%s +away .* \d+s ago.*%s +[\d.]+m?s +DEBUG`, first, first)
	if strings.Contains(v.Text(), "secret") {
		t.Error("the screen shows a value")
	}
	c.signalAll(syscall.SIGCONT, first)
	v.shows(`%s +replica .*\^\| .* partial`, first)

	t.Log("without the API server, everything shows its age")
	cutOff()
	v.shows(`(?s)demo +\w+: the status is \d+s old.*! API server: .*%s +primary +\d+s ago`, next)
	v.quits()
}

func TestTopPredictsWhetherAFrozenReplicaResyncsPartially(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{
		Storage:     v1alpha1.StorageSpec{Ephemeral: true},
		Replication: v1alpha1.ReplicationSpec{Backlog: v1alpha1.BacklogSpec{Memory: resource.MustParse("2Mi")}},
		Failover:    v1alpha1.FailoverSpec{Automatic: new(false)},
	})
	name, replica := c.ready().Status.Primary, "demo-3"
	if name == replica {
		replica = "demo-2"
	}
	primary, v := c.clientOf(name), c.top(c.forwardingKubeconfig(), "demo")
	for round := range *predictions {
		// A frozen replica stays where top has last seen it, so top has to see that it has caught up.
		v.shows(`%s +replica .* \d+B .*partial`, replica)
		c.signalAll(syscall.SIGSTOP, replica)
		c.succeeds(primary.Do(t.Context(), "CLIENT", "KILL", "TYPE", "replica").Err())
		c.eventually("the other replica is back", func(*v1alpha1.LockstepCluster) bool {
			return primary.InfoMap(t.Context(), "replication").Item("Replication", "connected_slaves") == "1"
		})
		for range 12 + round%2*12 { // 1.5 or 3 MiB, which the other replica keeps up with
			c.succeeds(primary.Set(t.Context(), "key", strings.Repeat("x", 128<<10), 0).Err())
			c.succeeds(primary.Do(t.Context(), "WAIT", 1, 0).Err())
		}
		predicted := v.shows(`%s +away .* %s .*(partial|full)`, replica, []string{`1\.5Mi`, `3\.0Mi`}[round%2])[1]
		before := c.fullResyncs(name)
		c.signalAll(syscall.SIGCONT, replica)
		c.succeeds(primary.Do(t.Context(), "WAIT", 2, 0).Err())
		if full := c.fullResyncs(name) != before; full != (predicted == "full") || full != (round%2 == 1) {
			t.Errorf("round %d: the prediction was %s, and there was a full resync: %v", round, predicted, full)
		}
	}
}

func TestKeysAndTopCoverAllShards(t *testing.T) {
	t.Parallel()
	s := newSet(t, v1alpha1.LockstepShardSetSpec{Shards: 2, Template: v1alpha1.LockstepClusterSpec{Instances: 1}})
	s.balanced()
	c := s.home
	c.fill(s.client(), "order:%d", 1000)
	config := c.forwardingKubeconfig()
	out, err := c.run(config, "keys", "big")
	c.succeeds(err)
	c.mustMatch(out, `big-0 has no ready replica`, `big \(2 shards\): 1,000 keys`, `\norder:\* +0 +string +1,000 `,
		`\nbig-1 +\d{3} .*big-1-1 \(primary\)`)

	v := c.top(config, "big")
	v.shows(`> big-0 +Healthy .* 8,192 +\d+ +<?\d+%%`)
	c.succeeds(v.Type("\x1b[B\r"))
	v.shows(`(?s)/big-1 .*> big-1-1 +primary.*commands take`)
	c.succeeds(v.Type("\x1b[D"))
	v.shows(`> big-1 +Healthy`)
	v.quits()

	c.signalAll(syscall.SIGSTOP, "big-1-1")
	out, err = c.run(config, "keys", "big", "--group", "order:*", "-o", "json")
	var report struct{ Complete *bool }
	_ = json.NewDecoder(strings.NewReader(out[max(0, strings.Index(out, "{")):])).Decode(&report) // Complete stays nil otherwise
	if err == nil || report.Complete == nil || *report.Complete || !strings.Contains(out, "count the keys of big-1-1") {
		t.Errorf("with a frozen shard: %v", err)
	}
}
