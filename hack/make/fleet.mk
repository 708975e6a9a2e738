##@ Many clusters

.PHONY: bench-fleet
bench-fleet: build ## The operator with 10, 100 and 1,000 simulated clusters, and an idle real one (about half an hour); FLEET=-help lists options
	$(WITH_APISERVER) go run ./test/bench/fleet $(FLEET)
