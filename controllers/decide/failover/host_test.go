package failover

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

var (
	errConflict = apierrors.NewConflict(schema.GroupResource{}, "demo", nil)
	errTimeout  = context.DeadlineExceeded
	names       = []string{"demo-1", "demo-2", "demo-3"}
)

// stage is a Host in which nothing happens but what a test says. It begins with a leader that has led for an hour,
// and a cluster of three in epoch 1 whose primary is demo-1.
type stage struct {
	podHasNoNode bool // what the API server says of any pod

	Driver
	t        *testing.T
	now      time.Time
	lock     Lock
	grants   Grants
	contacts map[string]*Contact
	statuses map[string]*instance.Status // what each instance would say; none for one that is cut off

	stored *v1alpha1.LockstepCluster
	writes int
	// keepsVersion stands for writes that change nothing, and dropsChecks for the CRD of 0.3.0.
	keepsVersion, dropsChecks bool
	// writeFails are the results of the next writes, which store nothing.
	writeFails []error
	refusal    error     // of every request to an instance
	requests   []Request // that were sent
	prepared   []string  // the instances that were sent their users and settings
	deleted    []string
	others     []decide.Member // beside the three voters
	// whileReplacing happens during MayReplace.
	whileReplacing func()
}

func newStage(t *testing.T) *stage {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Name: "demo", ResourceVersion: "1"}}
	c.Spec.Durability.Mode = v1alpha1.DurabilityAsync
	v1alpha1.SetDefaults(c)
	c.Status = v1alpha1.LockstepClusterStatus{
		Epoch: 1, Primary: "demo-1", PrimaryInstanceID: "id-demo-1", PrimaryBootID: "boot-demo-1", ReplicationID: "H", Voters: names,
	}
	s := &stage{t: t, now: time.Date(2026, 7, 1, 12, 0, 0, 0, time.UTC), stored: c, lock: Lock{Duration: 10 * time.Second},
		contacts: map[string]*Contact{}, statuses: map[string]*instance.Status{}, whileReplacing: func() {}}
	s.Driver = Driver{State: &State{Cluster: c}, Memory: &Memory{}, Host: s}
	s.lock.Lead(s.now)
	for _, name := range names {
		st := &instance.Status{
			InstanceID: "id-" + name, BootID: "boot-" + name, Epoch: 1, RoleEpoch: 1, Role: instance.RoleReplica, Writes: instance.WritesReplica,
			History: instance.History{ReplicationID: "H"}, Offset: new(int64(900)), Keys: new(int64(9)),
			LastAckAgeMillis: new(int64(60_000)), // so the primary lives on the operator's grants
		}
		if name == c.Status.Primary {
			st.Role, st.Writes = instance.RolePrimary, instance.WritesAllowed
		}
		s.statuses[name], s.contacts[name] = st, &Contact{}
	}
	_, _ = s.Observe()
	s.passes(time.Hour)
	return s
}

// passes lets time pass, and then has the lock renewed and every instance heard.
func (s *stage) passes(d time.Duration) {
	s.passesWithoutRenewal(d)
	s.lock.renew("me", s.now, s.now)
}

func (s *stage) passesWithoutRenewal(d time.Duration) {
	s.now = s.now.Add(d)
	for name := range s.statuses {
		s.contacts[name].Stream(s.status(name), s.now)
	}
}

func (s *stage) status(name string) *instance.Status {
	s.statuses[name].Seq++
	return new(*s.statuses[name])
}

// settle expects no error, and returns the step that the driver waits at.
func (s *stage) settle() decide.Step {
	s.t.Helper()
	if err := s.Settle(); err != nil {
		s.t.Fatal(err)
	}
	return s.Decision.Step
}

// renews reports whether a renewal of the lease is sent now.
func (s *stage) renews() bool {
	_, ok := s.grants.Renew(s.contacts["demo-1"].View, s.lock, s.now)
	return ok
}

// losePrimary cuts the primary off for so long that the next decision replaces it, and returns what ends that.
func (s *stage) losePrimary() (heal func()) {
	primary := s.statuses["demo-1"]
	delete(s.statuses, "demo-1")
	s.passes(s.Cluster.Spec.Failover.DetectionTimeout.Duration)
	s.contacts["demo-1"].Break(&instance.TransportError{Failure: instance.FailureSilence}, true, s.now)
	return func() {
		s.statuses["demo-1"] = primary
		s.passes(time.Millisecond)
	}
}

// sent returns the requests of a type.
func sent[R Request](s *stage) (all []R) {
	for _, request := range s.requests {
		if r, ok := request.(R); ok {
			all = append(all, r)
		}
	}
	return all
}

