package persistence_test

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/scratch"
)

func emptyMemory(t *testing.T) string {
	memory, remove, err := scratch.Memory()
	if err != nil {
		t.Skipf("no shared memory: %v", err)
	}
	t.Cleanup(remove)
	return memory
}

func TestAStartSaysThatASlowDiskHasCostAcknowledgedWrites(t *testing.T) {
	for name, size := range map[string]int{"shared memory has the write": 100, "it has no room": 2 << 20} {
		t.Run(name, func(t *testing.T) {
			directives := func(memory string) []string {
				return []string{"--appendonly", "yes", "--lockstep-shared-memory", memory}
			}
			disk, memory := &servertest.Disk{}, emptyMemory(t)
			first := servertest.StartOn(t, disk, directives(memory)...)
			writer := first.Client(t)
			writer.Must("OK", "SET", "early", "value")
			writer.Must("[1 0]", "WAITAOF", "1", "0", "0")
			defer disk.Hang("write")()
			writer.Must("OK", "SET", "late", strings.Repeat("v", size))

			dirLeft, memoryLeft := t.TempDir(), emptyMemory(t) // what a kill would leave
			if err := errors.Join(os.CopyFS(dirLeft, os.DirFS(first.Dir)), os.CopyFS(memoryLeft, os.DirFS(memory))); err != nil {
				t.Fatal(err)
			}
			next := servertest.Start(t, append(directives(memoryLeft), "--dir", dirLeft)...)
			isLost, says := next.Client(t).Do("EXISTS", "late") == int64(0), strings.Contains(next.Log(), "may be missing")
			if want := size > 1<<20; isLost != want || says != want {
				t.Errorf("the write is lost: %t, and the start says so: %t\n%s", isLost, says, next.Log())
			}
		})
	}
}
