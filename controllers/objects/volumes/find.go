// Package volumes finds a cluster's volume claims, says what they may hold, and creates, adopts, grows and deletes
// them. It keeps nothing between reconciles.
package volumes

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// Known is the result of looking for a volume claim.
type Known struct {
	Claim *corev1.PersistentVolumeClaim // nil when there is none, or when Err is set
	Err   error                         // why the search failed, or errNotAsked
}

// errNotAsked says that a claim is not in the cache, and that there was no time to ask
// the API server for it.
var errNotAsked = errors.New("the API server was not asked")

// claimDeadline is how long to wait for the API server's answer about a claim. A
// claim that is still unknown then counts as one that may hold data.
const claimDeadline = time.Second

// Find finds the instances' volume claims by their names. A claim that was restored
// from a backup has none of the operator's labels, so the caches do not hold it; if
// it were overlooked, its instance would count as empty, and be wiped.
//
// Claims that were kept when the cluster was scaled down are among them. live tells whether
// to ask the API server for those that the caches do not hold.
func Find(ctx context.Context, caches, api client.Reader, c *v1alpha1.LockstepCluster, instances []string, live bool) (map[string]Known, error) {
	list := &corev1.PersistentVolumeClaimList{}
	if err := caches.List(ctx, list, scope.Of(c)); err != nil {
		return nil, fmt.Errorf("list volume claims: %w", err)
	}
	claims := map[string]Known{}
	for i := range list.Items {
		claim := &list.Items[i]
		instance, _ := strings.CutSuffix(claim.Name, desired.ClaimName(""))
		if _, ok := desired.Ordinal(c.Name, instance); ok {
			claims[instance] = Known{Claim: claim}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, claimDeadline)
	defer cancel()
	for _, name := range instances {
		if _, cached := claims[name]; cached {
			continue
		}
		if !live {
			claims[name] = Known{Err: errNotAsked}
			continue
		}
		claim := &corev1.PersistentVolumeClaim{}
		key := types.NamespacedName{Namespace: c.Namespace, Name: desired.ClaimName(name)}
		switch err := api.Get(ctx, key, claim); {
		case apierrors.IsNotFound(err):
			claims[name] = Known{}
		case err != nil:
			claims[name] = Known{Err: err}
		default:
			claims[name] = Known{Claim: claim}
		}
	}
	return claims, nil
}

// Existing returns the claims that were found, by the instance's name.
func Existing(known map[string]Known) map[string]*corev1.PersistentVolumeClaim {
	claims := map[string]*corev1.PersistentVolumeClaim{}
	for instance, one := range known {
		if one.Claim != nil {
			claims[instance] = one.Claim
		}
	}
	return claims
}

// State says what an instance's volume may hold.
func State(c *v1alpha1.LockstepCluster, instance string, known Known) decide.ClaimState {
	claim := known.Claim
	switch {
	case desired.BeginsWithCopy(c, instance) && (c.Spec.Storage.Ephemeral || known.Err == nil && claim == nil):
		return decide.ClaimPrepared // it is not empty, although it has never run
	case c.Spec.Storage.Ephemeral:
		return decide.ClaimEphemeral
	case known.Err != nil:
		return decide.ClaimUnknown
	case claim == nil:
		return decide.ClaimMissing
	case claim.Status.Phase == corev1.ClaimLost:
		return decide.ClaimLost
	case claim.Status.Phase == corev1.ClaimBound || claim.Spec.VolumeName != "":
		hadPrimary := decide.HadPrimary(&c.Status)
		if !hadPrimary && desired.MadeFor(c, claim) && !desired.BeginsWithCopy(c, instance) {
			return decide.ClaimNew
		}
		if claim.DeletionTimestamp != nil {
			return decide.ClaimDeleted
		}
		return decide.ClaimBound
	case !desired.BeginsEmpty(claim), desired.BeginsWithCopy(c, instance):
		return decide.ClaimPrepared
	}
	return decide.ClaimUnbound
}
