package archive

import (
	"errors"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/bucket/directory"
)

func TestALedgerCountsOnlyInTheSliceThatHasAllOfIt(t *testing.T) {
	s := Segment{Timeline: &Timeline{ID: strings.Repeat("a", 40)}, To: 300}
	b, opened := directory.Open(t.TempDir(), false)
	a := Archive{Bucket: b, Name: "shard"}
	companion, encoded := s.EncodeLedgers([]LedgerRecord{{100, "first"}, {200, "second"}})
	if err := errors.Join(opened, encoded, a.Write(t.Context(), companion)); err != nil {
		t.Fatal(err)
	}
	for slice, want := range map[Slice]string{{s, 0, 99}: "", {s, 0, 100}: "first", {s, 0, 199}: "first", {s, 0, 300}: "second", {s, 200, 300}: ""} {
		if got, found, err := a.LastLedger(t.Context(), []Slice{slice}); got != want || found != (want != "") || err != nil {
			t.Errorf("from %d to %d: %q, %v", slice.From, slice.To, got, err)
		}
	}
	if folder, ok := Locate(a.key(companion.key)); folder != "shard/" || !ok {
		t.Errorf("the companion is taken for an object of %q", folder)
	}
}

func TestACompanionExpiresWithItsSegment(t *testing.T) {
	line, c := &Timeline{ID: strings.Repeat("a", 40)}, &Catalog{}
	old, needed := Segment{Timeline: line, To: 100, Time: 10}, Segment{Timeline: line, From: 100, To: 300, Time: 30}
	c.AddSegment(old)
	c.AddSegment(needed)
	c.AddBase(Base{Timeline: line, Time: 1})
	c.AddBase(Base{Timeline: line, Offset: 200, Time: 20})
	if e := c.Expire(1000); !e.coversKey(ledgerFolder+old.Key()) || e.coversKey(ledgerFolder+needed.Key()) {
		t.Errorf("%+v", e)
	}
}
