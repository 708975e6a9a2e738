package main

// A run is a make target that is too long for CI, or needs what CI lacks.
type run struct {
	target  string
	minutes int // for two cores and the default settings
	needs   []need
	// settings are the variables that change how much the run tests. The record names those that were set.
	settings string
	// own makes the run due only when one of these files or folders has changed. Without own, the run is due once for each release.
	own string
	// tools are the programs in toolVersions whose versions count as the run's own.
	tools string
}

const toolVersions = "hack/tools/programs"

func needs(all ...need) []need { return all }

// table is the one list of the long runs. Tests hold the makefiles, the weekly workflow and the manual to it.
// The runs are made in this order.
var table = []run{
	{target: "vulncheck", minutes: 3, settings: "OFFLINE"},
	{target: "simulate", minutes: 45, settings: "SEEDS"},
	{target: "test-guarantees", minutes: 15},
	{target: "test-race", minutes: 15},
	{target: "fuzz", minutes: 30, settings: "FUZZTIME"},
	{
		target: "test-processes", minutes: 90,
		settings: "CRASHES ROUNDS LOSS_FAULTS CHECKS FAULT_SEED SECONDS COMPARISONS TRIALS STORIES WEEKS",
	},
	{target: "test-disks", minutes: 15, needs: needs(root), settings: "POWER_LOSSES FILE_SYSTEM"},
	{target: "test-upgrade", minutes: 15, needs: needs(root)},
	{target: "test-nodes", minutes: 120, needs: needs(root, npm), settings: "FAULTS_FOR FAULT_SEED SOAK"},
	{target: "test-networks", minutes: 20, needs: needs(root)},
	{target: "test-robustness", minutes: 70, needs: needs(root), settings: "SEED RESULTS SIDE_BY_SIDE"},
	{target: "test-platforms", minutes: 135, needs: needs(root), settings: "SEED RESULTS SIDE_BY_SIDE"},
	{target: "test-release", minutes: 30, needs: needs(root), settings: "ARCHITECTURES"},

	// These runs try the product with other projects.
	{target: "newest", minutes: 10, own: "hack/get-peer test/interop/table_test.go"},
	{
		target: "test-tools", minutes: 40, needs: needs(micromamba), tools: "helm@3 helm@4 mdbook",
		own: "hack/make/operator.mk hack/get-store hack/site test/control/helm_test.go test/control/monitoring_test.go " +
			"test/archive/emulators_test.go test/docs/site_test.go test/interop/arm64_test.go",
	},
	{
		target: "test-neighbours", minutes: 25, needs: needs(root, micromamba), tools: "argocd helm@3 prometheus rclone",
		own: "hack/make/neighbours.mk hack/tools/prometheus-operator test/e2e/argocd_* test/e2e/prometheus_* test/e2e/trial_store_*",
	},
	{target: "test-buildah", minutes: 10, needs: needs(root), own: "Dockerfile hack/image"},
	{
		target: "test-machines", minutes: 100, needs: needs(root, amd64), settings: "POD_MIB LIMIT EMULATE WARM",
		own: "test/cgroup2 test/stranger hack/lib/debian-root.sh hack/cluster/cluster hack/cluster/go.mod",
	},
	{target: "test-on-docker", minutes: 20, needs: needs(docker, kind), own: "Dockerfile hack/image hack/demo hack/lib/elsewhere.sh"},
}
