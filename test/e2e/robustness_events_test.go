package e2e

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

// events strike the instance that is the primary by now. Those that concern a node strike the round's.
var events = map[string]func(*episode){
	"kill":           func(e *episode) { e.kill(e.victim()) },
	"kill-thrice":    (*episode).killThrice,
	"freeze":         (*episode).freeze,
	"node-cut":       (*episode).cutNode,
	"power-loss":     func(e *episode) { e.cutPower(e.nodeFault(" loses power", robustness.PoweredOff), e.round.node) },
	"volume-lost":    (*episode).losePrimaryVolume,
	"disk-fails":     (*episode).failDisk,
	"all-disks-fail": (*episode).failAllDisks,
	"switchover":     (*episode).askForSwitchover,
	"pod-deleted":    (*episode).deletePrimaryPod,
	"drain":          (*episode).drain,
	"update":         (*episode).rollingUpdate,
	"scale-down":     (*episode).scaleDown,
	"leader-killed":  (*episode).killLeader,

	"spot":                 (*episode).spotNotice,
	"upgrade-in-turn":      func(e *episode) { e.upgradePool(false) },
	"upgrade-all-cordoned": func(e *episode) { e.upgradePool(true) },
	"node-shutdown":        (*episode).shutNodeDown,

	"drain-then-loss": (*episode).drainAndLoseNodes,
	"drain-in-script": (*episode).drainDuringScript,
	"agent-restart":   (*episode).restartNetworkAgent,
	"shutdown-in-lag": (*episode).shutNodeDownInLag,
}

func TestEachTroubleOfThePlanCanBeCarriedOut(t *testing.T) {
	for _, condition := range robustness.Conditions {
		if conditions[condition.Name] == nil {
			t.Errorf("the condition %s is missing", condition.Name)
		}
	}
	for _, event := range robustness.Events {
		if events[event.Name] == nil {
			t.Errorf("the event %s is missing", event.Name)
		}
	}
	for _, c := range robustness.Cases {
		if events[c.Name] == nil {
			t.Errorf("the case %s is missing", c.Name)
		}
	}
}

func (e *episode) victim() string { return cmp.Or(e.recorder.Status().Primary, e.primary) }

// mayBeShort makes every fourth fault end before the lease does, or just after that. The dice are the round's, because a node
// cannot be healed for one cluster alone.
func (e *episode) mayBeShort() {
	if e.round.moment%4 == 0 {
		e.lasts = time.Second/2 + 2*e.round.moment
		e.recorder.Change(func(r *robustness.Record) { r.Faults[len(r.Faults)-1].Short = true })
	}
}

// signalIfRunning returns the process that has got the signal, or 0.
func (e *episode) signalIfRunning(instance string, sig syscall.Signal) int {
	pod := &corev1.Pod{}
	if kube.Get(context.Background(), client.ObjectKey{Namespace: e.namespace, Name: instance}, pod) != nil {
		return 0
	}
	pid, found := findProcess(e.t, string(pod.UID), serverProgram)
	if !found || syscall.Kill(pid, sig) != nil {
		return 0
	}
	return pid
}

func (e *episode) kill(instance string) {
	end := e.recorder.Begin(robustness.Fault{Name: instance + " is killed", Impairs: []string{instance}, Effect: robustness.Killed})
	pid := e.signalIfRunning(instance, syscall.SIGKILL)
	end()
	// A process cannot exit while one of its threads waits for a disk that hangs, and its sockets stay open for that long.
	hasExited := func() bool { return pid == 0 || syscall.Kill(pid, 0) != nil }
	go func() {
		if !within(steadyFor, hasExited) {
			e.beginUntil(robustness.Fault{
				Name: instance + " cannot exit", Impairs: []string{instance}, Effect: robustness.Silent, Silences: true,
			}, hasExited)
		}
	}()
}

