package decide

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestWhoMayConnect(t *testing.T) {
	const open, closed = v1alpha1.AccessOpen, v1alpha1.AccessClosed
	for _, tt := range []struct {
		name          string
		asked, status v1alpha1.AccessMode
		want          v1alpha1.AccessMode
	}{
		{"a cluster is closed", "", "", closed},
		{"also one that was open without its spec saying so", "", open, closed},
		{"its owner opens it", open, closed, open},
		{"its owner closes it", closed, open, closed},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, _ := wellCluster()
			c.Spec.Access, c.Status.Access = tt.asked, tt.status
			if got := Access(c); got != tt.want {
				t.Errorf("%s, want %s", got, tt.want)
			}
		})
	}
}
