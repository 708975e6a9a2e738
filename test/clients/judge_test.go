package clients

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"
)

// The judge of applications runs real job queues, a lock, a client-side cache and a client that retries through one fault, and
// counts what has harmed them. Its parts:
//
//	judge_test.go           the modes, and what each owes. judge_faults_test.go: what happens to a cluster
//	judge_lockstep_test.go  a cluster whose operator is the test. judge_valkey_test.go: Valkey with Sentinel
//	judge_queues_test.go    Sidekiq, Celery and BullMQ. judge_clients_test.go: the other applications

var (
	judgeRounds = flag.Int("judge-rounds", 0, "how often the judge of applications plays each of its cases; 0: only the short ones, once")
	judgeServer = flag.String("judge-server", "", "the lockstep-server that the judge of applications runs; by default the present code")
)

const (
	// judgeLease is shorter than the default, so that a stall can outlast the server's patience of four leases and one tick, and
	// still end before Sidekiq's timeout of 5 s.
	judgeLease = 700 * time.Millisecond
	stallLasts = 4200 * time.Millisecond
	// detectionTakes is how long a failure goes unnoticed.
	detectionTakes = time.Second
)

// A mode is a way to run a cluster.
type mode struct {
	name  string
	start func(t *testing.T, instances int) deployment
	// isOurs says that the mode owes what the manual promises. Other modes are only measured.
	isOurs bool
	// keepsWrites says that no failover loses an acknowledged write.
	keepsWrites bool
	// needsReplicas says that writes stop without a replica.
	needsReplicas bool
}

var modes = []mode{
	{name: "Auto", start: lockstepWith(inAuto), isOurs: true, keepsWrites: true},
	{name: "Quorum", start: lockstepWith(inQuorum), isOurs: true, keepsWrites: true, needsReplicas: true},
	{name: "Async", start: lockstepWith(inAsync), isOurs: true},
	{name: "Valkey", start: startValkey},
}

// A deployment is a running cluster. Each method returns when the cluster has all its instances again.
type deployment interface {
	parts() *nodes
	// replicasInReach is called when that number has changed, and an operator would have noticed.
	replicasInReach(n int)
	switchOver()
	restart(instance int)
	// failOver is called when the primary has failed, and returns when another instance takes clients.
	failOver()
	// rejoin brings back a former primary that was killed or cut off.
	rejoin(instance int)
}

// A fault is something that happens to a cluster.
type fault struct {
	name         string
	play         func(*testing.T, deployment)
	short        bool // CI plays it
	isFailover   bool
	movesPrimary bool // Celery then reconnects, and puts back the jobs that it has fetched ahead, even if they are about to run
	stallsOften  bool // each stall may leave one more copy of a write whose client retries
	stopsWriters bool // for longer than the server waits, if the mode needs a replica. An error may then end a worker
}

var faults = []fault{
	{name: "stall", play: stallReplicas, short: true, stopsWriters: true},
	{name: "switchover", play: func(_ *testing.T, d deployment) { d.switchOver() }, short: true, movesPrimary: true},
	{name: "update", play: updateAll, movesPrimary: true, stopsWriters: true},
	{name: "slow-links", play: slowLinks},
	{name: "slow-syncs", play: slowSyncs, stallsOften: true},
	{name: "crash", play: crashPrimary, isFailover: true},
	{name: "partition", play: cutPrimaryOff, isFailover: true},
}

// harm is what one fault has done to one application.
type harm struct {
	done    int // jobs, acquisitions of the lock, or checks of the cache
	lost    int // jobs that were added, and neither ran nor are parked
	parked  int // jobs that the library will deliver again after a timeout of its own
	doubled int // further runs of jobs, or further copies of a write
	misled  int // jobs that ran although the server had said that they were not executed
	ended   int // workers
	hung    int // workers that took no more jobs, and were restarted
	wrong   int // locks that were held twice, or stale values in the cache

	timedOut int // so many of doubled are explained by the client's own timeout
}

