package controllers

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// eventSink takes what a recorder would send to the API server.
type eventSink struct{ created, counted chan *eventsv1.Event }

func (s eventSink) Create(_ context.Context, e *eventsv1.Event) (*eventsv1.Event, error) {
	s.created <- e
	return e, nil
}

func (s eventSink) Update(_ context.Context, e *eventsv1.Event) (*eventsv1.Event, error) {
	return e, nil
}

func (s eventSink) Patch(_ context.Context, e *eventsv1.Event, _ []byte) (*eventsv1.Event, error) {
	s.counted <- e
	return e, nil
}

func TestEachCreatedPodIsAnEventOfItsOwn(t *testing.T) {
	sink := eventSink{make(chan *eventsv1.Event, 10), make(chan *eventsv1.Event, 10)}
	broadcaster := events.NewBroadcaster(sink)
	defer broadcaster.Shutdown()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if err := broadcaster.StartRecordingToSinkWithContext(ctx); err != nil {
		t.Fatal(err)
	}
	p := passOf(&Reconciler{Options: Options{Events: broadcaster.NewRecorder(testScheme(), "lockstep-operator")}}, &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "demo"}}, decide.Observation{})
	missing := map[string]string{}
	for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
		missing[name] = "created pod " + name
		p.NoteOf(name, "PodCreated", "CreatePod", "created pod %s", name)
	}
	for len(missing) > 0 {
		select {
		case e := <-sink.created:
			if e.Related == nil || e.Related.Kind != "Pod" || missing[e.Related.Name] != e.Note {
				t.Fatalf("event %q is related to %+v", e.Note, e.Related)
			}
			delete(missing, e.Related.Name)
		case e := <-sink.counted:
			t.Fatalf("counted as a repetition of %q; no events yet for %v", e.Note, missing)
		case <-time.After(10 * time.Second):
			t.Fatalf("no events for %v", missing)
		}
	}
}

func TestAWaitingSwitchoverIsAnnouncedOnce(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	waits := metav1.Condition{
		Type: v1alpha1.ConditionFailoverInProgress, Status: metav1.ConditionFalse,
		Reason: v1alpha1.ReasonSwitchoverWaiting, Message: "the switchover waits for demo-3, which is not ready",
	}
	recorder := events.NewFakeRecorder(10)
	for range 2 {
		p := passOf(&Reconciler{Options: Options{Events: recorder}}, c, decide.Observation{})
		next := c.DeepCopy()
		meta.SetStatusCondition(&next.Status.Conditions, waits)
		p.announceWaitingSwitchover(c, next)
		c = next
	}
	if len(recorder.Events) != 1 {
		t.Fatalf("%d events, want 1", len(recorder.Events))
	}
	if event := <-recorder.Events; !strings.Contains(event, "SwitchoverWaiting the switchover waits for demo-3") {
		t.Errorf("the event is %q", event)
	}
}

func TestAFullCopyIsAnnouncedOnce(t *testing.T) {
	recorder := events.NewFakeRecorder(10)
	offset := int64(700)
	replica := &instance.Status{
		BootID: "boot", Offset: &offset, Upstream: &instance.Upstream{State: instance.LinkConnected, FullSyncs: 1},
	}
	p := passOf(&Reconciler{Options: Options{Events: recorder, Metrics: NewMetrics(prometheus.NewRegistry())}}, &v1alpha1.LockstepCluster{}, decide.Observation{Members: []decide.Member{{Name: "demo-2", View: decide.View{Status: replica}}}})
	look := func(state instance.LinkState, copies int64) {
		replica.Upstream.State, replica.Upstream.FullSyncs = state, copies
		p.announceMembers()
	}
	expect := func(want int) {
		t.Helper()
		if len(recorder.Events) != want {
			t.Fatalf("%d events, want %d", len(recorder.Events), want)
		}
	}
	look(instance.LinkConnected, 1)
	p.announceFullCopy(decide.FollowOrder{Name: "demo-2"})
	expect(1)
	look(instance.LinkSyncing, 1)
	look(instance.LinkSyncing, 2)
	look(instance.LinkConnected, 2)
	expect(1)

	look(instance.LinkSyncing, 2) // it has lost its link, and fallen out of the window
	look(instance.LinkConnected, 3)
	expect(2)
}

