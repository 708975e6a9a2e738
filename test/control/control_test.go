package control

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/redis/go-redis/v9/logging"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/transport"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/log"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers"
	"github.com/lockstep-db/lockstep/internal/configcheck"
	"github.com/lockstep-db/lockstep/server/servertest/scratch"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/apiserver"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// patience is long, because the machine may have much else to do.
const patience = 90 * time.Second

// stage is what all tests share: an API server and a network.
var stage struct {
	once    sync.Once
	api     *apiserver.Server
	network *kubelet.Network
	client  client.Client
	memory  string // where servers have their shared memory; what killed ones leave there goes with it
	cleanup []func()
	err     error
}

func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	logging.Disable() // each dial that fails would be a line
	// Where there are no namespaces, pods run on loopback.
	if apiserver.Available() && !kubelet.Isolated() {
		if err := kubelet.Isolate(context.Background()); err == nil {
			return
		} else if !errors.Is(err, kubelet.ErrNoNamespace) {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
	code := m.Run()
	for _, f := range stage.cleanup {
		f()
	}
	os.Exit(code)
}

func setStage() (err error) {
	if memory, remove, err := scratch.Memory(); err == nil { // without it, clients wait for the log's file
		stage.memory = memory
		stage.cleanup = append(stage.cleanup, remove)
	}
	if _, err := rig.Build("lockstep-server"); err != nil { // before any test begins to wait
		return err
	}
	stage.api, err = apiserver.Start(apiserver.Options{Scheme: scheme(), CRDFolders: []string{"../../config/crd/bases"}, Flags: kubelet.APIServerFlags()})
	if err != nil {
		return err
	}
	stage.client = stage.api.Client
	stage.cleanup = append(stage.cleanup, func() { _ = stage.api.Stop() })
	if stage.network, err = kubelet.NewNetwork(context.Background(), stage.client); err == nil {
		stage.cleanup = append(stage.cleanup, stage.network.Close)
	}
	return err
}

// enterStage sets it if need be, or skips the test.
func enterStage(t *testing.T) {
	t.Helper()
	apiserver.Require(t)
	stage.once.Do(func() { stage.err = setStage() })
	if errors.Is(stage.err, kubelet.ErrPortTaken) {
		t.Skip(stage.err)
	} else if stage.err != nil {
		t.Fatal(stage.err)
	}
}

func scheme() *runtime.Scheme {
	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(s); err != nil {
			panic(err)
		}
	}
	return s
}

// cluster is a LockstepCluster named demo in a namespace of its own, with an
// operator that looks after it.
type cluster struct {
	t         *testing.T
	namespace string
	kubelet   *node
	key       types.NamespacedName
	metrics   *prometheus.Registry // the operator's

	routingDelay time.Duration         // the operator's option
	wrapRequests transport.WrapperFunc // sees the operator's requests to the API server; may be nil
}

// before is called when the object is there and the operator is not.
func newCluster(t *testing.T, spec v1alpha1.LockstepClusterSpec, before ...func(*v1alpha1.LockstepCluster)) *cluster {
	t.Helper()
	c := newNamespace(t)
	object := c.create(spec)
	for _, f := range before {
		f(object)
	}
	return c.start()
}

// orAsync makes Async the mode of a spec without one. Most tests are about replicas that lag, or about data that only the primary has.
func orAsync(spec v1alpha1.LockstepClusterSpec) v1alpha1.LockstepClusterSpec {
	spec.Durability.Mode = cmp.Or(spec.Durability.Mode, v1alpha1.DurabilityAsync)
	return spec
}

func (c *cluster) create(spec v1alpha1.LockstepClusterSpec) *v1alpha1.LockstepCluster {
	c.t.Helper()
	object := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "demo"}, Spec: orAsync(spec)}
	if err := stage.client.Create(c.t.Context(), object); err != nil {
		c.t.Fatalf("create cluster: %v", err)
	}
	return object
}

