package kubelet

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/test/rig"
)

const (
	// backOff precedes each restart. It lets the operator see a killed primary gone, as on a real node.
	backOff = time.Second
	// syncPeriod is how often readiness is probed and mounted Secrets are renewed.
	syncPeriod = time.Second
	// gracePeriod is enough for a primary to hand over.
	gracePeriod = 5 * time.Second
	// logTail is how many bytes of a log stand in for a missing termination message, as in Kubernetes.
	logTail = 2048
)

// worker runs one pod.
type worker struct {
	*Kubelet
	pod     *corev1.Pod // as it was created
	ip      string
	wanted  context.Context // ends when the pod is deleted
	stop    context.CancelFunc
	done    chan struct{}
	process atomic.Pointer[os.Process]
	ended   atomic.Bool                                 // no container will run again
	asked   atomic.Pointer[corev1.ResourceRequirements] // of the first container, in the pod as it is now

	// Owned by run.
	status  corev1.PodStatus
	volumes map[string]string // directories by name
	ports   map[int32]int32   // where the container's ports really are
}

// file is the path of one of the pod's own files.
func (w *worker) file(name string) string {
	return filepath.Join(w.Dir, "pods", string(w.pod.UID), name)
}

func (w *worker) logFile() string { return filepath.Join(w.Dir, w.pod.Namespace+"_"+w.pod.Name+".log") }

func (w *worker) run(ctx context.Context) {
	w.status = corev1.PodStatus{
		Phase: corev1.PodPending, PodIP: w.ip, PodIPs: []corev1.PodIP{{IP: w.ip}}, StartTime: new(metav1.Now()),
		InitContainerStatuses: waiting(w.pod.Spec.InitContainers), ContainerStatuses: waiting(w.pod.Spec.Containers[:1]),
	}
	w.resize()
	if w.retry("bind", w.bind) && w.retry("mount volumes", w.mount) && !w.simulated() {
		w.status.Phase = w.runContainers(ctx)
		w.report()
	}
	w.ended.Store(true)
	<-w.wanted.Done()
	_ = os.RemoveAll(w.file("")) // or else it goes with Dir
	// This fails where the pod is gone already, or everything is being stopped.
	_ = w.API.Client.Delete(ctx, w.pod, client.GracePeriodSeconds(0), client.Preconditions{UID: &w.pod.UID})
}

func waiting(containers []corev1.Container) (statuses []corev1.ContainerStatus) {
	for _, c := range containers {
		statuses = append(statuses, corev1.ContainerStatus{
			Name: c.Name, Image: c.Image, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "PodInitializing"}},
		})
	}
	return statuses
}

// retry repeats a step until it succeeds, or else the pod is deleted.
func (w *worker) retry(what string, step func() error) bool {
	for last := ""; w.wanted.Err() == nil; pause(w.wanted, backOff/4) {
		err := step()
		if err == nil {
			return true
		}
		if w.wanted.Err() == nil && err.Error() != last {
			last = err.Error()
			w.Logf("pod %s: %s: %v", w.pod.Name, what, err)
		}
	}
	return false
}

func (w *worker) bind() error {
	if w.Nodes == 0 || w.pod.Spec.NodeName != "" {
		return nil
	}
	sum := 0 // differs between the instances of a cluster
	for _, r := range w.pod.Name {
		sum += int(r)
	}
	binding := &corev1.Binding{ObjectMeta: metav1.ObjectMeta{Name: w.pod.Name}, Target: corev1.ObjectReference{Name: nodeName(sum % w.Nodes)}}
	return w.API.Client.SubResource("binding").Create(w.wanted, w.pod, binding)
}

func (w *worker) simulated() (taken bool) {
	if w.Simulate == nil {
		return false
	}
	w.retry("simulate", func() (err error) {
		taken, err = w.Simulate(w.pod, w.ip, w.file(""))
		return err
	})
	if taken {
		w.status.Phase, w.status.ContainerStatuses[0].Ready = corev1.PodRunning, true
		w.reportRunning(&w.status.ContainerStatuses[0], "simulated://"+string(w.pod.UID))
	}
	return taken
}

func (w *worker) runContainers(ctx context.Context) corev1.PodPhase {
	policy := w.pod.Spec.RestartPolicy
	initPolicy := policy
	if policy == corev1.RestartPolicyAlways {
		initPolicy = corev1.RestartPolicyOnFailure
	}
	for i := range w.pod.Spec.InitContainers {
		if !w.keep(ctx, &w.pod.Spec.InitContainers[i], &w.status.InitContainerStatuses[i], initPolicy) {
			return corev1.PodFailed
		}
	}
	w.status.Phase = corev1.PodRunning
	if !w.keep(ctx, &w.pod.Spec.Containers[0], &w.status.ContainerStatuses[0], policy) {
		return corev1.PodFailed
	}
	return corev1.PodSucceeded
}

