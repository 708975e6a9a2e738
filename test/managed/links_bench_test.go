package managed

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/values"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// distantPair is a primary, and a replica that reaches it through a relay.
type distantPair struct {
	primary, replica *member
	writer, reader   *servertest.Client
	relay            *proxy.Proxy
	requests         [][]byte
	next             int
}

const pairKeys = 50_000

func newDistantPair(b *testing.B, compression string, d proxy.Distance, value values.Maker) *distantPair {
	c := newCluster(b, 60_000)
	p := &distantPair{primary: c.startProcess("demo-1", "--lockstep-repl-compression", compression), replica: c.startProcess("demo-2")}
	p.primary.promote(1, 1)
	p.writer, p.reader, p.relay = p.primary.Client(b), p.replica.Client(b), proxy.Start(b, p.primary.Addr)
	p.relay.SetDistance(d)
	random := rand.New(rand.NewPCG(1, 2))
	for i := range pairKeys {
		p.requests = append(p.requests, servertest.Request("SET", fmt.Sprint("key:", i), value(random)))
	}
	p.write(pairKeys, 100, 0)
	p.replica.followOver(p.relay)
	return p
}

// write sends n writes in pipelines of a depth, with a fixed time for each write unless that is 0.
func (p *distantPair) write(n, depth int, each time.Duration) {
	for began, done := time.Now(), 0; done < n; done += depth {
		var pipeline []byte
		for range depth {
			pipeline, p.next = append(pipeline, p.requests[p.next%pairKeys]...), p.next+1
		}
		p.writer.Write(pipeline)
		for range depth {
			if reply := p.writer.Receive(); reply != "OK" {
				p.primary.t.Fatal(reply)
			}
		}
		time.Sleep(time.Until(began.Add(time.Duration(done+depth) * each)))
	}
}

// catchUp waits until the replica has all writes.
func (p *distantPair) catchUp() { p.writer.Do("WAIT", "1", "0") }

// BenchmarkDistance measures a full resync and the lag at 5,000 writes a second, and then how many quorum writes pass.
func BenchmarkDistance(b *testing.B) {
	for _, d := range []proxy.Distance{{RoundTrip: time.Millisecond}, {RoundTrip: 80 * time.Millisecond, BytesPerSecond: 12_500_000}} {
		for _, compression := range []string{"no", "yes"} {
			b.Run(fmt.Sprintf("%v/compression=%s", d.RoundTrip, compression), func(b *testing.B) {
				p := newDistantPair(b, compression, d, values.JSON)
				timed := func(f func()) float64 {
					began := time.Now()
					f()
					return time.Since(began).Seconds()
				}
				b.ReportMetric(timed(func() {
					for i := 0; i < 600 && p.reader.Info("replication")["master_link_status"] != "up"; i++ {
						p.write(500, 20, 200*time.Microsecond)
					}
					p.catchUp()
				}), "resync-s")
				var lags []float64
				for range 11 {
					p.write(1000, 20, 200*time.Microsecond)
					p.write(1, 1, 0)
					lags = append(lags, timed(func() { p.writer.Do("WAIT", "1", "0") }))
				}
				slices.Sort(lags)
				b.ReportMetric(1000*lags[len(lags)/2], "lag-ms")
				st := p.primary.status()
				p.primary.must(p.primary.api.Terms(b.Context(), instance.TermsRequest{Epoch: 1, BootID: st.BootID, StatusSeq: st.Seq, Members: 2, LeaseMillis: p.primary.lease,
					Sync: &instance.SyncTerms{Replicas: 1, Instances: []string{p.replica.status().InstanceID}}}))
				p.primary.grant(1)
				for _, depth := range []int{1, 2000} {
					b.ReportMetric(float64(20*depth)/timed(func() { p.write(20*depth, depth, 0) }), fmt.Sprint("quorum-writes/s@", depth))
				}
			})
		}
	}
}
