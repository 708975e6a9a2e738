package top

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
)

// leastShare is below the noise of a sample. Smaller entries are left to "other".
const leastShare = 0.01

// leastSamplesWithoutCPU is how often a key must be sampled while the server is short of CPU. Any command may then wait for a
// processor in its middle, and one such wait outweighs thousands of calls.
const leastSamplesWithoutCPU = 10

// Load is what has taken the command time of one instance, in the last window of its profile.
type Load struct {
	Instance   string   `json:"instance"`
	Problem    string   `json:"problem,omitempty"`
	Pending    bool     `json:"pending,omitempty"` // the first window is not complete
	AgeSeconds *float64 `json:"ageSeconds,omitempty"`
	Usage      *Usage   `json:"usage,omitempty"`
	// CommandTime is the share of the window in which commands ran. The shares of the entries are shares of that.
	CommandTime *float64 `json:"commandTime,omitempty"`
	Clients     []Share  `json:"clients,omitempty"`
	Keys        []Share  `json:"keys,omitempty"`
	Commands    []Share  `json:"commands,omitempty"`
}

// Share is an estimate of what one client, key or command costs.
type Share struct {
	Name           display.Name `json:"name"`
	Database       int64        `json:"database,omitempty"` // of a key
	Share          float64      `json:"share"`
	CallsPerSecond float64      `json:"callsPerSecond"`
}

func describeLoad(o *observations, name string, now time.Time) *Load {
	own := o.instances[name]
	load := &Load{Instance: name, Usage: usageOf(own, now)}
	switch {
	case own == nil:
		load.Problem = "there is no primary"
	case own.load == nil:
		load.Problem = cmp.Or(own.problem, own.loadProblem)
		if own.shutOut && own.script == nil {
			load.Problem = cmp.Or(own.loadProblem, own.problem)
		}
		if own.isSilent(now) {
			load.Problem = cmp.Or(load.Problem, errSilent.Error())
		}
		load.Pending = load.Problem == ""
	default:
		p := own.load
		// A profile is the present one until the next window ends.
		if age(p.endedAt.Add(p.window), now) != nil || !own.latest().fresh(now) {
			load.AgeSeconds = new(now.Sub(p.endedAt).Seconds())
		}
		keys := p.keys
		if c := describeClients(name, own, now); c != nil && (c.isThrottled() || c.waitsForCPU()) {
			keys = slices.DeleteFunc(slices.Clone(keys), func(key namedCost) bool { return key.samples < leastSamplesWithoutCPU })
		}
		load.CommandTime = new(min(1, p.total.time.Seconds()/p.window.Seconds()))
		load.Clients, load.Keys, load.Commands = p.shares(o.byWorkload(p.clients)), p.shares(keys), p.shares(p.commands)
		for i, command := range load.Commands {
			load.Commands[i].Name = display.Name(strings.ToUpper(strings.ReplaceAll(string(command.Name), "|", " ")))
		}
	}
	return load
}

// byWorkload adds up the pods of each workload.
func (o *observations) byWorkload(clients []clientCost) (sums []namedCost) {
	index := map[string]int{}
	for _, c := range clients {
		name := c.label(o.workloads[c.host].name)
		if _, seen := index[name]; !seen {
			index[name], sums = len(sums), append(sums, namedCost{name: name})
		}
		sum := &sums[index[name]]
		sum.time, sum.calls = sum.time+c.time, sum.calls+c.calls
	}
	slices.SortStableFunc(sums, func(a, b namedCost) int { return cmp.Compare(b.time, a.time) })
	return sums
}

// label names a client by its workload, or else by what the server knows of it.
func (c client) label(workload string) string {
	switch {
	case c.stream:
		return "(replication stream)"
	case workload != "":
		return workload
	case c.name != "" && isLocal(c.host):
		return c.name
	case c.user != "" && c.user != "default":
		return strings.TrimSpace(c.name + " " + c.user + "@" + c.host)
	}
	return cmp.Or(strings.TrimSpace(c.name+" "+c.host), "?")
}

func (p *profile) shares(entries []namedCost) (shares []Share) {
	for _, e := range entries {
		if share := float64(e.time) / float64(max(p.total.time, 1)); share >= leastShare {
			shares = append(shares, Share{
				Name: display.Name(e.name), Database: e.database, Share: share, CallsPerSecond: float64(e.calls) / p.window.Seconds(),
			})
		}
	}
	return shares
}

// describeSlow also says why the list may lack entries: if a user may not ask, or if no instance has answered.
func describeSlow(o *observations, now time.Time) (rows []SlowCommand, problem string) {
	slowest := slowestFirst(o.slow, now)
	for _, e := range o.slow {
		rows = append(rows, SlowCommand{
			Time: e.at, Instance: e.instance, Seconds: e.took.Seconds(), Command: display.Name(e.command), Key: (*display.Name)(e.key),
			Client: display.Name(e.client.label(e.workload)), Slowest: len(slowest) > 0 && e == slowest[0],
		})
	}
	answered := len(rows) > 0
	for _, m := range o.cluster.Status.Members {
		if own := o.instances[m.Name]; own != nil {
			problem, answered = cmp.Or(problem, own.slowProblem), answered || len(own.readings) > 0
		}
	}
	if problem == "" && !answered {
		problem = "no instance has answered"
	}
	return rows, problem
}
