package liveness

import (
	"errors"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

const timeout = time.Second

var now = time.Unix(1e9, 0)

func ago(milliseconds int) time.Time { return now.Add(-time.Duration(milliseconds) * time.Millisecond) }

func TestJudge(t *testing.T) {
	for _, tt := range []struct {
		name     string
		evidence Evidence
		want     Verdict
	}{
		{"a recent status", Evidence{HeardAt: ago(999)}, Heard},
		{"an old status on an open stream", Evidence{HeardAt: ago(1000)}, Unknown},
		{"however old", Evidence{HeardAt: ago(1e7)}, Unknown},
		{"a first dial that has not ended", Evidence{DialingSince: ago(1e7)}, Unknown},
		{"a stream that has timed out", Evidence{HeardAt: ago(1000), BrokenAt: now}, Silent},
		{"a stream that broke just after a status", Evidence{HeardAt: ago(999), BrokenAt: now}, Unknown},
		{"an answer after the stream broke", Evidence{HeardAt: ago(10), BrokenAt: ago(20)}, Heard},
		{"an old answer, and no dial since", Evidence{HeardAt: ago(5000), BrokenAt: ago(6000)}, Unknown},
		{"an old answer, and a failed dial since", Evidence{HeardAt: ago(5000), BrokenAt: ago(6000), DialFailed: true}, Silent},
		{"dials that fail for the whole timeout", Evidence{DialingSince: ago(1000), DialFailed: true}, Silent},
		{"dials that have only begun to fail", Evidence{DialingSince: ago(999), DialFailed: true}, Unknown},
		{"a reset", Evidence{HeardAt: ago(1), BrokenAt: now, HungUp: true}, Ended},
		{"a refused first dial", Evidence{DialingSince: now, DialFailed: true, HungUp: true}, Ended},
		{"no address", Evidence{NoAddress: true}, Silent},
	} {
		if got := Judge(tt.evidence, now, timeout); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestConfirmed(t *testing.T) {
	for _, tt := range []struct {
		name     string
		evidence Evidence
		want     bool
	}{
		{"no request has failed", Evidence{HeardAt: ago(2000)}, false},
		{"one failed just before the stream timed out", Evidence{HeardAt: ago(1000), ConfirmedAt: ago(60), BrokenAt: now}, true},
		{"a status has arrived since", Evidence{HeardAt: ago(50), ConfirmedAt: ago(60)}, false},
		{"the instance has hung up since", Evidence{HeardAt: ago(1000), ConfirmedAt: ago(60), BrokenAt: now, HungUp: true}, false},
		{"the failure is old", Evidence{HeardAt: ago(2000), ConfirmedAt: ago(1000)}, false},
	} {
		if got := Confirmed(tt.evidence, now, timeout); got != tt.want {
			t.Errorf("%s: %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestOnlyTheInstancesFailuresAreEvidence(t *testing.T) {
	failed := func(f instance.Failure) error { return &instance.TransportError{Failure: f} }
	for _, err := range []error{failed(instance.FailureSilence), failed(instance.FailureRefused), errors.New("no certificates")} {
		if !IsEvidence(err) {
			t.Errorf("%v is no evidence", err)
		}
	}
	refusal := &instance.Error{Code: instance.CodeBusy}
	for _, err := range []error{nil, refusal, failed(instance.FailureLate), failed(instance.FailureCancelled)} {
		if IsEvidence(err) {
			t.Errorf("%v is evidence", err)
		}
	}
}
