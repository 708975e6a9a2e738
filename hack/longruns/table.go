package main

// A run is a make target that is too long for CI, or needs what CI lacks.
type run struct {
	target  string
	minutes int // a rough estimate for two cores
	needs   []need
	// areas call for the run when they change. So does the makefile that defines the target.
	areas []*area
	// settings are the variables that change how much the run tests. The record names those that were set.
	settings string
	// cleanup is a target that ends what the run leaves running.
	cleanup string
}

func needs(all ...need) []need   { return all }
func after(all ...*area) []*area { return all }

// table is the one list of the long runs. Tests hold the makefiles, the weekly workflow and CONTRIBUTING.md to it.
// The runs are made in this order, so those that start no Kubernetes nodes come first.
var table = []run{
	{target: "check", minutes: 3, areas: after(server, operator, backups, shards, sizing, plugin, simulation, serverTests)},
	{target: "vulncheck", minutes: 3, areas: after(packaging), settings: "OFFLINE"},
	{target: "simulate", minutes: 60, areas: after(server, operator, simulation), settings: "SEEDS HISTORIES"},
	{target: "simulate-digest", minutes: 2, areas: after(simulation), settings: "DIGEST_SEEDS"},
	{target: "simulate-shards", minutes: 10, areas: after(shards, operator, simulation), settings: "SEEDS HISTORIES"},
	{target: "simulate-sizing", minutes: 15, areas: after(sizing)},
	{target: "test-availability", minutes: 10, areas: after(server, operator, simulation)},
	{target: "test-guarantees", minutes: 15, areas: after(server, operator, shards, simulation)},
	{target: "test-race", minutes: 15, areas: after(server, operator, backups, shards, serverTests)},
	{target: "crashes", minutes: 30, areas: after(server, disks, serverTests), settings: "CRASHES"},
	{target: "differential", minutes: 3, areas: after(server), settings: "SECONDS"},
	{target: "newest", minutes: 10, areas: after(server, serverTests)},
	{target: "agreement", minutes: 10, areas: after(server, serverTests), settings: "COMPARISONS"},
	{target: "fuzz", minutes: 40, areas: after(server, operator, backups, shards, plugin, trial, fuzzing), settings: "FUZZTIME"},
	{target: "test-quorum", minutes: 20, areas: after(server, operator, simulation, serverTests, operatorTests)},
	{target: "test-loss", minutes: 15, areas: after(server, operator, simulation, operatorTests), settings: "LOSS_FAULTS"},
	{target: "test-consistency-checks", minutes: 2, areas: after(server, shards, serverTests), settings: "CHECKS FAULT_SEED"},
	{target: "test-compressed", minutes: 5, areas: after(server, serverTests)},
	{target: "test-big-move", minutes: 2, areas: after(shards, serverTests)},
	{target: "test-stories", minutes: 60, areas: after(operator, backups, shards, sizing, operatorTests), settings: "STORIES"},
	{target: "test-ageing", minutes: 10, areas: after(server, operator, backups, operatorTests), settings: "WEEKS"},
	{target: "test-first-image", minutes: 3, areas: after(operator, operatorTests)},
	{target: "test-insight", minutes: 5, areas: after(server, plugin, operatorTests)},
	{target: "test-stores", minutes: 10, areas: after(backups)},
	{target: "test-trial", minutes: 15, areas: after(server, trial), settings: "TRIALS"},
	{target: "test-helm", minutes: 5, areas: after(charts, operatorTests)},
	{target: "test-oldest-kubernetes", minutes: 10, needs: needs(micromamba), areas: after(operator, charts)},
	{target: "test-monitoring", minutes: 10, areas: after(server, operator, charts, operatorTests)},
	{target: "test-site", minutes: 2, needs: needs(mdbook), areas: after(manual)},
	{target: "test-arm64", minutes: 5, areas: after(server, serverTests)},
	{target: "demo", minutes: 5, areas: after(demo), settings: "CLUSTER", cleanup: "demo-down"},

	{target: "test-disks", minutes: 10, needs: needs(root), areas: after(server, disks, operatorTests), settings: "POWER_LOSSES"},
	{target: "compare-disks", minutes: 5, needs: needs(root), areas: after(disks), settings: "FILE_SYSTEM"},
	{target: "test-buildah", minutes: 10, needs: needs(root), areas: after(packaging)},
	{target: "test-split-brain", minutes: 15, needs: needs(root), areas: after(server, operator, nodeTests)},
	{target: "test-back-off", minutes: 5, needs: needs(root), areas: after(operator, nodeTests)},
	{target: "test-upgrade", minutes: 45, needs: needs(root), areas: after(server, operator, shards, charts, operatorTests, nodeTests)},
	{target: "test-e2e-backup", minutes: 15, needs: needs(root), areas: after(backups, nodeTests)},
	{target: "test-e2e-plugin", minutes: 10, needs: needs(root), areas: after(plugin, nodeTests)},
	{target: "test-e2e-shards", minutes: 30, needs: needs(root), areas: after(shards, nodeTests)},
	{target: "test-e2e-leftovers", minutes: 15, needs: needs(root), areas: after(operator, backups, shards, nodeTests)},
	{target: "test-e2e-sizing", minutes: 30, needs: needs(root, npm), areas: after(sizing, nodeTests)},
	{target: "test-e2e-network-policies", minutes: 10, needs: needs(root), areas: after(operator, charts, manual, nodeTests)},
	{target: "test-e2e-ipv6", minutes: 10, needs: needs(root), areas: after(server, operator, backups, shards, nodeTests)},
	{target: "test-trial-store", minutes: 5, needs: needs(root), areas: after(backups, charts, nodeTests)},
	{target: "test-argocd", minutes: 10, needs: needs(root, micromamba), areas: after(operator, charts, nodeTests)},
	{target: "test-prometheus-operator", minutes: 10, needs: needs(root, micromamba), areas: after(charts, nodeTests)},
	{target: "test-release", minutes: 30, needs: needs(root), areas: after(packaging, charts), settings: "ARCHITECTURES"},
	{
		target: "test-serializability", minutes: 40, needs: needs(root), areas: after(server, operator, shards, serverTests, nodeTests),
		settings: "FAULTS_FOR FAULT_SEED",
	},
	{target: "soak", minutes: 65, needs: needs(root), areas: after(server, operator, nodeTests), settings: "SOAK"},
	{
		target: "test-robustness", minutes: 180, needs: needs(root), areas: after(server, operator, disks, nodeTests),
		settings: "SEED RESULTS SIDE_BY_SIDE",
	},
	{
		target: "test-platforms", minutes: 300, needs: needs(root), areas: after(server, operator, nodeTests),
		settings: "SEED RESULTS SIDE_BY_SIDE",
	},
	{target: "test-cgroup2", minutes: 15, needs: needs(root, amd64), areas: after(sizing, cgroups), settings: "POD_MIB LIMIT EMULATE"},
	{target: "test-cgroup2-cluster", minutes: 45, needs: needs(root, amd64), areas: after(cgroups), settings: "LIMIT EMULATE"},
	{target: "test-stranger", minutes: 40, needs: needs(root), areas: after(demo), settings: "WARM"},

	{target: "test-docker", minutes: 10, needs: needs(docker), areas: after(packaging)},
	{target: "test-kind", minutes: 10, needs: needs(docker, kind), areas: after(demo, charts)},
}
