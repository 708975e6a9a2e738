package e2e

import (
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

// The kubelet restarts a killed server immediately, then after 10 s, 20 s, 40 s and so on. The other tests shorten those times.

// newBackOffEpisode returns a cluster of a kind with clients that are recorded, and the function that ends and judges the record.
func newBackOffEpisode(t *testing.T, kind string) (*episode, func() *robustness.Record) {
	if !hasRealTimers() {
		t.Skip("needs the kubelet's default back-off: run make test-back-off")
	}
	plan, err := robustness.Plan(1, "none+kill+"+kind)
	succeed(t, err)
	e := newEpisode(t, "back-off-"+kind, plan[0], newRound(t, plan...))
	var stopClients func()
	e.recorder, stopClients = e.record(e.Episode, e.secret)
	e.awaitWrites()
	return e, func() *robustness.Record {
		e.heal()
		e.waitReady()
		stopClients()
		record, err := e.recorder.Finish(t.Context(), e.client())
		succeed(t, err)
		t.Log(record.Summary())
		return record
	}
}

// awaitWrites returns for how long writes had stopped. Nobody gives any consent meanwhile.
func (e *episode) awaitWrites() time.Duration {
	began := time.Now()
	eventually(e.t, settle, "writes", func() (bool, string) {
		return time.Since(began) > time.Second && e.recorder.WritesFlow(time.Second), e.recorder.Status().Message
	})
	return time.Since(began)
}

func (e *episode) killTogether(instances ...string) {
	for _, name := range instances {
		e.signalIfRunning(name, syscall.SIGKILL)
	}
}

// TestBackOffOfAllServersNeedsNoConsent: at the fifth kill the operator replaced all pods, and then asked because they were new.
func TestBackOffOfAllServersNeedsNoConsent(t *testing.T) {
	t.Parallel()
	e, finish := newBackOffEpisode(t, "max-loss")
	old := e.replaced(append([]string{e.primary}, e.replicas...)...)
	for round := range 5 {
		e.waitReady()
		e.killTogether(append([]string{e.primary}, e.replicas...)...)
		t.Logf("kill %d: writes have resumed after %.0f s", round+1, e.awaitWrites().Seconds())
	}
	if !old() {
		t.Error("a pod has outlasted a back-off of minutes")
	}
	if lost := finish().Lost(); len(lost) > 50 { // the writers send 13 within the 100 ms that wait in shared memory
		t.Errorf("%d acknowledged writes are lost", len(lost))
	}
}

// TestBackOffOfReplicasHoldsNoWriteUp: writes waited for 5, 16, 30, 44, 81 and 161 s beside a healthy primary.
func TestBackOffOfReplicasHoldsNoWriteUp(t *testing.T) {
	t.Parallel()
	e, finish := newBackOffEpisode(t, "quorum")
	for round := range 6 {
		e.killTogether(e.replicas...)
		outage := e.awaitWrites()
		t.Logf("kill %d: writes have resumed after %.0f s", round+1, outage.Seconds())
		if round >= 3 && outage >= 40*time.Second {
			t.Errorf("writes have waited for the whole back-off of kill %d", round+1)
		}
	}
	if lost := finish().Lost(); len(lost) > 0 {
		t.Errorf("%d acknowledged writes are lost", len(lost))
	}
}

// TestBackOffOfThePrimaryOutlastsNoWait: the wait for a primary with stale replicas ended after 45 s, just before the kubelet's
// restart. Here the node is cut off around that restart, which to the operator looks like a kubelet that is late.
func TestBackOffOfThePrimaryOutlastsNoWait(t *testing.T) {
	e, finish := newBackOffEpisode(t, "async")
	e.cutOff(e.replicas)
	time.Sleep(13 * time.Second) // the replicas become stale with time alone
	for round := range 4 {
		e.killTogether(e.primary)
		if round == 3 {
			e.delayKubelet(35*time.Second, 20*time.Second)
		}
		t.Logf("kill %d: writes have resumed after %.0f s", round+1, e.awaitWrites().Seconds())
	}
	if lost := finish().Lost(); len(lost) > 0 {
		t.Errorf("%d acknowledged writes are lost", len(lost))
	}
}

// delayKubelet cuts the round's node off after a while, for less time than makes the node NotReady.
func (e *episode) delayKubelet(after, lasts time.Duration) {
	time.Sleep(after)
	tool(e.t, "node", "stop", e.round.node)
	time.Sleep(lasts)
	tool(e.t, "node", "start", e.round.node)
}
