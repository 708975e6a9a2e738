// Package control runs the operator against a real API server and real server
// processes. Only the kubelet is played: pods become processes with addresses of
// their own in a network namespace, so that faults are signals. It needs neither
// root nor containers.
package control

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/server/servertest/child"
)

// kubelet runs a process for each pod and starts it again when it ends.
type kubelet struct {
	t         *testing.T
	client    client.Client
	namespace string
	server    string // program
	dir       string
	index     int // of this kubelet among those of the process

	mu   sync.Mutex // guards what follows
	pods map[types.UID]*process
	next int
	wg   sync.WaitGroup
}

// process is the container of a pod.
type process struct {
	name   string
	image  string
	ip     string
	cancel context.CancelFunc
	cmd    *exec.Cmd
	starts int
}

// run plays until the context ends.
func (k *kubelet) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			k.wg.Wait()
			return
		case <-time.After(50 * time.Millisecond):
		}
		k.syncPods(ctx)
	}
}

func (k *kubelet) syncPods(ctx context.Context) {
	pods := &corev1.PodList{}
	if err := k.client.List(ctx, pods, client.InNamespace(k.namespace)); err != nil {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	there := map[types.UID]bool{}
	for i := range pods.Items {
		pod := &pods.Items[i]
		there[pod.UID] = true
		if k.pods[pod.UID] != nil {
			continue
		}
		processCtx, cancel := context.WithCancel(ctx)
		p := &process{name: pod.Name, image: pod.Spec.Containers[0].Image, cancel: cancel, ip: k.address()}
		k.pods[pod.UID] = p
		k.wg.Go(func() { k.keep(processCtx, pod, p) })
	}
	for uid, p := range k.pods {
		if !there[uid] {
			p.cancel()
			delete(k.pods, uid)
		}
	}
}

// address is a new one for each pod.
func (k *kubelet) address() string {
	k.next++
	return fmt.Sprintf("%s.%d.%d", podNetwork, k.index, k.next)
}

// keep starts the process again whenever it ends, until the pod is gone.
func (k *kubelet) keep(ctx context.Context, pod *corev1.Pod, p *process) {
	for ctx.Err() == nil {
		cmd, err := k.start(ctx, pod, p)
		if err != nil {
			if ctx.Err() == nil {
				k.t.Logf("kubelet: start %s: %v", p.name, err)
			}
			select {
			case <-ctx.Done():
			case <-time.After(200 * time.Millisecond):
			}
			continue
		}
		ended := make(chan struct{})
		go func() {
			_ = cmd.Wait() // how it ended is the test's doing
			close(ended)
		}()
		k.renewSecrets(ctx, pod, ended)
		select {
		case <-ended:
			k.report(ctx, pod, p, false)
			select { // a crash-loop back-off
			case <-ctx.Done():
			case <-time.After(time.Second):
			}
		case <-ctx.Done():
			_ = cmd.Process.Signal(syscall.SIGCONT) // it may have been frozen
			_ = cmd.Process.Signal(syscall.SIGTERM)
			select {
			case <-ended:
			case <-time.After(5 * time.Second):
				_ = cmd.Process.Kill()
				<-ended
			}
		}
	}
}

// renewSecrets brings mounted secrets up to date until the process has ended.
func (k *kubelet) renewSecrets(ctx context.Context, pod *corev1.Pod, ended <-chan struct{}) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-ended:
			return
		case <-time.After(500 * time.Millisecond):
		}
		if _, err := k.mountSecrets(ctx, pod); err != nil && ctx.Err() == nil {
			k.t.Logf("kubelet: renew the secrets of %s: %v", pod.Name, err)
		}
	}
}