// TestAFullResyncWithoutAnOrderIsAnnounced: the operator is a new leader, which has told the instance nothing yet.
func TestAFullResyncWithoutAnOrderIsAnnounced(t *testing.T) {
	synced := func(boot string, full, partial int64) *instance.Status {
		return &instance.Status{BootID: boot, Upstream: &instance.Upstream{FullSyncs: full, PartialSyncs: partial}}
	}
	for name, tc := range map[string]struct {
		member        string
		before, after *instance.Status
		want          int
	}{
		"after a full resync":        {"demo-2", synced("a", 1, 0), synced("a", 2, 0), 1},
		"after partial resyncs only": {"demo-2", synced("a", 0, 1), synced("a", 1, 1), 1},
		"a partial resync":           {"demo-2", synced("a", 1, 0), synced("a", 1, 1), 0},
		"the first sync":             {"demo-2", synced("a", 0, 0), synced("a", 1, 0), 0},
		"the first of a new process": {"demo-2", synced("a", 0, 1), synced("b", 1, 0), 0},
		"before it was first heard":  {"demo-2", nil, synced("a", 2, 0), 0},
		"of a migrating primary":     {"demo-1", synced("a", 1, 0), synced("a", 2, 0), 0},
	} {
		t.Run(name, func(t *testing.T) {
			c, _ := wellCluster()
			recorder := events.NewFakeRecorder(10)
			p := passOf(&Reconciler{Options: Options{Events: recorder}}, c, decide.Observation{})
			for _, st := range []*instance.Status{tc.before, tc.after, tc.after} {
				p.Obs.Members = []decide.Member{{Name: tc.member, View: decide.View{Status: st}}}
				p.announceMembers()
			}
			if n := len(recorder.Events); n != tc.want {
				t.Errorf("%d events, want %d", n, tc.want)
			}
		})
	}
}

func TestAConditionIsAnnouncedOnlyOnceItIsStored(t *testing.T) {
	c, obs := wellCluster()
	c = decide.Reported(c, obs, decide.Decision{}, nil, testNow)
	obs.Members[1].View.Status.Upstream.State = instance.LinkConnecting
	var failure error
	p := reporting(t, c, obs, func(string) error { return failure })
	recorder := events.NewFakeRecorder(10)
	p.Events = recorder
	for n, step := range []struct {
		failure error
		events  int
	}{{errOperatorDied, 0}, {nil, 1}, {nil, 1}} {
		failure = step.failure
		if err := p.report(t.Context()); !errors.Is(err, failure) || len(recorder.Events) != step.events {
			t.Fatalf("report %d ends with %v and %d events, want %v and %d", n+1, err, len(recorder.Events), failure, step.events)
		}
	}
}

// TestASavedTailIsReportedOnceByAllOperators: the next leader hears of it as well.
func TestASavedTailIsReportedOnceByAllOperators(t *testing.T) {
	c, obs := wellCluster()
	obs.Members[1].View.Status.SavedTail = &instance.SavedTail{File: "diverged-1", Bytes: 7}
	recorder := events.NewFakeRecorder(10)
	for _, knows := range []decide.Observation{obs, knowsNothing(obs), obs} {
		p := passOf(&Reconciler{Options: Options{Events: recorder}}, c, knows)
		p.announceMembers()
		c = decide.Reported(c, knows, decide.Decision{}, nil, testNow)
	}
	if n := len(recorder.Events); n != 1 {
		t.Errorf("%d events, want 1", n)
	}
	e := <-recorder.Events
	if !strings.Contains(e, "demo-2 had written 7 bytes that its new primary may lack") ||
		!strings.Contains(e, "kubectl lockstep lost-writes demo -n") {
		t.Errorf("event %q", e)
	}
}

func TestATailThatWasSavedInPartIsReportedWithItsLength(t *testing.T) {
	c, obs := wellCluster()
	st := obs.Members[1].View.Status
	st.SavedTail, st.TailBytes = &instance.SavedTail{File: "diverged-1", Bytes: 7}, 200
	recorder := events.NewFakeRecorder(10)
	p := passOf(&Reconciler{Options: Options{Events: recorder}}, c, obs)
	p.announceMembers()
	if e := <-recorder.Events; !strings.Contains(e, "had written 200 bytes") || !strings.Contains(e, "only the last 7") {
		t.Errorf("event %q", e)
	}
}
