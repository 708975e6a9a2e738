# Whole clusters.

# Options replace this default, so that only a complete run rewrites the manual.
DEPLOYED ?= -deployed.docs '$(CURDIR)/docs'

##@ Benchmarks, which need an idle machine
.PHONY: bench-deployed
bench-deployed: ## The default cluster in three zones beside Valkey and Redis with Sentinel; rewrites docs/benchmarks.md (half an hour, on an idle machine); DEPLOYED=-short is a trial
	for peer in valkey91 redis86; do hack/get-peer $$peer || exit; done
	$(WITH_APISERVER) LOCKSTEP_TEST_PGO=auto \
		go test ./test/control -v -count=1 -timeout 60m -run '^TestDeployed$$' -deployed.peers valkey91,redis86 $(DEPLOYED)
