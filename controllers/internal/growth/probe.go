package growth

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/headroom"
	"github.com/lockstep-db/lockstep/controllers/internal/pods"
	"github.com/lockstep-db/lockstep/controllers/internal/sized"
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

var noBounds = probe{memory: headroom.None, volume: headroom.None}

// refreshProbe probes again if the last result may be outdated. urgent says that the result is about to be acted on.
func (p *Plan) refreshProbe(ctx context.Context, k pods.Keeper, urgent bool) error {
	maxAge := probeEvery
	if urgent {
		maxAge = RetryEvery
	}
	next := p.probe
	next.at, next.objects = k.Now(), p.probedObjects()
	if next.objects == p.probe.objects && next.at.Sub(p.probe.at) < maxAge {
		return nil
	}
	memory, volume, err := p.findBounds(ctx, k)
	if err == nil {
		p.newBounds = memory != next.memory || volume != next.volume
		next.memory, next.volume = memory, volume
	}
	// A failed probe keeps the earlier bounds and is not repeated at once, so that growth goes on without it.
	p.probe = next
	p.seen.Refusals.storeProbe(p.Cluster, next)
	return err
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

func (p *Plan) findBounds(ctx context.Context, k pods.Keeper) (memory, volume headroom.Bound, err error) {
	if p.Size.ReachedBytes >= sized.Ceiling(p.Cluster) {
		return headroom.None, headroom.None, nil
	}
	quotas, err := headroom.ReadQuotas(ctx, k.Live, p.Cluster.Namespace)
	if err != nil {
		return memory, volume, err
	}
	if memory, err = p.memoryBound(ctx, k, quotas); err != nil {
		return memory, volume, fmt.Errorf("dry-run larger pods: %w", err)
	}
	if volume, err = p.volumeBound(ctx, k.Client, quotas); err != nil {
		return memory, volume, fmt.Errorf("dry-run larger volume claims: %w", err)
	}
	return memory, volume, nil
}

// memoryBound is the largest limit that all pods may have, and that a replacement for any of them may have too.
// An instance without a pod counts in full against the quotas, so that the other instances leave its share alone.
func (p *Plan) memoryBound(ctx context.Context, k pods.Keeper, quotas headroom.Quotas) (headroom.Bound, error) {
	ceiling := sized.Ceiling(p.Cluster)
	limits := headroom.Demand{Resources: []corev1.ResourceName{corev1.ResourceLimitsMemory}}
	requests := headroom.Demand{Resources: []corev1.ResourceName{corev1.ResourceRequestsMemory, corev1.ResourceMemory}}
	requests.Charge = func(limit int64) int64 { return sized.Request(p.Cluster, limit) }
	var running []*corev1.Pod
	for _, m := range p.seen.Obs.Members {
		if !m.Wanted {
			continue
		}
		var charged corev1.ResourceRequirements
		if pod := p.seen.Pods[m.Name]; pod != nil && m.Pod.State != decide.PodEnded {
			charged = desired.Server(pod).Resources
		}
		limits.Present = append(limits.Present, charged.Limits.Memory().Value())
		requests.Present = append(requests.Present, charged.Requests.Memory().Value())
		if isResizable(m) {
			running = append(running, p.seen.Pods[m.Name])
		}
	}
	share := headroom.Lower(quotas.Share(limits, ceiling, mebibyte), quotas.Share(requests, ceiling, mebibyte))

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
func (p *Plan) volumeBound(ctx context.Context, api client.Client, quotas headroom.Quotas) (headroom.Bound, error) {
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
		share := quotas.Share(p.StorageDemand(claim.Spec.StorageClassName), largest, gibibyte)
		sizes := headroom.Range{Low: requested, High: min(largest, share.Bytes), Unit: gibibyte, Hint: hintOf(p.probe.volume)}
		admitted, err := headroom.Search(sizes, DryRunExpansion(ctx, api, claim))
		if err != nil {
			return bound, err
		}
		bound = headroom.Lower(bound, headroom.Lower(admitted, share))
	}
	return bound, nil
}

// StorageDemand is what the claims of the wanted instances are charged. A missing claim counts as 0, so that the other
// claims leave its share of a quota alone.
func (p *Plan) StorageDemand(class *string) headroom.Demand {
	demand := headroom.Demand{Resources: headroom.StorageResources(class)}
	for _, i := range p.observation.Instances {
		var requested int64
		if claim := p.seen.Claims[i.Name]; claim != nil {
			requested = claim.Spec.Resources.Requests.Storage().Value()
		}
		demand.Present = append(demand.Present, requested)
	}
	return demand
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
