package controllers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// The simulation takes each fact that a host reports for true, and each order for carried out. These tests hold the real host to
// that. test/rig/contract/README.md lists what each fact and order must mean.

func TestContractOfTheEndOfAStream(t *testing.T) {
	type facts struct {
		failure                      instance.Failure
		severed, closed, saidGoodBye bool
	}
	for name, tt := range map[string]struct {
		end  func(http.ResponseWriter) bool
		want facts
	}{
		"only a FIN without a good-bye is the kernel's": {closeAsTheKernel, facts{instance.FailureClosed, true, true, false}},
		"a reset may be a firewall's":                   {resetAsAFirewall, facts{instance.FailureReset, true, false, false}},
		"a good-bye comes from a living process":        {sayGoodBye, facts{instance.FailureEnded, false, false, true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := wire(t, "demo-1")
			p, before := w.peers["demo-1"], time.Now()
			p.onWatch <- tt.end
			v := w.until("demo-1", "the stream has ended", func(v decide.View) bool { return !v.Open() })
			if got := (facts{v.Failure, v.Severed, v.Closed, v.SaidGoodBye}); got != tt.want || v.LostAt.Before(before) {
				t.Errorf("%+v, lost %v after the cause; want %+v", got, v.LostAt.Sub(before), tt.want)
			}

			p.onWatch <- p.sendStatus
			v = w.until("demo-1", "it is heard again", decide.View.Open)
			if got := (facts{v.Failure, v.Severed, v.Closed, v.SaidGoodBye}); got != (facts{}) {
				t.Errorf("a process that has spoken since still counts as %+v", got)
			}
		})
	}
}

func TestContractOfSilence(t *testing.T) {
	t.Parallel()
	const silence = time.Second
	w := wireWithSilence(t, silence, "demo-1")
	v := w.until("demo-1", "the stream has timed out", func(v decide.View) bool { return !v.Open() })
	if v.Failure != instance.FailureSilence || v.Severed || v.Closed || v.SaidGoodBye || !v.PortsClosedAt.IsZero() {
		t.Errorf("silence proves nothing, and the view is %+v", v)
	}
	if waited := v.LostAt.Sub(w.peers["demo-1"].made(v.Status)); waited < silence {
		t.Errorf("the stream was given up after %v, want %v", waited, silence)
	}
}

// An election skips the old primary's lease when its ports are closed. So both must have refused: a port that merely fails to
// answer may belong to a primary that still takes writes behind a partition.
func TestContractOfClosedPorts(t *testing.T) {
	states := []portState{portRefuses, portAccepts, portDrops}
	for _, api := range states {
		for _, clients := range states {
			t.Run(fmt.Sprintf("the API %s, the clients' port %s", api, clients), func(t *testing.T) {
				t.Parallel()
				w := wire(t, "demo-1")
				p := w.peers["demo-1"]
				p.setPorts(api, clients)
				p.onWatch <- closeAsTheKernel
				want := api == portRefuses && clients == portRefuses
				v := w.until("demo-1", "the ports were judged", func(v decide.View) bool {
					gaveUp := v.Closed && time.Since(v.LostAt) > portsPatience
					return !v.PortsClosedAt.IsZero() || (!want && (w.dials.Load() >= 3 || gaveUp))
				})
				if closed := !v.PortsClosedAt.IsZero(); closed != want || (closed && v.PortsClosedAt.Before(v.LostAt)) {
					t.Errorf("closed: %t, at %v; the stream ended at %v", closed, v.PortsClosedAt, v.LostAt)
				}
			})
		}
	}
}

// askers are all the ways in which the operator gets a status in an answer.
var askers = map[string]func(w *wired, name string){
	"a request": func(w *wired, name string) {
		_, _ = w.host().Ask(name, instance.FenceRequest{Epoch: 2}, time.Minute)
	},
	"a broadcast": func(w *wired, name string) {
		w.host().Broadcast(instance.FenceRequest{Epoch: 2}, []string{name}, []string{name}, time.Minute, neverEnough)
	},
	"a renewal of the lease": func(w *wired, name string) {
		client, _ := w.Fleet.Client(testKey, name)
		keeper := NewLeaseKeeper(w.Fleet, nil)
		keeper.send(w.t.Context(), testKey, decide.LeaseAssignment{Name: name}, client, instance.LeaseRequest{Epoch: 1}, time.Minute)
	},
	"a probe": func(w *wired, name string) {
		s := w.Fleet.lock(testKey)
		l := s.clusters[testKey][name]
		client := l.client
		s.mu.Unlock()
		w.Fleet.probe(w.t.Context(), l, client, time.Hour)
	},
}

