package managed

import (
	"syscall"
	"testing"
)

// A replica closed its port at SIGTERM, while the readers' Service still led to it.
func TestAReplicaThatIsToldToEndServesItsReadersForAWhile(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary, replica := c.start("demo-1"), c.startProcess("demo-2", patient...)
	primary.lead(replica)
	replica.Signal(t, syscall.SIGTERM)
	replica.stopping()

	primary.Client(t).Must("OK", "SET", "key", "written after the signal")
	replica.caughtUp(primary)
	replica.Client(t).Must("written after the signal", "GET", "key")
	replica.awaitEnd()
}
