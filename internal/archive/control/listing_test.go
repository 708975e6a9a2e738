package control

import (
	"strings"
	"testing"
	"time"
)

func TestASearchAdvisesTheTimesThatPartItsWrites(t *testing.T) {
	const first, last = "--until 1970-01-01T00:00:01.000Z\n", "--until 1970-01-01T00:00:03.000Z\n"
	for _, tt := range []struct {
		seconds []int64
		want    []string
	}{
		{[]int64{1}, []string{"1 write matches", "before it, use " + first}},
		{[]int64{1, 2, 3}, []string{"3 writes match", "before the last write, use " + last, "before all of them, use " + first}},
		{[]int64{3, 1, 3}, []string{"before the last 2 writes, which have the same time, use " + last, "all of them, use " + first}},
		{[]int64{1, 1}, []string{"no restore can part them", "before all of them, use " + first}},
	} {
		var f Findings
		for _, second := range tt.seconds {
			f.Count(time.Unix(second, 0), 1)
			f.Writes = append(f.Writes, Write{Time: time.Unix(second, 0), Command: "SET"})
		}
		var out strings.Builder
		f.Print(&out)
		for _, want := range tt.want {
			if !strings.Contains(out.String(), want) {
				t.Errorf("%q is missing in\n%s", want, out.String())
			}
		}
	}
}

func TestATerminationMessageHasNoValues(t *testing.T) {
	encoded, err := Result{Outcome: Restored, Values: []Value{{Key: "k", Value: "private"}}}.Encode()
	if err != nil || strings.Contains(string(encoded), "private") {
		t.Errorf("%s (%v)", encoded, err)
	}
}
