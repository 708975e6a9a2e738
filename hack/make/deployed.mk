# Whole clusters.

# Options replace this default, so that only a complete run rewrites the manual.
DEPLOYED ?= -deployed.docs '$(CURDIR)/docs'

##@ Benchmarks, which need an idle machine
.PHONY: bench-deployed
bench-deployed: ## The default cluster in three zones beside Valkey and Redis with Sentinel; rewrites docs/benchmarks.md (an hour and a half, on an idle machine); DEPLOYED=-short is a trial
	hack/install-packages nft
	for peer in valkey92 redis812; do hack/get-peer $$peer || exit; done
	$(WITH_APISERVER) LOCKSTEP_TEST_PGO=auto \
		go test ./test/control -v -count=1 -timeout 120m -run '^TestDeployed$$' -deployed.peers valkey92,redis812 $(DEPLOYED)
