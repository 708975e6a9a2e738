# Bytes and memory.

##@ Parts of long runs
.PHONY: test-compressed
test-compressed: ## The tests of crashes, partial resyncs and quorum with all links compressed
	go test -short -parallel 4 ./test/managed -args -compression yes

##@ Benchmarks, which need an idle machine
.PHONY: bench-links
bench-links: say-version ## Replication over a distance, with and without compression (two minutes, on an idle machine)
	go test -run '^$$' -bench Distance -benchtime 1x ./test/managed

.PHONY: bench-cache
bench-cache: say-version peer-valkey91 peer-redis86 ## Resident memory of a full cache, beside Valkey and Redis
	go test -bench . -benchtime 1x ./test/bench/cache
