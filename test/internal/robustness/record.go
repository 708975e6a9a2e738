package robustness

import (
	"slices"
	"time"
)

// Record is all that the judge knows of an episode. Each time.Duration that stands for a moment counts from the episode's start.
type Record struct {
	Episode   Episode
	Instances []string
	Faults    []Fault
	Requests  []Request // in the order of their ends
	Statuses  []Status
	// Consents are the moments at which the test has run the command in the status.
	Consents []time.Duration `json:",omitempty"`
	// Anomalies are what the checker of serializability has found, if the cluster promises that.
	Anomalies []string `json:",omitempty"`
	// Recovered says that the cluster was Healthy again, and accepted writes, soon after all faults had ended.
	Recovered bool
	// Earlier is the first play of the episode, if that has failed on an overloaded machine.
	Earlier *Record `json:",omitempty"`
	End     time.Duration
	Load    Load
}

// Fault is something that the test has done, in the terms of its effects.
type Fault struct {
	Name        string
	From, Until time.Duration
	// Planned says that the cluster was asked to move or replace instances, and Unfinished that it has not done so in time.
	Planned    bool `json:",omitempty"`
	Unfinished bool `json:",omitempty"`
	// Impairs are the instances that cannot be counted on to lead, or to hold new writes.
	Impairs []string `json:",omitempty"`
	// Lags are the instances that work, but fall behind.
	Lags []string `json:",omitempty"`
	// Effect is what has happened to the instances of both lists. Peer is the other end of their link, if the effect concerns one.
	Effect Effect `json:",omitempty"`
	Peer   string `json:",omitempty"`
	// Short says that the test has ended the fault after a set time, about as long as the lease.
	Short bool `json:",omitempty"`
	// Silences says that requests or replies may lie in a socket or on a network, where no server can end their wait.
	Silences bool `json:",omitempty"`
	// FillsMemory says that writes which need memory have to wait.
	FillsMemory bool `json:",omitempty"`
	// Delay is what the manual lets the fault add to each of its times.
	Delay time.Duration `json:",omitempty"`
	// RoutingDelay is how late a change of a Service may reach the clients, and StartDelay how late a new pod's server starts.
	RoutingDelay time.Duration `json:",omitempty"`
	StartDelay   time.Duration `json:",omitempty"`
	// ShutsDown says that the servers on the primary's node have got SIGTERM, and that the node is about to be off.
	ShutsDown bool `json:",omitempty"`
	// Notice is how long before From the cluster could know that the fault would come.
	Notice time.Duration `json:",omitempty"`
}

// Effect is a state of an instance.
type Effect string

// The effects.
const (
	Killed     Effect = "killed"      // and Kubernetes starts it again
	NoNode     Effect = "no-node"     // it has exited, and its pod finds no node
	Silent     Effect = "silent"      // it is frozen, or its node is cut off
	PoweredOff Effect = "powered-off" // its node is off
	DiskHangs  Effect = "disk-hangs"  // or fails
	ShutDown   Effect = "shut-down"   // its file system needs a new mount
	VolumeLost Effect = "volume-lost" // and it has no data yet
	CutOff     Effect = "cut-off"     // from the Peer
	SlowLink   Effect = "slow-link"   // to the Peer
	Evicted    Effect = "evicted"     // its pod is deleted in order, and it gets another
	Drained    Effect = "drained"     // the same, and the next pod finds no node
)

func (f Fault) strikes(name string) bool {
	return slices.Contains(f.Impairs, name) || slices.Contains(f.Lags, name)
}

func (f Fault) isCrash() bool { return !f.Planned && len(f.Impairs) > 0 }

func (f Fault) overlaps(from, until time.Duration) bool { return f.From <= until && f.Until >= from }

// Client is a kind of client.
type Client string

// The clients.
const (
	AtInstance Client = "instance" // writes to one instance, from that instance's node, and waits as long as it takes
	AtService  Client = "service"  // writes through -rw, and gives a request up after a second, as applications do
	Reader     Client = "reader"   // reads through -ro, on a new connection each time
	LockHolder Client = "lock"     // renews a lock with a script, through go-redis with its default timeouts and retries
)

// Outcome is how a request has ended for its client.
type Outcome string

// The outcomes.
const (
	Answered  Outcome = "answered"
	Refused   Outcome = "refused"   // with an error reply; for the LockHolder, because the lock was gone
	Broken    Outcome = "broken"    // the connection was refused or closed
	Abandoned Outcome = "abandoned" // the client has closed the connection without a reply
)

// Request is one request of a client.
type Request struct {
	Client      Client
	Sent, Ended time.Duration
	Outcome     Outcome
	Error       string `json:",omitempty"`
	Key         string `json:",omitempty"` // of a write; no two writes have the same
	// Instance and History name the server of an AtInstance, and the replication ID under which that server has led.
	Instance string `json:",omitempty"`
	History  string `json:",omitempty"`
	// Application is the name of the Application that has sent the request, if one has.
	Application string `json:",omitempty"`
	// Ran is when the server has executed a write, and 0 if the final data lacks the write.
	Ran time.Duration `json:",omitempty"`
}

func (r Request) acknowledgesWrite() bool { return r.Key != "" && r.Outcome == Answered }

// Load is how busy the machine was.
type Load struct {
	// LongestStall is the most by which a timer of the test was late.
	LongestStall time.Duration
	// RunnablePerCore is the mean number of threads that ran or waited for a core, for each core.
	RunnablePerCore float64
}

// Overloaded reports whether the machine was too busy for the manual's times, which hold "given spare CPU".
func (l Load) Overloaded() bool { return l.LongestStall >= time.Second || l.RunnablePerCore >= 4 }

func (r *Record) statusAt(t time.Duration) (status Status) {
	for _, s := range r.Statuses {
		if s.At <= t {
			status = s
		}
	}
	return status
}

// anyFault reports whether a fault of some kind was in force at any time of a span.
func (r *Record) anyFault(from, until time.Duration, is func(Fault) bool) bool {
	return slices.ContainsFunc(r.Faults, func(f Fault) bool { return f.overlaps(from, until) && is(f) })
}

// span is a stretch of time.
type span struct{ from, until time.Duration }

// gaps returns the spans in which the writer behind the Service had no write acknowledged.
func (r *Record) gaps() (gaps []span) {
	last := time.Duration(-1)
	for _, q := range r.Requests {
		if q.Client != AtService || !q.acknowledgesWrite() {
			continue
		}
		if last >= 0 {
			gaps = append(gaps, span{last, q.Ended})
		}
		last = q.Ended
	}
	return append(gaps, span{max(last, 0), r.End})
}

// Outage is the longest time in which no write was acknowledged through the Service.
func (r *Record) Outage() (longest time.Duration) {
	for _, gap := range r.gaps() {
		longest = max(longest, gap.until-gap.from)
	}
	return longest
}

// Lost returns the acknowledged writes that the final data lacks.
func (r *Record) Lost() (lost []Request) {
	for _, q := range r.Requests {
		if r.Recovered && q.acknowledgesWrite() && q.Ran == 0 {
			lost = append(lost, q)
		}
	}
	return lost
}
