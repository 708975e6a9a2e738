package consistency

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/copyrecord"
)

// story is a cluster whose servers the test plays. demo-1 is the primary.
type story struct {
	Cluster
	t        *testing.T
	now      time.Time
	Decision // the last one
}

// newStory begins when all instances have just started.
func newStory(t *testing.T, instances int) *story {
	s := &story{t: t, now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)}
	s.Cluster = Cluster{Steady: true, Image: "lockstep:1", LockstepCluster: &v1alpha1.LockstepCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "demo", CreationTimestamp: metav1.NewTime(s.now), Annotations: map[string]string{}},
		Status:     v1alpha1.LockstepClusterStatus{Epoch: 1, Primary: "demo-1"},
	}}
	s.LockstepCluster.Spec.Durability.Mode = v1alpha1.DurabilityAsync
	v1alpha1.SetDefaults(s.LockstepCluster)
	for range instances {
		s.join()
	}
	return s
}

func (s *story) join() {
	name := fmt.Sprint("demo-", len(s.Members)+1)
	st := &instance.Status{InstanceID: "id-" + name, Offset: new(int64(1000)), Check: &instance.CheckState{}, Log: &instance.Log{}}
	st.Copy = &instance.CopyState{}
	s.Members = append(s.Members, Member{Name: name, InstanceID: st.InstanceID, Status: st, Serving: true, HeardSince: s.now})
	s.Status.Voters = append(s.Status.Voters, name)
}

// at is the instance with this number.
func (s *story) at(n int) *Member { return &s.Members[n-1] }

func (s *story) lose(n int) { s.at(n).Status, s.at(n).Serving = nil, false }

func (s *story) failOver(to string) {
	s.Status.Epoch++
	s.Status.Primary = to
	for _, m := range s.Members {
		m.Status.Check.Differences = 0
	}
}

// after lets time pass, decides and stores.
func (s *story) after(d time.Duration) {
	s.now = s.now.Add(d)
	if primary := s.primary().Status; primary != nil {
		primary.Lease, primary.Replicas = &instance.Lease{Members: len(s.Members)}, nil
		for _, m := range s.Members {
			if m.Serving && m.Name != s.Status.Primary {
				primary.Replicas = append(primary.Replicas, instance.Replica{InstanceID: m.InstanceID, State: instance.FeedOnline, AckedOffset: m.Status.Offset})
			}
		}
	}
	s.Decision = Decide(s.Cluster, s.now)
	if s.Store != nil {
		s.Status.Consistency = s.Store
	}
	for _, order := range RecordOrders(s.Cluster) {
		st := s.member(order.Name).Status
		record, refusal := copyrecord.Apply(st.Copy.CopyRecord, st.InstanceID, order.Request)
		if refusal != nil || order.Request.Validate() != nil {
			s.t.Fatalf("%s refuses %+v: %v", order.Name, order.Request, refusal)
		}
		st.Copy.CopyRecord = record
	}
}

// switchOver is a person who names the next primary, or the present one.
func (s *story) switchOver(to string) {
	s.Annotations[v1alpha1.AnnotationSwitchover] = to
	if to != s.Status.Primary {
		s.failOver(to)
	}
	s.after(0)
	delete(s.Annotations, v1alpha1.AnnotationSwitchover)
}

// replaceVolume gives an instance a new one, onto which it copies another's data.
func (s *story) replaceVolume(n int) {
	m := s.at(n)
	m.InstanceID = "new-" + m.InstanceID
	m.Status.InstanceID, m.Status.Check = m.InstanceID, &instance.CheckState{}
	m.Status.Copy = &instance.CopyState{CopyRecord: copyrecord.Copied(instance.CopyRecord{})}
	s.after(0)
}

// createAgain leaves only what is on the volumes.
func (s *story) createAgain(primary string) {
	s.Status.Consistency, s.Annotations = nil, map[string]string{}
	s.failOver(primary)
	for _, m := range s.Members {
		m.Status.Check = &instance.CheckState{}
	}
	s.after(0)
}

// asks checks whether a person is needed, and for what. An empty reason stands for nobody.
func (s *story) asks(reason, text string) {
	s.t.Helper()
	if got, message := Question(s.Cluster, s.now); got != reason || !strings.Contains(message, text) {
		s.t.Fatalf("the question is %q: %s\nwant %q with %q", got, message, reason, text)
	}
	s.checkRemedies()
}

