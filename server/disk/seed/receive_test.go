package seed

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/disk/datadir"
)

func TestOnlyAWholeStreamBecomesData(t *testing.T) {
	const whole = "REDIS0009\xfe\x00\x00\x01k\x01v\xff\x00\x00\x00\x00\x00\x00\x00\x00" // one key, no checksum
	dir := t.TempDir()
	for cut := range len(whole) {
		if _, err := Receive(dir, strings.NewReader(whole[:cut]), "me"); err == nil || datadir.HoldsData(dir) {
			t.Fatalf("%d of %d bytes were taken: %v", cut, len(whole), err)
		}
	}
	for _, input := range []string{whole, "the pod starts again, and nobody sends a file"} {
		if _, err := Receive(dir, strings.NewReader(input), "me"); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Receive(dir, strings.NewReader(whole), "another"); !errors.Is(err, ErrHoldsData) {
		t.Errorf("for another owner: %v", err)
	}
	if got, err := os.ReadFile(filepath.Join(dir, datadir.SnapshotName)); string(got) != whole {
		t.Errorf("the snapshot is %q (%v)", got, err)
	}
}
