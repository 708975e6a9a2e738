# Correctness.

FAULTS_FOR ?= 30m
FAULT_SEED ?= $$((RANDOM + 1))

##@ Long runs that need root
.PHONY: test-serializability
test-serializability: ## Appends to lists under faults: with processes, then on the local Kubernetes for FAULTS_FOR (30m). Leaves dist/histories
	go test -count=1 -v -run '^Test(QuorumWritesSurvive|AsyncLosesWrites)' ./test/managed -args -fault-rounds 12 -histories $(CURDIR)/dist/histories
	FAULTS_FOR=$(FAULTS_FOR) FAULT_SEED=$(FAULT_SEED) E2E_TIMEOUT=0 hack/e2e -test.run '^TestSerializability'

CHECKS ?= 1000

##@ Long runs that need no root
.PHONY: test-consistency-checks
test-consistency-checks: ## CHECKS consistency checks under random commands and faults, and more during moves: none may raise a false alarm (two minutes)
	go test -count=1 -v -run FalseAlarm ./server/data/command -args -checks $(CHECKS) -check-seed $(FAULT_SEED)
	go test -count=1 -v -run ChecksAgree ./test/server/moves -args -checked-moves $$(($(CHECKS) / 50 + 1))

##@ Benchmarks, which need an idle machine
.PHONY: bench-consistency-checks
bench-consistency-checks: say-version ## CPU, memory and latency of a consistency check with three million keys (two minutes, on an idle machine)
	LOCKSTEP_TEST_PGO=auto go test -bench '^Benchmark(CPU|Memory|Latency)$$' -benchtime 1x ./test/bench/check

# Earlier names.
.PHONY: test-consistency test-checks bench-check
test-consistency: test-serializability
test-checks: test-consistency-checks
bench-check: bench-consistency-checks
