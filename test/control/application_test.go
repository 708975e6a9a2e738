package control

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

// writePace is the pause of a client between two commands. Without it the clients would take the
// processor from the operator and the API server.
const writePace = time.Millisecond

// application answers a test's questions about a robustness.Application.
type application struct {
	c        *cluster
	name     string
	recorder *robustness.Recorder
	stop     func() // returns when the application has ended
}

// route is the cluster's Service for writers.
func (c *cluster) route() robustness.Route {
	return robustness.Route{Address: c.primaryAddress, Password: c.password()}
}

// startApplication returns when the application's first write is acknowledged.
func (c *cluster) startApplication(recorder *robustness.Recorder, workload robustness.Application) *application {
	c.t.Helper()
	ctx, cancel := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	a := &application{c, workload.Name, recorder, func() { cancel(); running.Wait() }}
	c.t.Cleanup(a.stop)
	running.Go(func() { recorder.WriteAs(ctx, workload) })
	a.goesOn()
	return a
}

// startMigratingApplication has no judge, because a judge knows only one cluster. The application takes the next route after each failure.
func (c *cluster) startMigratingApplication(routes ...robustness.Route) *application {
	c.t.Helper()
	workload := robustness.Application{Name: "migrating", Routes: routes, Pace: writePace, Timeout: 2 * time.Second}
	return c.startApplication(robustness.NewRecorder(c.t.Context(), robustness.Episode{}, nil), workload)
}

func (a *application) seen() (acknowledged []robustness.Request, errors []string) {
	a.recorder.Change(func(record *robustness.Record) {
		for _, q := range record.Requests {
			switch {
			case q.Application != a.name:
			case q.Outcome == robustness.Answered:
				acknowledged = append(acknowledged, q)
			default:
				errors = append(errors, q.Error)
			}
		}
	})
	return acknowledged, errors
}

// goesOn waits until a write that is sent from now on is acknowledged, and returns when that was.
func (a *application) goesOn() time.Duration { return a.writesMore(1) }

// writesMore waits until so many writes that are sent from now on are acknowledged, and returns when the first one was.
func (a *application) writesMore(count int) (first time.Duration) {
	a.c.t.Helper()
	now := a.recorder.Now()
	a.c.eventually("the application's writes are acknowledged", func(*v1alpha1.LockstepCluster) bool {
		writes := a.acknowledgedSince(now)
		if len(writes) > 0 {
			first = writes[0].Ended
		}
		return len(writes) >= count
	})
	return first
}

func (a *application) acknowledgedSince(moment time.Duration) []robustness.Request {
	writes, _ := a.seen()
	return slices.DeleteFunc(writes, func(q robustness.Request) bool { return q.Sent < moment })
}

// refusesWrites waits until the primary answers a new write with NOREPLICAS. An application does not always see that error,
// because its last write may have run, and then waits for its reply.
func (c *cluster) refusesWrites() {
	c.t.Helper()
	c.eventually("writes fail with NOREPLICAS", func(*v1alpha1.LockstepCluster) bool {
		with := options(c.primaryAddress(), c.password())
		with.ReadTimeout, with.MaxRetries = time.Second, -1
		probe := redis.NewClient(with)
		defer func() { _ = probe.Close() }() // drops a write that waits
		return redis.HasErrorPrefix(probe.Del(c.t.Context(), "no such key").Err(), "NOREPLICAS")
	})
}

func (a *application) mustHaveNoError() {
	a.c.t.Helper()
	if _, errors := a.seen(); len(errors) > 0 {
		a.c.t.Errorf("%d writes have failed, the first with %s", len(errors), errors[0])
	}
}

// mustHaveStoppedWithin fails if the writes that were acknowledged since a fault span more than a bound.
func (a *application) mustHaveStoppedWithin(bound, fault time.Duration) {
	a.c.t.Helper()
	span := spanOf(a.acknowledgedSince(fault))
	a.c.t.Logf("after the fault, writes were acknowledged for %v", span)
	if span > bound {
		a.c.t.Errorf("that is more than the bound, %v", bound)
	}
}

func (a *application) longestPause() (longest time.Duration) {
	writes, _ := a.seen()
	for i := 1; i < len(writes); i++ {
		longest = max(longest, writes[i].Ended-writes[i-1].Ended)
	}
	return longest.Round(time.Millisecond)
}

// missingOn returns the acknowledged writes that an instance lacks.
func (a *application) missingOn(c *cluster, name string) (missing []robustness.Request) {
	c.t.Helper()
	writes, _ := a.seen()
	pipeline := c.clientOf(name).Pipeline()
	found := make([]*redis.IntCmd, len(writes))
	for i, w := range writes {
		found[i] = pipeline.Exists(c.t.Context(), w.Key)
	}
	_, err := pipeline.Exec(c.t.Context())
	c.succeeds(err)
	for i, w := range writes {
		if found[i].Val() == 0 {
			missing = append(missing, w)
		}
	}
	return missing
}

// mustHaveLostNothing stops the application, and looks for its writes on the primary of the healthy cluster.
func (a *application) mustHaveLostNothing() {
	a.c.t.Helper()
	a.goesOn()
	a.stop()
	if lost := a.missingOn(a.c, a.c.ready().Status.Primary); len(lost) > 0 {
		a.c.t.Errorf("%d acknowledged writes of %v are lost", len(lost), spanOf(lost))
	}
}

// mustBeOnAllInstances stops the application, and looks for its writes on each instance of a cluster.
func (a *application) mustBeOnAllInstances(c *cluster) {
	c.t.Helper()
	a.stop()
	writes, _ := a.seen()
	last := "EXISTS " + writes[len(writes)-1].Key
	for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
		c.eventually(name+" has the last write", func(*v1alpha1.LockstepCluster) bool {
			reply, _ := c.command(c.kubelet.clientAddress(name), last)
			return reply == ":1"
		})
		if missing := a.missingOn(c, name); len(missing) > 0 {
			c.t.Errorf("%s lacks %d of %d acknowledged writes, first %s", name, len(missing), len(writes), missing[0].Key)
		}
	}
	c.t.Logf("%d writes; the longest pause was %v", len(writes), a.longestPause())
}

// spanOf is the least time that can lie between the acknowledgements of the first and the last of some writes.
func spanOf(writes []robustness.Request) time.Duration {
	if len(writes) == 0 {
		return 0
	}
	return max(0, writes[len(writes)-1].Sent-writes[0].Ended)
}
