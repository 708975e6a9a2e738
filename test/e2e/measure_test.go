package e2e

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/test/chaos"
	"github.com/lockstep-db/lockstep/test/internal/provenance"
)

// measurements collects what the runs saw, for the summary at the end.
var measurements struct {
	sync.Mutex
	order []string
	gaps  map[string]chaos.Distribution
	lost  map[string]int
	acked map[string]int
}

func record(fault string, gap time.Duration, acked, lost int) {
	m := &measurements
	m.Lock()
	defer m.Unlock()
	if m.gaps == nil {
		m.gaps, m.lost, m.acked = map[string]chaos.Distribution{}, map[string]int{}, map[string]int{}
	}
	if _, seen := m.gaps[fault]; !seen {
		m.order = append(m.order, fault)
	}
	m.gaps[fault] = append(m.gaps[fault], gap)
	m.lost[fault] += lost
	m.acked[fault] += acked
}

func printMeasurements() {
	m := &measurements
	m.Lock()
	defer m.Unlock()
	if len(m.order) == 0 {
		return
	}
	fmt.Fprintf(os.Stdout, "\n%s. Time without an acknowledged write, as the client saw it through the -rw service:\n",
		describeMeasured())
	for _, fault := range m.order {
		fmt.Fprintf(os.Stdout, "  %-34s %s; %d of %d acknowledged writes lost\n", fault, m.gaps[fault], m.lost[fault], m.acked[fault])
	}
}

// describeMeasured names the version and the machine that the figures are of.
func describeMeasured() string {
	if earlier := os.Getenv(envEarlier); earlier != "" {
		return fmt.Sprintf("Lockstep %s, installed by the tests of %s", earlier, provenance.Describe())
	}
	return provenance.Describe()
}

// The figures of an earlier release were printed as those of this clone.
func TestFiguresNameTheInstalledVersion(t *testing.T) {
	t.Setenv(envEarlier, "")
	if got, want := describeMeasured(), provenance.Describe(); got != want {
		t.Errorf("the figures of this clone are of %q, want %q", got, want)
	}
	t.Setenv(envEarlier, "20fbb563")
	if got := describeMeasured(); !strings.HasPrefix(got, "Lockstep 20fbb563, ") {
		t.Errorf("the figures of 20fbb563 are of %q", got)
	}
}