func (k *kubelet) start(ctx context.Context, pod *corev1.Pod, p *process) (*exec.Cmd, error) {
	dir := filepath.Join(k.dir, pod.Name)
	data := filepath.Join(dir, "data")
	if err := os.MkdirAll(data, 0o700); err != nil {
		return nil, err
	}
	args, err := k.files(ctx, pod, dir, data)
	if err != nil {
		return nil, err
	}
	log, err := os.OpenFile(filepath.Join(dir, "log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	args = append(args, "--bind", p.ip, "--lockstep-api-bind", p.ip)
	if pod.Labels[scrapedLabel] == "" {
		args = append(args, "--lockstep-http-port", "0")
	}
	program := k.program(pod)
	if program == k.server { // an old one may not know the directive
		args = append(args, "--lockstep-shared-memory", stage.memory)
	}
	cmd := exec.Command(program, args...)
	if container := pod.Spec.Containers[0]; container.Name == desired.ComponentArchiver {
		cmd = archiverCommand(container, p.ip, dir)
	}
	cmd.Stdout, cmd.Stderr = log, log
	if err := child.Start(cmd); err != nil {
		return nil, err
	}
	k.mu.Lock()
	p.cmd = cmd
	p.starts++
	k.mu.Unlock()
	k.report(ctx, pod, p, true)
	return cmd, nil
}

// program is the server that the pod's image holds.
func (k *kubelet) program(pod *corev1.Pod) string {
	if pod.Spec.Containers[0].Image == oldImage {
		return os.Getenv(oldServerVariable)
	}
	return k.server
}

// files writes what the pod mounts, and returns the server's arguments.
func (k *kubelet) files(ctx context.Context, pod *corev1.Pod, dir, data string) ([]string, error) {
	file := filepath.Join(dir, "lockstep.conf")
	for _, v := range pod.Spec.Volumes {
		if v.ConfigMap == nil {
			continue
		}
		config := &corev1.ConfigMap{}
		if err := k.client.Get(ctx, types.NamespacedName{Namespace: k.namespace, Name: v.ConfigMap.Name}, config); err != nil {
			return nil, err
		}
		if err := os.WriteFile(file, []byte(config.Data["lockstep.conf"]), 0o600); err != nil {
			return nil, err
		}
	}
	certificates, err := k.mountSecrets(ctx, pod)
	return append([]string{file, "--lockstep-instance-name", pod.Name, "--dir", data}, certificates...), err
}

// mountSecrets writes the secrets that the pod mounts, and returns the arguments that lead the
// server to them.
func (k *kubelet) mountSecrets(ctx context.Context, pod *corev1.Pod) (args []string, err error) {
	for _, v := range pod.Spec.Volumes {
		if v.Secret == nil {
			continue
		}
		secret := &corev1.Secret{}
		if err := k.client.Get(ctx, types.NamespacedName{Namespace: k.namespace, Name: v.Secret.SecretName}, secret); err != nil {
			return nil, err
		}
		mounted := filepath.Join(k.dir, pod.Name, v.Name)
		if err := os.MkdirAll(mounted, 0o700); err != nil {
			return nil, err
		}
		for name, content := range secret.Data {
			if err := replaceFile(filepath.Join(mounted, name), content); err != nil {
				return nil, err
			}
		}
		args = append(args, certificateArguments(secret.Name, mounted)...)
	}
	return args, nil
}

// replaceFile leaves a file alone that has the content already.
func replaceFile(path string, content []byte) error {
	if have, err := os.ReadFile(path); err == nil && bytes.Equal(have, content) {
		return nil
	}
	if err := os.WriteFile(path+".new", content, 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

// certificateArguments lead the server to certificates that a container would have elsewhere.
func certificateArguments(secret, dir string) []string {
	cert, key := filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key")
	if secret == desired.ClientSecretName("demo") {
		return []string{"--tls-cert-file", cert, "--tls-key-file", key}
	}
	return []string{"--lockstep-api-cert-file", cert, "--lockstep-api-key-file", key, "--lockstep-api-ca-file", filepath.Join(dir, "ca.crt")}
}

// report writes the pod's status.
func (k *kubelet) report(ctx context.Context, pod *corev1.Pod, p *process, running bool) {
	fresh := &corev1.Pod{}
	if err := k.client.Get(ctx, client.ObjectKeyFromObject(pod), fresh); err != nil || fresh.UID != pod.UID {
		return
	}
	before := fresh.DeepCopy()
	fresh.Status.Phase = corev1.PodRunning
	fresh.Status.PodIP, fresh.Status.PodIPs = p.ip, []corev1.PodIP{{IP: p.ip}}
	id := fmt.Sprintf("played://%s-%d", pod.UID, p.starts)
	state := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	var restarts int32
	if !running {
		state = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ContainerID: id, ExitCode: 137}}
		if p.cmd.ProcessState.ExitCode() == 1 { // it has refused to start, and says why
			log, _ := os.ReadFile(filepath.Join(k.dir, pod.Name, "log"))
			state.Terminated.ExitCode, state.Terminated.Message = 1, string(log[max(0, len(log)-2048):])
			restarts = int32(p.starts)
		}
	}
	fresh.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, ContainerID: id, State: state, RestartCount: restarts}}
	if err := k.client.Status().Patch(ctx, fresh, client.MergeFrom(before)); err != nil && ctx.Err() == nil {
		k.t.Logf("kubelet: report %s: %v", pod.Name, err)
	}
}

// running returns the instances whose pods have an image.
func (k *kubelet) running(image string) []string {
	k.mu.Lock()
	defer k.mu.Unlock()
	var names []string
	for _, p := range k.pods {
		if p.image == image {
			names = append(names, p.name)
		}
	}
	return names
}

// signal sends a signal to the process of an instance.
func (k *kubelet) signal(name string, sig syscall.Signal) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, p := range k.pods {
		if p.name == name && p.cmd != nil {
			return p.cmd.Process.Signal(sig)
		}
	}
	return errors.New("no process of that name")
}

// clientAddress is where an instance serves clients; empty when it has no pod.
func (k *kubelet) clientAddress(name string) string {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, p := range k.pods {
		if p.name == name {
			return net.JoinHostPort(p.ip, fmt.Sprint(desired.ClientPort))
		}
	}
	return ""
}
