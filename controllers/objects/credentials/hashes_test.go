package credentials

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestHashesAreReadAsACLListShowsThem(t *testing.T) {
	first, second := Hash("spring"), Hash("autumn")
	got, err := ParseHashes("#" + strings.ToUpper(first) + " " + second + "\n")
	if err != nil || !slices.Equal(got, []string{first, second}) {
		t.Errorf("got %q, %v", got, err)
	}
	for _, text := range []string{"", "\n", "hunter2", first + " hunter2", first[2:], strings.Repeat(first+" ", mostPasswords)} {
		if _, err := ParseHashes(text); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%.20q: %v", text, err)
		}
	}
}

func TestAHashThatIsRemovedEndsAfterTheOverlap(t *testing.T) {
	book, now := Book{}, time.Unix(1000, 0)
	book.SetHashes("jobs", []string{"a", "b"}, time.Minute, now)
	book.SetHashes("jobs", []string{"b", "c"}, time.Minute, now)
	before, after := book.Valid("jobs", now), book.Valid("jobs", now.Add(time.Minute))
	if !slices.Equal(before, []string{"b", "c", "a"}) || !slices.Equal(after, []string{"b", "c"}) {
		t.Errorf("first %q are valid, and then %q", before, after)
	}
}