func neverEnough(map[string]decide.View) bool { return false }

// Leases count from HeardAt and the bound of a loss from MadeAfter, so the status must have been made between the two.
func TestContractOfTheDateOfAStatus(t *testing.T) {
	for name, ask := range askers {
		for _, refuse := range []bool{false, true} {
			if refuse && name == "a probe" {
				continue // no instance refuses to tell its status
			}
			t.Run(fmt.Sprintf("%s, refused: %t", name, refuse), func(t *testing.T) {
				t.Parallel()
				w := wire(t, "demo-1")
				p, first := w.peers["demo-1"], w.view("demo-1")
				if first.HeardAt.Before(p.made(first.Status)) || !first.MadeAfter.Before(first.HeardAt) {
					t.Errorf("a streamed status of %v is dated from %v to %v", p.made(first.Status), first.MadeAfter, first.HeardAt)
				}
				p.answerWith(func(*http.Request) bool { return refuse })
				ask(w, "demo-1")
				v := w.view("demo-1")
				if v.Status.Seq == first.Status.Seq {
					t.Fatal("the status in the answer was not recorded")
				}
				if made := p.made(v.Status); made.Before(v.MadeAfter) || made.After(v.HeardAt) {
					t.Errorf("a status of %v is dated from %v to %v", made, v.MadeAfter, v.HeardAt)
				}
			})
		}
	}
}

// The new pod may have another volume, of which its predecessor's status says nothing.
func TestContractOfALateAnswerOfAReplacedPod(t *testing.T) {
	for name, ask := range askers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := wire(t, "demo-1")
			p, first := w.peers["demo-1"], w.view("demo-1").Status
			w.until("demo-1", "the connection for requests is open", func(decide.View) bool { return p.body(instance.PathStatus) != nil })
			p.answerWith(func(*http.Request) bool {
				w.Fleet.Track(testKey, []Target{{Name: "demo-1", PodUID: "second", IP: p.ip.String(), Silence: time.Hour}})
				return false
			})
			ask(w, "demo-1")
			if got := w.view("demo-1").Status; got != first {
				t.Errorf("status %d of the first pod passes for the word of the second", got.Seq)
			}
		})
	}
}

func TestContractOfOrders(t *testing.T) {
	t.Parallel()
	w := wire(t, "demo-1", "demo-2")
	sync := &instance.SyncTerms{Replicas: 1, Instances: []string{"other"}}
	for path, request := range map[string]failover.Request{
		instance.PathFence:    instance.FenceRequest{Epoch: 2, ClusterUID: "uid"},
		instance.PathPromote:  instance.PromoteRequest{Epoch: 3, BootID: "boot", ClusterUID: "uid", Sync: sync},
		instance.PathFollow:   instance.FollowRequest{Epoch: 4, BootID: "boot", StatusSeq: 1, ClusterUID: "uid", RepairAfter: "check"},
		instance.PathTerms:    instance.TermsRequest{Epoch: 5, BootID: "boot", StatusSeq: 1, Members: 3, LeaseMillis: 800, Sync: sync},
		instance.PathHandover: instance.HandoverRequest{Epoch: 6, TargetInstanceID: "other"},
		instance.PathCutover:  instance.CutoverRequest{Epoch: 8, Mode: instance.CutoverStopped},
		instance.PathCheck:    instance.CheckRequest{Epoch: 9},
	} {
		if _, err := w.host().Ask("demo-2", request, time.Minute); err != nil {
			t.Errorf("%T: %v", request, err)
		}
		arrived := reflect.New(reflect.TypeOf(request))
		err := json.Unmarshal(w.peers["demo-2"].body(path), arrived.Interface())
		if err != nil || !reflect.DeepEqual(arrived.Elem().Interface(), request) {
			t.Errorf("%s has received %+v (%v), want %+v", path, arrived.Elem(), err, request)
		}
		if w.peers["demo-1"].body(path) != nil {
			t.Errorf("%T has also reached another instance", request)
		}
	}
}

func neverAnswer(r *http.Request) bool {
	<-r.Context().Done()
	return false
}

