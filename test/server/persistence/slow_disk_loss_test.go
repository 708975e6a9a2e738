package persistence_test

import (
	"os"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/scratch"
)

func TestAStartSaysThatASlowDiskHasCostAcknowledgedWrites(t *testing.T) {
	for name, size := range map[string]int{"shared memory has the write": 100, "it has no room": 2 << 20} {
		t.Run(name, func(t *testing.T) {
			memory, remove, err := scratch.Memory()
			if err != nil {
				t.Skipf("no shared memory: %v", err)
			}
			t.Cleanup(remove)
			disk, directives := &servertest.Disk{}, []string{"--appendonly", "yes", "--lockstep-shared-memory", memory}
			first := servertest.StartOn(t, disk, directives...)
			writer := first.Client(t)
			writer.Must("OK", "SET", "early", "value")
			writer.Must("[1 0]", "WAITAOF", "1", "0", "0")
			defer disk.Hang("write")()
			writer.Must("OK", "SET", "late", strings.Repeat("v", size))

			killed := t.TempDir() // what a kill would leave
			if err := os.CopyFS(killed, os.DirFS(first.Dir)); err != nil {
				t.Fatal(err)
			}
			next := servertest.Start(t, append(directives, "--dir", killed)...)
			isLost, says := next.Client(t).Do("EXISTS", "late") == int64(0), strings.Contains(next.Log(), "may be missing")
			if want := size > 1<<20; isLost != want || says != want {
				t.Errorf("the write is lost: %t, and the start says so: %t\n%s", isLost, says, next.Log())
			}
		})
	}
}
