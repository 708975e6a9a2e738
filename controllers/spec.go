package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pods"
	"github.com/lockstep-db/lockstep/internal/human"
)

// unchecked are the parts of a spec that the API server cannot validate.
func unchecked(c *v1alpha1.LockstepCluster) *v1alpha1.AcceptedSpec {
	return &v1alpha1.AcceptedSpec{Config: c.Spec.Config, InheritedMetadata: c.Spec.InheritedMetadata, PodTemplate: c.Spec.PodTemplate}
}

// specError is the mistake in those parts; empty when there is none.
func (o *observer) specError(c *v1alpha1.LockstepCluster, present map[string]*corev1.Pod, members []decide.Member) string {
	if equality.Semantic.DeepEqual(unchecked(c), c.Status.Accepted) {
		return ""
	}
	if err := desired.CheckPlatform(c); err != nil {
		return err.Error()
	}
	views := map[string]decide.View{}
	for _, m := range members {
		views[m.Name] = m.View
	}
	if why := decide.TooFewDatabases(c, views); why != "" {
		return why
	}
	if o.checkConfig == nil {
		return ""
	}
	file := desired.Config(c)
	for _, pod := range present {
		if s := pods.ServerStatuses(pod); len(s) > 0 && s[0].Ready && pod.Annotations[v1alpha1.AnnotationConfigHash] == instance.ConfigVersion(file) {
			return "" // a server runs with it, whatever this version's parser would say
		}
	}
	if err := o.checkConfig(file); err != nil {
		return "spec.config: " + err.Error()
	}
	return ""
}

// storeSettings stores the decisions that pods are built from and stopped by, before anything acts on them.
func (p *pass) storeSettings(ctx context.Context) error {
	next := p.Cluster.DeepCopy()
	st := &next.Status
	if p.Obs.SpecError == "" {
		accepted := unchecked(next)
		accepted.Config = decide.AcceptedConfig(next, p.Obs, p.Now())
		st.Accepted = accepted.DeepCopy()
	}
	st.Hibernated = decide.Hibernated(p.Cluster, p.Obs, p.Now())
	st.Backlog = decide.Backlog(p.Cluster, p.Obs, p.Now())
	st.Size = p.objects.size.Size
	p.warnOfSize()
	st.ImageWithoutAOF = ""
	if equality.Semantic.DeepEqual(p.Cluster.Status, *st) {
		return nil
	}
	was, wasSize := p.Cluster.Status.Backlog, p.Cluster.Status.Size
	if !p.sizeIsStored() {
		p.Decision.DeletePod = nil // the next reconcile decides on that, by the stored size
	}
	if err := p.status().Store(ctx, next); err != nil {
		return err
	}
	if p.sizeIsStored() {
		p.objects.size.AnnounceSteps(p.Scope, wasSize)
	}
	if now := p.Cluster.Status.Backlog; now.DiskBytes+now.MemoryBytes > was.DiskBytes+was.MemoryBytes {
		p.Note("BacklogGrown", "SizeBacklog", "the backlog grows to %s for the present write rate", human.Bytes(now.DiskBytes+now.MemoryBytes))
	}
	return nil
}
