package decide

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestWhoMayConnect(t *testing.T) {
	const open, closed = v1alpha1.AccessOpen, v1alpha1.AccessClosed
	for _, tt := range []struct {
		name         string
		epoch        int64
		asked        v1alpha1.AccessMode
		status, kept v1alpha1.AccessMode
		old          bool // an instance runs a version without users
		want         v1alpha1.AccessMode
	}{
		{"a new cluster is closed", 0, "", "", "", false, closed},
		{"a new cluster is open when its owner says so", 0, open, "", "", false, open},
		{"a cluster from before there were passwords stays open", 7, "", "", "", true, open},
		{"also when all its instances know passwords now", 7, "", "", "", false, open},
		{"its owner closes it", 7, closed, open, open, false, closed},
		{"but not while an instance could not log in any more", 7, closed, open, open, true, open},
		{"a closed cluster does not open itself for an old instance", 7, closed, closed, closed, true, closed},
		{"nor when the field is left out again", 7, "", closed, closed, false, closed},
		{"nor when an older operator has dropped the status", 7, "", "", closed, false, closed},
		{"its owner opens it", 7, open, closed, closed, false, open},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			c.Status.Epoch, c.Spec.Access, c.Status.Access = tt.epoch, tt.asked, tt.status
			for i := range obs.Members {
				obs.Members[i].View.Status.Users = &instance.UsersState{}
			}
			if tt.old {
				obs.Members[2].View.Status.Users = nil
			}
			if got := Access(c, obs, tt.kept, testNow); got != tt.want {
				t.Errorf("%s, want %s", got, tt.want)
			}
			if got := Access(c, obs, tt.kept, testNow.Add(time.Minute)); got != tt.want {
				t.Errorf("while the instances are silent: %s, want %s", got, tt.want)
			}
		})
	}
}
