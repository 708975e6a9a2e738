package top

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/internal/human"
)

const (
	// notableWait is the average number of clients in a long wait from which waits are a finding: one client, a fifth of the time.
	notableWait = 0.2
	// An error that an application can cause itself is a finding from so many in a second, and this share of the requests.
	notableErrors, notableErrorShare = 1, 0.1
	// blockingCommand is the duration from which one command is a finding, for blockingShown after its end.
	blockingCommand, blockingShown = 500 * time.Millisecond, 6 * time.Second
	// saturated is the share of the time from which requests queue for the event loop.
	saturated = 0.8
	// starved is the share of the time in waits for a CPU from which no other cause can be the whole story.
	starved = 0.6
	// hotShare of the command time makes a key the cause of that.
	hotShare = 0.4
)

// diagnoseService finds what troubles the clients of a primary that answers.
func (o *observations) diagnoseService(name string, now time.Time) (findings []Finding) {
	clients := describeClients(name, o.instances[name], now)
	connections, full := o.diagnoseConnections(name, now)
	if full {
		findings = append(findings, connections)
	}
	findings = slices.Concat(findings, diagnoseDropped(clients), o.diagnoseErrors(clients, full, now), o.diagnoseWaits(clients))
	if finding, found := o.diagnoseTime(clients, now); found {
		findings = append(findings, finding)
	}
	// A crowded node adds a little to any other trouble. Beside that, it is named only if it takes most of the time.
	if !clients.isThrottled() && clients.waitsForCPU() && (len(findings) == 0 || *clients.CPUWait >= starved) {
		findings = append(findings, Finding{"NodeCPU", Slow, "waits for a CPU", fmt.Sprintf(
			"%s waits for a CPU %s of the time, so its commands seem slower than they are. Its node is short of CPU: "+
				"raise spec.resources.requests.cpu, or move other pods away.", name, display.Percent(*clients.CPUWait))})
	}
	return findings
}

// diagnoseConnections finds an instance at maxclients.
func (o *observations) diagnoseConnections(name string, now time.Time) (_ Finding, found bool) {
	own := o.instances[name]
	finding := Finding{Cause: "MaxClients", Health: Failing, Impact: "new connections are refused"}
	if own != nil && own.full {
		finding.Message = name + " has reached maxclients, and refuses new connections. The plugin gets in only as a user who may " +
			"send REPLCONF: give --login with one, or raise maxclients in spec.config."
		return finding, true
	}
	c := describeClients(name, own, now)
	if c == nil || c.MaxConnections == 0 {
		return Finding{}, false
	}
	refuses := c.RefusedPerSecond != nil && *c.RefusedPerSecond > 0
	finding.Message = fmt.Sprintf("%s has reached maxclients (%s), and refuses new connections. Raise maxclients in spec.config, "+
		"or find out who holds them: %s", name, display.Count(c.MaxConnections), o.cliCommand(name, "CLIENT LIST"))
	return finding, refuses || c.Connections >= c.MaxConnections
}

// diagnoseDropped finds the limits for which the server closes connections. Those clients get no error.
func diagnoseDropped(c *Clients) (findings []Finding) {
	for _, d := range c.Dropped {
		findings = append(findings, Finding{"ClientsDropped", Failing, "clients are disconnected", fmt.Sprintf(
			"%s closes %s connections/s because of %s, and their replies and messages are lost. "+
				"Let them read faster or send less at once, or raise that limit in spec.config.",
			c.Instance, spellRate(d.PerSecond), d.Limit)})
	}
	return findings
}

// refusalCauses explain the errors that are never an application's fault.
var refusalCauses = map[string]string{
	"NOREPLICAS":  "too few replicas acknowledge its writes",
	"MISCONF":     "it cannot write to its disk",
	"LOADING":     "it is loading its data",
	"CLUSTERDOWN": "some slots have no shard",
}

// routineErrors are a part of the protocol, or have findings of their own.
var routineErrors = []string{"MOVED", "ASK", "REDIRECT", "TRYAGAIN", "NOSCRIPT", "BUSYGROUP", "NOPROTO", "BUSY", "OOM"}

