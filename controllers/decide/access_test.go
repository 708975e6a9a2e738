package decide

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestWhoMayConnect(t *testing.T) {
	const open, closed = v1alpha1.AccessOpen, v1alpha1.AccessClosed
	for _, tt := range []struct {
		name         string
		epoch        int64
		asked        v1alpha1.AccessMode
		status, kept v1alpha1.AccessMode
		want         v1alpha1.AccessMode
	}{
		{"a new cluster is closed", 0, "", "", "", closed},
		{"a new cluster is open when its owner says so", 0, open, "", "", open},
		{"a cluster from before there were passwords stays open", 7, "", "", "", open},
		{"its owner closes it", 7, closed, open, open, closed},
		{"a closed cluster stays closed when the field is left out again", 7, "", closed, closed, closed},
		{"and when the status is lost", 7, "", "", closed, closed},
		{"its owner opens it", 7, open, closed, closed, open},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, _ := wellCluster()
			c.Status.Epoch, c.Spec.Access, c.Status.Access = tt.epoch, tt.asked, tt.status
			if got := Access(c, tt.kept); got != tt.want {
				t.Errorf("%s, want %s", got, tt.want)
			}
		})
	}
}
