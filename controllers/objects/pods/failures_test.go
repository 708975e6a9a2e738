package pods

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// badConfiguration is what a server writes before it ends because of a directive.
const badConfiguration = `
*** FATAL CONFIG FILE ERROR (Lockstep 1.0.0) ***
Reading the configuration file /etc/lockstep/lockstep.conf, at line 2
>>> 'maxclient 1'
Bad directive or wrong number of arguments ("maxclient" is not a directive; did you mean "maxclients"?)
`

var testNow = time.Date(2026, 7, 1, 12, 0, 0, 0, time.UTC)

func waiting(reason, message string) corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}
}

func ended(code int32, reason, message string) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Reason: reason, Message: message}}
}

func running() corev1.ContainerState {
	return corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
}

// after is an end after a run of the given length.
func after(run time.Duration, end corev1.ContainerState) corev1.ContainerState {
	end.Terminated.StartedAt, end.Terminated.FinishedAt = metav1.NewTime(testNow.Add(-run)), metav1.NewTime(testNow)
	return end
}

func TestWhyAContainerDoesNotStart(t *testing.T) {
	const backOff = "back-off 20s restarting failed container=server pod=demo-2_default(7b7a)"
	for _, tt := range []struct {
		name   string
		status corev1.ContainerStatus
		want   string
	}{
		{"a container that is being made is in no trouble", corev1.ContainerStatus{State: waiting("ContainerCreating", "")}, ""},
		{"an image that is not there is told in the kubelet's words",
			corev1.ContainerStatus{State: waiting("ImagePullBackOff", "Back-off pulling image")}, "ImagePullBackOff: Back-off pulling image"},
		{"a crash loop is told in the server's own words, with the line that it did not like",
			corev1.ContainerStatus{State: waiting(crashLoop, backOff), LastTerminationState: ended(1, "Error", badConfiguration)},
			`CrashLoopBackOff: the server exited with code 1: 'maxclient 1': Bad directive or wrong number of arguments ("maxclient" is not a directive; did you mean "maxclients"?)`},
		{"a server that said nothing has ended all the same",
			corev1.ContainerStatus{State: waiting(crashLoop, backOff), LastTerminationState: ended(137, "OOMKilled", "")},
			"CrashLoopBackOff: the server exited with code 137 (OOMKilled): raise spec.resources.limits.memory"},
		{"a killed server's last line is about something else",
			corev1.ContainerStatus{State: waiting(crashLoop, backOff), LastTerminationState: ended(137, "Error", "Successful resync")},
			"CrashLoopBackOff: the server exited with code 137"},
		{"a crash loop whose last end is not known is told in the kubelet's words",
			corev1.ContainerStatus{State: waiting(crashLoop, backOff)}, "CrashLoopBackOff: " + backOff},
		{"a container that runs for a moment between two crashes is in the same trouble",
			corev1.ContainerStatus{State: running(), RestartCount: 2, LastTerminationState: ended(1, "Error", "no")},
			"CrashLoopBackOff: the server exited with code 1: no"},
		{"so is one that has just crashed again",
			corev1.ContainerStatus{State: ended(1, "Error", "no"), RestartCount: 2, LastTerminationState: ended(2, "Error", "before")},
			"CrashLoopBackOff: the server exited with code 1: no"},
		{"a single restart is no loop",
			corev1.ContainerStatus{State: running(), RestartCount: 1, LastTerminationState: ended(137, "Error", "")}, ""},
		{"a container that is ready has come through",
			corev1.ContainerStatus{State: running(), RestartCount: 7, Ready: true, LastTerminationState: ended(137, "Error", "")}, ""},
		{"a server that was told to stop has not crashed",
			corev1.ContainerStatus{State: running(), RestartCount: 7, LastTerminationState: ended(0, "Completed", "")}, ""},
		{"restarts from before a long run are forgotten",
			corev1.ContainerStatus{State: running(), RestartCount: 7, LastTerminationState: after(time.Hour, ended(137, "Error", ""))}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := trouble(tt.status); got != tt.want {
				t.Errorf("got  %q\nwant %q", got, tt.want)
			}
		})
	}
}

