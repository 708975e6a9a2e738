package e2e

import (
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/redis/go-redis/v9"
)

// An application knows only the service of Sentinel, and reaches each primary by its pod's name.
func TestSentinelClients(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "sentinel", func(lc *v1alpha1.LockstepCluster) { lc.Spec.Services.Sentinel = &v1alpha1.SentinelSpec{} })
	client := redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "mymaster", Password: c.password(), SentinelPassword: c.password(),
		SentinelAddrs: []string{fmt.Sprintf("%s-sentinel.%s.svc:26379", c.name, c.namespace)}})
	defer client.Close()
	reaches := func(not string) {
		eventually(t, settle, "the client writes at the primary", func() (bool, string) {
			primary, err := c.get().Status.Primary, client.Incr(t.Context(), "n").Err()
			at := client.InfoMap(t.Context(), "lockstep").Item("Lockstep", "lockstep_instance_name")
			return err == nil && at == primary && at != not, fmt.Sprintf("it reaches %q (%v), and the primary is %s", at, err, primary)
		})
	}
	reaches("")
	first := c.get().Status.Primary
	deletePod(c, c.pod(first))
	reaches(first)
}
