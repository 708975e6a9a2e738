package telemetry

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"
)

func TestHistogramBucketsCoverEveryDuration(t *testing.T) {
	last := -1
	for d := time.Duration(0); d < 100*time.Second; d += d/8 + 1 {
		b := bucketOf(d)
		if b < last {
			t.Fatalf("%v is in bucket %d, a shorter time was in %d", d, b, last)
		}
		if upper(b) < d || b > 0 && upper(b-1) >= d {
			t.Fatalf("%v is in bucket %d, which reaches from %v to %v", d, b, upper(b-1), upper(b))
		}
		last = b
	}
	if bucketOf(-1) != 0 || bucketOf(1<<62) != len(histogram{}.bucket)-1 {
		t.Error("what is out of range is not in the first or the last bucket")
	}
}

// LATENCY HISTOGRAM goes on until it has seen all calls.
func TestABucketHoldsMoreThanFourBillionCalls(t *testing.T) {
	h := histogram{count: math.MaxUint32}
	h.bucket[bucketOf(time.Microsecond)] = math.MaxUint32
	h.add(time.Microsecond)
	if got := h.percentile(50); got < time.Microsecond {
		t.Errorf("the median is %v", got)
	}
}

func TestPercentiles(t *testing.T) {
	var h histogram
	if got := h.percentile(50); got != 0 {
		t.Errorf("of nothing: %v", got)
	}
	for us := range 1000 {
		h.add(time.Duration(us+1) * time.Microsecond)
	}
	for _, row := range []struct{ p, want float64 }{{0, 1}, {50, 500}, {99, 990}, {99.9, 999}, {100, 1000}} {
		got := float64(h.percentile(row.p)) / 1e3
		if got < row.want || got > row.want*1.26 {
			t.Errorf("percentile %v is %.1f µs, want %v to a quarter more", row.p, got, row.want)
		}
	}
}

func TestRateIsAnAverageOfTheLastSamples(t *testing.T) {
	var r rate
	for n := range 40 {
		r.sample(int64(n*100), time.Duration(n+1)*100*time.Millisecond)
	}
	if got := r.perSecond(); got < 999 || got > 1001 {
		t.Errorf("got %v per second, want 1000", got)
	}
	r.sample(0, 5*time.Second) // CONFIG RESETSTAT
	if got := r.perSecond(); got < 0 {
		t.Errorf("after a reset: %v", got)
	}
}

func TestHumanBytes(t *testing.T) {
	for _, row := range []struct {
		n    int64
		want string
	}{{0, "0B"}, {1023, "1023B"}, {1024, "1.00K"}, {1536 << 10, "1.50M"}, {3 << 30, "3.00G"}, {1 << 40, "1.00T"}} {
		if got := HumanBytes(row.n); got != row.want {
			t.Errorf("%d is %s, want %s", row.n, got, row.want)
		}
	}
}

func TestErrorCodesAreCountedToALimit(t *testing.T) {
	var st Stats
	st.Init(0)
	for n := range 2 * maxErrorCodes {
		st.CountError(fmt.Appendf(nil, "-CODE%d something\r\n", n), true)
	}
	st.CountError([]byte("-CODE0 again\r\n"), true)
	st.CountError([]byte("-WRONGTYPE of the server itself\r\n"), false)
	if len(st.errors) != maxErrorCodes+2 || st.errors["CODE0"] != 2 || st.errors["WRONGTYPE"] != 1 ||
		st.errors["ERRORSTATS_OVERFLOW"] != maxErrorCodes || st.ErrorReplies != 2*maxErrorCodes+2 {
		t.Errorf("%d codes, CODE0 %d times, WRONGTYPE %d times, %d others, %d in all", len(st.errors), st.errors["CODE0"],
			st.errors["WRONGTYPE"], st.errors["ERRORSTATS_OVERFLOW"], st.ErrorReplies)
	}
	st.Init(0)
	for _, withoutCode := range []string{"-Alone\r\n", "-" + strings.Repeat("l", longestCode) + " word\r\n"} {
		st.CountError([]byte(withoutCode), false)
	}
	if len(st.errors) != 1 || st.errors["ERR"] != 2 {
		t.Errorf("errors without a code count as %v", st.errors)
	}
}