func newNamespace(t *testing.T) *cluster {
	t.Helper()
	enterStage(t)
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "control-"}}
	if err := stage.client.Create(t.Context(), ns); err != nil {
		t.Fatalf("create namespace: %v", err)
	}
	c := &cluster{t: t, namespace: ns.Name, key: types.NamespacedName{Namespace: ns.Name, Name: "demo"}}
	c.kubelet = newNode(t, ns.Name)
	return c
}

// start runs the kubelet and the operator until the test ends.
func (c *cluster) start() *cluster { return c.startWith(c.operate) }

func (c *cluster) startWith(startOperator func(context.Context, *sync.WaitGroup)) *cluster {
	t := c.t
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() {
		if err := c.kubelet.Run(ctx); err != nil {
			t.Errorf("kubelet: %v", err)
		}
	})
	startOperator(ctx, &wg)
	t.Cleanup(func() {
		cancel()
		wg.Wait()
		if t.Failed() {
			c.kubelet.printLogs()
		}
	})
	return c
}

func (c *cluster) operate(ctx context.Context, wg *sync.WaitGroup) {
	c.t.Helper()
	skip := true
	apiConfig := rest.CopyConfig(stage.api.Config)
	apiConfig.Wrap(c.wrapRequests)
	mgr, err := ctrl.NewManager(apiConfig, ctrl.Options{
		Scheme: scheme(), Metrics: metricsserver.Options{BindAddress: "0"}, Logger: logr.Discard(),
		Controller: config.Controller{SkipNameValidation: &skip},
		Cache:      cache.Options{DefaultNamespaces: map[string]cache.Config{c.namespace: {}}},
		Client:     client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}}}},
	})
	if err != nil {
		c.t.Fatalf("new manager: %v", err)
	}
	c.metrics = prometheus.NewRegistry()
	leadership := controllers.NewLeadership(0, time.Now)
	r := controllers.NewReconciler(controllers.Options{
		Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Connect: controllers.NewPodConnector(mgr.GetAPIReader()),
		Leadership: leadership, Events: mgr.GetEventRecorder("lockstep-operator"),
		Metrics: controllers.NewMetrics(c.metrics), Image: "played", Now: time.Now, Workers: 2, CheckConfig: configcheck.File,
		RoutingDelay: c.routingDelay,
	})
	if err := r.AddTo(mgr); err != nil {
		c.t.Fatalf("add to manager: %v", err)
	}
	wg.Go(func() {
		if err := r.Run(ctx, mgr); err != nil {
			c.t.Errorf("operator: %v", err)
		}
	})
}

func (c *cluster) get() *v1alpha1.LockstepCluster {
	c.t.Helper()
	object := &v1alpha1.LockstepCluster{}
	if err := stage.client.Get(c.t.Context(), c.key, object); err != nil {
		c.t.Fatalf("get cluster: %v", err)
	}
	return object
}

