# Shards.

##@ Long runs that need no root
.PHONY: test-big-move
test-big-move: ## Move a hash of 300 MB
	go test -v -run BigHash ./test/server/moves -args -big-key 300

##@ Long runs that need root
.PHONY: test-e2e-shards
test-e2e-shards: peer-redis70 ## 2, 4 and 3 shards on the local Kubernetes under load, also with source, target and operator killed in each phase of a move
	LOCKSTEP_E2E_SHARDS=1 hack/e2e -test.run '^TestShards'

.PHONY: test-e2e-leftovers
test-e2e-leftovers: ## Sets and clusters on the local Kubernetes among the volumes, archives and quotas of earlier use
	hack/get-tool weed >/dev/null
	go build -o dist/plugin/ ./cmd/kubectl-lockstep
	LOCKSTEP_PLUGIN_DIR=$(CURDIR)/dist/plugin hack/e2e -test.run '^TestLeftovers'

##@ Benchmarks, which need an idle machine
.PHONY: bench-moves
bench-moves: say-version peer-valkey91 peer-redis86 ## A move of slots and a shard's failover, beside Valkey and Redis (five minutes, on an idle machine)
	$(WITH_APISERVER) go test -v -bench . -benchtime 1x ./test/bench/moves

STORIES ?= 300

##@ Long runs that need no root
.PHONY: test-stories
test-stories: ## STORIES random life stories of clusters and sets, with the real operator and servers (an hour)
	$(WITH_APISERVER) go test -timeout 0 -parallel 10 -v -run '^TestLifeStories$$' ./test/control -args -stories $(STORIES)