func (s *story) ask() {
	s.Annotations[v1alpha1.AnnotationVerify] += "again"
	s.after(time.Second)
}

// compare has the instances finish the check that was just started. Each letter is the data of one; "-" takes no part,
// and "!" gives up.
func (s *story) compare(data string) {
	s.t.Helper()
	if s.Start == nil {
		s.t.Fatalf("no check has started: %+v", Condition(s.Cluster, s.now))
	}
	s.compareWith(s.Start.ID, data[slices.IndexFunc(s.Members, func(m Member) bool { return m.Name == s.Status.Primary })], data)
}

func (s *story) compareWith(id string, reference byte, data string) {
	for i, m := range s.Members {
		if data[i] == '-' {
			continue
		}
		state := m.Status.Check
		state.Last = &instance.CheckResult{ID: id, Offset: 900, AtMillis: s.now.UnixMilli(), Sum: data[i : i+1], Keys: 7}
		switch {
		case data[i] == '!':
			state.Last.Outcome, state.Last.Reason = instance.CheckGivenUp, "a snapshot had to go first"
		case data[i] != reference:
			state.Last.Outcome, state.Last.Suspects = instance.CheckDifferent, []string{"00000000000000aa"}
			state.Differences++
		case m.Name == s.Status.Primary && s.Origin == "":
			state.Last.Outcome, state.Differences = instance.CheckReference, 0
		default:
			state.Last.Outcome, state.Differences = instance.CheckSame, 0
		}
	}
	s.after(time.Second)
}

// confirmed has two checks find this data.
func (s *story) confirmed(data string) {
	s.t.Helper()
	s.ask()
	s.compare(data)
	s.compare(data)
}

// repairs has an instance complete the full resync that it was told to take.
func (s *story) repairs(n int) {
	st := s.at(n).Status
	st.Check = &instance.CheckState{RepairedAfter: RepairAfter(&s.Status, st.InstanceID)}
	st.Copy.CopyRecord = copyrecord.Copied(st.Copy.CopyRecord)
	s.after(time.Second)
}

func (s *story) says(status metav1.ConditionStatus, reason, text string) {
	s.t.Helper()
	if got := Condition(s.Cluster, s.now); got.Status != status || got.Reason != reason || !strings.Contains(got.Message, text) {
		s.t.Fatalf("the condition is %s, %s: %s\nwant %s, %s with %q", got.Status, got.Reason, got.Message, status, reason, text)
	}
	s.checkRemedies()
}

// has checks who is excluded, and who is told to take a full resync.
func (s *story) has(excluded, resyncing string) {
	s.t.Helper()
	out := list(s.names(func(m Member) bool { return s.Status.Consistency.Excludes(m.InstanceID) }))
	told := list(s.names(func(m Member) bool { return RepairAfter(&s.Status, m.InstanceID) != "" }))
	if out != excluded || told != resyncing {
		s.t.Fatalf("excluded: %q, resyncing: %q; want %q and %q", out, told, excluded, resyncing)
	}
}

func (s *story) startsNothing() {
	s.t.Helper()
	if s.Start != nil {
		s.t.Fatalf("a check starts at %v", s.now)
	}
}

func (s *story) answers(phase v1alpha1.CheckRequestPhase, text string) {
	s.t.Helper()
	if got := s.Status.Consistency.Request; got.Phase != phase || !strings.Contains(got.Message, text) {
		s.t.Fatalf("the answer is %+v, want %s with %q", got, phase, text)
	}
}

// awaitCheck sleeps as the operator would, and returns for how long.
func (s *story) awaitCheck() time.Duration {
	s.t.Helper()
	since := s.now
	if s.after(0); s.Start == nil && !s.Wake.IsZero() {
		s.after(s.Wake.Sub(s.now))
	}
	if s.Start == nil {
		s.t.Fatalf("no check has started by %v", s.now)
	}
	return s.now.Sub(since)
}

const (
	yes     = metav1.ConditionTrue
	no      = metav1.ConditionFalse
	unknown = metav1.ConditionUnknown
)
