package deployed

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/test/internal/provenance"
)

type metric struct {
	name, unit string
	samples    func(loadRow) [][]float64
	best       func([]float64) float64
	applies    func(workload) bool
}

var metrics = []metric{
	{"CPU of all three", "µs per command", func(r loadRow) [][]float64 { return r.cpu }, slices.Min[[]float64], func(workload) bool { return true }},
	{"bytes to a replica", "per command", func(r loadRow) [][]float64 { return r.bytes }, slices.Min[[]float64], workload.writes},
	{"throughput", "commands per second", func(r loadRow) [][]float64 { return r.rate }, slices.Max[[]float64], workload.atPeak},
	{"median latency", "µs", func(r loadRow) [][]float64 { return r.median }, slices.Min[[]float64], workload.paced},
}

// primaryCPU is only among the details.
var primaryCPU = metric{
	"CPU of the primary", "µs per command", func(r loadRow) [][]float64 { return r.primary }, slices.Min[[]float64], workload.writes,
}

func (m metric) of(row loadRow) ratio { return againstBest(m.samples(row), m.best) }

// page is Markdown.
type page struct{ strings.Builder }

func (p *page) row(cells ...string) { fmt.Fprintf(p, "| %s |\n", strings.Join(cells, " | ")) }

func (p *page) table(title string, columns ...string) {
	fmt.Fprintf(p, "\n%s\n\n", title)
	p.row(columns...)
	fmt.Fprintf(p, "|%s\n", strings.Repeat("---|", len(columns)))
}

func (r *Report) conditions() string {
	load := "unknown"
	if len(r.busy) > 0 {
		load = fmt.Sprintf("%.1f to %.1f", slices.Min(r.busy), slices.Max(r.busy))
	}
	return fmt.Sprintf("Measured by `make bench-deployed`, with %s, in %d rounds of %v, and up to %d for noisy rows. "+
		"Load average, the benchmark's own included: %s. "+
		"Nodes are simulated: servers and clients are processes on one machine.\n",
		provenance.Describe(), r.Plan.Rounds, r.Plan.Burst, (1+r.Plan.Repeats)*r.Plan.Rounds, load)
}

// Summary is the ratios of the setups InManual, and the failovers, in Markdown.
func (r *Report) Summary() string {
	var p page
	p.WriteString(r.conditions())
	p.WriteString("\nRatios are Lockstep's figure to that of the better peer, with their 95 % confidence interval. Lower is better, except for throughput.\n")
	for _, s := range InManual {
		r.summarizeLoads(&p, s)
	}

	p.table("**Resident memory** of an instance of the default cluster:", "data", "ratio", "without the backlog")
	for _, row := range r.memory {
		lowest := func(of []float64) string { return fmt.Sprintf("%.2f", of[0]/slices.Min(of[1:])) }
		p.row(row.name, lowest(row.all), lowest(row.withoutBacklog))
	}

	p.table("**Failover without kube-proxy**: the median write gap (and its range), and acknowledged writes that were lost:",
		append([]string{"setup", "primary", "runs"}, r.names...)...)
	for _, row := range r.failovers {
		cells := []string{row.setup.String(), row.fault, fmt.Sprint(len(row.of[0].gaps))}
		for _, o := range row.of {
			cells = append(cells, o.String())
		}
		p.row(cells...)
	}
	return p.String()
}

// furtherRatios adds the ratios that the manual leaves out.
func (r *Report) furtherRatios(p *page) {
	p.WriteString("\n## Further ratios\n")
	for _, s := range Setups[len(InManual):] {
		r.summarizeLoads(p, s)
	}
	p.table(fmt.Sprintf("**p99** of the default cluster, at %d requests a second:", fixedRate), "command", "ratio")
	for _, row := range r.latencies {
		p.row(row.String(), againstLowest(row.p99).String())
	}
}

func (r *Report) summarizeLoads(p *page, setup Setup) {
	if len(r.loadsOf(setup)) == 0 {
		return
	}
	title, columns := fmt.Sprintf("**In %v:**", setup), []string{"workload"}
	if setup == Default {
		title = fmt.Sprintf("**The default cluster in %v:**", setup)
	}
	if setup.BesideNever {
		title = "**The price of compression:** the default cluster, relative to Lockstep with `compression: Never` instead of a peer:"
	}
	if setup.MaxLoss {
		title = "**The price of `maxLoss: 5s`,** relative to mode `Async` instead of a peer:"
	}
	for _, m := range metrics {
		columns = append(columns, m.name)
	}
	p.table(title, columns...)
	for _, row := range r.loadsOf(setup) {
		cells := []string{row.workload.String()}
		for _, m := range metrics {
			cell := ""
			if m.applies(row.workload) {
				cell = m.of(row).String()
			}
			cells = append(cells, cell)
		}
		p.row(cells...)
	}
}

