package instance

import "context"

// PathVouch lets an instance answer reads during an outage: POST VouchRequest -> Status. Servers without Status.Reads do not
// know it.
const PathVouch = "/v1/vouch"

// ReadVerdict says whether an instance can show that its data was current within StaleAfter.
type ReadVerdict string

// The verdicts. Servers of 0.8.0 have none, and answer with data of any age.
const (
	ReadsFresh    ReadVerdict = "Fresh"
	ReadsDoubtful ReadVerdict = "Doubtful" // fresh, but for less than half of StaleAfter
	ReadsStale    ReadVerdict = "Stale"    // reads are refused
	ReadsAnyAge   ReadVerdict = "AnyAge"   // replica-serve-stale-data is yes
)

// VouchRequest says that no primary accepted writes when the instance made the status StatusSeq, and that the instance had
// all known ones. The instance answers reads for StaleAfter from then, so a request that is delayed does no harm.
type VouchRequest struct {
	BootID    string `json:"bootID"`
	StatusSeq uint64 `json:"statusSeq"`
}

// Validate returns which field is out of range; nil when none is.
func (r VouchRequest) Validate() error { return validBasis(r.BootID, r.StatusSeq) }

// Vouch sends a VouchRequest.
func (c *Client) Vouch(ctx context.Context, r VouchRequest) (*Status, error) {
	return c.post(ctx, PathVouch, r)
}
