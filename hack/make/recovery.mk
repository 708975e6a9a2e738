# Recovery.

# Options replace this default, so that only a complete run rewrites the manual.
RECOVERY ?= -recovery.page '$(CURDIR)/test/results/recovery.md'

##@ Benchmarks, which need an idle machine
.PHONY: bench-recovery
bench-recovery: peer-valkey92 peer-redis812 ## Seconds per GiB for a restart, a full resync and a restore of each type, beside Valkey and Redis (eight minutes, on an idle machine); RECOVERY='-recovery.size 512 -recovery.rows hashes' only prints
	LOCKSTEP_TEST_PGO=auto go test -timeout 0 -run '^$$' -bench . -benchtime 1x ./test/bench/recovery $(RECOVERY)
