package test

import (
	"os/exec"
	"strings"
	"testing"
)

func TestABuildForUsersWarnsOfAnOldGo(t *testing.T) {
	for version, remedy := range map[string]string{
		"go1.26.8": "GOTOOLCHAIN=go1.26.", "go1.26.9 X:nodwarf5": "GOTOOLCHAIN=go1.26.",
		"go1.27rc1": "GOTOOLCHAIN=go1.27.", "go1.27.2": "GOTOOLCHAIN=go1.27.",
		"go1.26.100": "", "go1.27.30": "", "go1.99.0": "", "devel go1.99-abcdef": "",
	} {
		script := `set -eu; source ../hack/lib/go-version.sh; warn_of_old_go "$0"`
		out, err := exec.Command("bash", "-c", script, version).CombinedOutput()
		if err != nil || !strings.Contains(string(out), remedy) || (remedy == "" && len(out) > 0) {
			t.Errorf("%s: %v, want %q in %q", version, err, remedy, out)
		}
	}
}
