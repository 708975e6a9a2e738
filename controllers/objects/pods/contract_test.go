package pods

import (
	"context"
	"errors"
	"reflect"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// test/rig/contract/README.md says what each of these facts and orders must mean.

// A pending pod counts as empty, and an ended container as the end of its lease.
func TestContractOfWhatHasRunInAPod(t *testing.T) {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{}}
	ended := func(id string) corev1.ContainerState {
		return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ContainerID: id}}
	}
	container := func(name string, now, last corev1.ContainerState) []corev1.ContainerStatus {
		return []corev1.ContainerStatus{{Name: name, ContainerID: "present", State: now, LastTerminationState: last}}
	}
	type facts struct {
		state   decide.PodState
		running string
		ended   []string
	}
	const server = desired.ContainerName
	var none corev1.ContainerState
	for name, tt := range map[string]struct {
		phase      corev1.PodPhase
		containers []corev1.ContainerStatus
		want       facts
	}{
		"nothing has run":       {corev1.PodPending, container(server, waiting, none), facts{state: decide.PodPending}},
		"the phase lags behind": {corev1.PodPending, container(server, running, none), facts{decide.PodRunning, "present", nil}},
		"the server has run": {
			corev1.PodPending, container(server, waiting, ended("last")), facts{decide.PodRunning, "", []string{"last"}},
		},
		"it runs again": {
			corev1.PodRunning, container(server, running, ended("last")), facts{decide.PodRunning, "present", []string{"last"}},
		},
		"it has ended twice": {
			corev1.PodRunning, container(server, ended("present"), ended("last")),
			facts{decide.PodRunning, "", []string{"present", "last"}},
		},
		"an end without an ID names no process": {corev1.PodRunning, container(server, ended(""), none), facts{state: decide.PodRunning}},
		"a sidecar is not the server": {
			corev1.PodPending, container("sidecar", running, ended("last")), facts{state: decide.PodPending},
		},
		"the pod has failed":    {corev1.PodFailed, nil, facts{state: decide.PodEnded}},
		"the pod has succeeded": {corev1.PodSucceeded, nil, facts{state: decide.PodEnded}},
	} {
		pod := serverPod()
		pod.Status = corev1.PodStatus{Phase: tt.phase, ContainerStatuses: tt.containers}
		p, err := Facts(t.Context(), nil, &v1alpha1.LockstepCluster{}, pod.Name, pod, nil, time.Now())
		if got := (facts{p.State, RunningContainer(pod), p.EndedContainers}); err != nil || !reflect.DeepEqual(got, tt.want) {
			t.Errorf("%s: %+v (%v), want %+v", name, got, err, tt.want)
		}
	}
}

func serverPod() *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "demo-1", UID: "uid"},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: desired.ContainerName}}},
	}
}

func TestContractOfALostNode(t *testing.T) {
	node := func(ready corev1.ConditionStatus) client.Reader {
		n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node"}}
		n.Status.Conditions = []corev1.NodeCondition{
			{Type: corev1.NodeDiskPressure, Status: corev1.ConditionFalse},
			{Type: corev1.NodeReady, Status: ready},
		}
		return fake.NewClientBuilder().WithObjects(n).Build()
	}
	unreadable := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return errors.New("no answer")
		},
	}).Build()
	for name, tt := range map[string]struct {
		caches      client.Reader
		lost, fails bool
	}{
		"ready":      {caches: node(corev1.ConditionTrue)},
		"not ready":  {caches: node(corev1.ConditionFalse), lost: true},
		"silent":     {caches: node(corev1.ConditionUnknown), lost: true},
		"deleted":    {caches: fake.NewClientBuilder().Build(), lost: true},
		"unreadable": {caches: unreadable, fails: true},
	} {
		pod := serverPod()
		pod.Spec.NodeName = "node"
		p, err := Facts(t.Context(), tt.caches, &v1alpha1.LockstepCluster{}, pod.Name, pod, nil, time.Now())
		if p.NodeLost != tt.lost || (err != nil) != tt.fails {
			t.Errorf("a node that is %s counts as lost: %t (%v)", name, p.NodeLost, err)
		}
	}
}

// The driver deletes a replica's volume only after this has reported the deletion of the very pod that was judged.
func TestContractOfDeletingAPod(t *testing.T) {
	for name, tt := range map[string]struct {
		answer         error
		deleted, fails bool
	}{
		"it is deleted":              {deleted: true},
		"it is gone already":         {answer: apierrors.NewNotFound(schema.GroupResource{}, "demo-1")},
		"another pod has its name":   {answer: apierrors.NewConflict(schema.GroupResource{}, "demo-1", errors.New("another UID"))},
		"the API server has no time": {answer: context.DeadlineExceeded, fails: true},
	} {
		var options client.DeleteOptions
		api := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
			Delete: func(_ context.Context, _ client.WithWatch, _ client.Object, given ...client.DeleteOption) error {
				options.ApplyOptions(given)
				return tt.answer
			},
		}).Build()
		k := Keeper{Scope: &scope.Scope{Client: api, Events: events.NewFakeRecorder(1), Now: time.Now}}
		k.Cluster = &v1alpha1.LockstepCluster{}
		deleted, err := k.Delete(t.Context(), decide.PodDeletion{Name: "demo-1", UID: "judged", Reason: decide.DeleteRebuilt})
		if deleted != tt.deleted || (err != nil) != tt.fails {
			t.Errorf("%s: deleted: %t (%v)", name, deleted, err)
		}
		if p := options.Preconditions; p == nil || p.UID == nil || *p.UID != "judged" || options.GracePeriodSeconds != nil {
			t.Errorf("%s: want the pod's UID as a precondition, and its own grace period: %+v", name, options)
		}
	}
}
