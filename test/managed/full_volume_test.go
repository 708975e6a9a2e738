package managed

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// occupy fills the rest of a volume with another file.
func occupy(t *testing.T, dir string) (free func()) {
	t.Helper()
	path := filepath.Join(dir, "other")
	if err := os.WriteFile(path, make([]byte, 9<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("the volume is not full: %v", err)
	}
	return func() {
		if err := os.Remove(path); err != nil {
			t.Fatal(err)
		}
	}
}

// writeUntilRefused sets so many keys again and again until the disk refuses, and returns how many SETs were acknowledged.
func writeUntilRefused(t *testing.T, c *servertest.Client, keys, size int) (acknowledged int) {
	t.Helper()
	servertest.Until(t, "writes are refused", func() error {
		for range 20 {
			if refused(c.Do("SET", strconv.Itoa(acknowledged%keys), strings.Repeat("v", size)), "MISCONF") {
				return nil
			}
			acknowledged++
		}
		return fmt.Errorf("%d were acknowledged", acknowledged)
	})
	return acknowledged
}

func awaitWrites(t *testing.T, c *servertest.Client) {
	t.Helper()
	servertest.Until(t, "writes are accepted", func() error {
		if reply := c.Do("SET", "again", "v"); refused(reply, "MISCONF") {
			return fmt.Errorf("%v", reply)
		}
		return nil
	})
}

func withAOFIn(dir string) []string {
	return []string{"--dir", dir, "--appendonly", "yes", "--save", "", "--rdbcompression", "no"}
}

// withUnfiledWrites returns a server on a full volume that has acknowledged writes which are only in shared memory.
func withUnfiledWrites(t *testing.T, dir string) (s *servertest.Instance, keys int, free func()) {
	s = servertest.StartProcess(t, append(withAOFIn(dir), "--lockstep-shared-memory", smallVolume(t))...)
	c := s.Client(t)
	c.Must("OK", "SET", "0", "v")
	c.Do("WAITAOF", "1", "0", "0")
	free = occupy(t, dir)
	return s, writeUntilRefused(t, c, math.MaxInt, 100), free
}

func TestAServerDoesNotExitWithoutItsAcknowledgedWrites(t *testing.T) {
	t.Parallel()
	dir := smallVolume(t)
	s, keys, free := withUnfiledWrites(t, dir)
	if reply := s.Client(t).Do("SHUTDOWN"); !refused(reply, "ERR") {
		t.Fatalf("SHUTDOWN on a full volume: %v", reply)
	}
	free()
	if s.Stop(t); s.Err() != nil {
		t.Errorf("with space again it exits with %v", s.Err())
	}
	servertest.Start(t, withAOFIn(dir)...).Client(t).Must(strconv.Itoa(keys), "DBSIZE")
}

func TestAForcedExitWithoutAcknowledgedWritesIsNoSuccess(t *testing.T) {
	t.Parallel()
	s, _, _ := withUnfiledWrites(t, smallVolume(t))
	s.Client(t).Send("SHUTDOWN", "FORCE")
	if <-s.Ended(); s.Err() == nil {
		t.Errorf("the exit status is 0:\n%s", s.Log())
	}
}

func TestAnAOFThatWasDeletedIsWrittenAnew(t *testing.T) {
	t.Parallel()
	for _, gone := range []string{"", "appendonly.aof.manifest", "appendonly.aof.1.incr.aof"} {
		dir := t.TempDir()
		s := servertest.Start(t, withAOFIn(dir)...)
		s.Client(t).Must("OK", "SET", "a", "1")
		if err := os.RemoveAll(filepath.Join(dir, "appendonlydir", gone)); err != nil {
			t.Fatal(err)
		}
		s.Stop(t)
		servertest.Start(t, withAOFIn(dir)...).Client(t).Must("1", "EXISTS", "a")
	}
}

func TestAClientMakesRoomOnAFullVolume(t *testing.T) {
	t.Parallel()
	const keys, size = 600, 8000 // no second base of 4.8 MB fits
	for name, makeRoom := range map[string]func(t *testing.T, c *servertest.Client, dir string) (left int){
		"by DEL": func(_ *testing.T, c *servertest.Client, _ string) int {
			for key := 3; key < keys; key++ {
				c.Must("1", "DEL", strconv.Itoa(key))
			}
			return 3
		},
		"by FLUSHALL, when not a byte is left": func(t *testing.T, c *servertest.Client, dir string) int {
			occupy(t, dir)
			servertest.Until(t, "deletions are refused too", func() error {
				if reply := c.Do("PEXPIRE", "0", "9999999"); !refused(reply, "MISCONF") {
					c.Do("RENAME", "1", strings.Repeat("k", 50_000))
					c.Do("RENAME", strings.Repeat("k", 50_000), "1")
					return fmt.Errorf("%v", reply)
				}
				return nil
			})
			c.Must("OK", "FLUSHALL")
			return 0
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := smallVolume(t)
			s := servertest.Start(t, withAOFIn(dir)...)
			c := s.Client(t)
			writeUntilRefused(t, c, keys, size)
			left := makeRoom(t, c, dir)
			awaitWrites(t, c)
			s.Stop(t)
			servertest.Start(t, withAOFIn(dir)...).Client(t).Must(strconv.Itoa(left+1), "DBSIZE")
		})
	}
}

func TestAReplicaThatHasFilledItsVolumeRecovers(t *testing.T) {
	t.Parallel()
	cluster, dir := newCluster(t, 5000), smallVolume(t)
	primary, replica := cluster.start("demo-1", "--rdbcompression", "no"), cluster.start("demo-2", withAOFIn(dir)...)
	primary.lead(replica)
	c := primary.Client(t)
	for i := range 1500 {
		c.Must("OK", "SET", strconv.Itoa(i%600), strings.Repeat("v", 8000))
	}
	hasAll := func() {
		end := *primary.newStatus().Offset
		replica.until("its AOF has everything", func(st *instance.Status) bool {
			return st.Log != nil && st.Log.WrittenOffset >= end && st.DiskError == ""
		})
	}
	hasAll()

	// The snapshot of a full resync does not fit beside that AOF either.
	primary = cluster.start("demo-3", "--rdbcompression", "no")
	primary.promote(2, 1)
	primary.Client(t).Must("OK", "SET", "other", strings.Repeat("v", 5<<20))
	replica.follow(2, primary)
	replica.connected()
	hasAll()
}
