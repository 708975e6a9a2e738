package compat

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/test/rig"
)

var (
	flagInHelp       = regexp.MustCompile(`(?m)(?:^\s+(?:-\w, )?|\[)--?([a-z][a-z-]*)`)
	subcommandInHelp = regexp.MustCompile(`(?m)^  ([a-z][a-z-]*) +[A-Z]`)
)

// addHelp adds the flags that a program's help lists, and those of its subcommands.
func (s surface) addHelp(t *testing.T, program string, words []string) {
	t.Helper()
	help, err := exec.Command(program, append(words, "--help")...).CombinedOutput()
	if len(help) == 0 {
		t.Fatalf("%s %s has no help: %v", program, words, err)
	}
	for _, m := range flagInHelp.FindAllSubmatch(help, -1) {
		s.add("%s --%s", words, m[1])
	}
	if len(words) > 0 {
		return
	}
	for _, m := range subcommandInHelp.FindAllStringSubmatch(string(help), -1) {
		s.add("subcommand %s", m[1])
		s.addHelp(t, program, slices.Clone(m[1:]))
	}
}

func TestFlags(t *testing.T) {
	for _, line := range []string{"lockstep-server --seed", "lockstep-server check", "lockstep-operator", "lockstep-copy", "lockstep-archiver", "kubectl-lockstep"} {
		t.Run(line, func(t *testing.T) {
			words, then, now := strings.Fields(line), surface{}, surface{}
			then.addHelp(t, lastRelease(t).program(t, words[0]), words[1:])
			now.addHelp(t, rig.Program(t, words[0]), words[1:])
			then.keptIn(t, now)
		})
	}
}