func (e *episode) killThrice() {
	for range 2 {
		epoch := e.recorder.Status().Epoch
		e.kill(e.victim())
		within(watchedOutage+e.delay, func() bool {
			status := e.recorder.Status()
			return status.Epoch > epoch && !status.Electing
		})
		time.Sleep(time.Duration(e.dice.Int64N(int64(steadyFor))))
	}
	victim := e.victim()
	e.denyNode(victim, victim+" is killed, and finds no node")
	e.destroyPod(victim)
	e.primaryOff = true
}

// denyNode begins a fault in which the next pod of an instance finds no node.
func (e *episode) denyNode(instance, name string) {
	lift := e.webhook.set(podBinding, admission{refuses: instance})
	e.begin(robustness.Fault{Name: name, Impairs: []string{instance}, Effect: robustness.NoNode}, func() {
		lift()
		// The scheduler backs off for up to 10 s, so the fault lasts until it has tried again.
		within(watchedOutage, func() bool { return e.hasNode(instance) })
	})
}

func (e *episode) hasNode(instance string) bool {
	pod := &corev1.Pod{}
	return kube.Get(context.Background(), client.ObjectKey{Namespace: e.namespace, Name: instance}, pod) == nil && pod.Spec.NodeName != ""
}

// destroyPod leaves a server no time to hand over.
func (e *episode) destroyPod(instance string) {
	pod, pid := e.pod(instance), e.signalIfRunning(instance, syscall.SIGSTOP)
	succeed(e.t, kube.Delete(context.Background(), pod))
	if pid != 0 {
		signal(e.t, pid, syscall.SIGKILL)
	}
}

func (e *episode) freeze() {
	victim, pid := []string{e.victim()}, 0
	e.begin(robustness.Fault{Name: victim[0] + " is frozen", Impairs: victim, Effect: robustness.Silent, Silences: true}, func() {
		if pid != 0 {
			_ = syscall.Kill(pid, syscall.SIGCONT) // the kubelet may have killed it by now
		}
	})
	pid = e.signalIfRunning(victim[0], syscall.SIGSTOP)
	e.mayBeShort()
}

// nodeFault is a fault of the round's node. It takes an operator away as well, if the leader is there.
func (e *episode) nodeFault(what string, effect robustness.Effect) robustness.Fault {
	onNode := []string{e.primary}
	f := robustness.Fault{Name: "the node of " + e.primary + what, Impairs: onNode, Effect: effect, Silences: true}
	if e.round.besideLead {
		f.Delay = 2 * time.Second
	}
	return f
}

// setCable cuts a node off or connects it, as hack/cluster does, but within milliseconds.
func setCable(t *testing.T, node string, connected bool) {
	state := map[bool]string{false: "0", true: "3"}[connected]
	out, err := exec.Command("bridge", "-n", clusterPrefix()+"-switch", "link", "set", "dev", "port-"+node, "state", state).CombinedOutput()
	if err != nil {
		t.Errorf("set the cable of %s: %v: %s", node, err, out)
	}
}

func (e *episode) cutNode() {
	e.begin(e.nodeFault(" is cut off", robustness.Silent), func() { setCable(e.t, e.round.node, true) })
	e.round.meet("cut", func() { setCable(e.t, e.round.node, false) })
	e.mayBeShort()
}

// cutPower takes the network first, so that nobody hears of the disks' errors, and the disks before the processes, whose end
// would write the page cache out.
func (e *episode) cutPower(f robustness.Fault, nodes ...string) {
	onNodes := slices.DeleteFunc(slices.Clone(e.volumes.all), func(v *realVolume) bool { return !slices.Contains(nodes, v.node) })
	e.begin(f, func() {
		for _, volume := range onNodes {
			volume.Work()
		}
		e.round.meet("power is back", func() {
			for _, node := range nodes {
				setCable(e.t, node, true)
				tool(e.t, "node", "poweron", node)
			}
		})
	})
	e.round.meet("cut", func() {
		for _, node := range nodes {
			setCable(e.t, node, false)
		}
	})
	for _, volume := range onNodes {
		volume.LosePower()
	}
	e.round.meet("off", func() {
		for _, node := range nodes {
			tool(e.t, "node", "poweroff", node)
		}
	})
	e.primaryOff = slices.Contains(f.Impairs, e.victim())
}

