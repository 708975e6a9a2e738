# The simulations.

SEEDS ?= 3000
# $(call share-of-seeds,N) is one Nth of SEEDS, rounded up.
share-of-seeds = $$((($(SEEDS) + $(1) - 1) / $(1)))

##@ Long runs that need no root
# test-guarantees has the planted faults that are skipped here.
.PHONY: simulate
simulate: ## All simulations: failovers, shards, disks, lasting faults and sizing, with SEEDS histories. ONLY=Shards chooses tests by name
	go test -timeout 0 -v -run '$(ONLY)' -skip '^TestPlantedFaults' ./test/sim -args -plant -situations-every 1 -histories $(SEEDS) -shard-seeds $(SEEDS) \
		-quorum-seeds $(call share-of-seeds,5) -bound-seeds $(call share-of-seeds,10) -disk-seeds $(call share-of-seeds,30) || failed=1; \
	go test -timeout 0 -count=1 -run '$(ONLY)' ./controllers/growth/sizingsim -args -plant -seeds $(call share-of-seeds,6) || failed=1; \
	exit $${failed:-0}

##@ Generators and tools
.PHONY: availability-table
availability-table: ## Play every combination of lasting faults, and write test/sim/testdata/availability.table anew
	go test -timeout 0 -run '^Test(WritesReturnWheneverTheyCan|TheManualShowsTheTable)' ./test/sim -args -update-table

##@ Long runs that need no root
.PHONY: test-guarantees
test-guarantees: ## Plant a fault for each guarantee in the product's source, and see it caught (a few minutes)
	go test -timeout 0 -v -run '^TestPlantedFaults' ./test/sim -args -plant

DIGEST_SEEDS ?= 1000

##@ Generators and tools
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
