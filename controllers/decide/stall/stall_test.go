package stall

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

var (
	lateSecret = New(v1alpha1.ReasonCertificatesInvalid, "no Secret")
	noImage    = New(v1alpha1.ReasonPodsCanNotStart, "no image")
	fullMemory = New(v1alpha1.ReasonMemoryFull, "no memory")
	wrongSpec  = New(v1alpha1.ReasonSpecInvalid, "a mistake")
	start      = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
)

func TestWhenAProblemStalls(t *testing.T) {
	const fine, waits, stalled = "fine", "waits", "stalled"
	type look struct {
		minute     int
		generation int64
		problems   []Problem
		want       string
	}
	of := func(problems ...Problem) []Problem { return problems }
	for name, looks := range map[string][]look{
		"a late Secret never does":  {{0, 1, of(lateSecret), waits}, {4, 1, of(lateSecret), waits}, {5, 1, nil, fine}},
		"a Secret that stays away":  {{0, 1, of(lateSecret), waits}, {5, 1, of(lateSecret), stalled}, {6, 1, nil, fine}},
		"a mistake does at once":    {{0, 1, of(wrongSpec), stalled}, {0, 2, of(wrongSpec), stalled}},
		"each has its own deadline": {{0, 1, of(lateSecret), waits}, {4, 1, of(noImage), waits}, {8, 1, of(noImage), waits}},
		"a short break gains no time": {
			{0, 1, of(noImage), waits}, {3, 1, nil, fine}, {4, 1, of(noImage), waits}, {5, 1, of(noImage), stalled},
		},
		"a long break does": {{0, 1, of(noImage), waits}, {3, 1, nil, fine}, {6, 1, of(noImage), waits}},
		"the upgrade that corrects an image does not fail on the old pod": {
			{0, 1, of(noImage), waits}, {9, 1, of(noImage), stalled}, {10, 2, of(noImage), waits}, {15, 2, of(noImage), stalled},
		},
		"full memory does at once, but not while a new limit is rolled out": {
			{0, 1, of(fullMemory), stalled}, {1, 2, of(fullMemory), waits}, {6, 2, of(fullMemory), stalled},
		},
		"memory that a new spec makes full again": {{0, 1, of(fullMemory), stalled}, {1, 1, nil, fine}, {2, 2, of(fullMemory), stalled}},
	} {
		var v Verdict
		for _, l := range looks {
			v = Judge(l.problems, v.Records, l.generation, start.Add(time.Duration(l.minute)*time.Minute))
			if v.Stalled != (l.want == stalled) || v.Waits() != (l.want == waits) {
				t.Errorf("%s: at minute %d the verdict is %+v, want %s", name, l.minute, v, l.want)
			}
		}
	}
}

func TestWhatStallsIsNamedBeforeWhatMayPass(t *testing.T) {
	v := Judge([]Problem{lateSecret, lateSecret, wrongSpec}, nil, 1, start)
	if v.Reason != wrongSpec.Reason || v.Explanation() != "a mistake; also: no Secret" {
		t.Errorf("%s: %s", v.Reason, v.Explanation())
	}
	v = Judge([]Problem{lateSecret}, nil, 1, start)
	const want = "no Secret (this may resolve automatically, and counts as stalled from 2026-01-01T12:05:00Z)"
	if v.Reason != lateSecret.Reason || v.Explanation() != want {
		t.Errorf("%s: %s", v.Reason, v.Explanation())
	}
}

func TestNoRecordStaysForGood(t *testing.T) {
	v := Judge([]Problem{lateSecret, fullMemory}, nil, 1, start)
	v = Judge(nil, v.Records, 1, start)
	if v = Judge(nil, v.Records, 1, start.Add(remembered)); v.Records != nil {
		t.Errorf("status.problems is %+v", v.Records)
	}
}