// loseVolume deletes an instance's claim and pod. The instance gets an empty volume on the same node.
func (e *episode) loseVolume(instance string) {
	lost := e.pod(instance).UID
	e.beginUntil(robustness.Fault{Name: instance + " has lost its data", Impairs: []string{instance}, Effect: robustness.VolumeLost},
		func() bool { return e.isReadyInNewPod(instance, lost) })
	e.volumes.offerOn(e.volumeOf(instance).node)
	succeed(e.t, kube.Delete(context.Background(), e.claimOf(instance)))
	e.destroyPod(instance)
}

// isReadyInNewPod reports whether an instance serves its role from another pod than it had.
func (e *episode) isReadyInNewPod(instance string, old types.UID) bool {
	pod := &corev1.Pod{}
	err := kube.Get(context.Background(), client.ObjectKey{Namespace: e.namespace, Name: instance}, pod)
	isReady := func(s corev1.ContainerStatus) bool { return s.Ready }
	return err == nil && pod.UID != old && slices.ContainsFunc(pod.Status.ContainerStatuses, isReady)
}

func (e *episode) losePrimaryVolume() {
	e.impaired = true
	e.loseVolume(e.victim())
}

func (e *episode) failDisk() {
	victim := e.victim()
	volume := e.volumeOf(victim)
	e.needsMount(victim)
	end := e.recorder.Begin(robustness.Fault{
		Name: "the disk of " + victim + " fails", Impairs: []string{victim}, Effect: robustness.DiskHangs,
	})
	volume.Fail()
	time.Sleep(10 * time.Second)
	volume.Work()
	end()
}

func (e *episode) failAllDisks() {
	for _, instance := range append([]string{e.primary}, e.replicas...) {
		pid, runs := findProcess(e.t, string(e.pod(instance).UID), serverProgram)
		if !runs {
			continue // a pod that has not started has mounted nothing
		}
		e.needsMount(instance)
		e.volumeOf(instance).ShutDownAt(fmt.Sprintf("/proc/%d/root/data", pid))
		e.volumeOf(instance).Work()
	}
}

// needsMount records that an instance's file system shuts down. That lasts until the instance is ready in another pod.
func (e *episode) needsMount(instance string) {
	old := e.pod(instance).UID
	e.impaired = true
	e.beginUntil(robustness.Fault{Name: instance + " needs a new mount", Impairs: []string{instance}, Effect: robustness.ShutDown},
		func() bool { return e.isReadyInNewPod(instance, old) })
}

// plan records a planned move.
func (e *episode) plan(name string, victims []string, effect robustness.Effect, cure func()) {
	e.begin(robustness.Fault{Name: name, Planned: true, Impairs: victims, Effect: effect}, cure)
}

func (e *episode) askForSwitchover() {
	target := e.replicas[len(e.replicas)-1]
	e.plan("a switchover to "+target, nil, "", nil)
	e.update(func(lc *v1alpha1.LockstepCluster) {
		metav1.SetMetaDataAnnotation(&lc.ObjectMeta, v1alpha1.AnnotationSwitchover, target)
	})
	e.moveEnded = func() bool {
		lc := e.get()
		_, pending := lc.Annotations[v1alpha1.AnnotationSwitchover]
		mayRefuse := e.impaired || slices.Contains(e.Conditions(), "replica-cordoned")
		return lc.Status.Primary == target || (!pending && mayRefuse)
	}
}

