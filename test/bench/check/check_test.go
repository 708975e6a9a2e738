// Package check measures what walks through all keys cost a server: consistency checks, and statistics of keys.
package check

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/checks"
)

const (
	keys   = 3_000_000
	rounds = 5
	// checkingFor is how long a round of GETs lasts. Checks run one after the other meanwhile.
	checkingFor = 2 * time.Second
)

type subject struct {
	*servertest.Instance
	b     *testing.B
	admin *servertest.Client
}

func start(b *testing.B) *subject {
	server := servertest.StartBinary(b, rig.Program(b, "lockstep-server"), "--enable-debug-command", "yes")
	s := &subject{Instance: server, b: b, admin: server.Client(b)}
	s.admin.Must("OK", "DEBUG", "POPULATE", strconv.Itoa(keys), "key", "100")
	return s
}

func (s *subject) check() {
	if status := checks.Await(s.b, s.admin, s.admin.Text("REPLCHECK", "START")); status.State != "reference" {
		s.b.Fatalf("the check ends with %+v", status)
	}
}

func (s *subject) save() {
	s.admin.Text("BGSAVE")
	s.admin.AwaitInfo("persistence", "rdb_bgsave_in_progress", "0")
}

// read returns one of the figures that the kernel keeps of the server.
func read[T int64 | time.Duration](s *subject, figure func(pid int) (T, error)) float64 {
	value, err := figure(s.PID())
	if err != nil {
		s.b.Fatal(err)
	}
	return float64(value)
}

func (s *subject) cpuOf(work func()) float64 {
	before := read(s, rig.CPUTime)
	work()
	return read(s, rig.CPUTime) - before
}

// under runs work beside clients that each send one request at a time, and returns their latencies in order.
func (s *subject) under(clients int, request func(key string) []string, work func()) []time.Duration {
	var running sync.WaitGroup
	var stopped atomic.Bool
	latencies := make([][]time.Duration, clients)
	for i := range clients {
		c := s.Client(s.b)
		running.Go(func() {
			defer c.Close()
			for !stopped.Load() {
				args := request(fmt.Sprint("key:", rand.IntN(keys)))
				began := time.Now()
				c.Do(args...)
				latencies[i] = append(latencies[i], time.Since(began))
			}
		})
	}
	work()
	stopped.Store(true)
	running.Wait()
	return slices.Sorted(slices.Values(slices.Concat(latencies...)))
}

func get(key string) []string { return []string{"GET", key} }

// forARound repeats work for checkingFor.
func forARound(work func()) func() {
	return func() {
		for began := time.Now(); time.Since(began) < checkingFor; {
			work()
		}
	}
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

func BenchmarkCPU(b *testing.B) {
	s := start(b)
	var ratios, seconds []float64
	for range rounds {
		checking := s.cpuOf(s.check)
		ratios = append(ratios, checking/s.cpuOf(s.save))
		seconds = append(seconds, checking/float64(time.Second))
	}
	b.ReportMetric(median(ratios), "cpu/snapshot's")
	b.ReportMetric(median(seconds), "cpu-seconds")
}

// BenchmarkMemory compares the peak during checks under writes with the peak under the same writes.
func BenchmarkMemory(b *testing.B) {
	s := start(b)
	set := func(key string) []string { return []string{"SETRANGE", key, "0", "changed"} }
	s.under(8, set, func() { time.Sleep(checkingFor) })
	before := read(s, rig.PeakBytes)
	s.under(8, set, forARound(s.check))
	b.ReportMetric(read(s, rig.PeakBytes)/before, "peak/without")
}

// BenchmarkLatency compares a server that checks without pause, and the same server between checks, with one that never checks.
func BenchmarkLatency(b *testing.B) {
	checking, never := start(b), start(b)
	for _, clients := range []int{1, 32} {
		b.Run(fmt.Sprint(clients, "-clients"), func(b *testing.B) {
			p99 := func(s *subject, work func()) float64 {
				latencies := s.under(clients, get, work)
				return float64(latencies[len(latencies)*99/100])
			}
			wait := func() { time.Sleep(checkingFor) }
			var during, between, base []float64
			for range rounds {
				without := p99(never, wait)
				during = append(during, p99(checking, forARound(checking.check))/without)
				between = append(between, p99(checking, wait)/without)
				base = append(base, without/float64(time.Microsecond))
			}
			b.ReportMetric(median(during), "p99-during/never")
			b.ReportMetric(median(between), "p99-between/never")
			b.ReportMetric(median(base), "p99-never-µs")
		})
	}
}