func TestTheLastWordOfAServerIsTheReason(t *testing.T) {
	for _, tt := range []struct{ name, output, want string }{
		{"nothing", "\n \n", ""},
		{"a line of the log without its time, which would differ each time",
			"7:M 23 Nov 2026 00:08:30.177 * Server initialized\n7:M 23 Nov 2026 00:08:30.178 # Fatal error loading the DB\n", "Fatal error loading the DB"},
		{"a panic without its stack", "panic: no such thing\n\ngoroutine 1 [running]:\nmain.main()\n\t/src/main.go:4 +0x1d\nexit status 2\n", "panic: no such thing"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := lastWord(tt.output); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
	got := lastWord(strings.Repeat("é", 2000))
	if len(got) > 310 || !utf8.ValidString(got) {
		t.Errorf("a long line became %d bytes, valid text: %v", len(got), utf8.ValidString(got))
	}
}

// TestAPodWhoseVolumeIsNeverMountedIsNoticed: the kubelet says "ContainerCreating" for as long as that lasts, and the
// cluster's status said that nothing waits for anybody.
func TestAPodWhoseVolumeIsNeverMountedIsNoticed(t *testing.T) {
	waits := func(since time.Duration, ready corev1.ConditionStatus) *corev1.Pod {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "demo-1"}}
		pod.Spec.NodeName = "w1"
		pod.Status.Phase = corev1.PodPending
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.ContainerName, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}}}}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: ready, LastTransitionTime: metav1.NewTime(testNow.Add(-since))}}
		return pod
	}
	c := &v1alpha1.LockstepCluster{}
	nodes := fake.NewClientBuilder().Build()
	for _, tt := range []struct {
		name string
		pod  *corev1.Pod
		want string
	}{
		{"for a moment", waits(time.Second, corev1.ConditionFalse), ""},
		{"for long", waits(time.Hour, corev1.ConditionFalse), "kubectl describe pod --namespace default demo-1"},
		{"all is there, and the image is being pulled", waits(time.Hour, corev1.ConditionTrue), ""},
	} {
		facts, err := Facts(t.Context(), nodes, c, "demo-1", tt.pod, nil, testNow)
		if err != nil || !strings.Contains(facts.Trouble, tt.want) || (facts.Trouble == "") != (tt.want == "") {
			t.Errorf("%s: %q, %v", tt.name, facts.Trouble, err)
		}
	}
}

// TestWhyAPodHasEnded is told, since the pod is deleted: whoever looks later cannot find it out any more.
func TestWhyAPodHasEnded(t *testing.T) {
	killed := corev1.ContainerStatus{Name: desired.ContainerName, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}}}
	for _, tt := range []struct {
		name   string
		status corev1.PodStatus
		age    time.Duration
		want   string
		waits  bool // before it is replaced
	}{
		{"evicted", corev1.PodStatus{Reason: "Evicted", Message: "The node was low on resource: memory."}, time.Hour, "Evicted: The node was low on resource: memory.", false},
		{"its node did not take it", corev1.PodStatus{Reason: "TopologyAffinityError"}, time.Second, "TopologyAffinityError", true},
		{"the operator's clock is behind", corev1.PodStatus{Reason: "NodeShutdown"}, -time.Minute, "NodeShutdown", false},
		{"only the container says something", corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{killed}}, time.Hour, "the server exited with code 137 (OOMKilled): raise spec.resources.limits.memory", false},
		{"nobody says anything", corev1.PodStatus{}, time.Hour, "Kubernetes reports no reason", false},
	} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(testNow.Add(-tt.age))}, Status: tt.status}
		pod.Status.Phase = corev1.PodFailed
		c := &v1alpha1.LockstepCluster{}
		facts, err := Facts(t.Context(), nil, c, "demo-1", pod, nil, testNow)
		if err != nil || facts.End != tt.want || facts.Rejected != tt.waits {
			t.Errorf("%s: %q, waits %v (%v); want %q, %v", tt.name, facts.End, facts.Rejected, err, tt.want, tt.waits)
		}
	}
}

func TestAFinalizerHasTimeToCleanUp(t *testing.T) {
	for since, want := range map[time.Duration]bool{time.Second: false, time.Minute: true} {
		deleted := metav1.NewTime(testNow.Add(-since))
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: &deleted, Finalizers: []string{"example.com/backup"}}}
		pod.Status.Phase = corev1.PodSucceeded
		facts, err := Facts(t.Context(), nil, &v1alpha1.LockstepCluster{}, "demo-1", pod, nil, testNow)
		if err != nil || facts.Kept != want {
			t.Errorf("deleted %v ago: kept %v (%v), want %v", since, facts.Kept, err, want)
		}
	}
}

// The operator replaces a cluster of one that it cannot reach only if the kubelet does not find it serving.
func TestAPodIsReadyWhenTheKubeletSaysSo(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	for _, ready := range []bool{false, true} {
		pod := &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: desired.ContainerName, Ready: ready}}}}
		status, since := corev1.ConditionFalse, testNow
		if ready {
			status, since = corev1.ConditionTrue, time.Time{}
		}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: status, LastTransitionTime: metav1.NewTime(testNow)}}
		got, err := Facts(t.Context(), nil, c, "demo-1", pod, nil, testNow)
		if err != nil || got.Ready != ready || !got.NotReadySince.Equal(since) {
			t.Errorf("the container is ready: %t; the pod is %+v (%v)", ready, got, err)
		}
	}
}

// After a rollback the operator tells the mistaken pod from the good ones by their ages.
func TestAPodIsAsOldAsTheAPIServerSays(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(testNow.Add(-time.Hour))}}
	if got, err := Facts(t.Context(), nil, c, "demo-1", pod, nil, testNow); err != nil || !got.CreatedAt.Equal(pod.CreationTimestamp.Time) {
		t.Errorf("the pod is %+v (%v)", got, err)
	}
}
