package server

import (
	"fmt"
	"io/fs"
	"os"
	"syscall"
	"testing"
)

// The words show in a condition, and a name that changes would be a change of it.
func TestADiskErrorNamesNoTemporaryFile(t *testing.T) {
	for want, err := range map[string]error{
		"write: no space left on device":  &fs.PathError{Op: "write", Path: "/data/dump.rdb.1", Err: syscall.ENOSPC},
		"rename: no space left on device": &os.LinkError{Op: "rename", Old: "/data/dump.rdb.2", New: "/data/dump.rdb", Err: syscall.ENOSPC},
	} {
		if got := withoutFileName(fmt.Errorf("save: %w", err)); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
