package top

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// lately is the number of readings over which the figures about clients are taken. So a cause is gone from the screen five seconds
// after its end.
const lately = 6

// Clients is what the clients of one instance have experienced in the last seconds.
type Clients struct {
	Instance string `json:"instance"`
	// Connections includes the replicas, because they count towards maxclients.
	Connections        int64     `json:"connections"`
	MaxConnections     int64     `json:"maxConnections,omitempty"`
	RefusedPerSecond   *float64  `json:"refusedPerSecond,omitempty"`
	NewPerSecond       *float64  `json:"newPerSecond,omitempty"` // connections
	SentBytesPerSecond *float64  `json:"sentBytesPerSecond,omitempty"`
	Dropped            []Dropped `json:"dropped,omitempty"`
	Errors             []Errors  `json:"errors,omitempty"` // the most frequent first
	Waits              []Wait    `json:"waits,omitempty"`  // the one with the most time first
	EvictedPerSecond   *float64  `json:"evictedPerSecond,omitempty"`
	HitRate            *float64  `json:"hitRate,omitempty"` // absent while no key is read
	// CPUWait is the share of the time in which the event loop had work, and did not run.
	CPUWait *float64 `json:"cpuWait,omitempty"`
	// CPULimit is in cores, and Throttled is the share of the kernel's periods in which the instance has reached that limit.
	CPULimit  float64  `json:"cpuLimit,omitempty"`
	Throttled *float64 `json:"throttled,omitempty"`
}

// Errors are the error replies that begin with one word, such as OOM.
type Errors struct {
	Kind      string  `json:"kind"`
	PerSecond float64 `json:"perSecond"`
}

// Dropped are the connections that the server closes for one limit.
type Dropped struct {
	Limit     string  `json:"limit"` // a directive
	PerSecond float64 `json:"perSecond"`
}

func droppedOf(own *instanceObservations) (dropped []Dropped) {
	for _, by := range []struct{ limit, counter string }{
		{"client-output-buffer-limit", "client_output_buffer_limit_disconnections"},
		{"client-query-buffer-limit", "client_query_buffer_limit_disconnections"},
		{"maxmemory-clients", "evicted_clients"},
	} {
		if rate := own.rate(lately, by.counter); rate != nil && *rate > 0 {
			dropped = append(dropped, Dropped{by.limit, *rate})
		}
	}
	return dropped
}

// Wait is how much clients wait for one cause.
type Wait struct {
	For     string  `json:"for"`     // replicas, disk, memory, pause or lease
	Clients float64 `json:"clients"` // that wait at a time, on average
	// LongClients is the part of Clients whose waits take 50 ms or more.
	LongClients float64 `json:"longClients"`
	Seconds     float64 `json:"seconds"` // of an average wait
}

// describeClients is nil unless the instance answers.
func describeClients(name string, own *instanceObservations, now time.Time) *Clients {
	r := own.latest()
	if !r.fresh(now) {
		return nil
	}
	c := &Clients{
		Instance: name, Connections: r.info.orZero("connected_clients") + r.info.orZero("connected_slaves"),
		MaxConnections: r.info.orZero("maxclients"), RefusedPerSecond: own.rate(lately, "rejected_connections"),
		Errors: errorsOf(own), Waits: waitsOf(own), EvictedPerSecond: own.rate(lately, "evicted_keys"),
		NewPerSecond: own.rate(lately, "total_connections_received"), SentBytesPerSecond: own.rate(lately, "total_net_output_bytes"),
		Dropped: droppedOf(own), Throttled: own.share("lockstep_cpu_throttled_periods_usec"),
	}
	c.CPULimit, _ = strconv.ParseFloat(r.info["lockstep_cpu_limit"], 64) // 0 without a limit
	hits, reads := own.rate(lately, "keyspace_hits"), own.rate(lately, "keyspace_hits", "keyspace_misses")
	if hits != nil && reads != nil && *reads > 0 {
		c.HitRate = new(*hits / *reads)
	}
	if busy, running := own.share("lockstep_eventloop_busy_usec"), own.eventLoop(lately); busy != nil && running != nil {
		c.CPUWait = new(max(0, *busy-*running))
	}
	return c
}

// share is the part of the last seconds by which a counter of microseconds has grown.
func (o *instanceObservations) share(counter string) *float64 {
	micros := o.rate(lately, counter)
	if micros == nil {
		return nil
	}
	return new(min(1, *micros/1e6))
}

// eventLoop is the share of one core that the event loop has used.
func (o *instanceObservations) eventLoop(over int) *float64 {
	return o.rate(over, "used_cpu_sys_main_thread", "used_cpu_user_main_thread")
}

func errorsOf(own *instanceObservations) (errors []Errors) {
	for counter := range own.latest().info {
		kind, isError := strings.CutPrefix(counter, errorCounter)
		if !isError {
			continue
		}
		if rate := own.rate(lately, counter); rate != nil && *rate > 0 {
			errors = append(errors, Errors{cut(kind), *rate})
		}
	}
	slices.SortFunc(errors, func(a, b Errors) int {
		return cmp.Or(cmp.Compare(b.PerSecond, a.PerSecond), cmp.Compare(a.Kind, b.Kind))
	})
	return errors
}

func waitsOf(own *instanceObservations) (waits []Wait) {
	for _, cause := range []string{"replicas", "disk", "memory", "pause", "lease"} {
		prefix := "lockstep_wait_" + cause
		micros, long, begun := own.rate(lately, prefix+"_usec"), own.rate(lately, prefix+"_long_usec"), own.rate(lately, prefix+"_count")
		if micros == nil || long == nil || begun == nil || *micros == 0 {
			continue
		}
		// The waits that were under way at the first reading have added time too.
		first, last := own.window(lately)
		span := last.at.Sub(first.at).Seconds()
		count := max(1, *begun*span+float64(first.info.orZero(prefix+"_clients")))
		waits = append(waits, Wait{For: cause, Clients: *micros / 1e6, LongClients: *long / 1e6, Seconds: *micros / 1e6 * span / count})
	}
	slices.SortStableFunc(waits, func(a, b Wait) int { return cmp.Compare(b.Clients, a.Clients) })
	return waits
}

// errorRate is 0 if there are no errors of the kind.
func (c *Clients) errorRate(kind string) float64 {
	if i := slices.IndexFunc(c.Errors, func(e Errors) bool { return e.Kind == kind }); i >= 0 {
		return c.Errors[i].PerSecond
	}
	return 0
}

// isThrottled reports whether the CPU limit matters. A garbage collection reaches a low limit now and then.
func (c *Clients) isThrottled() bool { return atLeast(c.Throttled, 0.25) }

// waitsForCPU reports whether the event loop's waits for a processor are long enough to distort the commands' durations.
func (c *Clients) waitsForCPU() bool { return atLeast(c.CPUWait, 0.15) }

func atLeast(value *float64, least float64) bool { return value != nil && *value >= least }
