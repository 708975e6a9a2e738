# Correctness.

FAULT_SEED ?= $$((RANDOM + 1))
CHECKS ?= 1000

##@ Parts of long runs
.PHONY: test-consistency-checks
test-consistency-checks: ## CHECKS consistency checks under random commands and faults, and more during moves: none may raise a false alarm (two minutes)
	go test -count=1 -v -run FalseAlarm ./server/data/command -args -checks $(CHECKS) -check-seed $(FAULT_SEED)
	go test -count=1 -v -run ChecksAgree ./test/server/moves -args -checked-moves $$(($(CHECKS) / 50 + 1))

##@ Benchmarks, which need an idle machine
.PHONY: bench-consistency-checks
bench-consistency-checks: say-version ## CPU, memory and latency of a consistency check with three million keys (two minutes, on an idle machine)
	LOCKSTEP_TEST_PGO=auto go test -bench '^Benchmark(CPU|Memory|Latency)$$' -benchtime 1x ./test/bench/check
