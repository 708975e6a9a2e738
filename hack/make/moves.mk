##@ Moving slots

.PHONY: bench-moves
bench-moves: peer-valkey91 peer-redis86 ## A move of slots and a shard's failover, beside Valkey and Redis (four minutes, on an idle machine)
	$(WITH_APISERVER) go test -v -bench . -benchtime 1x ./test/bench/moves
