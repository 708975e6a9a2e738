package liveness

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// Confirmed reports whether a direct request to a lost primary has failed recently enough to replace that primary. The
// verdict alone is not enough: the network may have recovered while the operator had no CPU to dial again.
//
// The request must have failed after the newest status arrived, and less than the detection timeout before at. If the
// instance has hung up, the request must also have failed after the stream broke.
func Confirmed(e Evidence, at time.Time, timeout time.Duration) bool {
	if e.ConfirmedAt.Before(e.silentSince()) {
		return false
	}
	if e.HungUp && e.ConfirmedAt.Before(e.BrokenAt) {
		return false
	}
	return at.Sub(e.ConfirmedAt) < timeout
}

// IsEvidence reports whether the error of a request or of a dial shows that the instance cannot be reached. An error with an
// API error code does not, because the instance itself has sent that error. Neither does a failure that the operator has
// caused by being late or by cancelling the request.
func IsEvidence(err error) bool {
	if err == nil || instance.CodeOf(err) != "" {
		return false
	}
	failure := instance.FailureOf(err)
	return failure != instance.FailureLate && failure != instance.FailureCancelled
}
