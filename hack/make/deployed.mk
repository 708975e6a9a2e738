##@ Whole clusters

# Options replace this default, so that only a complete run rewrites the manual.
DEPLOYED ?= -deployed.docs '$(CURDIR)/docs'

.PHONY: bench-deployed
bench-deployed: ## Clusters of three beside Valkey and Redis with Sentinel; draws the README's chart (ten minutes, on an idle machine); DEPLOYED=-short is a trial
	for peer in valkey91 redis86; do hack/get-peer $$peer || exit; done
	$(WITH_APISERVER) LOCKSTEP_TEST_PGO=auto \
		go test ./test/control -v -count=1 -timeout 25m -run '^TestDeployed$$' -deployed.peers valkey91,redis86 $(DEPLOYED)
