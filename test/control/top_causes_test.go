package control

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
	"github.com/lockstep-db/lockstep/test/rig/terminal"
)

// causeWords are the words by which a screen names each cause. The test of the slow disk is in top_disk_test.go.
var causeWords = map[string]string{
	"no primary":    `No instance accepts writes|cannot be reached`,
	"no operator":   `The operator has not renewed`,
	"maxclients":    `reached maxclients`,
	"long script":   `because of a script|was blocked for`,
	"slow quorum":   `Writes on \S+ wait for replicas`,
	"slow disk":     `Writes on \S+ wait for the disk`,
	"full memory":   `reached maxmemory`,
	"lack of CPU":   `reaches its CPU limit|short of CPU`,
	"hot key":       `The key \S+ takes`,
	"other errors":  `requests/s with`,
	"replica away":  `does not acknowledge`,
	"a pause":       `Writes on \S+ wait for the (end|lease)`,
	"not confirmed": `The plugin cannot`,
}

// screenAfter returns what a command leaves on a terminal of 80 by 24.
func (c *cluster) screenAfter(command *exec.Cmd) string {
	c.t.Helper()
	screen, err := terminal.Start(command, 80, 24)
	c.succeeds(err)
	select {
	case <-screen.Ended():
	case <-time.After(patience):
		c.t.Error("top --once does not end")
	}
	c.succeeds(screen.Close())
	return screen.Text()
}

// topNames waits until "top --once" names a cause and no other one, or none for "". The screen's words, joined by single spaces, must
// also match the patterns.
func (c *cluster) topNames(cause string, patterns ...string) {
	c.t.Helper()
	top := []string{rig.Program(c.t, "kubectl-lockstep"), "top", "demo", "--once", "--kubeconfig", c.forwardingKubeconfig()}
	for deadline := time.Now().Add(patience); ; {
		screen := c.screenAfter(exec.Command(top[0], top[1:]...))
		words := strings.Join(strings.Fields(screen), " ")
		lacks := func(pattern string) bool { return !regexp.MustCompile(pattern).MatchString(words) }
		var named []string
		for name, pattern := range causeWords {
			if !lacks(pattern) {
				named = append(named, name)
			}
		}
		if strings.Join(named, ", ") == cause && !slices.ContainsFunc(patterns, lacks) {
			c.t.Logf("the screen for %q:\n%s", cause, screen)
			return
		}
		c.t.Logf("not yet; the screen names %q:\n%s", named, screen)
		if time.Now().After(deadline) {
			c.t.Fatalf("want only %q, and %q", cause, patterns)
		}
	}
}

// repeat runs work again and again, until the test ends or stop is called.
func (c *cluster) repeat(work func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			work(ctx)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	c.t.Cleanup(stop)
	return stop
}

// sends has a named client repeat a command at the primary, with a pause that sets the rate. A %d in an argument counts up to 1,000.
func (c *cluster) sends(name string, pause time.Duration, command ...string) (stop func()) {
	with := options(c.kubelet.clientAddress(c.get().Status.Primary), c.password())
	with.ClientName, with.ReadTimeout, with.ContextTimeoutEnabled = name, patience, true
	app, n := redis.NewClient(with), 0
	stopWork := c.repeat(func(ctx context.Context) {
		var args []any
		for _, arg := range command {
			args = append(args, strings.ReplaceAll(arg, "%d", fmt.Sprint(n%1000)))
		}
		n++
		app.Do(ctx, args...) // errors are what some tests are about
		time.Sleep(pause)
	})
	stop = func() {
		_ = app.Close() // ends a command that waits
		stopWork()
	}
	c.t.Cleanup(stop)
	return stop
}

// underLightLoad gives every scene clients that are not to blame.
func (c *cluster) underLightLoad() (primary string) {
	primary = c.ready().Status.Primary
	c.sends("checkout", 50*time.Millisecond, "SET", "cart:%d", "apples")
	c.sends("search", 50*time.Millisecond, "GET", "cart:%d")
	return primary
}

func (c *cluster) statusMatches(patterns ...string) {
	c.t.Helper()
	out, err := c.run(c.forwardingKubeconfig(), "status", "lsc/demo")
	c.succeeds(err)
	c.mustMatch(out, patterns...)
}

