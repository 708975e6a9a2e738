# What a failover loses.

LOSS_FAULTS ?= 1m
# The last release whose server does not know durability.maxLoss.
BEFORE_MAX_LOSS = d3c02946

##@ Long runs that need no root
.PHONY: test-loss
test-loss: ## Cut-off, slow and stale replicas, with and without durability.maxLoss: simulated, and with real servers (a quarter of an hour)
	go test -run 'TestTheBoundHolds|TestNoStaleReplica' ./test/sim -args -bound-seeds 300
	$(WITH_APISERVER) old=$$(hack/released $(BEFORE_MAX_LOSS)) && LOCKSTEP_TEST_OLD_SERVER="$$old/bin/lockstep-server" \
		go test -v -count=1 -timeout 30m -run '^TestLossScenarios$$' ./test/control -args -loss-faults $(LOSS_FAULTS)