// replaced returns a condition that holds when none of the present pods of some instances is left.
func (e *episode) replaced(instances ...string) func() bool {
	var old []types.UID
	for _, name := range instances {
		old = append(old, e.pod(name).UID)
	}
	return func() bool {
		pods := &corev1.PodList{}
		succeed(e.t, kube.List(context.Background(), pods, client.InNamespace(e.namespace)))
		return !slices.ContainsFunc(pods.Items, func(pod corev1.Pod) bool { return slices.Contains(old, pod.UID) })
	}
}

func (e *episode) deletePrimaryPod() {
	victim := e.victim()
	e.plan("the pod of "+victim+" is deleted", []string{victim}, robustness.Evicted, nil)
	e.moveEnded = e.replaced(victim)
	if e.Kind.Ephemeral {
		e.handsOn = time.Duration(*e.pod(victim).Spec.TerminationGracePeriodSeconds) * time.Second
	}
	deletePod(e.cluster, e.pod(victim))
}

// drain evicts only the episode's own pods, so that a budget which refuses holds no other episode up. The operator on that
// node is evicted too.
func (e *episode) drain() {
	node := e.round.node
	ctx, giveUp := context.WithCancel(context.Background())
	var drained atomic.Bool
	ended := make(chan struct{})
	e.plan("the node of "+e.primary+" is drained", []string{e.primary}, robustness.Drained, func() {
		giveUp()
		<-ended
		drained.Store(true) // a person who gives a drain up expects no move any more
		e.round.meet("uncordoned", func() { succeed(e.t, kubectl("uncordon", node)) })
	})
	e.moveEnded = drained.Load
	go func() {
		defer close(ended)
		drained.Store(drainPods(ctx, node, v1alpha1.LabelCluster+"="+e.name) == nil)
	}()
	e.round.meet("operator evicted", func() { succeed(e.t, drainPods(ctx, node, operatorSelector)) })
}

const operatorSelector = "app.kubernetes.io/component=operator"

// drainPods cordons a node, evicts some of its pods at once, and retries every 5 s until they are gone.
func drainPods(ctx context.Context, node, selector string) error {
	return exec.CommandContext(ctx, "kubectl", "drain", node, "--delete-emptydir-data", "--force", "--pod-selector", selector).Run()
}

// changeSpec changes the cluster, or the template of its set.
func (e *episode) changeSpec(fields string) {
	if e.set != nil {
		e.set.kubectl("patch", "--type", "merge", "--patch", `{"spec":{"template":`+fields+`}}`)
		return
	}
	succeed(e.t, kubectl("patch", "--namespace", e.namespace, "lsc", e.name, "--type", "merge", "--patch", `{"spec":`+fields+`}`))
}

func (e *episode) rollingUpdate() {
	// No cure ends an update. If a fault holds the update up, the update goes on while the cluster recovers.
	e.recorder.Begin(robustness.Fault{Name: "a rolling update", Planned: true})
	e.moveEnded = e.replaced(append([]string{e.primary}, e.replicas...)...)
	e.changeSpec(`{"config":{"databases":"17"}}`)
}

func (e *episode) scaleDown() {
	last := fmt.Sprint(e.name, "-", e.Kind.Instances)
	e.plan("a scale-down", []string{last}, robustness.Drained, nil)
	e.moveEnded = e.replaced(last)
	e.changeSpec(fmt.Sprintf(`{"instances":%d}`, e.Kind.Instances-1))
}

func (e *episode) killLeader() {
	e.begin(robustness.Fault{Name: "the leading operator is killed", Delay: 2 * time.Second}, nil)
	e.round.meet("killed", func() { signal(e.t, processOf(e.t, operatorLeader(e.t), operatorProgram), syscall.SIGKILL) })
	e.lasts = watchedOutage / 2
}

func operatorPods(t *testing.T) []corev1.Pod {
	pods := &corev1.PodList{}
	operators := client.MatchingLabels{"app.kubernetes.io/component": "operator"}
	succeed(t, kube.List(context.Background(), pods, client.InNamespace(operatorNamespace), operators))
	return slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool { return pod.DeletionTimestamp != nil })
}
