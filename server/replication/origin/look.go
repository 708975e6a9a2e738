package origin

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/needs"
	"github.com/lockstep-db/lockstep/internal/psynccost"
)

// Position is how far a stream has come: a history, and a replication offset in bytes.
type Position struct {
	ID     string // 40 hex digits
	Offset int64
}

// info returns the fields of one section of INFO.
func (p *Peer) info(section string) (map[string]string, error) {
	reply, err := p.do("INFO", section)
	if err != nil {
		return nil, fmt.Errorf("INFO %s: %w", section, err)
	}
	return psynccost.ParseInfo(strings.Join(reply, "")), nil
}

// Replication returns the fields of INFO replication.
func (p *Peer) Replication() (map[string]string, error) { return p.info("replication") }

// Info returns the fields of INFO's default sections.
func (p *Peer) Info() (map[string]string, error) { return p.info("default") }

// Uptime asks how long the origin's process has run, in whole seconds.
func (p *Peer) Uptime() (time.Duration, error) {
	fields, err := p.info("server")
	if err != nil {
		return 0, err
	}
	return time.ParseDuration(fields["uptime_in_seconds"] + "s")
}

// Position asks how far the origin's stream has come. follows names the server that the origin
// itself follows; it is empty when it follows none.
func (p *Peer) Position() (at Position, follows string, err error) {
	fields, err := p.info("replication")
	if err != nil {
		return at, "", err
	}
	if at.ID = fields["master_replid"]; at.ID == "" {
		return at, "", errors.New("INFO replication names no master_replid: the origin is older than Redis 4")
	}
	if at.Offset, err = strconv.ParseInt(fields["master_repl_offset"], 10, 64); err != nil {
		return at, "", fmt.Errorf("INFO replication: master_repl_offset: %w", err)
	}
	if fields["role"] == "slave" {
		follows = fields["master_host"] + ":" + fields["master_port"]
	}
	return at, follows, nil
}

// Needs asks for the directives and users that the origin's applications rely on.
func (p *Peer) Needs() (needs.Needs, error) {
	return needs.Read(func(words ...string) ([]string, error) {
		reply, err := p.do(words...)
		if _, refused := errors.AsType[refusal](err); refused {
			return nil, fmt.Errorf("%w: %w", needs.ErrRefused, err)
		}
		return reply, err
	})
}

// fence is what makes a primary refuse writes: it asks for more replicas than there are. These
// are the values of its directives before the cutover.
type fence struct{ replicas, maxLag string }

const (
	minReplicas = "min-replicas-to-write"
	maxLag      = "min-replicas-max-lag"
)

// unreachable is a number of replicas that no server has. A cutover that finds it knows
// that another one has been here.
const unreachable = "1000000"

// errNoConfig is returned when the directives can be neither read nor written.
var errNoConfig = errors.New("its user may not set " + minReplicas)

// findFence reads the directives, and finds out whether they may be set. It changes nothing: to write back what it
// has read could open a fence that another primary has closed in between.
func (p *Peer) findFence() (f fence, err error) {
	if f.replicas, err = p.directive(minReplicas); err != nil {
		return f, err
	}
	if f.maxLag, err = p.directive(maxLag); err != nil {
		return f, err
	}
	// The origin objects to the value only if it would take a number. Redis and Valkey say that in the same words.
	if _, err := p.do("CONFIG", "SET", minReplicas, "probe"); err != nil && !strings.Contains(err.Error(), notANumber) {
		return f, fmt.Errorf("%w: %w", errNoConfig, err)
	}
	return f, nil
}

const notANumber = "couldn't be parsed into an integer"

func (p *Peer) directive(name string) (value string, err error) {
	reply, err := p.do("CONFIG", "GET", name)
	if err != nil {
		return "", fmt.Errorf("%w: %w", errNoConfig, err)
	}
	if len(reply) != 2 {
		return "", fmt.Errorf("%w: there is no directive %s", errNoConfig, name)
	}
	return reply[1], nil
}

func (p *Peer) closeFence(f fence) error {
	if f.maxLag == "0" { // then the number of replicas does not matter
		if _, err := p.do("CONFIG", "SET", maxLag, "10"); err != nil {
			return err
		}
	}
	_, err := p.do("CONFIG", "SET", minReplicas, unreachable)
	return err
}

// errFoundClosed is why a fence stays closed that was so before: the cluster may be taking the writes by now.
var errFoundClosed = errors.New("another cutover has made it refuse them")

// openFence puts the directives back as they were.
func (p *Peer) openFence(f fence) error {
	if f.replicas == unreachable {
		return errFoundClosed
	}
	_, first := p.do("CONFIG", "SET", minReplicas, f.replicas)
	_, second := p.do("CONFIG", "SET", maxLag, f.maxLag)
	return errors.Join(first, second)
}

// unstoppable returns why the origin's writers cannot be stopped, whatever its user may do; nil when
// they can.
//
// Before Redis 7.0, scripts write in spite of the fence. As a replica such a server would refuse them,
// but it might give up its data for a copy of the cluster's, which it cannot read.
func (p *Peer) unstoppable(follows string) error {
	if follows != "" {
		return fmt.Errorf("it is itself a replica, of %s, which takes the writes: follow that one instead", follows)
	}
	fields, err := p.info("server")
	if err != nil {
		return err
	}
	version := fields["redis_version"]
	first, _, _ := strings.Cut(version, ".")
	if major, err := strconv.Atoi(first); err != nil || major < 7 {
		return fmt.Errorf("its redis_version is %q, and before 7.0 scripts write in spite of %s: stop the writers yourself and say so", version, minReplicas)
	}
	return nil
}

// Obstacle returns why the origin's writers could not be stopped, and what would help; empty when
// no reason is known.
func (p *Peer) Obstacle(follows string) string {
	if err := p.unstoppable(follows); err != nil {
		return err.Error()
	}
	if _, err := p.findFence(); err != nil {
		return fmt.Sprintf("%v; allow it +config|get and +config|set, or stop the writers yourself and say so", err)
	}
	return ""
}