// allows reports whether the manual lets a fault do so much harm to an application.
func (m mode) allows(f fault, app string, h harm) bool {
	switch {
	case !m.isOurs:
		return true
	case f.isFailover:
		breaksLock := app == lockName && h.wrong > 0
		return !m.keepsWrites || (!breaksLock && h.lost <= mostInFlight)
	}
	celeryReconnects := f.movesPrimary && app == "Celery" // before Kombu 5.4, a worker sometimes hangs after any reconnect
	mayDouble := h.doubled <= h.timedOut || celeryReconnects || (f.stallsOften && app == retriesName)
	mayEnd := h.ended+h.hung+h.parked == 0 || (f.stopsWriters && m.needsReplicas) || (celeryReconnects && h.hung > 0)
	return h.lost+h.misled+h.wrong == 0 && mayDouble && mayEnd
}

// An application runs from its start until finish.
type application interface {
	// progress grows while the application works.
	progress() int
	finish() harm
}

func TestApplicationsOutliveFaults(t *testing.T) {
	var report harmReport
	turns := make(chan struct{}, 2) // a case has a dozen processes
	t.Cleanup(func() { t.Logf("\n%s", report.String()) })
	for round := range max(1, *judgeRounds) {
		for _, f := range faults {
			for _, instances := range []int{3, 2} {
				for _, m := range modes {
					if *judgeRounds == 0 && (!f.short || instances == 2) {
						continue
					}
					name := fmt.Sprintf("%s/%d/%s", f.name, instances, m.name)
					t.Run(fmt.Sprintf("%s/%d", name, round+1), func(t *testing.T) {
						t.Parallel()
						turns <- struct{}{}
						t.Cleanup(func() { <-turns })
						for app, h := range play(t, m.start(t, instances), f.play) {
							report.add(name+"\t"+app, h)
							if !m.allows(f, app, h) {
								t.Errorf("%s was harmed: %+v", app, h)
							}
						}
					})
				}
			}
		}
	}
}

// play runs all applications through a fault.
func play(t *testing.T, d deployment, happen func(*testing.T, deployment)) map[string]harm {
	service := d.parts().service.Addr()
	apps := startQueues(t, service)
	awaitProgress(t, apps)
	maps.Copy(apps, startClients(t, service))
	awaitProgress(t, apps)
	happen(t, d)
	awaitProgress(t, apps)

	var mu sync.Mutex
	var finishing sync.WaitGroup
	harms := map[string]harm{}
	for name, app := range apps {
		finishing.Go(func() {
			h := app.finish()
			mu.Lock()
			defer mu.Unlock()
			harms[name] = h
		})
	}
	finishing.Wait()
	return harms
}

func awaitProgress(t *testing.T, apps map[string]application) {
	t.Helper()
	before := map[string]int{}
	for name, app := range apps {
		before[name] = app.progress()
	}
	for name, app := range apps {
		if !within(3*limit, func() bool { return app.progress() >= before[name]+3 }) {
			t.Fatalf("%s does not work", name)
		}
	}
}

// within reports whether a condition comes true in time.
func within(d time.Duration, condition func() bool) bool {
	for end := time.Now().Add(d); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}

// harmReport adds up the rounds of each case.
type harmReport struct {
	mu   sync.Mutex
	rows map[string]harm
}

func (r *harmReport) add(row string, h harm) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.rows == nil {
		r.rows = map[string]harm{}
	}
	sum := r.rows[row]
	r.rows[row] = harm{
		done: sum.done + h.done, lost: sum.lost + h.lost, parked: sum.parked + h.parked, doubled: sum.doubled + h.doubled,
		misled: sum.misled + h.misled, ended: sum.ended + h.ended + h.hung, wrong: sum.wrong + h.wrong,
	}
}

func (r *harmReport) String() string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	lines := []string{"fault/instances/mode\tapplication\tdone\tlost\tparked\tdoubled\t" +
		"ran after a refusal\tworkers ended or hung\theld twice or stale"}
	for _, row := range slices.Sorted(maps.Keys(r.rows)) {
		h := r.rows[row]
		lines = append(lines, fmt.Sprintf("%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d",
			row, h.done, h.lost, h.parked, h.doubled, h.misled, h.ended, h.wrong))
	}
	_, _ = table.Write([]byte(strings.Join(lines, "\n") + "\n")) // a Builder takes everything
	_ = table.Flush()
	return text.String()
}
