package controllers

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/lockstep-db/lockstep/controllers/growth"
)

// sizeIsStored reports whether the status has the size with which the pods were compared.
func (p *pass) sizeIsStored() bool {
	return equality.Semantic.DeepEqual(&p.Cluster.Status.Size, &p.objects.size.Size)
}

// updateInPlace changes the running pods. A size that is not stored must not reach them: the next operator would take
// it back, and lower maxmemory below the data.
func (p *pass) updateInPlace(ctx context.Context) error {
	if !p.sizeIsStored() {
		return p.pods().UpdateInPlace(ctx, nil)
	}
	return errors.Join(p.pods().UpdateInPlace(ctx, p.objects.changes), p.objects.size.ResizePods(ctx, p.pods(), growth.SideBySide))
}

// warnOfSize warns of an eviction once for each version of the spec, and once of each mistake in the annotation
// lockstep.dev/expected-data.
func (p *pass) warnOfSize() {
	if p.memory.evictionTold != p.Cluster.Generation && p.objects.size.AnnounceEviction(p.Scope) {
		p.memory.evictionTold = p.Cluster.Generation
	}
	why := growth.IgnoredExpectation(p.Cluster)
	if why != "" && why != p.memory.expectationTold {
		p.Warn("AnnotationIgnored", "Grow", "%s", why)
	}
	p.memory.expectationTold = why
}
