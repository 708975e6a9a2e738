package growth

import (
	"context"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/controllers/growth/headroom"
	"github.com/lockstep-db/lockstep/controllers/objects/pods"
)

const (
	// podRefusalLife is how long the refusal of a new pod counts without being repeated.
	podRefusalLife = time.Minute
	// quotaReleaseDelay outlasts a terminating pod, which keeps its share of a quota for up to a minute.
	quotaReleaseDelay = time.Minute
)

// LoadLimit implements pods.Sizer.
func (p *Plan) LoadLimit(instance string) int64 { return p.Instance(instance).Volume.RecordedLimit }

// PodRefused implements pods.Sizer.
func (p *Plan) PodRefused(instance, why string) {
	request := toCreatePod(p.Cluster, instance)
	if earlier, _ := p.seen.Refusals.Of(request, p.seen.Now); p.seen.Now.Sub(earlier.Last) > podRefusalLife {
		p.seen.Refusals.Forget(request) // that was an earlier pod
	}
	p.seen.Refusals.Note(request, why, p.seen.Now)
}

// AdmittedLimit implements pods.Sizer. Dry runs show whether it is the size that the API server refuses, so no message is
// interpreted. The other instances that lack a pod keep their shares of a quota.
func (p *Plan) AdmittedLimit(ctx context.Context, k pods.Keeper, instance string, refused int64, dryRun func(int64) error) (int64, error) {
	refusal, _ := p.seen.Refusals.Of(toCreatePod(p.Cluster, instance), p.seen.Now)
	least := p.LeastLimit()
	if refusal.Last.Sub(refusal.First) < quotaReleaseDelay || least == 0 || least >= refused || dryRun(least) != nil {
		return 0, nil
	}
	quotas, endTurn, err := p.ReadQuotasInTurn(ctx, k.Live)
	if err != nil {
		return 0, err
	}
	defer endTurn()
	share, err := p.memoryShare(ctx, k.Live, quotas, refused)
	if err != nil {
		return 0, err
	}
	sizes := headroom.Range{Low: least, High: min(refused, share.Bytes), Unit: mebibyte}
	admitted, err := headroom.Search(sizes, dryRun)
	if err != nil {
		return 0, fmt.Errorf("dry-run a smaller pod for %s: %w", instance, err)
	}
	return max(min(sizes.High, admitted.Bytes), least), nil
}
