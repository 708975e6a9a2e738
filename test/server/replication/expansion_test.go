package replication_test

import (
	"encoding/binary"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func length32(n uint32) string { return string(binary.BigEndian.AppendUint32([]byte("\x80"), n)) }

// emptyBitmap is a roaring bitmap without a set bit, whose string has size bytes.
func emptyBitmap(size uint32) string {
	return length32(size) + "\x08" + strings.Repeat("\x00", 8)
}

// damagedBitmaps is a snapshot of 100 bytes with a wrong checksum, which stands for 2 GiB.
func damagedBitmaps() []byte {
	var entries strings.Builder
	for n := range 4 {
		fmt.Fprintf(&entries, "\x21\x01%d%s", n, emptyBitmap(512<<20))
	}
	snapshot := snapshotOfVersion("REDIS0017", entries.String())
	snapshot[len(snapshot)-1]++
	return snapshot
}

// expectLittleGrowth fails the test if f raises the peak of a server's resident memory by much.
func expectLittleGrowth(t *testing.T, i *servertest.Instance, f func()) {
	t.Helper()
	const mostMiB = 256 // half of one bitmap, which leaves room for the race detector
	peakMiB := func() int {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", i.PID()))
		if err != nil {
			t.Fatal(err)
		}
		kib, _ := strconv.Atoi(string(regexp.MustCompile(`VmHWM:\s+(\d+)`).FindSubmatch(status)[1]))
		return kib >> 10
	}
	before := peakMiB()
	f()
	if grown := peakMiB() - before; grown > mostMiB {
		t.Errorf("resident memory has grown by %d MiB", grown)
	}
}

func TestAShortPayloadClaimsNoMoreThanMaxmemory(t *testing.T) {
	i := servertest.StartProcess(t, "--maxmemory", "16mb")
	c := i.Client(t)
	const copies = 1 << 17 // of 264 bytes each
	packed := "\x00x" + strings.Repeat("\xe0\xff\x00", copies)
	compressed := "\xc3" + length32(uint32(len(packed))) + length32(1+264*copies) + packed
	expectLittleGrowth(t, i, func() {
		for range 8 { // fresh pages cost nothing until the heap reuses them
			for _, request := range [][]string{
				{"RESTORE", "k", "0", payloadOfVersion(17, "\x21"+emptyBitmap(512<<20), true)},
				{"RESTORE", "k", "0", payloadOfVersion(10, "\x00"+compressed, true)},
				{"FUNCTION", "RESTORE", payloadOfVersion(10, "\xf5"+compressed, true)},
			} {
				if got := c.Raw(request...); !strings.Contains(got, "maxmemory") {
					t.Fatalf("%.20q gives %.200q", request, got)
				}
			}
		}
	})
	c.Must("OK", "RESTORE", "k", "0", payloadOfVersion(17, "\x21"+emptyBitmap(1<<20), true))
	c.Must(fmt.Sprint(1<<20), "STRLEN", "k")
}

// An empty replica loads a snapshot while it arrives, which is before its checksum.
func TestBitmapsFromAPrimaryAreExpandedOnlyAfterTheirChecksum(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := servertest.StartProcess(t, "--replicaof", p.Directive())
	c := i.Client(t)
	expectLittleGrowth(t, i, func() {
		l, _ := p.Accept()
		l.Feed(rig.HistoryA, 0, damagedBitmaps())
		servertest.Until(t, "the replica refuses the snapshot", func() error {
			if status := c.Info("lockstep")["lockstep_link_error"]; !strings.Contains(status, "checksum") {
				return fmt.Errorf("the link's error is %q", status)
			}
			return nil
		})
	})
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, snapshotOfVersion("REDIS0017", "\x00\x01a\x011\x21\x01b"+emptyBitmap(16<<20)+"\x00\x01c\x013"))
	c.AwaitInfo("replication", "master_link_status", "up")
	c.Must(fmt.Sprint(16<<20), "STRLEN", "b")
	c.Must("3", "DBSIZE")
}

// A few keys touch all huge pages of a table that was made for millions.
func TestFalseNumbersOfKeysFromAPrimaryCostLittle(t *testing.T) {
	const databases, keys = 16, 200
	var entries strings.Builder
	for db := range databases {
		fmt.Fprintf(&entries, "\xfe%c\xfb%s\x00", db, length32(1<<24))
		for n := range keys {
			fmt.Fprintf(&entries, "\x00\x03%03d\x01v", n)
		}
	}
	p := rig.ListenPrimary(t)
	i := servertest.StartProcess(t, "--replicaof", p.Directive())
	c := i.Client(t)
	expectLittleGrowth(t, i, func() {
		l, _ := p.Accept()
		l.Feed(rig.HistoryA, 0, snapshotOfVersion("REDIS0011", entries.String()))
		c.AwaitInfo("replication", "master_link_status", "up")
	})
	c.Must(fmt.Sprint(keys), "DBSIZE")
}
