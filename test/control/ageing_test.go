package control

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

var weeks = flag.Int("weeks", 0, "how many weeks TestNothingGrowsWithAge plays; at least 18")

const (
	// collectOften keeps a process's figure of its live heap current.
	collectOften = "GOGC=10"
	// profileFinely lets a heap profile tell a few kilobytes apart.
	profileFinely = "GODEBUG=memprofilerate=2048"
	ageingBacklog = 1 << 20
)

// ageing is a cluster whose servers, archiver and operator are never restarted.
type ageing struct {
	*cluster
	operator gauged
	week     int
}

func TestNothingGrowsWithAge(t *testing.T) {
	if *weeks == 0 {
		t.Skip("has a target of its own: make test-ageing")
	}
	if *weeks < 3*windowsInARun {
		t.Fatalf("-weeks must be at least %d, so that each instance leads in each window", 3*windowsInARun)
	}
	a := newAgeing(t)
	figures, first := history{}, a.processes()
	a.fillAncestors()
	for a.week = 1; a.week <= *weeks; a.week++ {
		a.clientsComeAndGo()
		a.replicasResyncPartially()
		a.aReplicaResyncsFully()
		a.dataIsCompared()
		a.switchOver()
		a.backUp()
		a.renewCertificate()
		a.aClusterComesAndGoes()
		a.ready()
		figures.add(a.measure())
	}
	if last := a.processes(); !slices.Equal(first, last) {
		t.Fatalf("a restart has hidden what grows: the processes were %v, and are %v", first, last)
	}
	figures.mustLevelOff(t)
}

func newAgeing(t *testing.T) *ageing {
	a := &ageing{cluster: newNamespace(t)}
	spec := backedUp(t, 3)
	spec.TLS = &v1alpha1.TLSSpec{Plaintext: v1alpha1.PlaintextAccepted}
	spec.Replication.Backlog.Memory = *resource.NewQuantity(ageingBacklog, resource.BinarySI)
	spec.Replication.Backlog.MinWindow.Duration = time.Second // or the operator would grow the backlog much
	spec.Failover.Automatic = new(false)                      // a busy machine must not add failovers to the weeks
	a.create(spec)
	a.kubelet.Adjust = func(pod *corev1.Pod, cmd *exec.Cmd) {
		a.kubelet.adjust(pod, cmd)
		cmd.Env = append(cmd.Env, collectOften)
	}
	a.startWith(a.startOperator)
	a.says(v1alpha1.ConditionBackupCurrent, v1alpha1.ReasonArchiving, "")
	a.ready()
	return a
}

// startOperator runs the real program, since an operator within the test would share the test's heap and descriptors.
func (a *ageing) startOperator(context.Context, *sync.WaitGroup) {
	freeAddress := func() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(rig.FreePort(a.t))) }
	metrics, profiles := freeAddress(), freeAddress()
	cmd := operatorCommand(a.t, stage.api, a.namespace, "--namespaces="+a.namespace, "--routing-delay=3s",
		"--metrics-address="+metrics, "--pprof-address="+profiles)
	cmd.Env = append(cmd.Env, collectOften, profileFinely)
	rig.Start(a.t, cmd, `"start"`)
	a.operator = gauged{name: "operator", pid: cmd.Process.Pid, metrics: metrics, profiles: profiles}
}

// ask sends commands to an instance on a connection of their own, and returns the last reply.
func (a *ageing) ask(instance string, commands ...[]any) (reply string) {
	a.t.Helper()
	with := options(a.kubelet.clientAddress(instance), a.password())
	with.ReadTimeout, with.WriteTimeout, with.Protocol = patience, patience, 2
	server := redis.NewClient(with)
	defer func() { _ = server.Close() }()
	for _, command := range commands {
		value, err := server.Do(a.t.Context(), command...).Result()
		a.succeeds(err)
		reply = fmt.Sprint(value)
	}
	return reply
}

// counter returns a field of INFO.
func (a *ageing) counter(instance, field string) int {
	a.t.Helper()
	_, rest, _ := strings.Cut(a.ask(instance, []any{"INFO", "everything"}), "\n"+field+":")
	text, _, _ := strings.Cut(rest, "\r")
	value, err := strconv.Atoi(text)
	a.succeeds(err)
	return value
}

// raises waits until something has raised a field of INFO, so that no step of a week can be idle.
func (a *ageing) raises(instance, field string, do func()) {
	a.t.Helper()
	before := a.counter(instance, field)
	do()
	a.eventually(field+" of "+instance+" rises", func(*v1alpha1.LockstepCluster) bool { return a.counter(instance, field) > before })
}

// clientsComeAndGo has clients leave in each state that the server keeps for a client. Each uses names that never come again.
func (a *ageing) clientsComeAndGo() {
	password, address := a.password(), a.primaryAddress()
	for n := range 20 {
		name := fmt.Sprintf("week-%d-client-%d", a.week, n)
		for _, session := range [][][]string{
			{{"CLIENT", "SETNAME", name}, {"SET", name, "v", "PX", "50"}},
			{{"HELLO", "3"}, {"CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", name}},
			{{"WATCH", name}, {"MULTI"}, {"SET", name, "v"}},
			{{"SUBSCRIBE", name}, {"PSUBSCRIBE", name + "*"}},
			{{"EVAL", "return redis.call('EXISTS', KEYS[1])", "1", name}},
		} {
			conn, err := net.Dial("tcp", address)
			a.succeeds(err)
			err = respclient.New(conn, 4096).Do(append([][]string{{"AUTH", "default", password}}, session...)...)
			_, errBlocking := fmt.Fprintf(conn, "BLPOP %s-list 0\r\n", name)
			a.succeeds(errors.Join(err, errBlocking, conn.Close()))
		}
		a.certificateSerial()
	}
}

