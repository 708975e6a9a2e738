package controllers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// rehearsePod reports whether the API server would accept the pod that the spec asks for in the
// place of an instance's present one. Without asking first, the operator would learn of a mistake in the
// spec only when it had deleted a healthy pod.
func (p *pass) rehearsePod(ctx context.Context, name string) (accepted bool, err error) {
	_, err = p.submitPod(ctx, name, client.DryRunAll)
	switch {
	case err == nil, exceedsQuota(err), apierrors.IsAlreadyExists(err):
		// The present pod gives up its share of the quota and its name. The API server looks at
		// these two last, so it has found nothing else.
		return true, nil
	case refusedForGood(err):
		p.problem(v1alpha1.ReasonObjectRefused, "pod %s is not replaced, because the API server would refuse its successor; correct the spec, or what refuses it: %s",
			name, refusalInWords(err))
		return false, nil
	}
	return false, fmt.Errorf("try out the next pod of %s: %w", name, err)
}

// submitPod creates an instance's pod. The default requests give way to a LimitRange or a quota that refuses them.
func (p *pass) submitPod(ctx context.Context, name string, opts ...client.CreateOption) (*corev1.Pod, error) {
	c := p.accepted()
	pod := desired.Pod(c, name, desired.PodInputs{DefaultImage: p.Image})
	plain := pod.DeepCopy()
	desired.Server(plain).Resources = desired.StatedResources(c)
	err := p.Client.Create(ctx, pod, opts...)
	if refusedForGood(err) && !equality.Semantic.DeepEqual(pod.Spec, plain.Spec) {
		if err := p.Client.Create(ctx, plain, opts...); !refusedForGood(err) {
			return plain, err
		}
	}
	return pod, err
}

// exceedsQuota has to read the text, because nothing else tells a quota's refusal from a policy's.
func exceedsQuota(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota")
}

// refusalInWords sorts the mistakes in an invalid object. The API server lists those in a map in
// any order, and each new text would cause a write of the status, and that the next attempt.
func refusalInWords(err error) string {
	refusal, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || !apierrors.IsInvalid(err) || refusal.ErrStatus.Details == nil {
		return err.Error()
	}
	var mistakes []string
	for _, cause := range refusal.ErrStatus.Details.Causes {
		if cause.Field != "" {
			mistakes = append(mistakes, cause.Field+": "+cause.Message)
		}
	}
	if len(mistakes) == 0 {
		return err.Error()
	}
	slices.Sort(mistakes)
	return strings.Join(mistakes, "; ")
}
