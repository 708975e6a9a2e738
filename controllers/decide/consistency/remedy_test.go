package consistency

import (
	"regexp"
	"slices"
	"testing"
)

var remedyInWords = regexp.MustCompile(`kubectl lockstep (resync|switchover) -n shop demo ([\w-]+)|lower spec\.durability`)

// checkRemedies fails unless the condition's message offers exactly the typed remedies. The simulation follows the typed remedies
// and people follow the message, so the two must not differ.
func (s *story) checkRemedies() {
	s.t.Helper()
	message := Condition(s.Cluster, s.now).Message
	typed := Remedies(s.Cluster, s.now)
	same := func(words []string, r Remedy) bool {
		if r.Action == ActionLowerQuorum {
			return words[1] == ""
		}
		return r == Remedy{Action(words[1]), words[2]}
	}
	if !slices.EqualFunc(remedyInWords.FindAllStringSubmatch(message, -1), typed, same) {
		s.t.Fatalf("the remedies are %v, and the message is: %s", typed, message)
	}
}

func TestARemedyNamesTheInstanceWhoseDataGoesOrWins(t *testing.T) {
	for data, want := range map[string][]Remedy{
		"aaa": nil,
		"aab": nil, // the operator repairs demo-3 by itself
		"abb": {switchover("demo-2"), resync("demo-2")},
		"abc": {resync("demo-2"), switchover("demo-2")},
	} {
		s := newStory(t, 3)
		s.ask()
		s.compare(data)
		if s.Start != nil { // a difference is confirmed by a second check
			s.compare(data)
		}
		s.checkRemedies()
		if got := Remedies(s.Cluster, s.now); !slices.Equal(got, want) {
			t.Errorf("with the data %s, the remedies are %v, want %v", data, got, want)
		}
	}
}
