package replcheck

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/process/cpushare"
	"github.com/lockstep-db/lockstep/server/replication/contenthash"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Host is the server as a Checker sees it.
type Host interface {
	State() admit.State
	// Position returns the replication ID and offset.
	Position() (history string, offset int64)
	// LogPing appends a PING with an argument to the replication stream.
	LogPing(argument []byte)
	// Libraries returns the sources of the function libraries.
	Libraries() [][]byte
	// MayHaveOwnData reports whether the configuration lets this server's data differ from its primary's.
	MayHaveOwnData() bool
	// Changed is called when State has news other than progress.
	Changed()

	UnixMilli() int64
	Elapsed() time.Duration
	After(d time.Duration, f func()) link.Timer
	// Share returns how long work that can wait may take now, and how long it must rest afterwards.
	Share(usual time.Duration) (slice, rest time.Duration)
	CPU() cpushare.CPU
	// MayBuffer is how many bytes of old values a walk may keep.
	MayBuffer() int64
}

// Why a check is given up. Each completes "the check was given up, because".
const (
	becauseOfCut     = "a snapshot or a move of slots had to go first"
	becauseOfResync  = "a full resync had to go first"
	becauseOfMemory  = "too much data was replaced or deleted meanwhile"
	becauseOfHistory = "the primary changed"
	becauseOfPrimary = "the primary gave up"
	becauseOfNext    = "the next check began first"
	becauseOfMarker  = "this server began to follow after the check had started"
	becauseOfOwnData = "replica-read-only or replica-ignore-maxmemory lets this server's data differ"
)

// lookAgain is the pause of a check that waits: a follower's for the sums, and a primary's until it may write.
const lookAgain = 100 * time.Millisecond

// Checker is a server's part in consistency checks.
type Checker struct {
	// MakeWay, unless it is nil, is called before a check takes the cut. It ends work that has the cut and can wait, and
	// keeps such work back while hashing returns true.
	MakeWay func(hashing func() bool)

	host     Host
	keyspace *store.Keyspace
	log      link.Logger

	running *check // nil: there is none
	last    *instance.CheckResult
	found   []contenthash.Key // in the last check, of the keys that it was to find

	differences         streak
	repairing, repaired string // IDs of checks; see instance.FollowRequest.RepairAfter
}

// streak is the comparisons in a row in which the data differed; zero when the latest one agreed.
type streak struct {
	count   int
	history string // the replication ID during all of them
	lastID  string // of the latest check
}

// check is one that is under way.
type check struct {
	marker  marker
	leads   bool   // this server has logged the marker
	history string // the replication ID at the marker

	walk      *walk
	reference *contenthash.Sums // the primary's, once a follower has them
	givenUp   string            // why; a primary then has yet to tell its followers
	timer     link.Timer
}

// New returns a checker that costs nothing until a check starts.
func New(host Host, keyspace *store.Keyspace, log link.Logger) *Checker {
	return &Checker{host: host, keyspace: keyspace, log: log}
}

// Start begins a check on a primary. The request must be valid.
func (c *Checker) Start(r instance.CheckRequest) *instance.Error {
	id, _ := parseID(r.ID)
	switch {
	case (c.running != nil && c.running.marker.id == id) || (c.last != nil && c.last.ID == r.ID):
		return nil
	case !c.host.State().LogsChecks():
		return &instance.Error{Code: instance.CodeNotPrimary, Message: "only a primary that takes writes can start a check"}
	case c.running != nil:
		return &instance.Error{Code: instance.CodeConflict, Message: "check " + formatID(c.running.marker.id) + " is still running; wait for its end"}
	}
	_, offset := c.host.Position()
	begin := message{kind: kindBegin, marker: marker{id: id, offset: offset, atMillis: c.host.UnixMilli()}}
	begin.find, _ = parseKeyIDs(r.Find)
	if c.begin(begin) {
		c.running.leads = true
		c.host.LogPing(begin.encode())
	}
	return nil
}

// Receive takes the argument of a PING from the primary.
func (c *Checker) Receive(argument []byte) {
	m, ok := parse(argument)
	if !ok {
		return
	}
	if c.running != nil && c.running.marker != m.marker {
		// Also on a former primary, which has no followers left to tell. Its check must not take the next one's sums.
		c.record(c.running.marker.givenUp(becauseOfNext), nil)
	}
	switch {
	case m.kind == kindBegin && c.host.MayHaveOwnData():
		c.record(m.marker.givenUp(becauseOfOwnData), nil)
	case m.kind == kindBegin && c.running == nil:
		c.begin(m)
	case c.running == nil:
		if c.last == nil || c.last.ID != formatID(m.marker.id) {
			c.record(m.marker.givenUp(becauseOfMarker), nil)
		}
	case m.kind == kindSums:
		c.running.reference = m.sums
		c.advance()
	default:
		c.giveUp(becauseOfPrimary)
	}
}

// begin takes the cut, or records why it cannot.
func (c *Checker) begin(m message) (begun bool) {
	if c.MakeWay != nil {
		c.MakeWay(c.hashing)
	}
	w, err := beginWalk(c.host, c.keyspace, m.hashOptions(), c.advance, c.giveUp)
	if err != nil {
		c.record(m.marker.givenUp(becauseOfCut), nil)
		return false
	}
	c.running = &check{marker: m.marker, walk: w}
	c.running.history, _ = c.host.Position()
	c.advanceAfter(lookAgain)
	c.host.Changed()
	return true
}

