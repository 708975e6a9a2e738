##@ Many clusters

.PHONY: bench-fleet
bench-fleet: build ## The operator with 10, 100 and 1,000 simulated clusters, and an idle real one (half an hour or more; on two cores, give FLEET=-standby=false); FLEET=-help lists options
	$(WITH_APISERVER) go run ./test/bench/fleet $(FLEET)