// eventually polls the cluster until the check holds, and prints the last status
// when it never does.
func (c *cluster) eventually(what string, check func(*v1alpha1.LockstepCluster) bool) *v1alpha1.LockstepCluster {
	c.t.Helper()
	deadline := time.Now().Add(patience)
	for {
		object := c.get()
		if check(object) {
			return object
		}
		if time.Now().After(deadline) {
			c.t.Fatalf("after %v still not: %s; last seen: %s", patience, what, inWords(object))
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func inWords(c *v1alpha1.LockstepCluster) string {
	var b strings.Builder
	fmt.Fprintf(&b, "phase=%s epoch=%d primary=%q", c.Status.Phase, c.Status.Epoch, c.Status.Primary)
	for _, condition := range c.Status.Conditions {
		fmt.Fprintf(&b, "\n  %s=%s %s: %s", condition.Type, condition.Status, condition.Reason, condition.Message)
	}
	for _, m := range c.Status.Members {
		fmt.Fprintf(&b, "\n  %s %s %s %s", m.Name, m.Role, m.State, m.Message)
	}
	return b.String()
}

func (c *cluster) ready() *v1alpha1.LockstepCluster {
	c.t.Helper()
	return c.eventually("healthy", func(o *v1alpha1.LockstepCluster) bool {
		return meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.ConditionReady) && o.Status.Phase == v1alpha1.PhaseHealthy
	})
}

// primaryAddress is where the writers' service leads to; empty when nowhere.
func (c *cluster) primaryAddress() string {
	address, _ := stage.network.Route(c.t.Context(), c.namespace, "demo-rw") // callers ask again
	return address
}

// password is the one that the operator has made for programs; empty before it has.
func (c *cluster) password() string {
	secret := &corev1.Secret{}
	if err := stage.client.Get(c.t.Context(), types.NamespacedName{Namespace: c.namespace, Name: "demo-app"}, secret); err != nil {
		return ""
	}
	return string(secret.Data[corev1.BasicAuthPasswordKey])
}

// command sends one inline command, with the password of programs; see say.
func (c *cluster) command(address, line string) (string, error) {
	return say(address, c.password(), line)
}

// say logs in, unless the password is empty, sends one inline command, and returns the
// reply: its only line, or the text that it holds.
func say(address, password, line string) (string, error) {
	conn, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close() }()
	if err := conn.SetDeadline(time.Now().Add(time.Second)); err != nil {
		return "", err
	}
	replies := bufio.NewReader(conn)
	if password != "" {
		fmt.Fprintf(conn, "AUTH default %s\r\n", password) // the reply tells when it fails
		if reply, err := nextReply(replies); err != nil || reply != "+OK" {
			return reply, err
		}
	}
	if _, err := fmt.Fprintf(conn, "%s\r\n", line); err != nil {
		return "", err
	}
	return nextReply(replies)
}

// nextReply returns the first line of a reply, or of the text that the reply holds.
func nextReply(replies *bufio.Reader) (string, error) {
	raw, err := respclient.Read(replies, nil)
	line, rest, _ := strings.Cut(string(raw), "\n")
	if strings.HasPrefix(line, "$") && rest != "" {
		line, _, _ = strings.Cut(rest, "\n")
	}
	return strings.TrimSpace(line), err
}

// write sets a key through the service until it is acknowledged, and returns how
// long that took.
func (c *cluster) write(key, value string) time.Duration {
	c.t.Helper()
	begin := time.Now()
	last := ""
	for time.Since(begin) < patience {
		if address := c.primaryAddress(); address != "" {
			reply, err := c.command(address, "SET "+key+" "+value)
			if reply == "+OK" {
				return time.Since(begin)
			}
			last = fmt.Sprint(reply, err)
		}
		time.Sleep(5 * time.Millisecond)
	}
	c.t.Fatalf("no write was accepted in %v; last reply: %s", patience, last)
	return 0
}

func (c *cluster) mustHold(name, key, value string) {
	c.t.Helper()
	deadline := time.Now().Add(patience)
	last := ""
	for time.Now().Before(deadline) {
		reply, err := c.command(c.kubelet.clientAddress(name), "GET "+key)
		if err == nil && reply == value {
			return
		}
		last = fmt.Sprint(reply, err)
		time.Sleep(20 * time.Millisecond)
	}
	c.t.Fatalf("%s does not hold %s=%s; it said %q", name, key, value, last)
}

func TestKilledPrimary(t *testing.T) {
	t.Parallel()
	c := newNamespace(t).createDefault(3)
	j := c.newJudge()
	defer j.verdict()
	old := c.ready().Status.Primary
	c.write("before", "1")
	c.mustHold("demo-2", "before", "1")
	end := j.strike(old, syscall.SIGKILL, robustness.Killed)
	gap := c.write("after", "2")
	end()
	o := c.ready()
	t.Logf("write gap %v; %s", gap, show(o.Status.LastFailover))
	for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
		c.mustHold(name, "before", "1")
		c.mustHold(name, "after", "2")
	}
}

