package check_test

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// The check loaded each value of a damaged file, and took 598 MiB for these 150 bytes.
func TestTheBitmapsOfADamagedFileAreNotExpanded(t *testing.T) {
	const bitmapType, length32, size = 0x21, 0x80, 300 << 20
	bits, err := roaring64.BitmapOf(1).ToBytes()
	if err != nil {
		t.Fatal(err)
	}
	file := []byte("REDIS0017")
	for _, key := range []byte("abc") {
		file = binary.BigEndian.AppendUint32(append(file, bitmapType, 1, key, length32), size)
		file = append(append(file, byte(len(bits))), bits...)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), rdb.AppendEOF(file, 1), 0o644); err != nil {
		t.Fatal(err)
	}
	before := peakKiB(t)
	if good, report := run(t, dir, false); good || !strings.Contains(report, "3 keys") {
		t.Errorf("good: %v\n%s", good, report)
	}
	if grown := (peakKiB(t) - before) << 10; grown > size/2 {
		t.Errorf("the check has taken %d MiB", grown>>20)
	}
}

// peakKiB is the most memory that the process has had. The keyspace's is outside Go's heap.
func peakKiB(t *testing.T) int {
	status, _ := os.ReadFile("/proc/self/status") // a failure shows below
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	number, _, _ := strings.Cut(rest, "kB")
	peak, err := strconv.Atoi(strings.TrimSpace(number))
	if err != nil {
		t.Fatal(err)
	}
	return peak
}
