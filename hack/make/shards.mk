# Shards.

##@ Parts of long runs
.PHONY: test-big-move
test-big-move: ## Move a hash of 300 MB
	go test -v -run BigHash ./test/server/moves -args -big-key 300

##@ Benchmarks, which need an idle machine
.PHONY: bench-moves
bench-moves: say-version peer-valkey91 peer-redis86 ## A move of slots and a shard's failover, beside Valkey and Redis (five minutes, on an idle machine)
	$(WITH_APISERVER) go test -v -bench . -benchtime 1x ./test/bench/moves

STORIES ?= 60

##@ Parts of long runs
.PHONY: test-stories
test-stories: ## STORIES random life stories of clusters and sets, with the real operator and servers (five a minute)
	$(WITH_APISERVER) go test -timeout 0 -parallel 10 -v -run '^TestLifeStories$$' ./test/control -args -stories $(STORIES)
