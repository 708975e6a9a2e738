package control

import (
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/pprof/profile"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// gauged is a process whose figures have to level off.
type gauged struct {
	name     string
	pid      int
	metrics  string // host:port
	profiles string // host:port; only the operator has one
}

// figure is something that a leak would raise.
type figure struct {
	of, what string
	slack    float64 // by how much the floor may rise without a leak
}

// What differs without a leak: pools and caches that fill late, the label of a rare error, and the texts of messages.
const (
	slackOfCounts = 5 // the windows of the shortest run are nine weeks apart, so a leak of one a week shows
	slackOfMemory = 256 << 10
	slackOfStatus = 512
)

func (a *ageing) processes() []gauged {
	all := []gauged{a.operator}
	for _, pod := range a.kubelet.Pods() {
		if strings.HasPrefix(pod.Name, "demo-") {
			metrics := net.JoinHostPort(pod.IP, strconv.Itoa(desired.HTTPPort))
			all = append(all, gauged{name: pod.Name, pid: pod.Process.Pid, metrics: metrics})
		}
	}
	slices.SortFunc(all, func(a, b gauged) int { return strings.Compare(a.name, b.name) })
	return all
}

func (a *ageing) measure() map[figure]float64 {
	status, err := json.Marshal(a.get().Status)
	a.succeeds(err)
	figures := map[figure]float64{{"the cluster", "bytes of status", slackOfStatus}: float64(len(status))}
	for _, p := range a.processes() {
		descriptors, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", p.pid))
		a.succeeds(err)
		series := a.scrape(p)
		figures[figure{p.name, "descriptors", slackOfCounts}] = float64(len(descriptors))
		figures[figure{p.name, "metric series", slackOfCounts}] = float64(len(series))
		figures[figure{p.name, "goroutines", slackOfCounts}] = series["go_goroutines"]
		figures[figure{p.name, "bytes of live heap", slackOfMemory}] = series["go_gc_heap_live_bytes"] - a.recentEventBytes(p)
		if used, isServer := series["lockstep_memory_used_bytes"]; isServer {
			figures[figure{p.name, "bytes of used memory", slackOfMemory}] = used
			figures[figure{p.name, "files", slackOfCounts}] = a.countFiles(p.name)
		}
	}
	return figures
}

// recentEventBytes is what client-go keeps of the last 6 to 12 minutes' events, to count repetitions. That is as long as the
// whole test takes, so this cache would pass for a leak.
func (a *ageing) recentEventBytes(p gauged) (bytes float64) {
	if p.profiles == "" {
		return 0
	}
	heap, err := profile.ParseData(a.download(p.profiles + "/debug/pprof/heap"))
	a.succeeds(err)
	heap.FilterSamplesByName(regexp.MustCompile(`^k8s\.io/client-go/tools/events\.`), nil, nil, nil)
	inUse, err := heap.SampleIndexByName("inuse_space")
	a.succeeds(err)
	for _, sample := range heap.Sample {
		bytes += float64(sample.Value[inUse])
	}
	return bytes
}

func (a *ageing) download(address string) []byte {
	request, err := http.NewRequestWithContext(a.t.Context(), http.MethodGet, "http://"+address, nil)
	a.succeeds(err)
	response, err := http.DefaultClient.Do(request)
	a.succeeds(err)
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	a.succeeds(err)
	return body
}

func (a *ageing) scrape(p gauged) (series map[string]float64) {
	series = map[string]float64{}
	for line := range strings.Lines(string(a.download(p.metrics + "/metrics"))) {
		if end := strings.LastIndexByte(line, ' '); line[0] != '#' && end > 0 {
			value, err := strconv.ParseFloat(strings.TrimSpace(line[end:]), 64)
			a.succeeds(err)
			series[line[:end]] = value
		}
	}
	if series["go_goroutines"] == 0 || series["go_gc_heap_live_bytes"] == 0 {
		a.t.Fatalf("%s exports no figures of Go's runtime", p.name)
	}
	return series
}

func (a *ageing) countFiles(instance string) (files float64) {
	volumes, err := filepath.Glob(filepath.Join(a.kubelet.Dir, "claims", "*"+instance+"*"))
	if len(volumes) != 1 {
		a.t.Fatalf("the volumes of %s are %v (%v)", instance, volumes, err)
	}
	a.succeeds(filepath.WalkDir(volumes[0], func(string, fs.DirEntry, error) error {
		files++ // also one that the server has just deleted
		return nil
	}))
	return files
}

// history has the values of each figure, week by week.
type history map[figure][]float64

func (h history) add(week map[figure]float64) {
	for f, value := range week {
		h[f] = append(h[f], value)
	}
}

// windowsInARun divides the weeks. The first two windows warm up, and the third is compared with the last.
const windowsInARun = 6

// floors returns the least values in the early and in the late window. Work that is under way only raises a figure, and so does
// the role of primary, whereas a leak raises the floor.
func floors(values []float64) (early, late float64) {
	window := len(values) / windowsInARun
	return slices.Min(values[2*window : 3*window]), slices.Min(values[len(values)-window:])
}

func (h history) mustLevelOff(t *testing.T) {
	byName := func(a, b figure) int { return strings.Compare(a.of+a.what, b.of+b.what) }
	for _, f := range slices.SortedFunc(maps.Keys(h), byName) {
		early, late := floors(h[f])
		t.Logf("%s: from %.0f to %.0f %s", f.of, early, late, f.what)
		if late > early+f.slack {
			t.Errorf("%s: %s keep growing: %.0f", f.of, f.what, h[f])
		}
	}
}

func TestOnlyALeakRaisesTheFloor(t *testing.T) {
	var warmsUp, leaks []float64
	for week := range 18 {
		asPrimary := float64(10 * (week % 3 / 2))
		warmsUp, leaks = append(warmsUp, float64(min(week, 5))+asPrimary), append(leaks, float64(week)+asPrimary)
	}
	if early, late := floors(warmsUp); late != early {
		t.Errorf("after a warm-up, the floor rises from %v to %v", early, late)
	}
	if early, late := floors(leaks); late <= early+slackOfCounts {
		t.Errorf("with a leak, the floor rises only from %v to %v", early, late)
	}
}
