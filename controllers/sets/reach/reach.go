// Package reach judges the addresses of a set's shards as a client would: does the name lead anywhere yet, and does the
// certificate cover it? The operator reaches instances by their pods' addresses, so its own contact proves neither.
//
// A Checker belongs to the reconcile of one set. What it remembers may be lost at any time, which only makes it wait again.
package reach

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

const (
	// loadBalancerDelay is what a new load balancer of AWS needs after it has got its name. A client that looks the
	// name up earlier caches the failure.
	loadBalancerDelay = 5 * time.Minute
	// Secrets cannot be watched. A certificate that covers its shard is read seldom, and one that does not is read often.
	rereadGood, rereadBad = 5 * time.Minute, time.Second
)

// Verdict is what clients find at a shard's address. Each text is the rest of a sentence that begins with the shard's name,
// and is empty when all is well.
type Verdict struct {
	// Unreachable: clients cannot use the address. NeedsPerson says that this will not end by itself.
	Unreachable string
	NeedsPerson bool
	// Settling: the address exists, but is too new to rely on.
	Settling string
	// Unrouted: the primary is so new that the Service may still lead nowhere, or to the previous primary.
	Unrouted string

	certificate *x509.Certificate // nil without TLS
}

// Covers reports whether clients can verify the shard's instances at an address, given as host:port.
func (v Verdict) Covers(address string) bool {
	return v.certificate == nil || v.certificate.VerifyHostname(hostOf(address)) == nil
}

func hostOf(address string) string {
	host, _, _ := net.SplitHostPort(address) // the CRD admits no address without a port
	return host
}

// Checker judges the shards of one set. Set its exported fields before the first use.
type Checker struct {
	Cached client.Reader // for Services
	Live   client.Reader // for Secrets
	// RoutingDelay is how long nodes may take to follow a change of a Service. Nothing reports when they have.
	RoutingDelay time.Duration

	shards map[types.UID]*known
}

type known struct {
	generation    int64 // of the shard when its certificate was read
	readAt        time.Time
	certificate   *x509.Certificate
	provisionedAt time.Time
}

// Forget drops what is known of a shard that has been deleted.
func (c *Checker) Forget(shard types.UID) { delete(c.shards, shard) }

// Check judges one shard.
func (c *Checker) Check(ctx context.Context, set *v1alpha1.LockstepShardSet, shard *v1alpha1.LockstepCluster, now time.Time) Verdict {
	if c.shards == nil {
		c.shards = map[types.UID]*known{}
	}
	if c.shards[shard.UID] == nil {
		c.shards[shard.UID] = &known{}
	}
	v := c.checkCertificate(ctx, set, shard, now)
	if v.Unreachable == "" && set.Spec.Announce != "" {
		v.Unreachable, v.Settling = c.checkService(ctx, set, shard, now)
	}
	if last := shard.Status.LastFailover; last != nil && now.Sub(last.CompletedAt.Time) < c.RoutingDelay {
		v.Unrouted = fmt.Sprintf("has a new primary, which its Service may need up to %v to route to", c.RoutingDelay)
	}
	return v
}

func (c *Checker) checkCertificate(ctx context.Context, set *v1alpha1.LockstepShardSet, shard *v1alpha1.LockstepCluster, now time.Time) Verdict {
	if shard.Spec.TLS == nil {
		return Verdict{}
	}
	k, address := c.shards[shard.UID], desired.ShardAddress(set, shard.Name)
	every := rereadBad
	if k.certificate != nil && k.generation == shard.Generation && k.certificate.VerifyHostname(hostOf(address)) == nil {
		every = rereadGood
	}
	if now.Sub(k.readAt) >= every {
		k.readAt = now
		if certificate := c.readCertificate(ctx, shard); certificate != nil {
			k.certificate, k.generation = certificate, shard.Generation
		}
	}
	v := Verdict{certificate: k.certificate}
	shown := meta.FindStatusCondition(shard.Status.Conditions, v1alpha1.ConditionCertificateValid)
	switch own := shard.Spec.TLS.CertificateSecret; {
	case k.certificate == nil:
		v.Unreachable = "has no certificate yet"
	case !v.Covers(address) && own != nil:
		v.NeedsPerson = true
		v.Unreachable = fmt.Sprintf("is announced as %s, which the certificate in the Secret %s does not cover. Add that name to the certificate. "+
			"A new shard always gets a new name, so a wildcard is best", hostOf(address), own.Name)
	case !v.Covers(address):
		v.Unreachable = "is waiting for a certificate for " + hostOf(address)
	case shown != nil && shown.Reason == v1alpha1.ReasonCertificateSpreads:
		v.Settling = "has instances that still present the previous certificate"
	}
	return v
}

// readCertificate returns the one that the shard's instances are to show; nil if it cannot be read now.
func (c *Checker) readCertificate(ctx context.Context, shard *v1alpha1.LockstepCluster) *x509.Certificate {
	secret := &corev1.Secret{}
	if c.Live.Get(ctx, client.ObjectKey{Namespace: shard.Namespace, Name: desired.ClientSecretName(shard.Name)}, secret) != nil {
		return nil
	}
	block, _ := pem.Decode(secret.Data[corev1.TLSCertKey])
	if block == nil {
		return nil
	}
	certificate, _ := x509.ParseCertificate(block.Bytes) // the shard's own conditions report one that is damaged
	return certificate
}

// checkService does not dial the announced address: it may not be routed from here, and a failed look-up would be cached.
func (c *Checker) checkService(ctx context.Context, set *v1alpha1.LockstepShardSet, shard *v1alpha1.LockstepCluster, now time.Time) (unreachable, settling string) {
	k, service := c.shards[shard.UID], &corev1.Service{}
	err := c.Cached.Get(ctx, client.ObjectKey{Namespace: shard.Namespace, Name: desired.ReadWriteName(shard.Name)}, service)
	balanced := service.Spec.Type == corev1.ServiceTypeLoadBalancer
	if err != nil || (balanced && len(service.Status.LoadBalancer.Ingress) == 0) {
		k.provisionedAt = time.Time{}
		return "is waiting for an external address of its Service " + desired.ReadWriteName(shard.Name), ""
	}
	if k.provisionedAt.IsZero() {
		k.provisionedAt = now
	}
	var delay time.Duration
	if set.Spec.AnnounceDelay != nil {
		delay = set.Spec.AnnounceDelay.Duration
	} else if balanced {
		delay = loadBalancerDelay
	}
	if ready := k.provisionedAt.Add(delay); now.Before(ready) {
		return "", fmt.Sprintf("has a new address, which is given until %s to become reachable (spec.announceDelay)", ready.UTC().Format(time.RFC3339))
	}
	return "", ""
}
