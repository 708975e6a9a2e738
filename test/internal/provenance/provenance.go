// Package provenance says what a figure was measured with, so that no published figure can outlive its version unnoticed.
package provenance

import (
	"fmt"
	"os/exec"
	"runtime"
	"strings"

	"github.com/prometheus/procfs"
)

// Describe names this clone's version and the machine, as in "Lockstep 1a2b3c4d on 2 cores (AMD EPYC, go1.26.8)".
func Describe() string {
	return fmt.Sprintf("Lockstep %s on %d cores (%s, %s)", version(), runtime.NumCPU(), processor(), runtime.Version())
}

// version is the one that `make build` gives the programs. Changes of the manual do not make the version dirty here,
// because the benchmarks themselves rewrite the manual's pages and test/results.
func version() string {
	described, err := exec.Command("git", "describe", "--tags", "--always").Output()
	if err != nil {
		return "of an unknown version"
	}
	name := strings.TrimPrefix(strings.TrimSpace(string(described)), "v")
	outsideTheManual := exec.Command("git", "diff", "--quiet", "HEAD", "--", ":/", ":/!docs", ":/!README.md", ":/!test/results")
	if outsideTheManual.Run() != nil {
		return name + "-dirty"
	}
	return name
}

func processor() string {
	const unknown = "unknown CPU"
	fs, err := procfs.NewDefaultFS()
	if err != nil {
		return unknown
	}
	cpus, err := fs.CPUInfo()
	if err != nil || len(cpus) == 0 {
		return unknown
	}
	return cpus[0].ModelName
}