func (s *stage) Now() time.Time { return s.now }

func (s *stage) Views(epoch uint64) map[string]decide.View {
	views := map[string]decide.View{}
	for name, c := range s.contacts {
		views[name] = c.ViewIn(epoch)
	}
	return views
}

func (s *stage) Note(name string, change func(*Contact)) {
	if c := s.contacts[name]; c != nil {
		change(c)
	}
}

func (s *stage) Ask(name string, request Request, _ time.Duration) (*instance.Status, error) {
	s.requests = append(s.requests, request)
	st := s.statuses[name]
	if st == nil {
		return nil, errTimeout
	}
	if s.refusal != nil {
		return nil, s.refusal
	}
	switch r := request.(type) {
	case instance.FenceRequest:
		st.Epoch, st.ObeyedEpoch = r.Epoch, r.Epoch
	case instance.PromoteRequest:
		st.Epoch, st.RoleEpoch, st.Role, st.Writes = r.Epoch, r.Epoch, instance.RolePrimary, instance.WritesAllowed
	}
	answer := s.status(name)
	s.contacts[name].Answer(answer, s.now, s.now)
	return answer, nil
}

func (s *stage) Broadcast(request Request, to, _ []string, timeout time.Duration, _ func(map[string]decide.View) bool) {
	for _, name := range to {
		_, _ = s.Ask(name, request, timeout)
	}
}

func (s *stage) Concurrently(n int, f func(int)) {
	for i := range n {
		f(i)
	}
}

func (s *stage) Lock() Lock                      { return s.lock }
func (s *stage) Grants() Grants                  { return s.grants }
func (s *stage) Assign(a decide.LeaseAssignment) { s.grants.Assign(a) }
func (s *stage) Revoke()                         { s.grants.Revoke() }

func (s *stage) GrantFirst(epoch uint64, heardAt time.Time) bool {
	return s.grants.GrantFirst(epoch, heardAt, s.lock, s.now)
}

func (s *stage) Observe() (decide.Observation, error) {
	members := slices.Clone(s.others)
	for i, name := range names {
		members = append(members, decide.Member{
			Name: name, Ordinal: i + 1, Wanted: true, Voter: slices.Contains(s.Cluster.Status.Voters, name), Claim: decide.ClaimBound,
			Pod: decide.Pod{State: decide.PodRunning, UID: name, IP: fmt.Sprint("10.0.0.", i+1)},
		})
	}
	return Observe(s.Cluster, members, nil, s, s.now, s.now), nil
}

func (s *stage) Store(next *v1alpha1.LockstepCluster) error {
	if len(s.writeFails) > 0 {
		err := s.writeFails[0]
		s.writeFails = s.writeFails[1:]
		return err
	}
	s.writes++
	if s.dropsChecks {
		next.Status.Consistency = nil
	}
	if !s.keepsVersion {
		version, _ := strconv.Atoi(s.stored.ResourceVersion)
		next.ResourceVersion = strconv.Itoa(version + 1)
	}
	s.stored, s.Cluster = next, next
	return nil
}

func (s *stage) MayReplace(decide.PodDeletion) (bool, error) {
	s.whileReplacing()
	return true, nil
}

func (s *stage) DeletePod(d decide.PodDeletion) (bool, error) {
	s.deleted = append(s.deleted, d.Name)
	return true, nil
}

func (s *stage) Prepare(name string) error {
	s.prepared = append(s.prepared, name)
	return nil
}

func (s *stage) DeleteClaim(string) error { return nil }

func (s *stage) StoreStep(next *v1alpha1.LockstepCluster) error { return s.Store(next) }
func (s *stage) ReadLive() (*v1alpha1.LockstepCluster, error)   { return s.stored, nil }
func (s *stage) HasNoNode(string, string) (bool, error)         { return s.podHasNoNode, nil }
func (s *stage) Origin() (*instance.Origin, error)              { return nil, nil }
func (s *stage) Router() Router                                 { return s }
func (s *stage) RouteReadersFrom(string)                        {}
func (s *stage) RouteWriters(string)                            {}
func (s *stage) AwaitRoute() (time.Time, error)                 { return s.now, nil }
func (s *stage) Decided()                                       {}
func (s *stage) AwaitTurn(decide.Step) bool                     { return true }
func (s *stage) EndTurn()                                       {}
func (s *stage) Elected(decide.Step, string)                    {}
func (s *stage) Committed(decide.Step)                          {}
func (s *stage) Completed(*v1alpha1.FailoverReport)             {}
func (s *stage) HandoverFailed(decide.Step, error)              {}
func (s *stage) FullResync(decide.FollowOrder)                  {}
func (s *stage) Failed(string, error)                           {}
