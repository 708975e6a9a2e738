# Statistics of keys, and top.

##@ Parts of long runs
.PHONY: test-insight
test-insight: ## top predicts ten resyncs
	$(WITH_APISERVER) go test -count=1 -run TopPredicts ./test/control -args -predictions 10

##@ Benchmarks, which need an idle machine
.PHONY: bench-insight
bench-insight: say-version peer-redis70 ## CPU, memory and latency of counting keys, its figures beside redis_exporter's, and the cost of the load profile
	hack/install-packages prometheus-redis-exporter
	go test -run '^$$' -bench 'Keys|LoadProfile' -benchtime 1x ./test/bench/check

##@ Generators and tools
.PHONY: top-picture
top-picture: ## Record kubectl lockstep top during a failover in the embedded demo, as docs/top.svg; the demo keeps running
	[ -s dist/embedded/host ] || CLUSTER=embedded hack/demo up
	hack/record-top docs/top.svg
