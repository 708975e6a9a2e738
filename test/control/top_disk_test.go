//go:build disks

package control

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestDiskThatIsSlowIsNamedByTop(t *testing.T) {
	t.Parallel()
	c := newOnDisks(t, "ext4", v1alpha1.DurabilitySpec{Fsync: v1alpha1.FsyncAlways})
	disk := c.disks[c.underLightLoad()]
	disk.Throttle(0, 10)
	defer disk.Work()
	c.topNames("slow disk", `demo Slow: writes wait for the disk`)
}