func (a *ageing) replicasResyncPartially() {
	primary := a.ready().Status.Primary
	a.raises(primary, "sync_partial_ok", func() { a.ask(primary, []any{"CLIENT", "KILL", "TYPE", "replica"}) })
}

// aReplicaResyncsFully lets a frozen replica leave the backlog. The AOF keeps as much of the stream as the backlog, in whole
// files, so that takes two rewrites at least. The operator may have grown the backlog after a quick week.
func (a *ageing) aReplicaResyncsFully() {
	o := a.ready()
	primary, absent := o.Status.Primary, a.successor(o)
	a.raises(primary, "sync_full", func() {
		a.succeeds(a.kubelet.signal(absent, syscall.SIGSTOP))
		a.ask(primary, []any{"CLIENT", "KILL", "TYPE", "replica"}, []any{"SET", "missed", a.week})
		a.rewrite(primary)
		const size, count = ageingBacklog / 16, 20
		for sent := int64(0); sent <= max(ageingBacklog, a.get().Status.Backlog.DiskBytes); sent += size * count {
			a.ask(primary, slices.Repeat([][]any{{"SET", "bulk", strings.Repeat("v", size)}}, count)...)
			a.rewrite(primary)
		}
		a.succeeds(a.kubelet.signal(absent, syscall.SIGCONT))
	})
}

func (a *ageing) rewrite(instance string) {
	isIdle := func(*v1alpha1.LockstepCluster) bool { return a.counter(instance, "aof_rewrite_in_progress") == 0 }
	a.eventually("no rewrite is under way", isIdle)
	a.raises(instance, "aof_rewrites", func() { a.ask(instance, []any{"BGREWRITEAOF"}) })
	a.eventually("the rewrite has ended", isIdle)
}

func (a *ageing) dataIsCompared() {
	a.ready()
	done := v1alpha1.CheckRequestStatus{Value: fmt.Sprint("week-", a.week), Phase: v1alpha1.RequestDone}
	a.annotate(v1alpha1.AnnotationVerify, done.Value)
	a.eventually("the check has ended", func(o *v1alpha1.LockstepCluster) bool {
		checks := o.Status.Consistency
		return checks != nil && checks.Request != nil && *checks.Request == done
	})
}

// successor takes the instances in turn.
func (a *ageing) successor(o *v1alpha1.LockstepCluster) string {
	voters := slices.Sorted(slices.Values(o.Status.Voters))
	return voters[(slices.Index(voters, o.Status.Primary)+1)%len(voters)]
}

func (a *ageing) switchOver() {
	o := a.ready()
	target := a.successor(o)
	a.write("week", strconv.Itoa(a.week))
	a.mustHold(target, "week", strconv.Itoa(a.week))
	a.annotate(v1alpha1.AnnotationSwitchover, target)
	a.eventually(target+" is the primary", func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Primary == target && o.Status.Failover == nil
	})
}

// fillAncestors switches over until the status has as many earlier histories as it keeps, which would take most of a year.
func (a *ageing) fillAncestors() {
	const limit = 100
	for range limit {
		before := len(a.ready().Status.Ancestors)
		a.switchOver()
		if len(a.ready().Status.Ancestors) == before {
			return
		}
	}
	a.t.Fatalf("status.ancestors still grows after %d switchovers", limit)
}

func (a *ageing) backUp() {
	a.write("backed-up", strconv.Itoa(a.week))
	a.archiveAll()
	a.succeeds(stage.client.DeleteAllOf(a.t.Context(), &v1alpha1.LockstepBackup{}, client.InNamespace(a.namespace)))
}

// certificateSerial connects to the primary with TLS.
func (a *ageing) certificateSerial() any {
	p, err := a.program(a.t.Context())
	a.succeeds(err)
	a.succeeds(errors.Join(p.Ping(a.t.Context()).Err(), p.Close()))
	return p.serial.Load()
}

func (a *ageing) renewCertificate() {
	before := a.certificateSerial()
	a.mergeSpec(fmt.Sprintf(`{"tls": {"dnsNames": ["week-%d.example.org"]}}`, a.week))
	a.eventually("clients see a new certificate", func(*v1alpha1.LockstepCluster) bool { return a.certificateSerial() != before })
}

// aClusterComesAndGoes also plays Kubernetes' garbage collector, and the person who deletes the claims.
func (a *ageing) aClusterComesAndGoes() {
	ctx, name := a.t.Context(), fmt.Sprint("visitor-", a.week)
	object := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: a.namespace, Name: name}}
	object.Spec.Instances = 1
	a.succeeds(stage.client.Create(ctx, object))
	visitor := &cluster{t: a.t, key: client.ObjectKeyFromObject(object)}
	visitor.ready()
	a.succeeds(stage.client.Delete(ctx, object))
	a.eventually(name+" is gone", func(*v1alpha1.LockstepCluster) bool { return stage.client.Get(ctx, visitor.key, object) != nil })
	for _, kind := range append(slices.Clip(ownedKinds), corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim")) {
		all := &metav1.PartialObjectMetadata{}
		all.SetGroupVersionKind(kind)
		a.succeeds(stage.client.DeleteAllOf(ctx, all, client.InNamespace(a.namespace), client.MatchingLabels{v1alpha1.LabelCluster: name}))
	}
}