// diagnoseErrors finds the errors that matter. At maxclients each refusal counts as an ERR.
func (o *observations) diagnoseErrors(c *Clients, atMaxClients bool, now time.Time) (findings []Finding) {
	own := o.instances[c.Instance]
	info, usage := own.latest().info, usageOf(own, now)
	isOver := usage.MaxBytes > 0 && usage.UsedBytes != nil && *usage.UsedBytes > usage.MaxBytes
	staysOver := isOver && info["maxmemory_policy"] == "noeviction" && info["lockstep_growth_waiting"] != "1"
	if staysOver || c.errorRate("OOM") > 0 {
		findings = append(findings, Finding{"MemoryFull", Failing, "memory is full", fmt.Sprintf(
			"%s has reached maxmemory (%s), and answers writes with OOM, because the policy %s lets it evict nothing. "+
				"See what fills the memory: kubectl lockstep keys %s -n %s",
			c.Instance, human.ShortBytes(usage.MaxBytes), info["maxmemory_policy"], o.cluster.Name, o.cluster.Namespace)})
	}
	commands := own.rate(lately, "total_commands_processed")
	for _, e := range c.Errors {
		kind := display.Escape(e.Kind)
		finding := Finding{"Errors", Failing, "clients get " + kind,
			fmt.Sprintf("%s answers %s requests/s with %s", c.Instance, spellRate(e.PerSecond), kind)}
		isFrequent := e.PerSecond >= notableErrors && commands != nil && e.PerSecond >= notableErrorShare**commands
		switch {
		case refusalCauses[e.Kind] != "":
			finding.Message += ", because " + refusalCauses[e.Kind] + "."
		case e.Kind == "READONLY" && e.PerSecond >= notableErrors: // replicated writes count as commands, so no share is asked for
			finding.Message += fmt.Sprintf(", because clients write to a replica. They have to connect to %s-rw.", o.cluster.Name)
		case !isFrequent, slices.Contains(routineErrors, e.Kind), e.Kind == "ERR" && atMaxClients:
			continue
		case e.Kind == "WRONGPASS" || e.Kind == "NOPERM":
			finding.Message += ". See who is refused: " + o.cliCommand(c.Instance, "ACL LOG")
		default:
			finding.Message += "."
		}
		findings = append(findings, finding)
	}
	return findings
}

// waitCauses has, for each cause in INFO waits, the finding's name, what writers wait for, and what to do.
var waitCauses = map[string]struct{ cause, object, advice string }{
	"replicas": {"SlowReplicas", "replicas", "The replicas acknowledge too slowly: check their nodes, their disks and the network."},
	"disk":     {"SlowDisk", "the disk", "Its volume does not keep up with the writes: give it more IOPS or throughput, or write less."},
	"memory":   {"AwaitsMemory", "free memory", "It has reached maxmemory, and evicts keys or waits for the operator to raise it."},
	"pause":    {"Paused", "the end of a pause", "CLIENT PAUSE, a switchover or a shutdown is holding them."},
	"lease":    {"AwaitsLease", "the lease", "It has not heard from most replicas or from the operator in time."},
}

func (o *observations) diagnoseWaits(c *Clients) (findings []Finding) {
	for _, wait := range c.Waits {
		about := waitCauses[wait.For]
		if wait.LongClients >= notableWait {
			findings = append(findings, Finding{about.cause, Slow, "writes wait for " + about.object, fmt.Sprintf(
				"Writes on %s wait for %s, %s on average. %s", c.Instance, about.object, spellDuration(wait.Seconds), about.advice)})
		}
	}
	return findings
}

// diagnoseTime finds what takes the event loop's time. Each case would also cause the later ones.
func (o *observations) diagnoseTime(c *Clients, now time.Time) (_ Finding, found bool) {
	name, own := c.Instance, o.instances[c.Instance]
	if c.isThrottled() {
		return Finding{"CPULimit", Slow, "throttled by its CPU limit", fmt.Sprintf(
			"%s reaches its CPU limit of %s cores %s of the time, and then all clients wait. Raise or remove spec.resources.limits.cpu.",
			name, strconv.FormatFloat(c.CPULimit, 'f', -1, 64), display.Percent(*c.Throttled))}, true
	}
	for _, e := range slowestFirst(o.slow, now) {
		if e.instance == name && e.took >= blockingCommand && now.Sub(e.endedAt) <= blockingShown {
			return Finding{"LongCommand", Slow, "a command blocked all clients",
				fmt.Sprintf("%s was blocked for %s by %s.", name, spellDuration(e.took.Seconds()), o.spellCommand(e))}, true
		}
	}
	running := own.eventLoop(lately)
	if running == nil {
		return Finding{}, false
	}
	busy := *running
	if c.CPUWait != nil {
		busy += *c.CPUWait
	}
	if busy < saturated {
		return Finding{}, false
	}
	load := describeLoad(o, name, now)
	state := fmt.Sprintf("%s is busy %s of the time, so requests queue", name, display.Percent(min(busy, 1)))
	if len(load.Keys) > 0 && load.Keys[0].Share >= hotShare {
		key := load.Keys[0]
		return Finding{"HotKey", Slow, "a hot key", fmt.Sprintf(
			"%s. The key %s takes %s of the command time: cache it in the clients, split it, or read it from replicas.",
			state, key.Name, display.Percent(key.Share))}, true
	}
	return Finding{"Saturated", Slow, "the event loop is saturated", state + "."}, !c.waitsForCPU()
}
