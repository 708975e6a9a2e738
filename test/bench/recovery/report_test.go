package recovery

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/lockstep-db/lockstep/test/internal/provenance"
)

type report struct {
	names []string // of the contestants; Lockstep is the first
	size  int64    // in MiB
	rows  []row
	busy  []float64 // the load average after each row
}

type row struct {
	contents
	costs [][paths]cost // by contestant
}

// perGiB is a time in seconds for each GiB of Lockstep's memory. The peers' times are divided by the same size, because
// they hold the same data.
func (r row) perGiB(d time.Duration) float64 { return d.Seconds() * (1 << 30) / float64(r.bytes) }

// compared is Lockstep's time for each GiB, and its ratio to the shortest time of a peer.
func (r row) compared(p path, timeOf func(cost) time.Duration) string {
	var times []time.Duration
	for _, costs := range r.costs {
		times = append(times, timeOf(costs[p]))
	}
	text := fmt.Sprintf("%.1f", r.perGiB(times[0]))
	if len(times) > 1 {
		text += fmt.Sprintf(" (%.2f)", times[0].Seconds()/slices.Min(times[1:]).Seconds())
	}
	return text
}

func (r *report) noteLoadAverage() {
	if fs, err := procfs.NewDefaultFS(); err == nil {
		if load, err := fs.LoadAvg(); err == nil {
			r.busy = append(r.busy, load.Load1)
		}
	}
}

func (r *report) conditions() string {
	load := "unknown"
	if len(r.busy) > 0 {
		load = fmt.Sprintf("%.1f to %.1f", slices.Min(r.busy), slices.Max(r.busy))
	}
	return fmt.Sprintf("Measured once by `make bench-recovery`, with %s, and data sets of %d MiB. "+
		"Load average, the benchmark's own included: %s.\n", provenance.Describe(), r.size, load)
}

func (r *report) markdown() string {
	var b strings.Builder
	table := func(title string, cell func(row, path) string) {
		fmt.Fprintf(&b, "\n%s\n\n| data | keys |", title)
		for p := range paths {
			fmt.Fprintf(&b, " %v |", p)
		}
		fmt.Fprintf(&b, "\n|---|---|%s\n", strings.Repeat("---|", int(paths)))
		for _, row := range r.rows {
			fmt.Fprintf(&b, "| %s | %d |", row.name, row.keys)
			for p := range paths {
				fmt.Fprintf(&b, " %s |", cell(row, p))
			}
			b.WriteString("\n")
		}
	}
	b.WriteString(r.conditions())
	table("**Seconds for each GiB**, and in parentheses the ratio to the faster peer:", func(row row, p path) string {
		return row.compared(p, func(c cost) time.Duration { return c.wall })
	})
	table("**CPU seconds for each GiB** of the server that loads, and the ratio to the better peer:", func(row row, p path) string {
		return row.compared(p, func(c cost) time.Duration { return c.cpu })
	})
	table("**Peak resident memory** of that server, in MiB:", func(row row, p path) string {
		return fmt.Sprint(row.costs[0][p].peak >> 20)
	})
	for i, name := range r.names[1:] {
		table(fmt.Sprintf("**%s**, in seconds for the data of one GiB in Lockstep:", name), func(row row, p path) string {
			return fmt.Sprintf("%.1f", row.perGiB(row.costs[1+i][p].wall))
		})
	}
	return b.String()
}

const (
	resultsBegin = "<!-- make bench-recovery: begin -->\n"
	resultsEnd   = "\n<!-- make bench-recovery: end -->\n"
)

// publish replaces the results in a page, and keeps the text around them.
func (r *report) publish(page string) error {
	text, err := os.ReadFile(page)
	if err != nil {
		return err
	}
	before, rest, _ := strings.Cut(string(text), resultsBegin)
	_, after, found := strings.Cut(rest, resultsEnd)
	if !found {
		return fmt.Errorf("%s needs %q and %q around the place for the results", page, resultsBegin, resultsEnd)
	}
	return os.WriteFile(page, []byte(before+resultsBegin+r.markdown()+resultsEnd+after), 0o644)
}

func TestPublishingReplacesOnlyTheResults(t *testing.T) {
	taking := func(d time.Duration) [paths]cost {
		return [paths]cost{{wall: d}, {wall: 2 * d}, {wall: d}, {wall: d}, {wall: d}}
	}
	halfGiB := contents{dataSet: dataSet{name: "hashes"}, keys: 7, bytes: 512 << 20}
	r := report{names: []string{"Lockstep", "slower", "faster"},
		rows: []row{{halfGiB, [][paths]cost{taking(time.Second), taking(8 * time.Second), taking(4 * time.Second)}}}}
	page := filepath.Join(t.TempDir(), "page.md")
	if err := os.WriteFile(page, []byte("head\n"+resultsBegin+"stale"+resultsEnd+"tail"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := r.publish(page); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(page)
	if err != nil || string(got) != "head\n"+resultsBegin+r.markdown()+resultsEnd+"tail" {
		t.Fatalf("got %s, %v", got, err)
	}
	if want := "| hashes | 7 | 2.0 (0.25) | 4.0 (0.25) | 2.0 (0.25) | 2.0 (0.25) | 2.0 (0.25) |"; !strings.Contains(string(got), want) {
		t.Errorf("no row %s in %s", want, got)
	}
}
