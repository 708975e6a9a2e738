package diskio

import (
	"fmt"
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// writtenSectorsField is the place of the sectors written in a block device's stat file, from 0 on. The kernel adds to
// it when a request completes (Documentation/block/stat.rst).
const writtenSectorsField = 6

// DeviceCounter returns a function that reads how much the block device under dir has written. The function does not
// wait for that device. It knows nothing where a file system has no single device, as with NFS, btrfs and overlays.
func DeviceCounter(dir string) func() (completed uint64, known bool) {
	var st unix.Stat_t
	if unix.Stat(dir, &st) != nil {
		return nil
	}
	path := fmt.Sprintf("/sys/dev/block/%d:%d/stat", unix.Major(st.Dev), unix.Minor(st.Dev))
	return func() (uint64, bool) {
		content, err := os.ReadFile(path)
		fields := strings.Fields(string(content))
		if err != nil || len(fields) <= writtenSectorsField {
			return 0, false
		}
		sectors, err := strconv.ParseUint(fields[writtenSectorsField], 10, 64)
		return sectors, err == nil
	}
}
