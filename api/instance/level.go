package instance

import (
	"context"
	"net/http"
	"strconv"
	"sync"
)

// During an upgrade the operator looks after older servers, and after a rollback after
// newer ones. Three rules let them understand each other:
//
//   - Both ignore unknown fields, in requests and in statuses.
//   - Both report the level of this API that they understand in the header LevelHeader
//     of each request and answer. A field or path that the other side must not ignore
//     raises the level.
//   - A Client speaks to an older server at that server's level, and a server
//     accepts the requests of older operators.
//
// Servers that report no level have level 0. They refuse unknown fields. Their orders do
// not name the status on which they were decided, so a late one can undo a newer one, until
// the next is sent. Every LeaseRequest of theirs also sets the lease's terms, and one with
// the StatusSeq 0 does nothing else.

// Level is the level of the instance API that this version understands.
const Level = 2

// LevelHeader is the HTTP header in which both sides report their level, a decimal number.
const LevelHeader = "Lockstep-Api-Level"

// peer is what a client knows of the server behind its address. It is safe for
// concurrent use.
type peer struct {
	mu     sync.Mutex // guards what follows
	known  bool       // it has answered
	level  int
	bootID string // of the newest status
	seq    uint64 // its number
	lease  Lease  // what it said of the lease; zero when the server was not a primary
}

func (p *peer) answered(h http.Header) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.known, p.level = true, parseLevel(h.Get(LevelHeader))
}

// parseLevel reads a LevelHeader; without one the level is 0.
func parseLevel(header string) int {
	level, err := strconv.Atoi(header)
	if err != nil {
		return 0
	}
	return level
}

// noteStatus takes in a status, or nil. It ignores one that a newer status has overtaken, which
// would bring back old terms of the lease.
func (p *peer) noteStatus(st *Status) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if st == nil || st.BootID == p.bootID && st.Seq < p.seq {
		return
	}
	p.bootID, p.seq, p.lease = st.BootID, st.Seq, Lease{}
	if st.Lease != nil {
		p.lease = *st.Lease
	}
}

// terms returns the terms of the lease that the server reported last.
func (p *peer) terms() Lease {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.lease
}

func (p *peer) isOld() (old, known bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.level == 0, p.known
}

// AtLevelZero reports whether the server has answered, and has level 0.
func (c *Client) AtLevelZero() bool {
	old, known := c.peer.isOld()
	return old && known
}

// toLevelZero reports whether the server wants requests of level 0. It asks for a status
// if the server has not answered anything yet.
func (c *Client) toLevelZero(ctx context.Context) (bool, error) {
	if old, known := c.peer.isOld(); known {
		return old, nil
	}
	if _, err := c.Status(ctx); err != nil {
		return false, err
	}
	old, _ := c.peer.isOld()
	return old, nil
}

// dropForLevelZero empties a field that a server of level 0 would refuse. Without that field a request
// waits for no status.
func (c *Client) dropForLevelZero(ctx context.Context, field *string) error {
	if *field == "" {
		return nil
	}
	old, err := c.toLevelZero(ctx)
	if old {
		*field = ""
	}
	return err
}

// inTurn sends LeaseRequests of level 0 one after the other: a renewal that overtook
// new terms would bring the old ones back.
func (c *Client) inTurn(ctx context.Context, request func() LeaseRequest) (*Status, error) {
	select {
	case c.leaseTurn <- struct{}{}:
		defer func() { <-c.leaseTurn }()
		return c.post(ctx, PathLease, request())
	case <-ctx.Done():
		return nil, c.failed(ctx, ctx.Err())
	}
}

func (r FollowRequest) levelZero() FollowRequest {
	r.Primary.Name, r.Zone, r.ReplicationID, r.Ancestors = "", "", "", ""
	r.BootID, r.StatusSeq, r.ClusterUID, r.RepairAfter, r.RoutingDelayMillis = "", 0, "", "", 0
	return r
}

func (r HandoverRequest) levelZero() HandoverRequest {
	r.BootID, r.StatusSeq, r.CatchUp, r.PatienceMillis, r.LastCopyMillis = "", 0, false, 0, 0
	return r
}

// levelZero adds the terms in force, because a server of level 0 takes them from
// every renewal.
func (r LeaseRequest) levelZero(inForce Lease) LeaseRequest {
	r.Members, r.LeaseMillis = inForce.Members, inForce.DurationMillis
	return r
}

func (r TermsRequest) levelZero() LeaseRequest {
	return LeaseRequest{Epoch: r.Epoch, BootID: r.BootID, Members: r.Members, LeaseMillis: r.LeaseMillis}
}
