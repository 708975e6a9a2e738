// Package zones measures what replication between availability zones costs, beside Valkey: CPU, bytes and time in one run.
package zones

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/rig"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/values"
)

var (
	valuesFile = flag.String("values", "", "a file with one value in each line, in place of generated JSON")
	rounds     = flag.Int("rounds", 5, "how often each contestant gets each load")
)

// keys are so many that a value comes again only after far more bytes than any codec remembers.
const keys = 50_000

// contestant is a primary and its replicas, each with an AOF and in a zone of its own.
type contestant struct {
	servers []rig.Server
	client  *servertest.Client
	next    int // of the requests
}

func start(b *testing.B, program string, instances int, directives ...string) *contestant {
	c := &contestant{}
	for i := range instances {
		// Rewrites would fall into the rounds of one contestant and not of the other.
		args := append([]string{
			"--appendonly", "yes", "--auto-aof-rewrite-percentage", "0", "--repl-diskless-sync-delay", "0", "--availability-zone", fmt.Sprint("zone-", i),
		}, directives...)
		if i > 0 {
			args = append(args, "--replicaof", "127.0.0.1", strconv.Itoa(c.servers[0].Port))
		}
		c.servers = append(c.servers, rig.StartServer(b, program, args...))
	}
	for _, replica := range c.servers[1:] {
		servertest.Dial(b, replica.Addr()).AwaitInfo("replication", "master_link_status", "up")
	}
	c.client = servertest.Dial(b, c.servers[0].Addr())
	return c
}

// cost is what a round has taken, or a ratio of two.
type cost struct{ cpu, primaryCPU, bytes, seconds float64 }

func (c *contestant) spent(b *testing.B) (sum cost) {
	for i, s := range c.servers {
		used, err := rig.CPUTime(s.Cmd.Process.Pid)
		if err != nil {
			b.Fatal(err)
		}
		sum.cpu += used.Seconds()
		if i == 0 {
			sum.primaryCPU = used.Seconds()
		}
	}
	sum.bytes, _ = strconv.ParseFloat(c.client.Info("stats")["total_net_repl_output_bytes"], 64) // 0 shows in the result
	return sum
}

// round ends when all replicas have its writes.
func (c *contestant) round(b *testing.B, requests [][]byte, writes, depth int) cost {
	before, began := c.spent(b), time.Now()
	var pipeline []byte
	for range writes / depth {
		pipeline = pipeline[:0]
		for range depth {
			pipeline, c.next = append(pipeline, requests[c.next%len(requests)]...), c.next+1
		}
		c.client.Write(pipeline)
		for range depth {
			if reply := c.client.Receive(); reply != "OK" {
				b.Fatal(reply)
			}
		}
	}
	replicas := strconv.Itoa(len(c.servers) - 1)
	c.client.Must(replicas, "WAIT", replicas, "0")
	took, after := time.Since(began), c.spent(b)
	return cost{after.cpu - before.cpu, after.primaryCPU - before.primaryCPU, after.bytes - before.bytes, took.Seconds()}
}

func requests(b *testing.B) (all [][]byte) {
	var lines []string
	if *valuesFile != "" {
		text, err := os.ReadFile(*valuesFile)
		if err != nil {
			b.Fatal(err)
		}
		lines = strings.Split(strings.TrimSpace(string(text)), "\n")
	}
	random := rand.New(rand.NewPCG(1, 2))
	for i := range keys {
		value := values.JSON(random)
		if lines != nil {
			value = lines[i%len(lines)]
		}
		all = append(all, servertest.Request("SET", fmt.Sprint("key:", i), value))
	}
	return all
}

// compare alternates between two contestants, and reports the medians of the first one's ratios to the second.
func compare(b *testing.B, ours, theirs *contestant, all [][]byte, writes, depth int) {
	ratios := map[string][]float64{}
	for _, c := range []*contestant{ours, theirs} {
		c.round(b, all, len(all), max(1, len(all)/500)) // from now on every write replaces a value
	}
	for range *rounds {
		our, their := ours.round(b, all, writes, depth), theirs.round(b, all, writes, depth)
		for name, ratio := range map[string]float64{
			"cpu": our.cpu / their.cpu, "primary-cpu": our.primaryCPU / their.primaryCPU,
			"replica-cpu": (our.cpu - our.primaryCPU) / (their.cpu - their.primaryCPU), "bytes": our.bytes / their.bytes, "time": our.seconds / their.seconds,
		} {
			ratios[name] = append(ratios[name], ratio)
		}
	}
	b.ReportMetric(0, "ns/op")
	for name, samples := range ratios {
		slices.Sort(samples)
		b.ReportMetric(samples[len(samples)/2], name)
	}
}

var loads = []struct {
	name          string
	writes, depth int
}{{"depth=1", 15_000, 1}, {"depth=20", 100_000, 20}, {"burst", 100_000, 10_000}}

func BenchmarkBesideValkey(b *testing.B) {
	for _, compression := range []string{"auto", "no"} {
		for _, load := range loads {
			b.Run(compression+"/"+load.name, func(b *testing.B) {
				ours := start(b, rig.Program(b, "lockstep-server"), 3, "--lockstep-repl-compression", compression)
				compare(b, ours, start(b, rig.Peer(b, "valkey91"), 3), requests(b), load.writes, load.depth)
			})
		}
	}
}

// BenchmarkInstances reports how much CPU compression adds to the primary for a write, with two and with four replicas.
func BenchmarkInstances(b *testing.B) {
	const writes, depth = 100_000, 20
	for _, instances := range []int{3, 5} {
		b.Run(strconv.Itoa(instances), func(b *testing.B) {
			program, all := rig.Program(b, "lockstep-server"), requests(b)
			compressed, plain := start(b, program, instances), start(b, program, instances, "--lockstep-repl-compression", "no")
			var added []float64
			for range *rounds {
				added = append(added, compressed.round(b, all, writes, depth).primaryCPU-plain.round(b, all, writes, depth).primaryCPU)
			}
			slices.Sort(added)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(added[len(added)/2]*1e6/writes, "more-µs/write")
		})
	}
}

// BenchmarkLargeValues has one client overwrite a few keys with JSON of several megabytes.
func BenchmarkLargeValues(b *testing.B) {
	const largeKeys, roundMiB = 8, 256
	for _, compression := range []string{"auto", "no"} {
		for _, mebibytes := range []int{2, 8} {
			b.Run(fmt.Sprintf("%s/%dMiB", compression, mebibytes), func(b *testing.B) {
				var all [][]byte
				random := rand.New(rand.NewPCG(1, 2))
				for i := range largeKeys {
					var value strings.Builder
					for value.Len() < mebibytes<<20 {
						value.WriteString(values.JSON(random))
					}
					all = append(all, servertest.Request("SET", fmt.Sprint("key:", i), value.String()))
				}
				ours := start(b, rig.Program(b, "lockstep-server"), 3, "--lockstep-repl-compression", compression)
				compare(b, ours, start(b, rig.Peer(b, "valkey91"), 3), all, roundMiB/mebibytes, 1)
			})
		}
	}
}
