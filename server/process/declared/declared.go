// Package declared tracks the configuration that an operator has declared for a managed server. Comparing it with
// the next declaration gives the directives to change while running; comparing it with the running configuration
// gives the drift that clients have caused with CONFIG SET.
//
// The server's event loop owns a Config. The package does not know what a directive does.
package declared

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// Config is a declared configuration, and how much of it is in force.
type Config struct {
	// applied are the values in force as files have declared them. expected are the same as the server runs with
	// them: the command line overrides the first file.
	applied, expected map[string]string
	decidedOn         uint64 // the status on which the last request was decided

	state    *instance.ConfigState // replaced and never changed, because other goroutines read it
	compared *config.Config        // the running configuration that state describes
}

// New begins with the text of the file that a server was started with, and the configuration that resulted.
func New(file string, running *config.Config) *Config {
	c := &Config{applied: running.Values(), expected: running.Values(), compared: running,
		state: &instance.ConfigState{Version: instance.ConfigVersion(file), KnowsKeyMetrics: true}}
	if parsed, err := config.Parse(file); err == nil { // otherwise it is complete only with the command line
		c.applied = parsed.Values()
	}
	return c
}

// Declare calls set for each directive that a request changes. One that set refuses waits for a restart. It returns
// false, and does nothing, if a newer request has overtaken this one.
func (c *Config) Declare(r instance.ConfigRequest, set func(config.Pair) error) bool {
	if r.StatusSeq < c.decidedOn {
		return false
	}
	if r.OnlyReplay {
		c.decidedOn, c.state = r.StatusSeq, new(*c.state)
		c.state.Replay = r.Replay
		return true
	}
	state := &instance.ConfigState{Version: instance.ConfigVersion(r.File), ReachableMaxBytes: r.ReachableMaxBytes, KnowsKeyMetrics: true}
	state.Replay = r.Replay
	c.decidedOn, c.state, c.compared = r.StatusSeq, state, nil
	parsed, err := config.Parse(r.File)
	if err != nil {
		state.Error = err.Error()
		return true
	}
	values := parsed.Values()
	for _, name := range differing(values, c.applied) {
		if needsRestart(name) || set(config.Pair{Name: name, Value: values[name]}) != nil {
			state.PendingRestart = append(state.PendingRestart, name)
			continue
		}
		c.applied[name], c.expected[name] = values[name], values[name]
	}
	return true
}

// Supply calls set for a value that the operator knows apart from the file, unless the file has its own.
func (c *Config) Supply(p config.Pair, set func(config.Pair) error) {
	if p.Value != "" && c.applied[p.Name] == "" && c.expected[p.Name] != p.Value && set(p) == nil {
		c.expected[p.Name] = p.Value
	}
}

// needsRestart is for directives that CONFIG SET takes, but that depend on what a pod mounts or would cut off the
// replicas of all instances at once.
func needsRestart(name string) bool {
	return strings.HasPrefix(name, "tls-") || slices.Contains([]string{"port", "bind", "dir", "dbfilename", "appendonly"}, name)
}

// State compares the running configuration with the declared one. It returns the same pointer until either is
// replaced, so it is cheap enough for every status.
func (c *Config) State(running *config.Config) *instance.ConfigState {
	if running == c.compared {
		return c.state
	}
	state, values := *c.state, running.Values()
	state.Drift = nil
	for _, name := range differing(values, c.expected) {
		if config.Mutable(name) { // the server changes others itself, such as replicaof
			state.Drift = append(state.Drift, instance.Drift{Name: name, Running: shown(name, values[name]), Declared: shown(name, c.expected[name])})
		}
	}
	c.state, c.compared = &state, running
	return c.state
}

// ReachableMaxBytes is the maxmemory that the operator can still bring the server to. It is 0 while a client has set
// maxmemory, because the operator takes its steps by the declared value.
func (c *Config) ReachableMaxBytes(running *config.Config) int64 {
	state := c.State(running)
	if slices.ContainsFunc(state.Drift, func(d instance.Drift) bool { return d.Name == "maxmemory" }) {
		return 0
	}
	return state.ReachableMaxBytes
}

// differing returns the sorted names whose values differ.
func differing(a, b map[string]string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(a)), func(name string) bool { return a[name] == b[name] })
}

// shown bounds a value: a client must not be able to make the status longer than the operator reads.
func shown(name, value string) string {
	if config.Secret(name) {
		return "(hidden)"
	}
	return fmt.Sprintf("%.100s", value)
}
