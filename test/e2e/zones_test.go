package e2e

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The tests' own kube-proxy goes by the name of the node w1, so they are a client in its zone.
func TestReadsStayInTheirZone(t *testing.T) {
	t.Parallel()
	const own = "zone-w1"
	c := newCluster(t, "zones", func(lc *v1alpha1.LockstepCluster) { lc.Spec.Services.TrafficDistribution = new("PreferClose") })
	reads := func(what string, right func(zones []string) bool) {
		eventually(t, settle, what, func() (bool, string) {
			var zones []string
			for range 20 { // each on a new connection
				zones = append(zones, c.infoField(c.service("r"), "server", "availability_zone"))
			}
			slices.Sort(zones)
			return right(slices.Compact(slices.Clone(zones))), strings.Join(zones, " ")
		})
	}
	reads("all reads stay in their zone", func(zones []string) bool { return slices.Equal(zones, []string{own}) })
	if c.replicationField(c.service("rw"), "lockstep_compressed_link1") == "" {
		t.Error("the links between zones are not compressed")
	}
	near := c.instanceOn("w1")
	c.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.FencedInstances = []string{near} })
	reads("reads go to the other zones", func(zones []string) bool { return slices.Equal(zones, []string{"zone-w2", "zone-w3"}) })
}
