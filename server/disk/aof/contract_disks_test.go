//go:build disks

package aof

import (
	"path/filepath"
	"testing"

	"github.com/lockstep-db/lockstep/test/rig/realdisk"
)

func TestDiskContractOfFiles(t *testing.T) {
	for _, fileSystem := range realdisk.FileSystems {
		t.Run(fileSystem, func(t *testing.T) {
			root := t.TempDir()
			device := realdisk.New(t, fileSystem)
			f := folder{Disk{}, t, filepath.Join(root, "data")}
			f.must(device.Mount(root))
			f.must(f.MakeDir(f.dir))
			powerLossContract(f, func() folder {
				device.LosePower()
				f.must(device.Unmount())
				device.Work()
				f.must(device.Mount(root))
				return f
			})
		})
	}
}
