// Package headroom finds out how large the API server lets pods and claims become, before anything is requested.
//
// Bounds on single objects, such as a LimitRange, an admission policy or a storage class that cannot expand, are found by
// dry runs (Search). ResourceQuotas are read instead (quota.go), because a dry run cannot show whether a quota has room
// for all instances at once. Both need only rights within the namespace. The package keeps no state.
package headroom

import (
	"math"

	"github.com/lockstep-db/lockstep/controllers/objects/owned"
)

// Bound is the largest size that is allowed.
type Bound struct {
	Bytes int64
	// Cause is Kubernetes' reason for refusing more. It is empty if nothing was refused.
	Cause string
}

// None is the absence of a bound.
var None = Bound{Bytes: math.MaxInt64}

// Lower returns the lower of two bounds.
func Lower(a, b Bound) Bound {
	if b.Bytes < a.Bytes {
		return b
	}
	return a
}

// Range is the sizes to search, in bytes.
type Range struct {
	// Low is taken to be allowed, and is not tried.
	Low, High int64
	// Unit is the precision of the result.
	Unit int64
	// Hint is the result of an earlier search, or 0. If it still holds, the search takes two requests.
	Hint int64
}

// Search finds the largest size that a dry run accepts, by bisection. The result is None if r.High is accepted. Errors
// that are no refusal end the search.
func Search(r Range, dryRun func(bytes int64) error) (Bound, error) {
	allowed, refused, cause := r.Low, int64(math.MaxInt64), ""
	try := func(bytes int64) error {
		if bytes <= allowed || bytes >= refused || bytes > r.High {
			return nil
		}
		err := dryRun(bytes)
		switch {
		case err == nil:
			allowed = bytes
		case owned.Refused(err):
			refused, cause = bytes, owned.RefusalInWords(err)
		default:
			return err
		}
		return nil
	}
	above := func(bytes int64) int64 { return (bytes/r.Unit + 1) * r.Unit }
	// Most often everything is allowed, or nothing, or as much as the last time.
	likely := []int64{r.High, above(r.Low)}
	if r.Hint > 0 {
		likely = []int64{above(r.Hint), r.Hint, r.High, above(r.Low)}
	}
	for _, bytes := range likely {
		if err := try(bytes); err != nil {
			return None, err
		}
	}
	if cause == "" {
		return None, nil
	}
	for above(allowed) < refused {
		middle := (allowed + (refused-allowed)/2) / r.Unit * r.Unit
		if err := try(max(middle, above(allowed))); err != nil {
			return None, err
		}
	}
	return Bound{Bytes: allowed, Cause: cause}, nil
}
