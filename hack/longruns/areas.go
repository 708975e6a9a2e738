package main

import (
	"os"
	"regexp"
	"slices"
	"strings"
)

// An area is a part of the repository whose changes call for the same runs.
type area struct {
	subject string // its row in CONTRIBUTING.md; empty for the tests' own code
	paths   string // files and folders, separated by spaces
}

// diskCode is in two areas, because every server with an AOF runs it.
const diskCode = "server/disk/aof server/disk/datadir server/disk/diskhealth server/disk/diskio server/disk/diskpace"

var (
	server   = &area{"the server", "server cmd/lockstep-server api/instance internal " + diskCode}
	operator = &area{"the operator", "controllers cmd/lockstep-operator api api/instance internal"}
	backups  = &area{"backups", "internal/archive cmd/lockstep-archiver controllers/backup server/disk/seed test/archive"}
	shards   = &area{"shards", "internal/slots internal/shardset controllers/sets " +
		"server/shard server/shard/transfer server/shard/export"}
	sizing = &area{"sizing", "controllers/decide/sizing internal/podmemory controllers/growth controllers/growth/headroom " +
		"controllers/objects/inplace controllers/growth/sized controllers/growth/sizingsim"}
	disks     = &area{"disks, beyond the runs for the server", diskCode + " test/disks"}
	plugin    = &area{"the plugin", "cmd/kubectl-lockstep"}
	trial     = &area{"the trial", "internal/trial hack/trial test/interop/trial"}
	charts    = &area{"the charts or manifests", "charts config"}
	packaging = &area{"packaging or workflows", "Dockerfile .github cmd/lockstep-copy hack/image hack/release hack/vulncheck"}
	demo      = &area{"the demo", "hack/demo hack/demo-client hack/demo-store hack/embedded test/stranger docs/quickstart.md"}
	manual    = &area{"the manual", "README.md docs docs/quickstart.md hack/site test/docs"}

	simulation    = &area{paths: "test/sim"}
	serverTests   = &area{paths: "test/server test/managed test/interop test/coincidence"}
	operatorTests = &area{paths: "test/control"}
	nodeTests     = &area{paths: "test/e2e hack/e2e hack/cluster"}
	cgroups       = &area{paths: "test/cgroup2 hack/cluster"}
	fuzzing       = &area{paths: "hack/fuzz"}
	// No long run uses these.
	unused = &area{paths: ".ci .golangci.yml hack/README.md hack/lint hack/longruns hack/mutants hack/plainlines hack/stages " +
		"test/README.md test/bench test/compat test/findings"}

	areas = []*area{
		server, operator, backups, shards, sizing, disks, plugin, trial, charts, packaging, demo, manual,
		simulation, serverTests, operatorTests, nodeTests, cgroups, fuzzing, unused,
	}
)

// areasOf returns the areas that name the file most closely: controllers/growth is sizing, and not the operator.
func areasOf(file string) []*area {
	var closest []*area
	longest := 0
	for _, a := range areas {
		for _, path := range strings.Fields(a.paths) {
			if !strings.HasPrefix(file+"/", path+"/") || len(path) < longest {
				continue
			}
			if len(path) > longest {
				closest, longest = nil, len(path)
			}
			closest = append(closest, a)
		}
	}
	return closest
}

// isCalledForBy reports whether a change of the file calls for the run. A file in no area, such as go.mod, calls for every run.
func (r run) isCalledForBy(file string) bool {
	if strings.HasPrefix(file, "hack/make/") {
		text, err := os.ReadFile(file)
		return err != nil || regexp.MustCompile(`(?m)^`+r.target+`:`).Match(text)
	}
	if isUnitTest(file) && slices.Contains(r.areas, nodeTests) {
		return false // a run on nodes uses the built programs, and only the tests under test/
	}
	changed := areasOf(file)
	return len(changed) == 0 || slices.ContainsFunc(changed, func(a *area) bool { return slices.Contains(r.areas, a) })
}

// isUnitTest reports whether the file belongs to the tests that lie beside the product's code.
func isUnitTest(file string) bool {
	isTest := strings.HasSuffix(file, "_test.go") || strings.Contains(file, "/testdata/")
	return isTest && !strings.HasPrefix(file, "test/") && !strings.HasPrefix(file, "hack/")
}