func directives(name, value string) map[string]v1alpha1.DirectiveValue {
	return map[string]v1alpha1.DirectiveValue{name: v1alpha1.DirectiveValue(value)}
}

func TestTopNamesAMissingPrimary(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Failover: v1alpha1.FailoverSpec{Automatic: new(false)}})
	primary := c.underLightLoad()
	c.signalAll(syscall.SIGSTOP, primary)
	defer c.signalAll(syscall.SIGCONT, primary)
	c.topNames("no primary", `demo Unavailable: no writes for \d`, `has the most data`)
}

// withOperatorProcess runs the operator's program with leader election, instead of a reconciler in the test's process.
func (c *cluster) withOperatorProcess() *rig.Process {
	cmd := operatorCommand(c.t, stage.api, c.namespace, "--namespaces="+c.namespace, "--metrics-address=0")
	cmd.Env = append(os.Environ(), cmd.Env...)
	c.repeat(func(ctx context.Context) {
		if err := c.kubelet.Run(ctx); err != nil {
			c.t.Errorf("kubelet: %v", err)
			<-ctx.Done()
		}
	})
	return rig.Start(c.t, cmd, "")
}

func TestTopNamesAnAbsentOperator(t *testing.T) {
	t.Parallel()
	c := newNamespace(t)
	c.create(v1alpha1.LockstepClusterSpec{})
	operator := c.withOperatorProcess()
	primary := c.underLightLoad()
	c.topNames("", `demo Healthy`)
	c.succeeds(operator.Cmd.Process.Signal(syscall.SIGSTOP))
	c.topNames("no operator", `demo Degraded: no operator`)

	t.Log("the status stays Healthy when the primary dies too, and neither verb repeats that")
	c.succeeds(c.kubelet.signal(primary, syscall.SIGKILL))
	c.top(c.forwardingKubeconfig(), "demo").shows(`(?s)Unavailable: no writes for \d.*not\s+reacted.*renewed.*has the most data`)
	c.statusMatches(`Status: +Unavailable: no writes.* \(the operator last reported Healthy\)`, `Warning: +The operator has not renewed`)
}

func TestTopNamesMaxclientsAndGetsIn(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{
		Config: directives("maxclients", "100"),
		Users:  []v1alpha1.UserSpec{{Name: "reader", Rules: "~* +@read +info", PasswordSecret: ownPassword()}},
	})
	address := c.kubelet.clientAddress(c.underLightLoad())
	for range 130 {
		idle, err := net.Dial("tcp", address)
		c.succeeds(err)
		t.Cleanup(func() { _ = idle.Close() })
	}
	c.topNames("maxclients", `demo Failing: new connections are refused`, `\d+/100 connections`)
	c.statusMatches(`Status: +Failing: new connections are refused`)
	config := c.forwardingKubeconfig()
	out, err := c.run(config, "cli", "demo", "CLIENT", "LIST")
	c.succeeds(err)
	c.mustMatch(out, `name=checkout`)

	t.Log("a user who could not have taken a spare connection without the plugin gets none")
	out, _ = c.run(config, "cli", "demo", "--login", "reader", "GET", "cart:1")
	c.mustMatch(out, `max number of clients reached; only a user who may send REPLCONF`)
	out, _ = c.run(config, "top", "demo", "--login", "reader")
	c.mustMatch(out, `Failing: new connections are refused`)
}

// ownPassword is the password that the operator makes for the default user.
func ownPassword() *corev1.SecretKeySelector {
	return &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: "demo-app"}, Key: corev1.BasicAuthPasswordKey}
}

