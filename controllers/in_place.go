package controllers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/inplace"
)

// changeInPlace brings the metadata, the resources and the declared configuration of running pods up to date.
func (p *pass) changeInPlace(ctx context.Context) error {
	var failures []error
	resize := inplace.NextResize(p.obs.Members, p.objects.changes, p.c.Status.Primary)
	for _, m := range p.obs.Members {
		pod := p.objects.pods[m.Name]
		if pod == nil || m.Pod.Deleting {
			continue
		}
		if m.Name == resize {
			failures = append(failures, p.resizePod(ctx, pod))
			continue
		}
		next := pod.DeepCopy()
		desired.InheritPod(p.accepted(), next)
		if file := p.objects.changes[m.Name].Config; file != "" && !inplace.AwaitsMemory(p.obs.Members, m) {
			desired.DeclareConfig(next, file)
		}
		if sameMetadata(pod, next) {
			continue
		}
		// The cache may show an earlier pod, whose configuration must not reach its successor.
		unchanged := client.MergeFromWithOptions(pod, client.MergeFromWithOptimisticLock{})
		if err := p.Client.Patch(ctx, next, unchanged); refusedForGood(err) {
			p.problem(v1alpha1.ReasonObjectRefused, "pod %s is not updated, because the API server refuses it: %s", m.Name, refusalInWords(err))
		} else if client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
			failures = append(failures, fmt.Errorf("update metadata of pod %s: %w", m.Name, err))
		}
	}
	return errors.Join(failures...)
}

func sameMetadata(a, b client.Object) bool {
	return maps.Equal(a.GetLabels(), b.GetLabels()) && maps.Equal(a.GetAnnotations(), b.GetAnnotations())
}

// resizePod asks for the spec's resources, and notes the answer on the pod.
func (p *pass) resizePod(ctx context.Context, pod *corev1.Pod) error {
	err := p.Client.SubResource("resize").Patch(ctx, desired.Resized(p.c, pod), client.StrategicMergeFrom(pod))
	switch {
	case err == nil:
		p.noteOf(pod.Name, "PodResized", "ResizePod", "pod %s is resized in place", pod.Name)
	case exceedsQuota(err):
		p.problem(v1alpha1.ReasonObjectRefused, "pod %s is not resized, and a new one would be refused as well: %v", pod.Name, err)
		return nil
	case refusedForGood(err), apierrors.IsNotFound(err): // before 1.33 there is no such subresource
		p.noteOf(pod.Name, "ResizeRefused", "ResizePod", "pod %s cannot be resized in place, so it is replaced: %s", pod.Name, refusalInWords(err))
	default:
		return fmt.Errorf("resize pod %s: %w", pod.Name, err)
	}
	noted := pod.DeepCopy()
	desired.NoteResize(p.c, noted, err == nil)
	if err := p.Client.Patch(ctx, noted, client.MergeFrom(pod)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("note the resize on pod %s: %w", pod.Name, err)
	}
	return nil
}

// configurable is an Instance that can be sent a configuration.
type configurable interface {
	Configure(context.Context, instance.ConfigRequest) (*instance.Status, error)
}

// tellConfig sends a server the configuration that is declared on its pod, unless it has it.
func (p *pass) tellConfig(ctx context.Context, name string) error {
	pod, view := p.objects.pods[name], p.Fleet.Views(p.key, 0)[name]
	if pod == nil || !view.Open() || view.Status.Config == nil {
		return nil
	}
	file := desired.DeclaredConfig(pod)
	if file == "" || view.Status.Config.Version == instance.ConfigVersion(file) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, requestDeadline)
	defer cancel()
	_, err := p.order(ctx, name, func(ctx context.Context, i Instance) (*instance.Status, error) {
		server, ok := i.(configurable)
		if !ok {
			return i.Status(ctx)
		}
		return server.Configure(ctx, instance.ConfigRequest{Epoch: uint64(p.c.Status.Epoch), BootID: view.Status.BootID, StatusSeq: view.Status.Seq, File: file})
	})
	if err != nil {
		return fmt.Errorf("configure %s: %w", name, err)
	}
	return nil
}

// spreadConfig tells every instance. The condition ConfigApplied shows who is left.
func (p *pass) spreadConfig(ctx context.Context) {
	var wg sync.WaitGroup
	for _, m := range p.obs.Members {
		wg.Go(func() {
			if err := p.tellConfig(ctx, m.Name); err != nil && !errors.Is(err, errKeptOut) {
				log.FromContext(ctx).Info("tell configuration", "error", err.Error())
			}
		})
	}
	wg.Wait()
}
