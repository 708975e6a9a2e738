package deployed

import (
	"encoding/xml"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

func TestRatios(t *testing.T) {
	three := [][]float64{{1, 1}, {4, 4}, {2, 2}}
	for _, c := range []struct {
		name string
		got  ratio
		want string
	}{
		{"a slow round that hits both is no noise", ratioOf([]float64{1, 5, 1}, []float64{2, 10, 2}), "0.50 ± 0.00"},
		{"the margin is t times the standard error", ratioOf([]float64{9, 10, 11}, []float64{10, 10, 10}), "1.00 ± 0.25"},
		{"noise is not printed", ratioOf([]float64{1, 9, 2}, []float64{5, 1, 5}), "too noisy"},
		{"a cost is compared with the lowest", againstBest(three, slices.Min), "0.50 ± 0.00"},
		{"a rate is compared with the highest", againstBest(three, slices.Max), "0.25 ± 0.00"},
		{"latencies are compared by their geometric means", againstLowest([][]float64{{1, 100}, {30, 30}, {2, 200}}), "0.50 ± 0.00"},
	} {
		if c.got.String() != c.want {
			t.Errorf("%s: got %v, want %s", c.name, c.got, c.want)
		}
	}
}

func TestOnlyNoiseGetsMoreBatches(t *testing.T) {
	ahead, behind, noisy := ratio{0.5, 0.1}, ratio{2, 0.1}, ratio{1, 0.9}
	for name, batches := range map[string][][]ratio{
		"a clear loss stands":       {{ahead, behind}},
		"one noisy ratio is enough": {{ahead, noisy}, {ahead, behind}},
		"repeats are bounded":       {{noisy}, {noisy}, {noisy}},
	} {
		ran := 0
		err := Plan{Repeats: 2}.inBatches(func() ([]ratio, error) {
			if ran++; ran > len(batches) {
				return nil, errors.New("one too many")
			}
			return batches[ran-1], nil
		})
		if err != nil || ran != len(batches) {
			t.Errorf("%s: %d batches (%v), want %d", name, ran, err, len(batches))
		}
	}
}

func TestABurstWithAFullResyncIsRepeatedAtHalfTheLength(t *testing.T) {
	var lengths []time.Duration
	err := untilKeptUp(2*time.Second, func(length time.Duration) (bool, error) {
		lengths = append(lengths, length)
		return length < time.Second, nil
	})
	if want := []time.Duration{2 * time.Second, time.Second, time.Second / 2}; err != nil || !slices.Equal(lengths, want) {
		t.Errorf("got %v, %v; want %v", lengths, err, want)
	}
	if err := untilKeptUp(time.Second, func(time.Duration) (bool, error) { return false, nil }); err == nil {
		t.Error("replicas that never keep up give a figure")
	}
}

func TestTheDetailsCountFullResyncs(t *testing.T) {
	var p page
	r := Report{names: []string{"Lockstep", "peer"}, loads: []loadRow{
		{workload: workloads[0], fullResyncs: []float64{0, 0}},
		{workload: workloads[1], fullResyncs: []float64{0, 3}},
	}}
	r.detailFullResyncs(&p)
	if got := p.String(); !strings.HasSuffix(got, "---|\n| three zones | "+workloads[1].String()+" | 0 | 3 |\n") {
		t.Errorf("got %s", got)
	}
}

func TestTheLedgerFindsTheGapAndLostWrites(t *testing.T) {
	var l ledger
	l.acknowledge("1", time.Unix(100, 0))
	l.acknowledge("2", time.Unix(103, 0))
	l.acknowledge("10", time.Unix(104, 0))
	if lost := l.missingFrom([]string{"7", "10", "1"}); lost != 1 || l.gap != 3*time.Second {
		t.Errorf("%d lost in a gap of %v, want 1 in 3s", lost, l.gap)
	}
}

func TestRepliesAreFlattened(t *testing.T) {
	if got := inWords([]any{"ab", int64(7), nil}); got != "ab 7  " {
		t.Errorf("got %q", got)
	}
}

func TestPublishingReplacesOnlyTheSummary(t *testing.T) {
	docs, samples := filepath.Join(t.TempDir(), "docs"), [][]float64{{1, 1}, {4, 4}}
	file := filepath.Join(docs, "benchmarks.md")
	r := Report{names: []string{"Lockstep", "A & B"}, loads: []loadRow{
		{workload: workloads[0], cpu: samples, primary: samples, median: samples, bytes: samples, rate: samples},
		{workload: workloads[len(workloads)-1], cpu: samples, median: [][]float64{nil, nil}, rate: samples}, // a peak has no median
	}}
	if err := errors.Join(os.Mkdir(docs, 0o700), os.MkdirAll(filepath.Join(docs, "..", "test", "results"), 0o700),
		os.WriteFile(file, []byte("head\n"+summaryBegins+"stale"+summaryEnds+"tail"), 0o600), r.Publish(docs)); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(file)
	const row = "| SET JSON, 2000 a second | 0.25 ± 0.00 | 0.25 ± 0.00 |  | 0.25 ± 0.00 |" // a fixed rate has no throughput
	if err != nil || string(got) != "head\n"+summaryBegins+r.Summary()+summaryEnds+"tail" || !strings.Contains(string(got), row) {
		t.Errorf("got %s, %v", got, err)
	}
	var chart struct {
		Text []string `xml:"text"`
	}
	if err := xml.Unmarshal([]byte(r.chart()), &chart); err != nil || !slices.Contains(chart.Text, "0.25") {
		t.Errorf("the chart says %q, %v", chart.Text, err)
	}
}

func TestTheOpenLoopGoesOnSendingToAServerThatStalls(t *testing.T) {
	const each = 10
	ping := encode([]string{"PING"})
	l := openLoop{requests: [2][]request{{ping}, {ping}}}
	for range 2 {
		near, far := net.Pipe()
		defer near.Close()
		l.clients = append(l.clients, &client{respclient.New(near, 4<<10)})
		go func() { // answers only when it has all requests
			_, _ = io.CopyN(io.Discard, far, int64(each*len(ping.bytes)))
			_, _ = io.WriteString(far, strings.Repeat("+PONG\r\n", each))
		}()
	}
	if seen, err := l.send(2 * each); err != nil || len(seen[0]) != each || len(seen[1]) != each {
		t.Errorf("got %v, %v", seen, err)
	}
}
