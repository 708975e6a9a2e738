package test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// CI excuses a skipped test that names another make target, so something has to run that target.
func TestEveryTestTargetIsInAWorkflow(t *testing.T) {
	var text []byte
	parts, _ := filepath.Glob("../hack/make/*.mk")
	for _, file := range append(parts, "../Makefile", "../.github/workflows/long.yaml") {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		text = append(text, content...)
	}
	run := []string{"test-all", "test-quickstart", "test-manifests"} // sums and parts of stages
	for _, list := range regexp.MustCompile(`(?m)^\w+_STAGES \+?= .*|target: \[[^\]]*`).FindAll(text, -1) {
		run = append(run, regexp.MustCompile(`[\w-]+`).FindAllString(string(list), -1)...)
	}
	rules := regexp.MustCompile(`(?m)^([a-z0-9-]+):.*((?:\n\t.*)+)`).FindAllStringSubmatch(string(text), -1)
	if len(rules) < 40 {
		t.Fatalf("found only %d rules; has their form changed?", len(rules))
	}
	runsTests := regexp.MustCompile(`go test|GO_TEST|hack/(e2e|fuzz)|random-commands`)
	for _, rule := range rules {
		target, recipe := rule[1], rule[2]
		tests := strings.HasPrefix(target, "test-") || runsTests.MatchString(recipe) && !strings.HasPrefix(target, "bench") && target != "docs"
		if tests && !slices.Contains(run, target) {
			t.Errorf("no workflow runs make %s: add it to .github/workflows/long.yaml", target)
		}
	}
}
