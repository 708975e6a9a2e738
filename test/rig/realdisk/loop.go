package realdisk

import (
	"os/exec"
	"strings"
)

// Attach returns the path of a block device with the file system, for somebody else to mount, such as a kubelet. The
// device goes with the test, or with its last mount if that is later.
func (d *Disk) Attach() string {
	d.t.Helper()
	out, err := exec.Command("losetup", "--find", "--show", d.image).CombinedOutput()
	if err != nil {
		d.t.Fatalf("attach %s to a loop device: %v: %s", d.image, err, out)
	}
	device := strings.TrimSpace(string(out))
	d.t.Cleanup(func() {
		d.Work()
		if err := run("losetup", "--detach", device); err != nil {
			d.t.Error(err)
		}
	})
	return device
}
