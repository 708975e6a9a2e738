# What a failover loses.

LOSS_FAULTS ?= 1m

##@ Parts of long runs
.PHONY: test-loss
test-loss: ## Cut-off, slow and stale replicas, with and without durability.maxLoss (ten minutes)
	$(WITH_APISERVER) go test -v -count=1 -timeout 30m -run '^TestLossScenarios$$' ./test/control -args -loss-faults $(LOSS_FAULTS)
