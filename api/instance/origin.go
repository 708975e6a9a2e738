package instance

import (
	"context"
	"fmt"
)

// Origin is a server outside the cluster whose data the cluster moves in. Until the
// cutover the primary takes its data from there instead of from clients, and the other
// instances follow the primary as always.
type Origin struct {
	Endpoint
	User     string     `json:"user,omitempty"` // empty: the default user
	Password string     `json:"password,omitempty"`
	TLS      *OriginTLS `json:"tls,omitempty"` // nil: not encrypted
	// Revision names these settings. The status repeats it, so that the operator knows
	// which ones are in use.
	Revision string `json:"revision"`
	// Discard is a replication ID whose data an unrelated or rolled-back history of the Origin may replace.
	Discard string `json:"discard,omitempty"`
	// Standby is nil for a migration.
	Standby *StandbyTerms `json:"standby,omitempty"`
	// WithinMaxmemory keeps the link down while the Origin has more data than maxmemory, which a follower would otherwise
	// ignore until it is OOM-killed.
	WithinMaxmemory bool `json:"withinMaxmemory,omitempty"`
	// AllowFull lets the link begin although the Origin's maxmemory has no room for a backlog.
	AllowFull bool `json:"allowFull,omitempty"`
}

// OriginTLS says how to encrypt the links to an Origin.
type OriginTLS struct {
	CA         string `json:"ca,omitempty"`         // PEM of the authorities to trust; empty: those of the system
	ServerName string `json:"serverName,omitempty"` // that the certificate must have; empty: the host
	Cert       string `json:"cert,omitempty"`       // PEM of the client certificate; empty: none is shown
	Key        string `json:"key,omitempty"`
}

// OriginState is what a primary knows of the Origin that it follows. How the link is,
// Status.Upstream tells.
type OriginState struct {
	Revision string `json:"revision"`
	// Offset is the Origin's own replication offset when it was last asked, in bytes; nil
	// while it is not known, or when that is of another history than our data.
	Offset *int64 `json:"offset,omitempty"`
	// Obstacle is why a cutover would be refused, and what would help; empty when nothing
	// is known to be in the way.
	Obstacle string `json:"obstacle,omitempty"`
	// Differences names the Origin's settings and users that the cluster lacks, so that applications would get other
	// results. Uncompared names what the Origin does not show. Each is empty when there is nothing to say.
	Differences string `json:"differences,omitempty"`
	Uncompared  string `json:"uncompared,omitempty"`
	// Left: this instance has all data of the Origin that it is ever to have, and its role
	// has ended for that. The next primary of the cluster takes writes.
	Left bool `json:"left,omitempty"`
	// Remark is what to know about the Origin after the cutover; empty before it.
	Remark string `json:"remark,omitempty"`
	// AwaitsLog: the log on disk does not have the origin's data yet, so a cutover would fail.
	AwaitsLog bool `json:"awaitsLog,omitempty"`
	// Refusal says why the Origin's full resync is refused; empty when it is not. See Origin.Discard.
	Refusal string `json:"refusal,omitempty"`
	// LoginRefused: the Origin refuses the password. A link that was made earlier may still work.
	LoginRefused bool `json:"loginRefused,omitempty"`
	// SourceBytes is how much memory the Origin's data takes there; 0 while that is not known, and without
	// Origin.WithinMaxmemory. SourceTooLarge: the link is down for that reason.
	SourceBytes    int64 `json:"sourceBytes,omitempty"`
	SourceTooLarge bool  `json:"sourceTooLarge,omitempty"`
	// SourceFull says how the link would harm the Origin, and is held back for that; empty when it is not. See Origin.AllowFull.
	SourceFull string `json:"sourceFull,omitempty"`
	// Standby is zero without Origin.Standby.
	Standby StandbyState `json:"standby,omitzero"`
}

// CutoverMode says what becomes of the writers of the Origin.
type CutoverMode string

const (
	// CutoverStop has the Origin refuse writes for good, before the last byte is waited for.
	CutoverStop CutoverMode = "Stop"
	// CutoverStopped trusts the user that nobody writes there any more, and only waits.
	CutoverStopped CutoverMode = "Stopped"
	// CutoverLeave leaves at once with the data that has arrived, and tells the Origin nothing.
	CutoverLeave CutoverMode = "Leave"
)

// CutoverRequest: leave the Origin, then yield as after a handover. If that does not
// succeed within TimeoutMillis, the Origin takes writes as before, this instance follows it
// as before, and the answer is CodeOrigin.
type CutoverRequest struct {
	Epoch         uint64      `json:"epoch"` // the primary's own, current epoch
	BootID        string      `json:"bootID"`
	StatusSeq     uint64      `json:"statusSeq"` // the status on which this was decided
	Mode          CutoverMode `json:"mode"`
	TimeoutMillis int64       `json:"timeoutMillis"` // 1 to MaxCutoverMillis
	// Successor is where clients reach the cluster's primary. An Origin that can refuse
	// writes only as a replica is told to follow it.
	Successor Endpoint `json:"successor"`
}

// MaxCutoverMillis is the longest that writers of an Origin may have to wait.
const MaxCutoverMillis = 10_000

// Validate says which field is out of range; nil when none is.
func (r CutoverRequest) Validate() error {
	if err := validRequest(r.Epoch, r.BootID, r.StatusSeq); err != nil {
		return err
	}
	switch r.Mode {
	case CutoverStop, CutoverStopped, CutoverLeave:
	default:
		return fmt.Errorf("mode %q: want %s, %s or %s", r.Mode, CutoverStop, CutoverStopped, CutoverLeave)
	}
	if r.TimeoutMillis < 1 || r.TimeoutMillis > MaxCutoverMillis {
		return fmt.Errorf("timeoutMillis %d: want 1 to %d", r.TimeoutMillis, MaxCutoverMillis)
	}
	return r.Successor.validate("successor")
}

// Cutover sends a CutoverRequest.
func (c *Client) Cutover(ctx context.Context, r CutoverRequest) (*Status, error) {
	return c.post(ctx, PathCutover, r)
}
