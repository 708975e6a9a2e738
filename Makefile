# Lockstep. `make` alone prints what there is.

SHELL := /usr/bin/env bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

# -trimpath everywhere: with it in some commands and not in others, every
# package is compiled and cached twice.
# The other two flags are for `go test`. Its limit of 10 minutes a package is too near on a slow machine:
# the limit is only there to end a test that hangs. And `make lint` runs vet.
export GOFLAGS := -trimpath -timeout=90m -vet=off
# Nothing here needs C but the race detector; with cgo in some commands and not
# in others, everything that reaches package net would be compiled twice.
export CGO_ENABLED := 0
VERSION ?= $(patsubst v%,%,$(shell git describe --tags --always --dirty 2>/dev/null || echo dev))
LDFLAGS := -s -w -X github.com/lockstep-db/lockstep/api/instance.Version=$(VERSION)
IMAGE ?= localhost/lockstep:dev

# Runs of each fault in the end-to-end tests. Whoever wants the distribution of the
# write gap takes more: RUNS=50 make test-e2e
RUNS ?= 3
# How long random commands are compared with redis-server, here and on a whole
# server, each.
SECONDS ?= 60
FUZZTIME ?= 30s
CRASHES ?= 3000
COMPARISONS ?= 1000
SOAK ?= 1h

##@ Start here

.PHONY: help
help: ## Print this
	@awk 'BEGIN {FS = ":.*## "} /^##@/ {printf "\n%s\n", substr($$0, 5)} /^[a-z0-9-]+:.*## / {printf "  make %-14s %s\n", $$1, $$2}' $(MAKEFILE_LIST)
	@echo

.PHONY: demo
demo: ## A failover, a partial and a full resync on a real Kubernetes (CLUSTER=local|current|kind)
	@hack/demo up

.PHONY: demo-down
demo-down: ## Remove what `make demo` started
	@hack/demo down

.PHONY: test
test: packages test-fast test-compat test-large differential-short interop clients test-race test-apiserver test-e2e ## All tests; installs what they need
	@echo "make test: all passed"

##@ Build

.PHONY: build
build: ## Build the programs into bin/; on macOS and Windows, the plugin and lockstep-copy
	go build -ldflags '$(LDFLAGS)' -o bin/ $(if $(filter linux,$(shell go env GOOS)),./cmd/...,./cmd/kubectl-lockstep ./cmd/lockstep-copy)

.PHONY: image
image: ## Build the image without Docker into dist/lockstep.tar
	@mkdir -p dist
	hack/image/build dist/lockstep.tar $(IMAGE)

.PHONY: generate
generate: ## Regenerate deep copies, CRD and RBAC from the Go types
	hack/generate

##@ Test

.PHONY: packages
packages: ## Install the system packages that the tests need, when missing
	@hack/install-packages

# Packages whose tests start no server and wait for nothing.
PURE = ./api/instance/history ./controllers/decide ./controllers/credentials ./internal/timestamp \
	$(addprefix ./server/,acl config link log replication resp role internal/commit/... internal/plaintext internal/telemetry)

.PHONY: check
check: ## The inner loop: pure packages and a short simulation
	go test -short $(PURE)
	go test -skip Caught ./test/sim -args -seeds 8 -quorum-seeds 6 -outage-seeds 4 -turn-events 3

.PHONY: test-fast
test-fast: ## Tests that need neither Kubernetes nor the end-to-end cluster: a few minutes
	go test -short $$(go list ./... | grep -v -e /test/interop -e /test/clients)

.PHONY: test-large
test-large: ## The longest string and ten thousand connections; the server takes more than a gigabyte
	go test -run 'LongestString|TenThousandConnections' ./test/server/connections

.PHONY: crashes
crashes: ## Kill processes under load CRASHES times, and machines in a model as often
	go test -timeout 0 -v -run '^TestCrashesUnderLoad$$' ./test/managed -args -crashes $(CRASHES) -crash-seed $$RANDOM | grep -v '^=== '
	go test -timeout 0 -run '^TestNothingPromisedIsLostInCrashes$$' ./server/log/aof -args -crashes $(CRASHES)
	go test -timeout 0 ./test/coincidence -args -rounds $$(($(CRASHES) / 3)) -seed $$RANDOM

.PHONY: test-race
test-race: ## The race detector over everything that has more than one goroutine
	CGO_ENABLED=1 go test -short -race $$(go list ./server/... ./test/server/... ./internal/... ./controllers/... ./api/... | grep -v -e /server/command -e /server/dataset -e /server/store -e /server/rdb -e /server/lua)

