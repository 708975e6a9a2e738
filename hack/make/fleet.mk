##@ Many clusters

.PHONY: bench-fleet
bench-fleet: build ## The operator with 10, 100 and 1,000 simulated clusters, and an idle real one (about half an hour); FLEET=-help lists options
	kwok=$$(hack/get-tool kwok) && KUBEBUILDER_ASSETS="$$(hack/cluster/cluster envtest-assets)" go run ./test/bench/fleet -kwok "$$kwok" $(FLEET)