func TestFrozenPrimary(t *testing.T) {
	t.Parallel()
	c := newNamespace(t).createDefault(3)
	j := c.newJudge()
	defer j.verdict()
	old := c.ready().Status.Primary
	c.write("before", "1")
	end := j.strike(old, syscall.SIGSTOP, robustness.Silent)
	c.eventually("another primary", func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Primary != "" && o.Status.Primary != old && o.Status.Failover == nil
	})
	gap := c.write("after", "2")
	j.awaitWrite()
	if err := c.kubelet.signal(old, syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	end()
	if reply, err := c.command(c.kubelet.clientAddress(old), "SET stray 1"); err == nil && reply == "+OK" {
		t.Error("the old primary took a write when it woke up")
	}
	o := c.ready()
	t.Logf("after %v; %s", gap, show(o.Status.LastFailover))
	c.mustHold(old, "after", "2")
}

func TestSwitchover(t *testing.T) {
	t.Parallel()
	c := newNamespace(t).createDefault(3)
	defer c.newJudge().verdict()
	o := c.ready()
	c.write("before", "1")
	patched := o.DeepCopy()
	patched.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-3"}
	if err := stage.client.Patch(t.Context(), patched, client.MergeFrom(o)); err != nil {
		t.Fatal(err)
	}
	c.eventually("demo-3 is the primary", func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Primary == "demo-3" && o.Status.Failover == nil
	})
	c.write("after", "2")
	o = c.ready()
	t.Log(show(o.Status.LastFailover))
	c.mustHold("demo-1", "after", "2")
	c.mustHold("demo-3", "before", "1")
}

func TestScaleAndUpdate(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Instances: 1})
	c.ready()
	c.write("before", "1")
	o := c.get()
	patched := o.DeepCopy()
	patched.Spec.Instances = 3
	if err := stage.client.Patch(t.Context(), patched, client.MergeFrom(o)); err != nil {
		t.Fatal(err)
	}
	c.eventually("three ready voters", func(o *v1alpha1.LockstepCluster) bool {
		return len(o.Status.Voters) == 3 && o.Status.Phase == v1alpha1.PhaseHealthy
	})
	defer c.newJudge().verdict()
	o = c.get()
	patched = o.DeepCopy()
	patched.Spec.Config = map[string]v1alpha1.DirectiveValue{"databases": "32"}
	if err := stage.client.Patch(t.Context(), patched, client.MergeFrom(o)); err != nil {
		t.Fatal(err)
	}
	c.eventually("updated", func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Phase == v1alpha1.PhaseHealthy && o.Status.Primary != "demo-1" && o.Status.ObservedGeneration == o.Generation &&
			meta.IsStatusConditionFalse(o.Status.Conditions, v1alpha1.ConditionRollingUpdate)
	})
	for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
		c.mustHold(name, "before", "1")
	}
}

func show(f *v1alpha1.FailoverReport) string {
	lost := "unknown"
	if f.BytesLost != nil {
		lost = fmt.Sprint(*f.BytesLost)
	}
	s, words := f.Steps, []string{fmt.Sprintf("%s, lost %s (%s)", f.Reason, lost, f.BytesLostExplanation)}
	for _, one := range []struct {
		name string
		at   *int64
	}{{"confirmed", s.ConfirmedMillis}, {"elected", s.ElectedMillis}, {"fenced", s.FencedMillis}, {"lease ended", s.LeaseEndedMillis}, {"committed", s.CommittedMillis}, {"promoted", s.PromotedMillis}, {"routed", s.RoutedMillis}} {
		if one.at != nil {
			words = append(words, fmt.Sprintf("%s %d ms", one.name, *one.at))
		}
	}
	return strings.Join(words, ", ")
}
