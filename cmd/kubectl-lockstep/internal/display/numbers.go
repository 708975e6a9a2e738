package display

import (
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"k8s.io/apimachinery/pkg/util/duration"
)

var kubernetesUnits = strings.NewReplacer(" ", "", "iB", "i")

// Bytes spells a size in Kubernetes' units: 512B, 2.0Ki, 310Mi.
func Bytes(n int64) string {
	if n < 0 {
		return "-" + Bytes(-max(n, -1<<62))
	}
	return kubernetesUnits.Replace(humanize.IBytes(uint64(n)))
}

// Count spells a number with commas.
func Count(n int64) string { return humanize.Comma(n) }

// Percent spells a share from 0 to 1. It says 0% and 100% only of none and all.
func Percent(share float64) string {
	switch {
	case share > 0 && share < 0.005:
		return "<1%"
	case share >= 0.995 && share < 1:
		return ">99%"
	}
	return fmt.Sprintf("%.0f%%", 100*share)
}

// Duration spells a time roughly, as kubectl spells an age: 45s, 4m10s, 3h.
func Duration(d time.Duration) string { return duration.HumanDuration(max(d, 0)) }
