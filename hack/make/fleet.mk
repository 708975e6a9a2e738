# Many clusters.

##@ Benchmarks, which need an idle machine
.PHONY: bench-fleet
bench-fleet: say-version build ## The operator with 10, 100 and 1,000 simulated clusters, and an idle real one (half an hour or more; on two cores, give FLEET=-standby=false); FLEET=-help lists options
	$(WITH_APISERVER) go run ./test/bench/fleet $(FLEET)

.PHONY: bench-throttled
bench-throttled: say-version build ## Failovers of 12 real clusters while each operator has 50 and then 20 millicores (needs root; 3 minutes)
	$(WITH_APISERVER) go run ./test/bench/fleet -real -clusters 12 -shards 0 -restart=false -idle 0 -failovers 0 -throttle 50,20 $(FLEET)
