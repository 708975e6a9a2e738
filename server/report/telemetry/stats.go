package telemetry

import (
	"bytes"
	"math/bits"
	"time"

	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/report/waits"
)

// Stats are the counters of INFO since the start or CONFIG RESETSTAT.
type Stats struct {
	Connections  int64
	Rejected     int64
	Commands     int64
	NetInput     int64
	NetOutput    int64
	Reads        int64
	Writes       int64
	Turns        int64         // of the loop
	TurnTime     time.Duration // the time that these took, without waiting, estimated from one turn in TurnsPerLook
	LongestTurn  time.Duration
	CronTime     time.Duration // spent on periodic work
	MostCommands int64         // of one turn
	ErrorReplies int64
	// UnexpectedErrors are errors in reply to a primary or a replica. They may mean that the data
	// differs.
	UnexpectedErrors int64
	Blocked          int   // connections waiting now
	DroppedRequests  int64 // that were held back when their connection ended
	QueryLimitHits   int64
	OutputLimits     int64
	Denied           [acl.Reasons]int64 // by reason
	EvictedClients   int64
	Waits            waits.Meter
	ReleasedBefore   int // objects that the keyspace had released when these counters began

	Timed      bool          // latency-tracking: histograms are kept
	perCommand []commandStat // by Spec.ID
	errors     map[string]int64

	rates [rateKinds]rate
}

type commandStat struct {
	calls    int64
	time     time.Duration
	rejected int64
	failed   int64
	hist     *histogram // nil before the first call
}

// Init makes room for so many commands.
func (st *Stats) Init(commands int) {
	st.perCommand = make([]commandStat, commands)
	st.errors = map[string]int64{}
}

// Reset is CONFIG RESETSTAT.
func (st *Stats) Reset() {
	blocked, rates := st.Blocked, st.rates
	*st = Stats{Blocked: blocked, Timed: st.Timed, perCommand: make([]commandStat, len(st.perCommand)), errors: map[string]int64{}}
	for i := range rates {
		st.rates[i].samples = rates[i].samples
	}
}

// Ran counts a command, by its ID.
func (st *Stats) Ran(id int, took time.Duration, failed bool) {
	st.Commands++
	cs := &st.perCommand[id]
	cs.calls++
	cs.time += took
	if failed {
		cs.failed++
	}
	if !st.Timed {
		return
	}
	if cs.hist == nil {
		cs.hist = &histogram{}
	}
	cs.hist.add(took)
}

// TurnsPerLook is how many turns of the loop there are for each one that the server times:
// reading the clock would be a good part of the shortest ones.
const TurnsPerLook = 8

// Turned counts a turn of the loop that executed so many commands.
func (st *Stats) Turned(commands int64) {
	st.Turns++
	st.MostCommands = max(st.MostCommands, commands)
}

// Took adds the time of a turn, once for itself and once for each turn that was not timed.
func (st *Stats) Took(d time.Duration) {
	st.TurnTime += d * TurnsPerLook
	st.LongestTurn = max(st.LongestTurn, d)
}

// CommandTime is what all commands took together.
func (st *Stats) CommandTime() time.Duration {
	sum := time.Duration(0)
	for i := range st.perCommand {
		sum += st.perCommand[i].time
	}
	return sum
}

// RejectedCalls counts a command that was not run.
func (st *Stats) RejectedCalls(id int) { st.perCommand[id].rejected++ }

// maxErrorCodes bounds errorstats, because a script could invent codes for ever. The
// codes above the limit are counted together.
const (
	maxErrorCodes = 128
	otherErrors   = "ERRORSTATS_OVERFLOW"
)

// longestCode bounds a code, together with the minus before it and the space behind it.
const longestCode = 32

// CountError counts an error reply under its code. One that consists of a single word, or
// begins with a long one, has none, and counts as ERR, as in Redis. scripted says that a
// script may have made up the error.
func (st *Stats) CountError(reply []byte, scripted bool) {
	st.ErrorReplies++
	if len(reply) < 2 || reply[0] != '-' {
		return
	}
	code := []byte("ERR")
	if end := bytes.IndexByte(reply[:min(len(reply), longestCode)], ' '); end >= 0 {
		code = reply[1:end]
	}
	if _, known := st.errors[string(code)]; !known && scripted && len(st.errors) >= maxErrorCodes {
		code = []byte(otherErrors)
	}
	st.errors[string(code)]++
}

// histogram counts durations in buckets whose width is a quarter of their
// power of two: percentiles are exact to a quarter.
type histogram struct {
	count  int64
	bucket [160]int64 // 32 bits would last twelve hours at 100,000 calls a second
}

func (h *histogram) add(d time.Duration) {
	h.count++
	h.bucket[bucketOf(d)]++
}

func bucketOf(d time.Duration) int {
	n := uint64(max(d, 0))
	if n < 4 {
		return int(n)
	}
	log := bits.Len64(n) - 1 // 2 or more
	return min((log-1)*4+int(n>>(log-2)&3), len(histogram{}.bucket)-1)
}

// upper is the largest duration in a bucket.
func upper(bucket int) time.Duration {
	if bucket < 4 {
		return time.Duration(bucket)
	}
	log := bucket/4 + 1
	return time.Duration(uint64(4+bucket%4+1)<<(log-2) - 1)
}

// percentile is the duration that p percent of the samples do not exceed.
func (h *histogram) percentile(p float64) time.Duration {
	want := int64(p / 100 * float64(h.count))
	seen := int64(0)
	for i, n := range h.bucket {
		seen += n
		if n > 0 && seen >= max(want, 1) {
			return upper(i)
		}
	}
	return 0
}

// RateKind is what a rate counts per second.
type RateKind int

const (
	RateCommands  RateKind = iota
	RateInput              // bytes of clients
	RateOutput             // bytes for clients
	RateLinkInput          // bytes of replication links, like the next one
	RateLinkOutput
	RateTurns    // of the loop
	RateTurnTime // microseconds that these took
	rateKinds
)

// rate is an average over the last samples, taken ten times a second.
type rate struct {
	last    int64
	at      time.Duration
	samples [16]float64
	next    int
}

func (r *rate) sample(total int64, now time.Duration) {
	if span := now - r.at; span > 0 && r.at > 0 {
		r.samples[r.next] = float64(max(0, total-r.last)) / span.Seconds()
		r.next = (r.next + 1) % len(r.samples)
	}
	r.last, r.at = total, now
}

func (r *rate) perSecond() float64 {
	sum := 0.0
	for _, v := range r.samples {
		sum += v
	}
	return sum / float64(len(r.samples))
}

// Sample updates the rates, at most about once in interval. The other two are bytes of replication links so far.
func (st *Stats) Sample(now, interval time.Duration, linkInput, linkOutput int64) {
	if now-st.rates[RateCommands].at < interval*9/10 {
		return
	}
	for kind, total := range [rateKinds]int64{RateCommands: st.Commands, RateInput: st.NetInput, RateOutput: st.NetOutput,
		RateLinkInput: linkInput, RateLinkOutput: linkOutput, RateTurns: st.Turns, RateTurnTime: st.TurnTime.Microseconds()} {
		st.rates[kind].sample(total, now)
	}
}

// PerSecond is a rate over the last samples.
func (st *Stats) PerSecond(kind RateKind) float64 { return st.rates[kind].perSecond() }

// Command returns how often a command has run, by its ID, and for how long in all.
func (st *Stats) Command(id int) (calls int64, took time.Duration) {
	return st.perCommand[id].calls, st.perCommand[id].time
}
