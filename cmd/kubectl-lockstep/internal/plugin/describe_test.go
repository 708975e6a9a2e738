package plugin

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/top"
)

func TestWhatIsNotKnownIsNotPrintedAsZero(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	c.Namespace, c.Name, c.Spec.Instances = "default", "demo", 3
	epoch := int64(4)
	c.Status.Access = v1alpha1.AccessClosed
	c.Status.Members = []v1alpha1.Member{{Name: "demo-1", Role: v1alpha1.MemberUnknown, State: v1alpha1.MemberUnreachable, Epoch: &epoch, Message: "its node w1 is not ready"}}
	c.Status.LastFailover = &v1alpha1.FailoverReport{From: "demo-1", To: "demo-2", Reason: v1alpha1.FailoverNodeLost, BytesLostExplanation: "it was not heard"}
	var out strings.Builder
	if err := describe(&out, c, &top.Model{}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"default/demo", "0 of 3 ready", "the password is in Secret demo-app", "demo-1", "not known, it was not heard", "its node w1 is not ready"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in\n%s", want, out.String())
		}
	}
	for _, line := range strings.Split(out.String(), "\n") {
		if strings.HasPrefix(line, "demo-1 ") {
			if fields := strings.Fields(line); fields[4] != "4" || fields[5] != "-" || fields[6] != "-" {
				t.Errorf("the line of demo-1 is %q", line)
			}
		}
	}
}

func TestWindowsAreGivenInTimeAndInBytes(t *testing.T) {
	memory, disk := int64(64<<20), int64(1500<<10)
	c := &v1alpha1.LockstepCluster{Status: v1alpha1.LockstepClusterStatus{Window: "4m10s", WindowBytes: &memory, DiskWindowBytes: &disk}}
	var out strings.Builder
	if err := describe(&out, c, &top.Model{}); err != nil {
		t.Fatal(err)
	}
	if want := "4m10s (64Mi) in memory, - (1.5Mi) on disk"; !strings.Contains(out.String(), want) {
		t.Errorf("%q is missing in\n%s", want, out.String())
	}
}

func TestALongWindowIsRounded(t *testing.T) {
	for given, want := range map[string]string{
		"1598h21m5s": ">30d",
		"720h0m0s":   "30d",
		"71h59m59s":  "2d",
		"47h59m59s":  "47h59m",
		"1h0m0s":     "1h0m",
		"59m59s":     "59m59s",
		"0s":         "0s",
		"unlimited":  "unlimited",
		"":           "",
	} {
		if got := windowInWords(given); got != want {
			t.Errorf("%q is printed as %q, want %q", given, got, want)
		}
	}
}

// TestAnOldStatusIsNotShownAsCurrent: a cluster stayed Healthy for as long as its operator was dead.
func TestAnOldStatusIsNotShownAsCurrent(t *testing.T) {
	_, out, _ := invoke(t, "kubectl-lockstep status demo", func(p *plugin) {
		c, err := get(t.Context(), p.client, client.ObjectKey{Namespace: "prod", Name: "demo"})
		if err == nil {
			c.Status.Phase, c.Status.OperatorSeenAt = v1alpha1.PhaseHealthy, &metav1.Time{Time: time.Now().Add(-time.Hour)}
			err = p.client.Update(t.Context(), c)
		}
		if err != nil {
			t.Fatal(err)
		}
	})
	for _, want := range []string{
		"Unavailable: the primary does not answer (the operator last reported Healthy)", "last looked at this cluster 60m ago",
		"not confirmed for demo-2, demo-3",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is missing in\n%s", want, out)
		}
	}
}
