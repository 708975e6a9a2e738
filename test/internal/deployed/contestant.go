package deployed

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// An Instance is a server's process.
type Instance struct {
	Address string
	PID     int
}

// A Cluster is three instances, and whatever replaces their primary.
type Cluster interface {
	Instances() []Instance
	// Primary is the address that clients are given for writes; empty if there is none.
	Primary() string
	// Rejoin makes a replica of a replaced primary, whose process has been killed.
	Rejoin(Instance) error
	// Ready says why the cluster could not fail over now.
	Ready() error
}

// A Contestant is a cluster, and how clients speak to it.
type Contestant struct {
	Cluster
	Name     string
	Password string
	TLS      *tls.Config // nil: plaintext

	waits bool // a write counts as acknowledged only after WAIT
	keys  int  // how many the last fill has written
}

// catchUp waits until both replicas have the writes so far. It sends no WAIT, after which Lockstep's replicas would
// work otherwise than they do for most applications.
func (c *Contestant) catchUp(ctx context.Context) error {
	mark := fmt.Sprint(time.Now().UnixNano())
	return await(ctx, func() error {
		if _, err := c.ask(ctx, c.Primary(), []string{"SET", "settled", mark}); err != nil {
			return err
		}
		if running := len(c.Instances()); running != members {
			return fmt.Errorf("%d instances of %s run", running, c.Name)
		}
		for _, in := range c.Instances() {
			if got, err := c.ask(ctx, in.Address, []string{"GET", "settled"}); err != nil || got != mark {
				return errors.Join(fmt.Errorf("%s at %s has not caught up", c.Name, in.Address), err)
			}
		}
		return nil
	})
}

// settle waits until nothing is left to do for the writes so far: both replicas have them, and no AOF is being rewritten.
func (c *Contestant) settle(ctx context.Context) error {
	if err := c.catchUp(ctx); err != nil {
		return err
	}
	return await(ctx, func() error {
		for _, in := range c.Instances() {
			info, err := c.ask(ctx, in.Address, []string{"INFO", "persistence"})
			if err != nil {
				return err
			}
			if !strings.Contains(info, "aof_enabled:1") || !strings.Contains(info, "aof_rewrite_in_progress:0") {
				return fmt.Errorf("the AOF of %s at %s is off or being rewritten", c.Name, in.Address)
			}
		}
		return nil
	})
}

// infoNumber is a field of an instance's INFO.
func (c *Contestant) infoNumber(ctx context.Context, address, section, field string) (float64, error) {
	info, err := c.ask(ctx, address, []string{"INFO", section})
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(info, "\n"+field+":")
	value, _, _ := strings.Cut(rest, "\r")
	return strconv.ParseFloat(value, 64)
}

// replication is what a primary has done for its replicas so far.
type replication struct {
	bytes       float64 // sent to them, after compression
	fullResyncs float64
}

func (c *Contestant) replicated(ctx context.Context) (replication, error) {
	bytes, errBytes := c.infoNumber(ctx, c.Primary(), "stats", "total_net_repl_output_bytes")
	resyncs, errResyncs := c.infoNumber(ctx, c.Primary(), "stats", "sync_full")
	return replication{bytes, resyncs}, errors.Join(errBytes, errResyncs)
}

// LinkAddress is where the replicas reach the primary.
func (c *Contestant) LinkAddress(ctx context.Context) (address string, err error) {
	err = c.eachReplica(ctx, func(replica string) error {
		port, err := c.infoNumber(ctx, replica, "replication", "master_port")
		host, _, _ := net.SplitHostPort(c.Primary())
		address = net.JoinHostPort(host, fmt.Sprint(port))
		return err
	})
	return address, err
}

// Relink has the replicas connect anew.
func (c *Contestant) Relink(ctx context.Context) error {
	return c.eachReplica(ctx, func(replica string) error {
		_, err := c.ask(ctx, replica, []string{"CLIENT", "KILL", "TYPE", "master"})
		return err
	})
}

// eachReplica calls do with the address of each replica, once all have caught up.
func (c *Contestant) eachReplica(ctx context.Context, do func(address string) error) error {
	err := c.catchUp(ctx)
	for _, in := range c.Instances() {
		if err == nil && in.Address != c.Primary() {
			err = do(in.Address)
		}
	}
	return err
}

// checkLinks fails unless all links are compressed, or else none.
func (c *Contestant) checkLinks(ctx context.Context, compressed bool) error {
	want := 0
	if compressed {
		want = members - 1
	}
	return await(ctx, func() error {
		info, err := c.ask(ctx, c.Primary(), []string{"INFO", "replication"})
		if got := strings.Count(info, "\nlockstep_compressed_link"); err == nil && got != want {
			return fmt.Errorf("%s compresses %d links, not %d", c.Name, got, want)
		}
		return err
	})
}

// reset leaves a healthy cluster without data. After a FLUSHALL, Lockstep alone would postpone its AOF rewrites.
func (c *Contestant) reset(ctx context.Context) error {
	deletions := [][]string{{"DEL", ledgerKey}}
	for c.keys > 0 {
		command := []string{"DEL"}
		for ; c.keys > 0 && len(command) < 1000; c.keys-- {
			command = append(command, key(c.keys-1))
		}
		deletions = append(deletions, command)
	}
	if err := await(ctx, func() error {
		_, err := c.ask(ctx, c.Primary(), deletions...)
		return err
	}); err != nil {
		return err
	}
	return errors.Join(c.settle(ctx), await(ctx, c.Ready))
}

// cpuTime is user and system time, with that of the forks that have rewritten AOFs.
type cpuTime struct{ all, primary time.Duration }

// cpu is what the instances have used so far.
func (c *Contestant) cpu() (sum cpuTime, err error) {
	const tick = 10 * time.Millisecond // USER_HZ
	primary := c.Primary()
	for _, in := range c.Instances() {
		var own unix.Timespec
		clock := ^int32(in.PID)<<3 | 2 // as clock_getcpuclockid(3) makes it
		stat, err := in.stat()
		if err := errors.Join(err, unix.ClockGettime(clock, &own)); err != nil {
			return cpuTime{}, fmt.Errorf("read CPU time of %s: %w", c.Name, err)
		}
		used := time.Duration(own.Nano()) + time.Duration(stat.CUTime+stat.CSTime)*tick
		sum.all += used
		if in.Address == primary {
			sum.primary = used
		}
	}
	return sum, nil
}

// resident is the memory of all instances in bytes, and the part of it that holds their backlogs.
func (c *Contestant) resident(ctx context.Context) (sum, backlogs float64, err error) {
	for _, in := range c.Instances() {
		stat, errStat := in.stat()
		backlog, errInfo := c.infoNumber(ctx, in.Address, "memory", "mem_replication_backlog")
		if err := errors.Join(errStat, errInfo); err != nil {
			return 0, 0, fmt.Errorf("read memory of %s: %w", c.Name, err)
		}
		sum += float64(stat.RSS * os.Getpagesize())
		backlogs += backlog
	}
	return sum, backlogs, nil
}

func (in Instance) stat() (procfs.ProcStat, error) {
	p, err := procfs.NewProc(in.PID)
	if err != nil {
		return procfs.ProcStat{}, err
	}
	return p.Stat()
}
