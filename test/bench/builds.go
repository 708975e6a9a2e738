package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// A comparison of two builds has to show a few percent, and one process differs from the next of the same build by as
// much. So each round starts new processes, which take turns in short bursts, and the baseline runs twice: what it
// shows against itself is the noise.

// allowedGrowth is how much more CPU a command may take than in the baseline.
const allowedGrowth = 0.03

const (
	burstsPerRound = 6
	burstClients   = 50
	burstKeys      = 100_000
)

// burst is a load of about 30 ms.
type burst struct {
	command      string
	depth, waves int // each client sends so many commands at once, so many times
}

var bursts = []burst{{"SET", 16, 40}, {"GET", 16, 50}, {"SET", 1, 60}, {"GET", 1, 60}}

// compareBuilds prints a table, and reports whether no command has become dearer than allowed, beyond doubt.
func compareBuilds(baseline, candidate string, limit time.Duration) (ok bool, err error) {
	modes := []string{"plain", "log", "quorum", "TLS"}
	ok = true
	fmt.Printf("CPU of the primary for a command, %d clients; ± is a 95 %% confidence interval.\n", burstClients)
	fmt.Println("The rows for TLS are those for quorum, but their baseline is the candidate with a link in clear text.")
	fmt.Printf("%-24s %6s %9s %18s %18s\n", "", "rounds", "baseline", "candidate", "baseline again")
	for _, mode := range modes {
		before, after := program{name: baseline, path: baseline, ours: true}, program{name: candidate, path: candidate, ours: true}
		if mode == "TLS" {
			before = after
			before.plainLinks = true
		}
		base, change, noise := make([][]float64, len(bursts)), make([][]float64, len(bursts)), make([][]float64, len(bursts))
		const leastRounds = 6
		for round, began := 0, time.Now(); round < leastRounds || time.Since(began) < limit/time.Duration(len(modes)); round++ {
			costs, err := buildRound(mode, []program{before, after, before})
			if err != nil {
				return false, fmt.Errorf("%s: %w", mode, err)
			}
			for i, of := range costs {
				base[i] = append(base[i], median(of[0]))
				change[i] = append(change[i], (logRatio(of[1], of[0])+logRatio(of[1], of[2]))/2)
				noise[i] = append(noise[i], logRatio(of[2], of[0]))
			}
		}
		for i, b := range bursts {
			growth, verdict := estimateOf(change[i]), ""
			if mode != "TLS" && growth.mean > allowedGrowth && growth.mean > growth.margin {
				ok, verdict = false, "  DEARER"
			}
			fmt.Printf("%-24s %6d %6.2f µs %18v %18v%s\n", fmt.Sprintf("%s, %s, depth %d", b.command, mode, b.depth),
				len(base[i]), median(base[i]), growth, estimateOf(noise[i]), verdict)
		}
	}
	return ok, nil
}

// buildRound returns microseconds of CPU for a command: by kind of burst, by program, by burst.
func buildRound(mode string, programs []program) (costs [][][]float64, err error) {
	servers := make([]*server, len(programs))
	for _, i := range rand.Perm(len(programs)) {
		s, stop, err := startIn(mode, programs[i])
		defer stop()
		if err == nil {
			err = fill(s.port, burstKeys, func(i int) []string { return []string{"SET", key(i), ten(i)} })
		}
		if err != nil {
			return nil, err
		}
		servers[i] = s
	}
	for _, b := range bursts {
		requests := b.requests()
		of, err := alternate(burstsPerRound, servers, func(s *server) (float64, error) { return b.cost(s, requests) })
		if err != nil {
			return nil, err
		}
		costs = append(costs, of)
	}
	return costs, nil
}

func startIn(mode string, p program) (primary *server, stop func(), err error) {
	if mode != "plain" {
		p = p.fsync("everysec")
	}
	if mode == "quorum" || mode == "TLS" {
		c, err := startCluster(p, 2, 2*time.Second) // a replica is known to have caught up after a quarter of the lease
		if err != nil {
			return nil, c.stop, err
		}
		return c.members[0].server, c.stop, nil
	}
	if primary, err = start(p); err != nil {
		return nil, func() {}, err
	}
	return primary, primary.stop, primary.waitLoaded()
}

func (b burst) requests() [][]byte {
	all := make([][]byte, b.waves*burstClients)
	for i := range len(all) * b.depth {
		command := []string{b.command, key(rand.IntN(burstKeys))}
		if b.command == "SET" {
			command = append(command, ten(i))
		}
		all[i/b.depth] = append(all[i/b.depth], respclient.Encode(command)...)
	}
	return all
}

// cost has one goroutine drive all clients, so that the load takes one core.
func (b burst) cost(s *server, requests [][]byte) (micros float64, err error) {
	clients := make([]*client, burstClients)
	for i := range clients {
		if clients[i], err = dial(s.port); err != nil {
			return 0, err
		}
		defer clients[i].close()
	}
	used, err := s.costOf(func() (n int, err error) {
		for i := 0; i < len(requests)+burstClients && err == nil; i++ {
			c := clients[i%burstClients]
			for reply := 0; i >= burstClients && reply < b.depth && err == nil; reply++ {
				err = respclient.Skip(c.Replies)
			}
			if i < len(requests) && err == nil {
				_, err = c.Conn.Write(requests[i])
			}
		}
		return len(requests) * b.depth, err
	})
	return used.micros, err
}

// logRatio compares bursts that ran side by side, and leaves out the highest and the lowest ratio.
func logRatio(a, b []float64) (mean float64) {
	ratios := make([]float64, len(a))
	for i := range a {
		ratios[i] = math.Log(a[i] / b[i])
	}
	slices.Sort(ratios)
	for _, r := range ratios[1 : len(ratios)-1] {
		mean += r / float64(len(ratios)-2)
	}
	return mean
}

// estimate is a relative change, and half of its 95 % confidence interval.
type estimate struct{ mean, margin float64 }

func estimateOf(logRatios []float64) estimate {
	n, mean, variance := float64(len(logRatios)), 0.0, 0.0
	for _, x := range logRatios {
		mean += x / n
	}
	for _, x := range logRatios {
		variance += (x - mean) * (x - mean) / (n - 1)
	}
	student := 1.96 + 3/(n-1) // within 2 % of the quantile of Student's t from 6 samples on
	return estimate{math.Expm1(mean), student * math.Sqrt(variance/n)}
}

func (e estimate) String() string { return fmt.Sprintf("%+.1f %% ± %.1f", 100*e.mean, 100*e.margin) }
