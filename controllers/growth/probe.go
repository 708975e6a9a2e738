package growth

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth/headroom"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pods"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

const (
	mebibyte, gibibyte = 1 << 20, 1 << 30
	// probeEvery is how often a cluster that has no need to grow checks how far it could. A probe takes about five requests.
	probeEvery = 5 * time.Minute
)

// probe is how large the API server would let all pods and claims of a cluster become.
type probe struct {
	memory, volume headroom.Bound
	at             time.Time
	// objects identifies the spec, the pods and the claims that were probed.
	objects string
}

func toStore(b headroom.Bound) v1alpha1.SizeBound {
	if b == headroom.None {
		return v1alpha1.SizeBound{}
	}
	return v1alpha1.SizeBound{Bytes: b.Bytes, Cause: scope.Shortened(b.Cause)}
}

func fromStored(b v1alpha1.SizeBound) headroom.Bound {
	if b == (v1alpha1.SizeBound{}) {
		return headroom.None
	}
	return headroom.Bound{Bytes: b.Bytes, Cause: b.Cause}
}

// probeIsDue reports whether the last result may be outdated. urgent says that growth waits for a better one.
func (p *Plan) probeIsDue(now time.Time, urgent bool) bool {
	maxAge := probeEvery
	if urgent {
		maxAge = RetryEvery
	}
	if urgent && p.ElectionWouldEvict() {
		maxAge = time.Second
	}
	return p.probedObjects() != p.probe.objects || now.Sub(p.probe.at) >= maxAge
}

// refreshProbe probes again. The result holds until endTurn is called, as far as other clusters are concerned.
func (p *Plan) refreshProbe(ctx context.Context, k pods.Keeper) (endTurn func(), err error) {
	next := probe{memory: headroom.None, volume: headroom.None, at: k.Now(), objects: p.probedObjects()}
	endTurn = func() {}
	if p.Size.ReachedBytes < sized.Ceiling(p.Cluster) {
		var quotas headroom.Quotas
		if quotas, endTurn, err = p.ReadQuotasInTurn(ctx, k.Live); err == nil {
			next.memory, next.volume, err = p.findBounds(ctx, k, quotas)
		}
	}
	if err != nil {
		// A failed probe keeps the earlier bounds and is not repeated at once, so that growth goes on without it.
		next.memory, next.volume = p.probe.memory, p.probe.volume
	}
	p.newBounds = next.memory != p.probe.memory || next.volume != p.probe.volume
	p.probe = next
	p.seen.Refusals.storeProbe(p.Cluster, next)
	return endTurn, err
}

func (p *Plan) probedObjects() string {
	var objects strings.Builder
	fmt.Fprint(&objects, p.Cluster.Generation)
	for _, m := range p.seen.Obs.Members {
		if m.Pod.State == decide.PodRunning {
			objects.WriteString(" " + m.Pod.UID)
		}
		if claim := p.seen.Claims[m.Name]; claim != nil && claim.Status.Phase == corev1.ClaimBound {
			objects.WriteString(" " + string(claim.UID))
		}
	}
	return objects.String()
}

func (p *Plan) findBounds(ctx context.Context, k pods.Keeper, quotas headroom.Quotas) (memory, volume headroom.Bound, err error) {
	if memory, err = p.memoryBound(ctx, k, quotas); err != nil {
		return memory, volume, fmt.Errorf("dry-run larger pods: %w", err)
	}
	if volume, err = p.volumeBound(ctx, k, quotas); err != nil {
		return memory, volume, fmt.Errorf("dry-run larger volume claims: %w", err)
	}
	return memory, volume, nil
}

// memoryBound is the largest limit that all pods may have, and that a replacement for any of them may have too.
func (p *Plan) memoryBound(ctx context.Context, k pods.Keeper, quotas headroom.Quotas) (headroom.Bound, error) {
	ceiling := sized.Ceiling(p.Cluster)
	share, err := p.memoryShare(ctx, k.Live, quotas, ceiling)
	if err != nil {
		return headroom.None, err
	}
	var running []*corev1.Pod
	for _, m := range p.seen.Obs.Members {
		if m.Wanted && isResizable(m) {
			running = append(running, p.seen.Pods[m.Name])
		}
	}

	sizes := headroom.Range{Low: p.Size.ReachedBytes, High: min(ceiling, share.Bytes), Unit: mebibyte, Hint: hintOf(p.probe.memory)}
	anyInstance := desired.InstanceName(p.Cluster.Name, 1)
	// If even a pod of the present size is refused, a refusal says nothing about the size.
	creatable := k.DryRunWithLimit(ctx, anyInstance, sizes.Low) == nil
	admitted, err := headroom.Search(sizes, func(limit int64) error {
		for _, pod := range running {
			if specLimit(pod) >= limit {
				continue
			}
			if err := p.requestResize(ctx, k.Client, pod, limit, client.DryRunAll); err != nil {
				return err
			}
		}
		if !creatable {
			return nil
		}
		return k.DryRunWithLimit(ctx, anyInstance, limit)
	})
	return headroom.Lower(share, admitted), err
}

// volumeBound is the largest size to which all claims may be expanded, or None if that is enough for the ceiling.
func (p *Plan) volumeBound(ctx context.Context, k pods.Keeper, quotas headroom.Quotas) (headroom.Bound, error) {
	largest := (p.spec.Plan.Volume(p.spec.Ceiling)/gibibyte + 1) * gibibyte
	bound := headroom.None
	for _, i := range p.observation.Instances {
		claim := p.seen.Claims[i.Name]
		if claim == nil || claim.Status.Phase != corev1.ClaimBound {
			continue
		}
		requested := claim.Spec.Resources.Requests.Storage().Value()
		if max(requested, i.Volume.Bytes) >= p.spec.Plan.Volume(p.spec.Ceiling) {
			continue
		}
		demand, err := p.StorageDemand(ctx, k.Live, quotas, claim.Spec.StorageClassName)
		if err != nil {
			return bound, err
		}
		share := quotas.Share(demand, largest, gibibyte)
		sizes := headroom.Range{Low: requested, High: min(largest, share.Bytes), Unit: gibibyte, Hint: hintOf(p.probe.volume)}
		admitted, err := headroom.Search(sizes, DryRunExpansion(ctx, k.Client, claim))
		if err != nil {
			return bound, err
		}
		bound = headroom.Lower(bound, headroom.Lower(admitted, share))
	}
	return bound, nil
}

// DryRunExpansion returns a function that asks the API server whether a claim may be expanded to a size.
func DryRunExpansion(ctx context.Context, api client.Client, claim *corev1.PersistentVolumeClaim) func(bytes int64) error {
	return func(bytes int64) error {
		larger := claim.DeepCopy()
		larger.Spec.Resources.Requests[corev1.ResourceStorage] = sized.Quantity(bytes)
		err := api.Patch(ctx, larger, client.MergeFrom(claim), client.DryRunAll)
		if apierrors.IsNotFound(err) {
			return nil // the claim is gone, and the next one is probed by itself
		}
		return err
	}
}

func hintOf(last headroom.Bound) int64 {
	if last == headroom.None {
		return 0
	}
	return last.Bytes
}