// The driver goes on only after an order that was accepted, so no other outcome may look like that.
func TestContractOfAnOrderThatIsNotAccepted(t *testing.T) {
	t.Parallel()
	w := wire(t, "demo-1")
	p, order := w.peers["demo-1"], instance.TermsRequest{Epoch: 1}
	p.answerWith(func(*http.Request) bool { return true })
	if _, err := w.host().Ask("demo-1", order, time.Minute); instance.CodeOf(err) != instance.CodeBusy {
		t.Errorf("a refusal ends with %v", err)
	}

	p.answerWith(neverAnswer)
	before, deadline := w.view("demo-1"), time.Now().Add(50*time.Millisecond)
	st, err := w.host().Ask("demo-1", order, 50*time.Millisecond)
	if st != nil || instance.FailureOf(err) != instance.FailureSilence || time.Now().Before(deadline) {
		t.Errorf("an unanswered order ends with %v and %v, %v before its deadline", st, err, time.Until(deadline))
	}
	if after := w.view("demo-1"); !reflect.DeepEqual(after, before) {
		t.Errorf("a timeout proves nothing, and has changed the view to %+v", after)
	}

	if _, err := w.host().Ask("demo-9", order, time.Minute); !errors.Is(err, errNoAddress) {
		t.Errorf("an order to an unknown instance ends with %v", err)
	}
	if _, err := w.host().Ask("demo-1", "no request", time.Minute); err == nil {
		t.Error("an order of an unknown type counts as accepted")
	}
}

func TestContractOfABroadcast(t *testing.T) {
	names := []string{"demo-1", "demo-2", "demo-3"}
	for name, tt := range map[string]struct {
		awaited   []string
		endsEarly bool
	}{
		"it waits for the awaited instances, and for no others": {awaited: names[:2]},
		"it ends as soon as the views are enough":               {awaited: names, endsEarly: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := wire(t, names...)
			before := w.Fleet.Views(testKey, 0)
			twoAnswered := func(views map[string]decide.View) bool {
				return views["demo-1"].Status != before["demo-1"].Status && views["demo-2"].Status != before["demo-2"].Status
			}
			w.peers["demo-3"].answerWith(neverAnswer)
			pass, endPass := context.WithCancel(t.Context())
			deadline := time.Now().Add(time.Minute)
			host{w.host().pass, pass}.Broadcast(instance.FenceRequest{Epoch: 2}, names, tt.awaited, time.Minute,
				func(views map[string]decide.View) bool { return tt.endsEarly && twoAnswered(views) })
			endPass()
			if !twoAnswered(w.Fleet.Views(testKey, 0)) || time.Now().After(deadline) {
				t.Errorf("it has returned %v before the deadline, with the views %+v", time.Until(deadline), w.Fleet.Views(testKey, 0))
			}
			silent := w.peers["demo-3"]
			w.until("demo-3", "its request has arrived", func(decide.View) bool { return silent.body(instance.PathFence) != nil })
		})
	}
}

// An election is one compare-and-swap of the status, and an operator that was frozen must not trust its cache.
func TestContractOfTheStoredCluster(t *testing.T) {
	c, obs := wellCluster()
	kube := func() *fake.ClientBuilder {
		return fake.NewClientBuilder().WithScheme(testScheme()).WithStatusSubresource(c).WithObjects(c.DeepCopy())
	}
	api, cache := kube().Build(), kube().Build()
	if err := api.Get(t.Context(), testKey, c); err != nil {
		t.Fatal(err)
	}
	operator := func() host {
		return host{passOf(&Reconciler{Options: Options{Now: time.Now, Client: api, Live: api}}, c.DeepCopy(), obs), t.Context()}
	}
	inEpoch := func(epoch int64) *v1alpha1.LockstepCluster {
		next := c.DeepCopy()
		next.Status.Epoch = epoch
		return next
	}
	winner, loser := operator(), operator()
	if err := winner.StoreStep(inEpoch(2)); err != nil || winner.Cluster.Status.Epoch != 2 {
		t.Fatalf("the first write ends with %v, and leaves epoch %d", err, winner.Cluster.Status.Epoch)
	}
	for name, store := range map[string]func(*v1alpha1.LockstepCluster) error{"Store": loser.Store, "StoreStep": loser.StoreStep} {
		if err := store(inEpoch(3)); !apierrors.IsConflict(err) || loser.Cluster.Status.Epoch != 1 {
			t.Errorf("%s of an outdated version ends with %v, and leaves epoch %d", name, err, loser.Cluster.Status.Epoch)
		}
	}
	loser.Scope.Client, loser.Reconciler.Client = cache, cache
	if live, err := loser.ReadLive(); err != nil || live.Status.Epoch != 2 {
		t.Errorf("ReadLive finds epoch %d (%v), want 2", live.Status.Epoch, err)
	}
}
