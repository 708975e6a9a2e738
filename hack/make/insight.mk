# Statistics of keys, and top.

# The last release without KEYSTATS and LOADPROFILE.
BEFORE_INSIGHT = ca67115f
WITH_SERVER_BEFORE_INSIGHT = old=$$(hack/released $(BEFORE_INSIGHT)) && LOCKSTEP_TEST_OLD_SERVER="$$old/bin/lockstep-server"

##@ Long runs that need no root
.PHONY: test-insight
test-insight: ## top predicts ten resyncs; an older server is never given spec.monitoring's keys, and both verbs explain that
	$(WITH_APISERVER) $(WITH_SERVER_BEFORE_INSIGHT) go test -count=1 -run 'TopPredicts|MetricsOfKeys' ./test/control -args -predictions 10

##@ Benchmarks, which need an idle machine
.PHONY: bench-insight
bench-insight: say-version peer-redis70 ## CPU, memory and latency of counting keys, its figures beside redis_exporter's, and the cost of the load profile
	hack/install-packages prometheus-redis-exporter
	$(WITH_SERVER_BEFORE_INSIGHT) go test -run '^$$' -bench 'Keys|LoadProfile' -benchtime 1x ./test/bench/check

##@ Generators and tools
.PHONY: top-picture
top-picture: ## Record kubectl lockstep top during a failover in the embedded demo, as docs/top.svg; the demo keeps running
	[ -s dist/embedded/host ] || CLUSTER=embedded hack/demo up
	hack/record-top docs/top.svg