// keep runs a container as often as the policy says, and reports whether it has succeeded.
func (w *worker) keep(ctx context.Context, c *corev1.Container, status *corev1.ContainerStatus, policy corev1.RestartPolicy) bool {
	for {
		var p *rig.Process
		if !w.retry("start "+c.Name, func() (err error) { p, err = w.start(c); return err }) {
			return false
		}
		w.process.Store(p.Cmd.Process)
		w.reportRunning(status, fmt.Sprint("process://", p.Cmd.Process.Pid))
		w.attend(ctx, p, c, status)
		status.Ready, status.State = false, corev1.ContainerState{Terminated: w.termination(p, status)}
		if succeeded := p.Wait() == nil; policy == corev1.RestartPolicyNever || policy == corev1.RestartPolicyOnFailure && succeeded {
			return succeeded
		}
		w.report()
		pause(w.wanted, backOff)
		status.RestartCount, status.LastTerminationState = status.RestartCount+1, status.State
	}
}

func (w *worker) start(c *corev1.Container) (*rig.Process, error) {
	cmd, err := w.command(c)
	if err != nil {
		return nil, err
	}
	log, err := os.OpenFile(w.logFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close() // the process has its own descriptor
	cmd.Stdout, cmd.Stderr = log, log
	return rig.Launch(cmd, "")
}

// attend returns when the process has exited.
func (w *worker) attend(ctx context.Context, p *rig.Process, c *corev1.Container, status *corev1.ContainerStatus) {
	for {
		select {
		case <-p.Ended():
			return
		case <-w.wanted.Done():
			if ctx.Err() != nil { // a primary would wait for a successor in vain
				p.Kill()
			}
			p.Terminate(gracePeriod)
			return
		case <-time.After(syncPeriod):
		}
		_ = w.project() // a Secret that is gone stays mounted as it was
		ready, resized := w.probe(c), w.resize()
		if ready != status.Ready || resized {
			status.Ready = ready
			w.report()
		}
	}
}

// resize grants the resources that the pod asks for, and reports whether they are new. No limit is enforced.
func (w *worker) resize() bool {
	status, asked := &w.status.ContainerStatuses[0], w.asked.Load()
	if equality.Semantic.DeepEqual(status.Resources, asked) {
		return false
	}
	status.Resources = asked
	return true
}

func (w *worker) probe(c *corev1.Container) bool {
	if c.ReadinessProbe == nil || c.ReadinessProbe.HTTPGet == nil {
		return true
	}
	get := c.ReadinessProbe.HTTPGet
	port := get.Port.IntVal
	for _, p := range c.Ports {
		if p.Name == get.Port.StrVal {
			port = p.ContainerPort
		}
	}
	direct := http.Client{Timeout: syncPeriod, Transport: &http.Transport{DisableKeepAlives: true}}
	reply, err := direct.Get("http://" + w.address(w.ports[port]) + get.Path)
	if err != nil {
		return false
	}
	defer reply.Body.Close()
	return reply.StatusCode == http.StatusOK
}

func (w *worker) termination(p *rig.Process, status *corev1.ContainerStatus) *corev1.ContainerStateTerminated {
	t := &corev1.ContainerStateTerminated{Reason: "Completed", ContainerID: status.ContainerID, StartedAt: status.State.Running.StartedAt, FinishedAt: metav1.Now()}
	message, _ := os.ReadFile(w.file(terminationFile)) // most programs write none
	_ = os.Remove(w.file(terminationFile))
	if how := p.Cmd.ProcessState.Sys().(syscall.WaitStatus); how.Signaled() {
		t.Reason, t.ExitCode = "Error", 128+int32(how.Signal())
	} else if how.ExitStatus() != 0 {
		t.Reason, t.ExitCode = "Error", int32(how.ExitStatus())
	}
	if len(message) == 0 && t.ExitCode != 0 {
		log, _ := os.ReadFile(w.logFile())
		message = log[max(0, len(log)-logTail):]
	}
	t.Message = string(message)
	return t
}

func (w *worker) reportRunning(status *corev1.ContainerStatus, id string) {
	status.ContainerID, status.State = id, corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}}
	w.report()
}

func (w *worker) report() {
	ready := corev1.ConditionFalse
	if w.status.ContainerStatuses[0].Ready {
		ready = corev1.ConditionTrue
	}
	if len(w.status.Conditions) == 0 || w.status.Conditions[0].Status != ready {
		w.status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: ready, LastTransitionTime: metav1.Now()}}
	}
	w.retry("report", func() error {
		// The UID keeps the patch from a successor of the same name.
		patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"uid": w.pod.UID}, "status": w.status})
		if err != nil {
			return err
		}
		return w.API.Client.Status().Patch(w.wanted, w.pod.DeepCopy(), client.RawPatch(types.MergePatchType, patch))
	})
}