func (c *Checker) hashing() bool {
	return c.running != nil && c.running.givenUp == "" && !c.running.walk.done
}

func (c *Checker) advanceAfter(d time.Duration) {
	k := c.running
	if k.timer != nil {
		k.timer.Stop()
	}
	k.timer = c.host.After(d, c.advance)
}

// advance ends the running check if it can.
func (c *Checker) advance() {
	k, state := c.running, c.host.State()
	history, _ := c.host.Position()
	switch {
	case k.reference != nil && k.walk.done:
		c.compare()
	case k.reference == nil && (history != k.history || k.leads == state.Any(admit.Passive)):
		c.record(k.marker.givenUp(becauseOfHistory), nil)
	case k.leads && k.givenUp != "" && state.LogsChecks():
		c.host.LogPing(message{kind: kindAbandon, marker: k.marker}.encode())
		c.record(k.marker.givenUp(k.givenUp), nil)
	case k.leads && k.givenUp == "" && k.walk.done && state.LogsChecks():
		sums, keys, found := k.walk.hasher.Result()
		c.host.LogPing(message{kind: kindSums, marker: k.marker, sums: sums}.encode())
		c.record(k.marker.result(instance.CheckReference, sums, keys), found)
	default:
		c.advanceAfter(lookAgain)
	}
}

func (c *Checker) compare() {
	k := c.running
	sums, keys, found := k.walk.hasher.Result()
	result := k.marker.result(instance.CheckSame, sums, keys)
	if *sums != *k.reference {
		result.Outcome = instance.CheckDifferent
		for _, id := range sums.Suspects(k.reference, instance.MaxSuspects) {
			result.Suspects = append(result.Suspects, id.String())
		}
		if c.differences.history != k.history {
			c.differences = streak{history: k.history}
		}
		c.differences.count++
		c.differences.lastID = result.ID
	}
	c.record(result, found)
}

// giveUp ends the running check. A primary tells its followers from a timer, because it may be in the middle of a command now.
func (c *Checker) giveUp(reason string) {
	k := c.running
	if !k.leads {
		c.record(k.marker.givenUp(reason), nil)
		return
	}
	k.walk.stop()
	k.givenUp = reason
	c.advanceAfter(0)
}

// record makes a result the last one. No check runs afterwards.
func (c *Checker) record(result *instance.CheckResult, found []contenthash.Key) {
	c.Close()
	c.last, c.found = result, found
	switch result.Outcome {
	case instance.CheckReference:
		c.differences = streak{}
		c.log.Noticef("Consistency check %s: logged the sums of %d keys at offset %d", result.ID, result.Keys, result.Offset)
	case instance.CheckSame:
		c.differences = streak{}
		c.log.Noticef("Consistency check %s: the data equals the primary's at offset %d", result.ID, result.Offset)
	case instance.CheckDifferent:
		c.log.Warningf("Consistency check %s: the data differs from the primary's at offset %d; see REPLCHECK STATUS", result.ID, result.Offset)
	case instance.CheckGivenUp:
		c.log.Noticef("Consistency check %s was given up, because %s", result.ID, result.Reason)
	}
	c.host.Changed()
}

func (m marker) result(outcome instance.CheckOutcome, sums *contenthash.Sums, keys int64) *instance.CheckResult {
	return &instance.CheckResult{ID: formatID(m.id), Offset: m.offset, AtMillis: m.atMillis, Outcome: outcome, Sum: sums.Total(), Keys: keys}
}

func (m marker) givenUp(reason string) *instance.CheckResult {
	return &instance.CheckResult{ID: formatID(m.id), Offset: m.offset, AtMillis: m.atMillis, Outcome: instance.CheckGivenUp, Reason: reason}
}

// Close drops the running check without a result.
func (c *Checker) Close() {
	if k := c.running; k != nil {
		k.walk.stop()
		k.timer.Stop()
		c.running = nil
	}
}

// ResyncBegins is called when a full resync begins to arrive.
func (c *Checker) ResyncBegins() {
	if c.running != nil {
		c.record(c.running.marker.givenUp(becauseOfResync), nil)
	}
}

// DataReplaced is called when a full resync is complete. No earlier result says anything of the new data.
func (c *Checker) DataReplaced() {
	if c.repairing != "" {
		c.repaired, c.repairing = c.repairing, ""
	}
	c.last, c.found = nil, nil
	c.differences = streak{}
	c.host.Changed()
}

// DifferedIn reports whether the data differed in a check, and was neither compared nor replaced since.
func (c *Checker) DifferedIn(id string) bool { return id != "" && id == c.differences.lastID }

// Differs reports whether the data differed in the last comparison, and was not replaced since.
func (c *Checker) Differs() bool { return c.differences.count > 0 }

// Repairing says after which check the next full resync is a repair; empty: after none.
func (c *Checker) Repairing(id string) { c.repairing = id }

// State returns what the operator is told.
func (c *Checker) State() *instance.CheckState {
	state := &instance.CheckState{Last: c.last, Differences: c.differences.count, RepairedAfter: c.repaired}
	if k := c.running; k != nil {
		state.Running = &instance.CheckProgress{ID: formatID(k.marker.id), Offset: k.marker.offset}
		state.Running.Keys, state.Running.TotalKeys = k.walk.hasher.Progress()
	}
	return state
}
