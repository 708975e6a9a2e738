package archive

import (
	"strings"
	"testing"
)

// Prune lists the store after Expire has read the catalog, so the listing can have objects that the decision has not seen.
func TestRetentionSparesObjectsThatAreNewOrOfAnUnknownTimeline(t *testing.T) {
	const cutoff = 1000
	known, unknown := &Timeline{ID: strings.Repeat("a", 40)}, &Timeline{ID: strings.Repeat("b", 40)}
	c := &Catalog{}
	c.AddSegment(Segment{Timeline: known, To: 100, Time: 10})
	c.AddSegment(Segment{Timeline: known, From: 100, To: 300, Time: 30})
	c.AddBase(Base{Timeline: known, Time: 1})
	c.AddBase(Base{Timeline: known, Offset: 200, Time: 20})
	expiry := c.Expire(cutoff)
	for name, tt := range map[string]struct {
		key     string
		expires bool
	}{
		"an old base before the oldest one that is needed": {Base{Timeline: known, Offset: 50, Time: cutoff - 1}.Key(), true},
		"such a base from the cutoff on":                   {Base{Timeline: known, Offset: 50, Time: cutoff}.Key(), false},
		"an old base of a timeline that has begun since":   {Base{Timeline: unknown, Offset: 50, Time: 5}.Key(), false},
	} {
		if got := expiry.coversKey(tt.key); got != tt.expires {
			t.Errorf("%s expires: %v, want %v", name, got, tt.expires)
		}
	}
}
