package contract

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// Instance is the pod and the claim of one instance, with the kubelet and the controllers that act on them.
type Instance interface {
	Pod() Pod
	Claim() Claim
	CreatePod()
	CreateClaim()
	// DeletePod has a UID as its precondition, and reports whether there was such a pod.
	DeletePod(uid string) bool
	// DeleteClaim has a UID as its precondition.
	DeleteClaim(uid string)
	// Kill sends SIGKILL to the server.
	Kill()
	// HasProcess reports whether the server of the last pod that ran is still there, whatever Kubernetes says.
	HasProcess() bool
	// VolumeID is a name that the first server on a volume has stored there. A server must run.
	VolumeID() string
	// Await lets time pass until look returns true, or fails the test.
	Await(what string, look func() (ok bool, seen string))
	Pass(time.Duration)
}

// Pod is what the API server says of a pod. The zero value stands for no pod.
type Pod struct {
	UID     string
	Running string   // the ID of the server's container; empty while none runs
	Ended   []string // the IDs of the containers that are reported as terminated
}

// Claim is what the API server says of a claim. The zero value stands for no claim.
type Claim struct {
	UID      string
	Deleting bool
}

const otherUID = "00000000-0000-0000-0000-000000000000"

// life is one story of an instance. The chapters depend on each other, because a real pod takes seconds to start.
type life struct {
	Instance
	t      *testing.T
	volume string
}

// Pods tests an instance that has a claim, and a pod that runs or is about to.
func Pods(t *testing.T, i Instance) {
	t.Helper()
	l := life{Instance: i, t: t}
	l.awaitServer("")
	l.volume = l.VolumeID()
	l.deletionsNameTheirObject()
	l.aKilledServerRestarts()
	l.aNewPodKeepsTheVolume()
	l.aDeletedClaimLastsAsLongAsItsPod()
	l.aPodWaitsForANewClaim()
}

// awaitServer waits for a container that follows the given one, and for the report of that one's end. An end counts as
// the proof that a lease is unused, so a container that runs must never be reported as ended.
func (l life) awaitServer(after string) (pod Pod) {
	l.t.Helper()
	l.Await("a new container", func() (bool, string) {
		pod = l.Pod()
		if slices.Contains(pod.Ended, pod.Running) {
			l.t.Fatalf("a container runs and has ended: %+v", pod)
		}
		endIsKnown := after == "" || slices.Contains(pod.Ended, after)
		return pod.Running != "" && pod.Running != after && endIsKnown, fmt.Sprintf("%+v", pod)
	})
	return pod
}

func (l life) deletionsNameTheirObject() {
	claim := l.Claim()
	l.DeleteClaim(otherUID)
	if l.DeletePod(otherUID) || l.Claim() != claim {
		l.t.Fatal("a request with another UID has deleted the pod or the claim")
	}
}

// aKilledServerRestarts also shows that the kubelet remembers only one container beside the present one.
func (l life) aKilledServerRestarts() {
	before := l.Pod()
	l.Kill()
	after := l.awaitServer(before.Running)
	if after.UID != before.UID || len(after.Ended) != 1 || l.VolumeID() != l.volume {
		l.t.Fatalf("after a kill %+v has become %+v, on the volume %s instead of %s", before, after, l.VolumeID(), l.volume)
	}
}

func (l life) deletePod() {
	if !l.DeletePod(l.Pod().UID) {
		l.t.Fatal("the pod is not found by its UID")
	}
	l.Await("the pod to be gone", func() (bool, string) { return l.Pod().UID == "", fmt.Sprintf("%+v", l.Pod()) })
	if l.HasProcess() {
		l.t.Fatal("the pod is gone before its server")
	}
}

func (l life) aNewPodKeepsTheVolume() {
	before := l.Pod()
	l.deletePod()
	if l.DeletePod(before.UID) {
		l.t.Error("a pod that is gone is deleted again")
	}
	l.CreatePod()
	if after := l.awaitServer(""); after.UID == before.UID || len(after.Ended) > 0 || l.VolumeID() != l.volume {
		l.t.Fatalf("%+v is followed by %+v, on the volume %s instead of %s", before, after, l.VolumeID(), l.volume)
	}
}

func (l life) aDeletedClaimLastsAsLongAsItsPod() {
	uid := l.Claim().UID
	l.DeleteClaim(uid)
	l.aKilledServerRestarts()
	l.aKilledServerRestarts()
	if claim := l.Claim(); claim != (Claim{UID: uid, Deleting: true}) {
		l.t.Fatalf("a deleted claim that is in use is %+v", claim)
	}
	l.deletePod()
	l.CreatePod() // comes too late for the claim
	l.Await("the claim to be gone", func() (bool, string) { return l.Claim().UID == "", fmt.Sprintf("%+v", l.Claim()) })
}

func (l life) aPodWaitsForANewClaim() {
	l.Pass(2 * time.Second)
	if pod := l.Pod(); pod.UID == "" || pod.Running != "" {
		l.t.Fatalf("without a claim the pod is %+v", pod)
	}
	l.CreateClaim()
	l.awaitServer("")
	if l.VolumeID() == l.volume {
		l.t.Error("a new claim has the old data")
	}
}