func (r *Report) loadsOf(setup Setup) []loadRow {
	return slices.DeleteFunc(slices.Clone(r.loads), func(row loadRow) bool { return row.setup != setup })
}

func (o outages) String() string {
	gaps, n := slices.Sorted(slices.Values(o.gaps)), len(o.gaps)
	if n == 0 {
		return "not measured"
	}
	return fmt.Sprintf("%.2f s (%.2f–%.2f); %d of %d", (gaps[n/2]+gaps[(n-1)/2])/2, gaps[0], gaps[n-1], o.lost, o.acked)
}

// figures adds a row with labels, and then a figure for each contestant.
func (p *page) figures(format string, of []float64, labels ...string) {
	for _, figure := range of {
		labels = append(labels, fmt.Sprintf(format, figure))
	}
	p.row(labels...)
}

// Details is a Markdown page with the other ratios, and the figures behind all of them.
func (r *Report) Details() string {
	var p page
	p.WriteString("# Benchmarks of deployed clusters\n\n" + r.conditions() +
		"\nFigures are means over the rounds, geometric ones for p99. " +
		"[The manual](../../docs/benchmarks.md) has the default cluster's ratios, and the method.\n")
	r.furtherRatios(&p)
	for _, m := range slices.Insert(slices.Clone(metrics), 1, primaryCPU) {
		p.table(fmt.Sprintf("## %s%s, %s", strings.ToUpper(m.name[:1]), m.name[1:], m.unit), append([]string{"setup", "workload"}, r.names...)...)
		for _, row := range r.loads {
			if m.applies(row.workload) && !row.setup.besideItself() {
				p.figures("%.1f", averages(m.samples(row), mean), row.setup.String(), row.workload.String())
			}
		}
	}
	r.detailFullResyncs(&p)
	p.table("## Resident memory of an instance, bytes per key", append([]string{"data"}, r.names...)...)
	for _, row := range r.memory {
		p.figures("%.0f", row.all, row.name)
		p.figures("%.0f", row.withoutBacklog, "the same, without the backlog")
	}
	p.table(fmt.Sprintf("## p99 at %d requests a second, ms", fixedRate), append([]string{"command"}, r.names...)...)
	for _, row := range r.latencies {
		p.figures("%.2f", averages(row.p99, typical), row.String())
	}
	if len(r.repeated) > 0 {
		p.WriteString("\n## Workloads that were begun again\n\n- " + strings.Join(r.repeated, "\n- ") + "\n")
	}
	return p.String()
}

func (r *Report) detailFullResyncs(p *page) {
	const title = "## Full resyncs under load"
	rows := slices.DeleteFunc(slices.Clone(r.loads), func(row loadRow) bool { return mean(row.fullResyncs) == 0 })
	if len(rows) == 0 {
		p.WriteString("\n" + title + "\n\nThere were none.\n")
		return
	}
	p.table(title+"\n\nA burst with a full resync is in no figure. It was repeated at half the length.",
		append([]string{"setup", "workload"}, r.names...)...)
	for _, row := range rows {
		resyncs := row.fullResyncs
		if row.setup.besideItself() {
			resyncs = []float64{resyncs[0] + resyncs[1]}
		}
		p.figures("%.0f", resyncs, row.setup.String(), row.workload.String())
	}
}

const (
	summaryBegins = "<!-- make bench-deployed: begin -->\n"
	summaryEnds   = "\n<!-- make bench-deployed: end -->\n"
)

// Publish writes the chart into the directory of the manual, and replaces the summary in its benchmarks.md.
// The details go to test/results, beside that directory.
func (r *Report) Publish(docs string) error {
	file := filepath.Join(docs, "benchmarks.md")
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	before, rest, _ := strings.Cut(string(text), summaryBegins)
	_, after, found := strings.Cut(rest, summaryEnds)
	if !found {
		return fmt.Errorf("%s needs %q and %q around the place for the summary", file, summaryBegins, summaryEnds)
	}
	return errors.Join(
		os.WriteFile(file, []byte(before+summaryBegins+r.Summary()+summaryEnds+after), 0o644),
		os.WriteFile(filepath.Join(docs, "benchmarks.svg"), []byte(r.chart()), 0o644),
		os.WriteFile(filepath.Join(docs, "..", "test", "results", "deployed.md"), []byte(r.Details()), 0o644))
}
