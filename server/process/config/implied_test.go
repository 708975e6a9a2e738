package config

import (
	"strings"
	"testing"
)

func TestTheAOFIsOnUnlessTheUserSaysOtherwise(t *testing.T) {
	for file, want := range map[string]bool{
		"": true, "save 10 1": true, "appendonly no": false, `save ""`: false, "save \"\"\nappendonly yes": true,
	} {
		if c, err := Load([]string{"-"}, strings.NewReader(file)); err != nil || c.AppendOnly != want {
			t.Errorf("%q: appendonly is %v (%v)", file, c.AppendOnly, err)
		}
	}
}

func TestARewriteKeepsTheAOFAsItIs(t *testing.T) {
	for _, appendOnly := range []bool{false, true} {
		for _, rules := range [][]SaveRule{nil, Default().Save} {
			c := Default()
			c.AppendOnly, c.Save = appendOnly, rules
			file := c.rewritten("")
			if again, err := Load([]string{"-"}, strings.NewReader(file)); err != nil || again.AppendOnly != appendOnly {
				t.Errorf("appendonly was %v, and the file is (%v):\n%s", appendOnly, err, file)
			}
		}
	}
}
