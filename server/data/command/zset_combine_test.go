package command

import (
	"fmt"
	"strconv"
	"testing"
)

func TestAnIndexFindsMembersAsItGrows(t *testing.T) {
	const n = 1000
	index := newScoredIndex(&scored{}, 1)
	for i := range 2 * n {
		if at, added := index.add([]byte(strconv.Itoa(i%n)), 0); at != i%n || added != (i < n) {
			t.Fatalf("step %d: at %d, added: %v", i, at, added)
		}
	}
}

func TestADifferenceWithManySmallKeys(t *testing.T) {
	s := newSubject(t)
	do := func(line string) string { return spellReply(t, s.do(words(t, line)...)) }
	var keys string
	for i := range 100 {
		do(fmt.Sprintf("ZADD first %d m%d", -i, i))
		switch keys += fmt.Sprintf(" k%d", i); {
		case i%40 == 0: // the key is missing, and the member stays
		case i%2 == 0:
			do(fmt.Sprintf("SADD k%d m%d other", i, i))
		default:
			do(fmt.Sprintf("ZADD k%d 1 m%d 2 m1", i, i))
		}
	}
	if got, want := do("ZDIFF 101 first"+keys+" WITHSCORES"), `["m80" "-80" "m40" "-40" "m0" "0"]`; got != want {
		t.Errorf("the difference is %s, want %s", got, want)
	}
	if got := do("ZDIFFSTORE result 102 first" + keys + " first"); got != "0" {
		t.Errorf("%s members remain of a key that is subtracted from itself", got)
	}
}