func TestTopNamesALongScriptAndKeepsItInView(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Failover: v1alpha1.FailoverSpec{Automatic: new(false)}})
	admin := c.clientOf(c.underLightLoad())
	stop := c.sends("reports", 0, "EVAL", "while true do end", "1", "orders:2026")
	c.topNames("long script", `demo Unavailable: blocked by a script`, `EVAL on key orders:2026 from reports`)

	t.Log("the remedy on the screen works; then the warning ends, and shorter commands do not push the script off the screen")
	stop()
	config := c.forwardingKubeconfig()
	_, err := c.run(config, "cli", "demo", "SCRIPT", "KILL")
	c.succeeds(err)
	v := c.top(config, "demo")
	v.shows(`SLOW .*\ds +EVAL +reports \S+ +orders:2026`)
	before := c.get() // a CONFIG SET would fill the screen with a warning
	logsAll := before.DeepCopy()
	logsAll.Spec.Config = map[string]v1alpha1.DirectiveValue{"slowlog-log-slower-than": "0"}
	c.succeeds(stage.client.Patch(t.Context(), logsAll, client.MergeFrom(before)))
	c.eventually("the primary logs every command", func(*v1alpha1.LockstepCluster) bool {
		return admin.ConfigGet(t.Context(), "slowlog-log-slower-than").Val()["slowlog-log-slower-than"] == "0"
	})
	c.fill(admin, "filler:%d", 300)
	v.shows(`(?s)Healthy.*SLOW [^\n]*\ds +EVAL +reports \S+ +orders:2026\s.* (SET|GET) +(checkout|search) \S+ +cart:\d+`)
	if text := v.Text(); regexp.MustCompile(`INFO|apples|demo-[23] +\S+s +SET`).MatchString(text) {
		t.Errorf("the screen shows top itself, a value or replication:\n%s", text)
	}
}

func TestTopNamesASlowQuorum(t *testing.T) {
	t.Parallel()
	quorum := v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityQuorum, Fsync: v1alpha1.FsyncEverySecond}
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Durability: quorum})
	primary := c.underLightLoad()
	replicas := slices.DeleteFunc([]string{"demo-1", "demo-2", "demo-3"}, func(name string) bool { return name == primary })
	signal := func(sig syscall.Signal, length time.Duration) {
		for _, name := range replicas {
			_ = c.kubelet.signal(name, sig) // the screen tells if that has failed
		}
		time.Sleep(length)
	}
	stop := c.repeat(func(context.Context) {
		signal(syscall.SIGSTOP, 300*time.Millisecond)
		signal(syscall.SIGCONT, 100*time.Millisecond)
	})
	c.topNames("slow quorum", `demo Slow: writes wait for replicas`, `waiting for replicas, \d+ms each`)
	stop()
	c.topNames("", `demo Healthy`)
}

func TestTopNamesFullMemory(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Config: directives("maxmemory", "16mb")})
	c.underLightLoad()
	c.sends("uploads", 10*time.Millisecond, "SET", "upload:%d", strings.Repeat("x", 256<<10))
	c.topNames("full memory", `demo Failing: memory is full`, `errors: OOM [\d.]+/s`)
}

func (c *cluster) processOf(name string) int {
	pods := c.kubelet.Pods()
	return pods[slices.IndexFunc(pods, func(p kubelet.Pod) bool { return p.Name == name })].Process.Pid
}

// favor lets an instance have a CPU when it wants one, as a node's requests would. On a busy machine the lack of CPU would otherwise be a
// second cause, and a true one.
func (c *cluster) favor(name string) {
	threads, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", c.processOf(name)))
	c.succeeds(err)
	for _, thread := range threads {
		id, _ := strconv.Atoi(thread.Name())
		if err := syscall.Setpriority(syscall.PRIO_PROCESS, id, -15); err != nil {
			c.t.Logf("%s competes with the machine's other work: %v", name, err)
			return
		}
	}
}

func TestTopNamesACPULimit(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Failover: v1alpha1.FailoverSpec{Automatic: new(false)}})
	primary := c.underLightLoad()
	lift, err := rig.LimitCPU(c.processOf(primary), 0.05)
	t.Cleanup(lift)
	if errors.Is(err, rig.ErrNoGroups) {
		t.Skip(err)
	}
	c.sends("recommender", 0, "EVAL", "for i = 1, 200000 do end", "1", "user:%d")
	c.topNames("lack of CPU", `demo Slow: throttled by its CPU limit`, `CPU limit of 0.05 cores`)
}

func TestTopNamesAHotKey(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{})
	primary := c.underLightLoad()
	c.succeeds(c.clientOf(primary).SetRange(t.Context(), "visitors:today", 8<<20, "x").Err())
	c.favor(primary)
	for range 24 {
		c.sends("dashboard", 0, "BITCOUNT", "visitors:today")
	}
	c.topNames("hot key", `demo Slow: a hot key`, `The key visitors:today takes`)
}
