package command

import (
	"fmt"
	"testing"
)

// A transaction of somebody who watches a key must not fail for a command that has left
// it as it was, such as an LTRIM that cuts nothing. What a command has changed is in
// its effects: without any, no key may be touched. (Writing the value that is there
// already is a write.)
func TestNoKeyIsTouchedByACommandWithoutEffects(t *testing.T) {
	for seed := range uint64(4) {
		s := newSubject(t)
		c := newComparison(t, s, s)
		g := newGenerator(seed)
		g.payloads = c.payloads()
		var touched []string
		s.env.Touched = func(db int, key []byte) { touched = append(touched, fmt.Sprintf("%d:%s", db, key)) }
		for range 3000 {
			args := g.command()
			touched = nil
			s.takeEffects()
			s.do(args...)
			if len(s.takeEffects()) == 0 && len(touched) > 0 {
				t.Fatalf("seed %d: %s has no effect, and touches %q", seed, spellArgs(args), touched)
			}
		}
	}
}
