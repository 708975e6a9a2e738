package replication_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestAPauseOutlastsThoseOfOtherPurposes: CLIENT UNPAUSE let writes through that the target of a FAILOVER
// never got.
func TestAPauseOutlastsThoseOfOtherPurposes(t *testing.T) {
	i, c := rig.LaggingPair(t)
	paused := func(want string) {
		t.Helper()
		if got := c.Info("clients")["paused_reason"]; got != want {
			t.Errorf("paused_reason:%s, want %s", got, want)
		}
	}
	c.Must("OK", "FAILOVER")
	c.Must("OK", "CLIENT", "UNPAUSE")
	paused("failover_in_progress")
	i.Client(t).Send("SHUTDOWN")
	c.AwaitBlocked(1)
	c.Must("OK", "FAILOVER", "ABORT")
	paused("shutdown_in_progress")
	c.Must("OK", "CLIENT", "PAUSE", "600000", "WRITE")
	c.Must("OK", "SHUTDOWN", "ABORT")
	paused("client_pause")
	c.Must("OK", "CLIENT", "UNPAUSE")
	paused("none")
}
