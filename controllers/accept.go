package controllers

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/human"
)

// unchecked are the parts of a spec that the API server cannot validate.
func unchecked(c *v1alpha1.LockstepCluster) *v1alpha1.AcceptedSpec {
	return &v1alpha1.AcceptedSpec{Config: c.Spec.Config, InheritedMetadata: c.Spec.InheritedMetadata, PodTemplate: c.Spec.PodTemplate}
}

// specError is the mistake in those parts; empty when there is none.
func (o *observer) specError(c *v1alpha1.LockstepCluster, pods map[string]*corev1.Pod, views map[string]decide.View) string {
	if equality.Semantic.DeepEqual(unchecked(c), c.Status.Accepted) {
		return ""
	}
	if err := desired.CheckPlatform(c); err != nil {
		return err.Error()
	}
	if why := decide.TooFewDatabases(c, views); why != "" {
		return why
	}
	if o.checkConfig == nil {
		return ""
	}
	file := desired.Config(c)
	for _, pod := range pods {
		if s := serverStatuses(pod); len(s) > 0 && s[0].Ready && pod.Annotations[v1alpha1.AnnotationConfigHash] == instance.ConfigVersion(file) {
			return "" // a server runs with it, whatever this version's parser would say
		}
	}
	if err := o.checkConfig(file); err != nil {
		return "spec.config: " + err.Error()
	}
	return ""
}

// accepted is the cluster to build objects from. While the spec has a mistake it has what was last accepted, so that
// a lost pod comes back and a failover can be routed. It must not be changed.
func (p *pass) accepted() *v1alpha1.LockstepCluster {
	if p.obs.SpecError == "" {
		return p.c
	}
	c, last := *p.c, p.c.Status.Accepted
	if last == nil {
		last = &v1alpha1.AcceptedSpec{Config: c.Spec.Config} // better no server than one without its directives
	}
	c.Spec.Config, c.Spec.InheritedMetadata, c.Spec.PodTemplate = last.Config, last.InheritedMetadata, last.PodTemplate
	return &c
}

// neverAccepted reports whether the cluster was created with a mistake. It gets neither pods nor volumes.
func (p *pass) neverAccepted() bool {
	return p.obs.SpecError != "" && p.c.Status.Accepted == nil && p.c.Status.Epoch == 0
}

// storeSettings stores the decisions that pods are built from and stopped by, before anything acts on them.
func (p *pass) storeSettings(ctx context.Context) error {
	next := p.c.DeepCopy()
	st := &next.Status
	if p.obs.SpecError == "" {
		st.Accepted = unchecked(next).DeepCopy()
	}
	st.Hibernated = decide.Hibernated(p.c, p.obs, p.observedAt())
	st.Backlog = decide.Backlog(p.c, p.obs, p.observedAt())
	if p.imageLacksAOF() {
		st.ImageWithoutAOF = p.c.Spec.Image
	} else {
		st.ImageWithoutAOF = ""
	}
	if equality.Semantic.DeepEqual(p.c.Status, *st) {
		return nil
	}
	was := p.c.Status.Backlog
	if st.ImageWithoutAOF != p.c.Status.ImageWithoutAOF {
		p.decision.DeletePod = nil // it was decided by comparing with pods that this image cannot run
	}
	if err := p.store(ctx, next); err != nil {
		return err
	}
	if now := p.c.Status.Backlog; now.DiskBytes+now.MemoryBytes > was.DiskBytes+was.MemoryBytes {
		p.note("BacklogGrown", "SizeBacklog", "the backlog grows to %s for the present write rate", human.Bytes(now.DiskBytes+now.MemoryBytes))
	}
	return nil
}

// imageLacksAOF reports whether a pod shows that spec.image is the first release, whose server has no append-only
// file: by the level of its API, or by its last words if it was started with one.
func (p *pass) imageLacksAOF() bool {
	lacks := desired.LacksAOF(p.c)
	for _, m := range p.obs.Members {
		if pod := p.objects.pods[m.Name]; pod == nil || desired.Server(pod).Image != p.c.Spec.Image {
			continue
		}
		server, _ := p.Fleet.Client(p.key, m.Name)
		if old, ok := server.(interface{ AtLevelZero() bool }); ok && old.AtLevelZero() || strings.Contains(m.Pod.Trouble, "appendonly is not supported") {
			return true
		}
		if st := m.View.Status; st != nil && st.Users != nil {
			lacks = false // the tag has moved on
		}
	}
	return lacks
}
