##@ What a failover loses

LOSS_FAULTS ?= 1m

.PHONY: test-loss
test-loss: ## Cut-off, slow and stale replicas, with and without durability.maxLoss: simulated, and with real servers (a quarter of an hour)
	go test -run 'TestTheBoundHolds|TestNoStaleReplica' ./test/sim -args -bound-seeds 300
	$(WITH_APISERVER) old=$$(hack/released $(firstword $(RELEASED))) && LOCKSTEP_TEST_OLD_SERVER="$$old/bin/lockstep-server" \
		go test -v -count=1 -timeout 30m -run '^TestLossScenarios$$' ./test/control -args -loss-faults $(LOSS_FAULTS)
