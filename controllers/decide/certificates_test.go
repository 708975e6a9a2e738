package decide

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestACertificateIsReportedAWeekBeforeItsEnd(t *testing.T) {
	for left, ends := range map[time.Duration]bool{endsSoon - time.Second: true, endsSoon: false} {
		s := oneStaleVolumeLeft()
		s.Certificates = map[string]ShownCertificate{"demo-1": {Until: testNow.Add(left), Current: true}}
		got := newReport(s.LockstepCluster, s.Observation, testNow).certificateValid()
		if (got.Reason == v1alpha1.ReasonCertificateEnds) != ends {
			t.Errorf("with %v left: %+v", left, got)
		}
	}
}