.PHONY: test-apiserver
test-apiserver: ## The operator against a real kube-apiserver and etcd
	KUBEBUILDER_ASSETS="$$(hack/cluster/cluster envtest-assets)" KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=120s \
		CERT_MANAGER_ASSETS="$$(controllers/testdata/cert-manager/build)" go test ./controllers/... ./api/v1alpha1/... ./charts/... ./test/control/...

.PHONY: test-quorum
test-quorum: ## Whether acknowledged writes survive in quorum mode: ten times the faults of `make test`, and the operator
	go test -run 'Quorum' ./test/sim -args -quorum-seeds 600
	go test -run '^TestQuorumWritesSurvive$$' ./test/managed -args -fault-rounds 30
	KUBEBUILDER_ASSETS="$$(hack/cluster/cluster envtest-assets)" KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=120s \
		go test -run '^TestQuorumWritesSurvive$$' ./test/control -args -faults 60 -fault-seed $$RANDOM

.PHONY: test-e2e
test-e2e: ## Faults on a real three-node Kubernetes, with a client that writes all the time
	RUNS=$(RUNS) hack/e2e

.PHONY: soak
soak: ## SOAK (1h) beside 20 processes that never rest: no primary may be replaced, and no instance restarted
	SOAK=$(SOAK) E2E_TIMEOUT=0 hack/e2e -test.run '^TestNothingMovesOnABusyMachine$$'

# Redis 8.8 comes by micromamba. CI has it where that is installed, and else does without.
.PHONY: interop
interop: ## Replication with the real redis-server and Valkey, in both directions
	hack/get-peer valkey81
	hack/get-peer redis88 || echo "The tests with Redis 8.8 are skipped."
	go test -short ./test/interop/...

# Valkey is not in the stable Debian before 13, so it is unpacked.
PEERS = valkey81 redis80 valkey91 redis86 redis88

.PHONY: newest
newest: ## The same with the newest Redis and Valkey, whose table in docs/compatibility.md is written anew, and random commands there
	for peer in $(PEERS); do hack/get-peer $$peer; done
	go test -run '^TestBridge' ./test/interop -args -table $(CURDIR)/docs/compatibility.md
	go test -run 'Newest|OnRedis8|OnValkey' ./test/server/... ./server/command

.PHONY: agreement
agreement: ## Random commands at a primary whose replica is a real server, or the reverse, compared COMPARISONS times
	for peer in $(PEERS); do hack/get-peer $$peer; done
	go test -timeout 0 -run '^TestReplicasAgreeAllTheTime$$' ./test/interop -args -comparisons $(COMPARISONS) -seed $$RANDOM

.PHONY: clients
clients: ## What applications do with clients in Go, JavaScript, Python and Rust, redis-cli and Sentinel
	go test -short ./test/clients/...

.PHONY: differential
differential: ## Random commands of all groups, here and on redis-server, for SECONDS each way: new seeds every time
	$(call random-commands,$(SECONDS),,)

# The same seeds every time, so that a change is judged by what it changes.
.PHONY: differential-short
differential-short:
	$(call random-commands,45,1,30)

random-commands = LOCKSTEP_SECONDS=$(1) LOCKSTEP_FIRST_SEED=$(2) LOCKSTEP_LAST_SEED=$(3) \
	go test -timeout 0 -v -run '^TestRandomCommands(OnAServer)?BehaveAsOnRedis$$' ./server/command | grep -v '^=== \|^    --- PASS'

.PHONY: fuzz
fuzz: ## Run every fuzz target for FUZZTIME
	hack/fuzz $(FUZZTIME)

.PHONY: lint
lint: ## gofmt, golangci-lint (with go vet and staticcheck) and shellcheck
	hack/lint

.PHONY: bench
bench: build ## Side by side with the fastest other servers: CPU per command, memory, latency, stalls (over an hour, on an idle machine)
	for peer in valkey91 redis86; do hack/get-peer $$peer; done
	go run ./test/bench -only commands -markdown docs/reference/benchmarks-commands.md || missed=1; \
		go run ./test/bench -except commands -markdown docs/reference/benchmarks-server.md && exit $${missed:-0}

.PHONY: profile
profile: ## Find out anew where the server spends its time; the compiler reads it, which makes its own code some 7 % faster
	go run ./test/bench -profile cmd/lockstep-server/default.pgo

.PHONY: clean
clean: ## Remove bin/ and dist/; the build caches stay
	rm -rf bin dist

# Longer runs, a file for each subject.
include $(sort $(wildcard hack/make/*.mk))
