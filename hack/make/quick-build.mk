# `make test` compiles the large libraries as the embedded demo does, so it finds them in Go's cache after `make demo`.
test-fast test-failover test-simulations: export GOFLAGS += $(shell hack/quick-goflags)
