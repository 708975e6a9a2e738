package copyrecord

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

var disputed = instance.Finding{Verdict: instance.VerdictDisputed, Check: "00000000000000aa", Side: 2}

func TestARequestThatAFullResyncHasOvertakenIsRefused(t *testing.T) {
	seen := Copied(instance.CopyRecord{})
	verified := instance.RecordRequest{InstanceID: "id", Revision: seen.Revision, Verified: true}
	if next, refusal := Apply(Copied(seen), "id", verified); refusal == nil || !next.Copied {
		t.Errorf("a later copy counts as verified: %+v", next)
	}
	if _, refusal := Apply(seen, "another volume", verified); refusal == nil {
		t.Error("a request for another volume is accepted")
	}
	next, refusal := Apply(seen, "id", verified)
	if refusal != nil || next.Copied {
		t.Errorf("got %+v, %v", next, refusal)
	}
	if _, refusal := Apply(next, "id", verified); refusal == nil {
		t.Error("a request is accepted twice")
	}
}

func TestDataIsSetAsideOnceForEachFinding(t *testing.T) {
	movedSides, next := disputed, disputed
	movedSides.Side, next.Check = 1, "00000000000000bb"
	kept := instance.SetAside{File: "set-aside/a.rdb", Finding: disputed}
	gone := kept
	gone.GaveWay = true
	for _, test := range []struct {
		record instance.CopyRecord
		want   bool
	}{
		{instance.CopyRecord{}, false},
		{instance.CopyRecord{Finding: disputed}, true},
		{instance.CopyRecord{Finding: movedSides, SetAside: kept}, false},
		{instance.CopyRecord{Finding: disputed, SetAside: gone}, true},
		{instance.CopyRecord{Finding: next, SetAside: kept}, true},
	} {
		if got := InDoubt(test.record); got != test.want {
			t.Errorf("%+v: %v", test.record, got)
		}
	}
}

func TestTheFileKeepsTheRecord(t *testing.T) {
	dir := t.TempDir()
	if record, err := Load(dir); err != nil || record != (instance.CopyRecord{}) {
		t.Fatalf("a directory of an earlier release has %+v, %v", record, err)
	}
	want := instance.CopyRecord{Revision: 3, Finding: disputed, SetAside: instance.SetAside{File: "set-aside/a.rdb", Bytes: 9, AtMillis: 1}}
	if err := Save(dir, want); err != nil {
		t.Fatal(err)
	}
	if got, err := Load(dir); err != nil || got != want {
		t.Errorf("got %+v, %v", got, err)
	}
	if err := MarkRestored(dir); err != nil {
		t.Fatal(err)
	}
	if got, _ := Load(dir); !got.Copied || got.Finding != (instance.Finding{}) || got.SetAside != want.SetAside {
		t.Errorf("after a restore: %+v", got)
	}
	if err := os.WriteFile(filepath.Join(dir, FileName), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(dir); err == nil {
		t.Error("a damaged record is taken for none")
	}
}

func TestWhichOldDataIsSetAside(t *testing.T) {
	for old, want := range map[OldData]bool{
		{}: false, {InDoubt: true}: true, {Differs: true}: true, {Discarded: true}: true, {Empty: true, InDoubt: true}: false,
	} {
		if old.MustBeSetAside() != want {
			t.Errorf("%+v: want %t", old, want)
		}
	}
}
