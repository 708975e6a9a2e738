# HISTORIES is the earlier name of SEEDS.
HISTORIES ?= 10000
SEEDS ?= $(HISTORIES)

##@ Long runs that need no root
.PHONY: simulate
simulate: ## Simulate SEEDS runs of operator, servers and disks (about an hour of CPU)
	go test -timeout 0 -v -run '^TestHistories$$' ./test/sim -args -histories $(SEEDS)

.PHONY: test-availability
test-availability: ## Play every combination of lasting faults against the oracle and the table (about ten minutes of CPU)
	go test -timeout 0 -run '^TestWritesReturnWheneverTheyCan$$' ./test/sim -args -situations-every 1

##@ Generators and tools
.PHONY: availability-table
availability-table: ## The same, and write test/sim/testdata/availability.table anew
	go test -timeout 0 -run '^Test(WritesReturnWheneverTheyCan|TheManualShowsTheTable)' ./test/sim -args -update-table

##@ Long runs that need no root
.PHONY: test-guarantees
test-guarantees: ## Plant a fault for each guarantee in the product's source, and see it caught (a few minutes)
	go test -timeout 0 -v -run '^TestPlantedFaults' ./test/sim -args -plant

.PHONY: simulate-shards
simulate-shards: ## Simulate SEEDS runs of a set of shards, and plant mistakes in its moves (about ten minutes of CPU)
	go test -timeout 0 -v -run 'TestShardsKeepTheirInvariants|TestMistakesInMoves' ./test/sim -args -plant -shard-seeds $(SEEDS)

DIGEST_SEEDS ?= 1000

.PHONY: simulate-digest
simulate-digest: ## Print one digest of the transcripts of DIGEST_SEEDS runs; a refactoring must not change it
	cd test/sim && go test -timeout 0 -run '^TestTranscriptDigest$$' -args -digest $(DIGEST_SEEDS)

MUTANTS ?= 100
MUTANT_SEED ?= 1

##@ Generators and tools
.PHONY: mutants
mutants: ## Plant MUTANTS random faults, drawn by MUTANT_SEED, and list those that `make check` lets pass; ONLY=ID,ID repeats some
	go run ./hack/mutants -n $(MUTANTS) -seed $(MUTANT_SEED) -only '$(ONLY)' -also internal/archive/archiver \
		-sim '$(SHORT_SIMULATION)' $(GUARANTEE_PACKAGES)

# An earlier name.
.PHONY: test-shard-histories
test-shard-histories: simulate-shards
