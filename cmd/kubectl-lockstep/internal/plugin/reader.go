package plugin

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/sealedlog"
	"github.com/lockstep-db/lockstep/internal/podmemory"
)

// hopeless are the kubelet's reasons for a container that does not start until somebody acts.
var hopeless = []string{"CreateContainerConfigError", "CreateContainerError", "InvalidImageName", "ImagePullBackOff", "ErrImageNeverPull"}

// readerImage finds an image with the archiver. The plugin does not know the operator's default, but pods show it.
func (p *plugin) readerImage(ctx context.Context, c *v1alpha1.LockstepCluster) (desired.PodInputs, error) {
	if c.Spec.Image != "" {
		return desired.PodInputs{}, nil
	}
	anyServer := map[string]string{"app.kubernetes.io/managed-by": desired.ManagedBy, "app.kubernetes.io/component": desired.ComponentServer}
	for _, labels := range []map[string]string{desired.Labels(c, desired.ComponentArchiver), desired.PodLabels(c), anyServer} {
		pods, err := p.pods(ctx, labels)
		if err != nil {
			return desired.PodInputs{}, err
		}
		for _, pod := range pods {
			for _, container := range pod.Spec.Containers {
				if container.Name == desired.ComponentArchiver || container.Name == desired.ContainerName {
					return desired.PodInputs{DefaultImage: container.Image}, nil
				}
			}
		}
	}
	return desired.PodInputs{}, errors.New("this namespace has no Lockstep pod whose image could be used: name the operator's image with --image")
}

// errOOMKilled is the end of a reader that needs more memory.
var errOOMKilled = errors.New("the data does not fit the pod's memory limit")

// runReader runs a pod until it has had enough memory. Older data can be much larger than the cluster is today.
func (p *plugin) runReader(ctx context.Context, pod *corev1.Pod) (err error) {
	if secret := desired.HideKeyNames(pod, strings.ToLower(rand.Text()[:10])); secret != nil {
		if err := p.client.Create(ctx, secret); err != nil {
			return fmt.Errorf("create the Secret with the names of the keys: %w", err)
		}
		defer func() { err = errors.Join(err, p.cleanUp(ctx, secret)) }()
	}
	for doublings := 0; ; doublings++ {
		err := p.runReaderOnce(ctx, pod.DeepCopy())
		reader := &pod.Spec.Containers[0]
		limit := *reader.Resources.Limits.Memory()
		if !errors.Is(err, errOOMKilled) || limit.IsZero() || doublings == podmemory.MaxDoublings {
			return err
		}
		podmemory.Double(reader)
		fmt.Fprintf(p.Out, "The pod was OOM-killed at %v. Starting again with %v.\n", &limit, reader.Resources.Limits.Memory())
	}
}

// cleanUp deletes an object, also after Ctrl-C.
func (p *plugin) cleanUp(ctx context.Context, object client.Object) error {
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	return client.IgnoreNotFound(p.client.Delete(last, object))
}

// runReaderOnce runs a pod to its end, prints its log, and deletes it.
func (p *plugin) runReaderOnce(ctx context.Context, pod *corev1.Pod) (err error) {
	key, err := sealedlog.NewKey()
	if err != nil {
		return err
	}
	reader := &pod.Spec.Containers[0]
	reader.Env = append(reader.Env, corev1.EnvVar{Name: sealedlog.EnvKey, Value: key.Public()})
	if err := p.client.Create(ctx, pod); err != nil {
		return fmt.Errorf("create the pod that reads the archive: %w", err)
	}
	defer func() { err = errors.Join(cmp.Or(context.Cause(ctx), err), p.cleanUp(ctx, pod)) }()
	if _, err := p.awaitReader(ctx, pod.Name, func(s corev1.ContainerState) bool { return s.Running != nil }); err != nil {
		return err
	}
	log, unread := p.core.Pods(pod.Namespace).GetLogs(pod.Name, &corev1.PodLogOptions{Container: desired.ComponentReader, Follow: true}).Stream(ctx)
	if unread == nil {
		defer log.Close()
		unread = key.Open(p.Out, log)
	}
	// A broken connection must not end the work half way.
	switch exit, err := p.awaitReader(ctx, pod.Name, func(corev1.ContainerState) bool { return false }); {
	case err != nil:
		return err
	case exit.ExitCode != 0 && exit.Reason == "OOMKilled":
		return fmt.Errorf("pod %s was OOM-killed at %v: %w", pod.Name, pod.Spec.Containers[0].Resources.Limits.Memory(), errOOMKilled)
	case exit.ExitCode != 0:
		return errors.Join(fmt.Errorf("pod %s has failed with exit code %d (%s)", pod.Name, exit.ExitCode, exit.Reason), unread)
	case unread != nil:
		return fmt.Errorf("pod %s has succeeded, but its output is incomplete: %w", pod.Name, unread)
	}
	return nil
}

// awaitReader waits until the container's state is enough, or else until it has exited.
func (p *plugin) awaitReader(ctx context.Context, name string, enough func(corev1.ContainerState) bool) (exit *corev1.ContainerStateTerminated, err error) {
	err = p.poll(ctx, func() (lines []string, done bool, err error) {
		pod := &corev1.Pod{}
		if err := p.client.Get(ctx, p.key(name), pod); err != nil {
			return nil, false, err
		}
		for _, s := range pod.Status.ContainerStatuses {
			switch w := s.State.Waiting; {
			case s.Name != desired.ComponentReader:
			case w != nil && slices.Contains(hopeless, w.Reason):
				return nil, false, fmt.Errorf("pod %s cannot start: %s", name, w.Message)
			case s.State.Terminated != nil || enough(s.State):
				exit = s.State.Terminated
				return nil, true, nil
			}
		}
		if pod.Status.Phase == corev1.PodFailed {
			return nil, false, fmt.Errorf("pod %s has failed: %s", name, pod.Status.Message)
		}
		for _, is := range pod.Status.Conditions {
			if is.Type == corev1.PodScheduled && is.Status == corev1.ConditionFalse {
				lines = append(lines, fmt.Sprintf("pod %s waits for a node: %s", name, is.Message))
			}
		}
		return lines, false, nil
	})
	return exit, err
}
