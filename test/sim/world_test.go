package sim

import (
	"container/heap"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// timeline is the clock and the transcript. Everything happens in events, one after the other.
type timeline struct {
	rng    *rand.Rand
	now    time.Duration
	events eventQueue
	nextID int

	occurred   map[occurrence]int
	transcript []string
	broken     string // the first invariant that did not hold
}

// world is one cluster with its operators and its network.
type world struct {
	*timeline
	source, standby *world    // the cluster in the other region, if there is one
	archive         *archiver // nil: there is no backup
	losses          losses
	corruption      corruption
	troubles        troubles
	shard           *shard // nil unless the cluster is one of a set
	deleted         bool   // its periodic work has ended

	api       *apiServer
	servers   []*server
	operators []*operator
	cut       map[[2]string]time.Duration // pairs of processes that cannot talk, and until when
	slow      slowness
	times     writeTimes
	acks      acknowledgements
	// unschedulable are the instances whose next pod finds no node.
	budget        desired.Evictions
	vacancy       vacancy
	nodeOf        map[*server]string // of those that share a node
	unschedulable map[*server]bool
	congested     time.Duration // until then many messages take long
	healedAt      time.Duration // when lasting faults have ended
	quietUntil    time.Duration // no random fault comes before
	calm          int           // percent of the moments for a random fault at which none comes

	faultDice *rand.Rand
	smooth    bool          // nothing takes long by chance
	settings  config.Config // with which servers start

	reached   []uint8 // by write: the servers that have had it as replicas
	clients   clients
	undecided bool // it ended with a question to a human
	lostAll   bool // that question was whether to start empty, and not about contradicting data
	mutation  mutation
	restored  bool // the status has gone back to a backup
	recreated bool // the cluster was deleted and created again over its volumes
}

type event struct {
	at  time.Duration
	id  int // events of the same time happen in the order in which they were made
	run func()
}

type eventQueue []event

func (q eventQueue) Len() int { return len(q) }
func (q eventQueue) Less(i, j int) bool {
	return q[i].at < q[j].at || q[i].at == q[j].at && q[i].id < q[j].id
}
func (q eventQueue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *eventQueue) Push(x any)   { *q = append(*q, x.(event)) }
func (q *eventQueue) Pop() any {
	old := *q
	last := old[len(old)-1]
	*q = old[:len(old)-1]
	return last
}

// after runs f later.
func (w *world) after(d time.Duration, f func()) {
	w.nextID++
	w.events = append(w.events, event{w.now + d, w.nextID, f})
	heap.Fix(&w.events, len(w.events)-1) // heap.Push would allocate
}

// every runs f again and again, at slightly irregular times.
func (w *world) every(d time.Duration, f func()) {
	w.after(w.upTo(d), func() {
		if !w.deleted {
			f()
			w.every(d, f)
		}
	})
}

// regularly runs f again and again, at regular times.
func (w *world) regularly(d time.Duration, f func()) {
	w.after(d, func() {
		f()
		w.regularly(d, f)
	})
}

func (w *world) say(format string, args ...any) {
	w.transcript = append(w.transcript, fmt.Sprintf("%11.6fs  ", w.now.Truncate(time.Microsecond).Seconds())+fmt.Sprintf(format, args...))
}

// occurrence is a step, a proof or the like that has occurred in a history.
type occurrence struct{ kind, name string }

func (w *world) occurs(kind, name string) {
	if w.occurred == nil {
		w.occurred = map[occurrence]int{}
	}
	w.occurred[occurrence{kind, name}]++
}

// fail notes the first invariant that is broken.
func (w *world) fail(format string, args ...any) {
	if w.broken == "" {
		w.broken = fmt.Sprintf(format, args...)
		w.say("BROKEN: %s", w.broken)
	}
}

// run lets events happen until the time is reached or an invariant is broken.
func (w *world) run(until time.Duration) {
	for len(w.events) > 0 && w.events[0].at <= until && w.broken == "" {
		e := heap.Pop(&w.events).(event)
		w.now = e.at
		e.run()
		w.checkInvariants()
	}
	w.now = max(w.now, until)
}

func (w *world) upTo(d time.Duration) time.Duration {
	if d <= 0 {
		return 0
	}
	return time.Duration(w.rng.Int64N(int64(d)))
}

func (w *world) chance(percent int) bool { return w.rng.IntN(100) < percent }

// delay is how long a message is under way. Now and then one takes long.
func (w *world) delay() time.Duration {
	switch {
	case w.smooth:
	case w.now < w.congested && w.chance(30), w.chance(1):
		return w.upTo(1500 * time.Millisecond)
	case w.chance(10):
		return w.upTo(60 * time.Millisecond)
	}
	return 200*time.Microsecond + w.upTo(3*time.Millisecond)
}

func pair(a, b string) [2]string {
	if a > b {
		a, b = b, a
	}
	return [2]string{a, b}
}

func (w *world) reachable(a, b string) bool { return w.cut[pair(a, b)] <= w.now }

// process is what servers and operators have in common.
type process struct {
	world  *world
	name   string
	alive  bool
	boots  int           // grows with each start
	frozen time.Duration // stopped until then
	skew   time.Duration // of its clock, which otherwise runs like all others
}

// clock is the process's own.
func (p *process) clock() time.Duration { return p.world.now + p.skew }

// stopped reports whether the process executes nothing at the moment.
func (p *process) stopped() bool { return p.frozen > p.world.now }

// deliver brings a message to a process: it is lost when the process is out of reach
// when it is sent or when it arrives, it waits while the process is stopped, and it
// is for this boot only.
func (w *world) deliver(from string, to *process, f func()) {
	boot := to.boots
	if !w.reachable(from, to.name) {
		return
	}
	w.after(w.delay(), func() { w.arrive(from, to, boot, f) })
}

func (w *world) arrive(from string, to *process, boot int, f func()) {
	switch {
	case !w.reachable(from, to.name) || !to.alive || to.boots != boot:
	case to.stopped():
		w.after(to.frozen-w.now+w.upTo(5*time.Millisecond), func() { w.arrive(from, to, boot, f) })
	default:
		f()
	}
}
