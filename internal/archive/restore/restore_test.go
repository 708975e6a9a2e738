package restore

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/bucket/directory"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// The archive of these tests ends at offset 533.
const testArchive = "../../../test/archive/testdata/format-1"

func TestARestoreLeavesTheDataInItsWayOrSetsItAside(t *testing.T) {
	const volumeData = "the only copy"
	inPlace := Target{InPlace: true}
	for _, tt := range []struct {
		name     string
		target   Target
		displace *int64 // the offset of the volume's data, if the operator has found that data stale
		want     control.Outcome
		dataIn   string // the directory in which the volume's data is afterwards
	}{
		{name: "a restore by a person", want: control.HoldsData},
		{name: "a restore by the operator", target: inPlace, want: control.Kept},
		{name: "stale data", target: inPlace, displace: new(int64(100)), want: control.Restored, dataIn: control.DisplacedDir(100)},
		{name: "data that is as new as the archive", target: inPlace, displace: new(int64(533)), want: control.Kept},
		{name: "another cluster's archive", displace: new(int64(100)), want: control.HoldsData},
		{name: "an earlier state", target: Target{InPlace: true, Backup: "named"}, displace: new(int64(100)), want: control.HoldsData},
	} {
		t.Run(tt.name, func(t *testing.T) {
			store, err := directory.Open(testArchive, false)
			if err != nil {
				t.Fatal(err)
			}
			d := Destination{Dir: t.TempDir(), Owner: "demo", Displace: tt.displace}
			if err := os.WriteFile(d.path(snapshotName), []byte(volumeData), 0o600); err != nil {
				t.Fatal(err)
			}
			result, err := Location{Bucket: store, Log: slog.New(slog.DiscardHandler)}.Restore(t.Context(), tt.target, d)
			if err != nil {
				result.Outcome = OutcomeOf(err)
			}
			if result.Outcome != tt.want {
				t.Errorf("the outcome is %s (%v), want %s", result.Outcome, err, tt.want)
			}
			if data, err := os.ReadFile(filepath.Join(d.Dir, tt.dataIn, snapshotName)); string(data) != volumeData {
				t.Errorf("the volume's data is %q (%v)", data, err)
			}
		})
	}
}

// A volume that is rolled back to the same snapshot twice has the same stale offset twice.
func TestDataThatIsSetAsideTwiceReplacesNothing(t *testing.T) {
	d := Destination{Dir: t.TempDir(), Displace: new(int64(100))}
	for _, data := range []string{"first", "second"} {
		if err := os.WriteFile(d.path(snapshotName), []byte(data), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := d.makeWay(); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string]string{snapshotName: "first", "2-" + snapshotName: "second"} {
		if data, err := os.ReadFile(filepath.Join(d.path(control.DisplacedDir(100)), name)); string(data) != want {
			t.Errorf("%s holds %q (%v), want %q", name, data, err, want)
		}
	}
}
