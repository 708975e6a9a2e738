package instance

import (
	"context"
	"fmt"
)

// A consistency check compares the data of servers at one offset of the replication stream. The primary logs a
// marker, at which it and every follower hash their data. Then it logs its own sums, and each follower compares.
//
// A primary with an Origin cannot add to the stream. It and its replicas take part in the checks of that origin.

// PathCheck starts a consistency check: POST CheckRequest -> Status. Servers without Status.Check do not know it.
const PathCheck = "/v1/check"

const (
	// CheckIDLength is the number of hex digits in the ID of a check, and in that of a key.
	CheckIDLength = 16
	// MaxSuspects is how many key IDs a CheckResult has, and a CheckRequest may have, at most.
	MaxSuspects = 16
)

// CheckRequest: start a consistency check. Only a primary that takes writes can (CodeNotPrimary), and not while
// another check runs (CodeConflict). A request with the ID of the running or the last check changes nothing.
// A primary that has to give way to other work accepts the request, and reports CheckGivenUp.
type CheckRequest struct {
	Epoch uint64 `json:"epoch"`
	ID    string `json:"id"` // CheckIDLength hex digits, new for each check
	// Find are Suspects of an earlier check. Each server notes the names of those keys, and shows them
	// in REPLCHECK STATUS. Names are users' data, so no Status has them.
	Find []string `json:"find,omitempty"`
}

// CheckState is what an instance knows of consistency checks. It is not stored: a restart forgets it.
type CheckState struct {
	// Running is the check whose sums are being made, or wait for the primary's; nil when there is none.
	Running *CheckProgress `json:"running,omitempty"`
	// Last is the latest check that has ended; nil when none has since the data was loaded.
	Last *CheckResult `json:"last,omitempty"`
	// Differences counts the comparisons in a row in which the data differed, up to the latest one. A check that
	// was given up is no comparison. The count starts again when a full resync replaces the data, and with a
	// check that another primary has started.
	Differences int `json:"differences,omitempty"`
	// RepairedAfter is the last FollowRequest.RepairAfter whose full resync is complete.
	RepairedAfter string `json:"repairedAfter,omitempty"`
}

// SameStanding reports whether two states differ in no more than progress. Either may be nil.
func (s *CheckState) SameStanding(o *CheckState) bool {
	if s == nil || o == nil {
		return s == o
	}
	return (s.Running == nil) == (o.Running == nil) && s.Differences == o.Differences && s.RepairedAfter == o.RepairedAfter &&
		(s.Last == nil) == (o.Last == nil) && (s.Last == nil || s.Last.ID == o.Last.ID)
}

// CheckProgress is a check under way.
type CheckProgress struct {
	ID        string `json:"id"`
	Offset    int64  `json:"offset"` // bytes of the stream before the marker
	Keys      int64  `json:"keys"`   // hashed so far
	TotalKeys int64  `json:"totalKeys"`
}

// CheckOutcome says how a check has ended on one instance.
type CheckOutcome string

const (
	CheckReference CheckOutcome = "Reference" // this instance has logged the sums with which the others compare
	CheckSame      CheckOutcome = "Same"      // its data equals that of the server that logged the sums
	CheckDifferent CheckOutcome = "Different"
	CheckGivenUp   CheckOutcome = "GivenUp" // nothing was compared; Reason says why
)

// CheckResult is a check that has ended on one instance.
type CheckResult struct {
	ID       string       `json:"id"`
	Offset   int64        `json:"offset"`   // bytes of the stream before the marker
	AtMillis int64        `json:"atMillis"` // the primary's Unix time at the marker
	Outcome  CheckOutcome `json:"outcome"`
	// Reason is a clause such as "a snapshot had to go first"; empty unless the check was given up.
	Reason string `json:"reason,omitempty"`
	// Sum is equal on instances with equal data, within one check. So it shows whether two replicas that differ
	// from the primary agree with each other. Empty when the check was given up.
	Sum  string `json:"sum,omitempty"`
	Keys int64  `json:"keys"` // that went into Sum
	// Suspects are the IDs of some keys that differ, for CheckRequest.Find. They are hashes, and can be missing.
	Suspects []string `json:"suspects,omitempty"`
}

// Validate returns which field is out of range; nil when none is.
func (r CheckRequest) Validate() error {
	if !ValidCheckID(r.ID) {
		return fmt.Errorf("id %.100q: want %d hex digits", r.ID, CheckIDLength)
	}
	if len(r.Find) > MaxSuspects {
		return fmt.Errorf("find: %d key IDs, want at most %d", len(r.Find), MaxSuspects)
	}
	for _, id := range r.Find {
		if !ValidCheckID(id) {
			return fmt.Errorf("find: %.100q: want a key ID of %d hex digits", id, CheckIDLength)
		}
	}
	return validEpoch(r.Epoch)
}

// ValidCheckID reports whether id is well formed as the ID of a check, or of a key.
func ValidCheckID(id string) bool { return len(id) == CheckIDLength && isHex(id) }

// Check sends a CheckRequest.
func (c *Client) Check(ctx context.Context, r CheckRequest) (*Status, error) {
	return c.post(ctx, PathCheck, r)
}
