package desired_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// kube-proxy follows hints whatever the service says, so they must not come unasked.
func TestOnlyServicesThatPreferTheirZoneGetHints(t *testing.T) {
	c := &v1alpha1.LockstepCluster{}
	backends := []desired.Backend{{Zone: "a", Addresses: []netip.Addr{netip.MustParseAddr("127.0.0.2")}}}
	for _, c.Spec.Services.TrafficDistribution = range []*string{nil, new("PreferClose")} {
		for _, service := range desired.Services(c)[:3] {
			slice := desired.EndpointSlices(c, service.Name, nil, backends)[0]
			desired.HintZones(slice, service.Spec)
			want := c.Spec.Services.TrafficDistribution != nil && service.Name != desired.ReadWriteName(c.Name)
			if e := slice.Endpoints[0]; *e.Zone != "a" || (e.Hints != nil) != want || want && e.Hints.ForZones[0].Name != "a" {
				t.Errorf("%s has %v; want hints: %v", service.Name, e, want)
			}
		}
	}
}

func TestTheDefaultCompressionChangesNoConfigurationFile(t *testing.T) {
	for mode, want := range map[v1alpha1.Compression]string{"": "", "Auto": "", "Always": "yes", "Never": "no"} {
		c := &v1alpha1.LockstepCluster{}
		c.Spec.Replication.Compression = mode
		_, rest, _ := strings.Cut(desired.Config(c), "lockstep-repl-compression ")
		if got, _, _ := strings.Cut(rest, "\n"); got != want {
			t.Errorf("%q gives %q", mode, got)
		}
	}
}
