package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// judge runs targets of a Makefile in which one test is skipped for a reason, passes or fails.
func judge(t *testing.T, reason string, resume, noSkips bool, targets ...string) (string, bool) {
	t.Helper()
	if _, err := exec.LookPath("make"); err != nil {
		t.Skip(err)
	}
	makefile := fmt.Sprintf(`skip pass fail:
	@echo '{"Action": "output", "Package": "p", "Test": "T", "Output": "  a_test.go:1: %s"}' >dist/stages/$@.json
	@echo '{"Action": "$@", "Package": "p", "Test": "T"}' >>dist/stages/$@.json
	@test $@ != fail
`, reason)
	if err := os.WriteFile("Makefile", []byte(makefile), 0o600); err != nil {
		t.Fatal(err)
	}
	stages, err := run(targets, nil, resume)
	if err != nil {
		t.Fatal(err)
	}
	r, err := newReport(stages)
	if err != nil {
		t.Fatal(err)
	}
	return r.summary(noSkips)
}

func TestWhichSkipsAreAllowed(t *testing.T) {
	t.Chdir(t.TempDir())
	for reason, allowed := range map[string]bool{
		"needs Redis": false, "cannot make a namespace": false, "run make skip": false,
		"takes long: run make soak": true, "not applicable: no AVX": true,
	} {
		if text, passed := judge(t, reason, false, false, "skip"); !passed || !strings.Contains(text, reason+"\n      p T\n") {
			t.Errorf("passed: %v\n%s", passed, text)
		}
		if text, passed := judge(t, reason, false, true, "skip"); passed != allowed {
			t.Errorf("with -no-skips, passed: %v\n%s", passed, text)
		}
		if text, passed := judge(t, reason, true, true, "pass"); !passed || strings.Contains(text, "Skipped") {
			t.Errorf("after another stage has run the test, passed: %v\n%s", passed, text)
		}
	}
}

func TestAFailedStageStopsNoOtherAndIsRemembered(t *testing.T) {
	t.Chdir(t.TempDir())
	judge(t, "the cause", false, false, "fail", "pass")
	const want = "FAILED\n      p T\n          a_test.go:1: the cause\n  make pass"
	if text, passed := judge(t, "", true, false, "skip"); passed || !strings.Contains(text, want) {
		t.Errorf("passed: %v\n%s", passed, text)
	}
}

func TestAStageThatRunsMeanwhileOverlapsAnEarlierOneAndIsJudged(t *testing.T) {
	if _, err := exec.LookPath("make"); err != nil {
		t.Skip(err)
	}
	t.Chdir(t.TempDir())
	const makefile = `first:
	@for i in $$(seq 3000); do test -e begun && exit; sleep 0.1; done; false
second:
	@touch begun; false
`
	if err := os.WriteFile("Makefile", []byte(makefile), 0o600); err != nil {
		t.Fatal(err)
	}
	stages, err := run([]string{"first", "second"}, []string{"second", "not-asked-for"}, false)
	if err != nil {
		t.Fatal(err)
	}
	if len(stages) != 2 || stages[0].Failed || !stages[1].Failed {
		t.Errorf("want the first to pass and the second to fail: %+v", stages)
	}
}
