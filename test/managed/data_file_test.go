package managed

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestAnInstanceWaitsForItsPredecessor: after a pod was deleted by force, its server
// and the new one had the same data directory for a second.
func TestAnInstanceWaitsForItsPredecessor(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	dir, file := t.TempDir(), filepath.Join(t.TempDir(), "log")
	predecessor, err := durable.Acquire(filepath.Join(dir, "dump.rdb"))
	if err != nil {
		t.Fatal(err)
	}
	defer predecessor.Release()
	started := make(chan error, 1)
	go func() {
		started <- servertest.TryStart(t, append(c.directives("demo-1"), "--lockstep-api-bind", "127.0.0.1", "--dir", dir, "--logfile", file)...)
	}()
	servertest.Until(t, "the new server waits", func() error {
		text, err := os.ReadFile(file)
		if err == nil && !strings.Contains(string(text), "for the data file: "+dir) {
			err = fmt.Errorf("its log:\n%s", text)
		}
		return err
	})
	if _, err := os.Stat(filepath.Join(dir, "lockstep-state.json")); err == nil {
		t.Error("it has touched the predecessor's state before that had ended")
	}
	predecessor.Release()
	if err := <-started; err != nil {
		t.Error(err)
	}
}

// TestAnInstanceReportsItsFunctionLibraries: the operator must not take one that holds nothing else for empty.
func TestAnInstanceReportsItsFunctionLibraries(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	c.users = []instance.User{application("a")}
	m := c.start("demo-1")
	m.promote(1, 1)
	m.login(t, "a").Must("lib", "FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() end)")
	m.until("the library is counted", func(st *instance.Status) bool { return st.Libraries == 1 })
}
