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

# Runs of each fault in the end-to-end tests; three if the first misses its target. Whoever wants the distribution of the
# write gap takes more: RUNS=50 make test-e2e
RUNS ?= 1
# How long random commands are compared with redis-server, here and on a whole
# server, each.
SECONDS ?= 60
FUZZTIME ?= 20s
CRASHES ?= 900
COMPARISONS ?= 500

# go test, with a record for the report of hack/stages. Go's cache of results does not know which peers and programs
# a test has used. The server's profile would compile the standard library again. Most tests wait more than they
# compute, so more of them run at once than there are cores.
GO_TEST = "$$(hack/get-tool gotestsum)" --format-hide-empty-pkg --hide-summary skipped --jsonfile dist/stages/$@.json -- -count=1 -pgo=off -parallel 4
# In front of a command whose tests need a kube-apiserver, or also cert-manager. The tests of test/control build
# programs in a network namespace, from which no module can be downloaded.
WITH_APISERVER = go mod download && KUBEBUILDER_ASSETS=$${KUBEBUILDER_ASSETS:-$$(hack/cluster/cluster envtest-assets)} && export KUBEBUILDER_ASSETS &&
WITH_CERT_MANAGER = $(WITH_APISERVER) CERT_MANAGER_ASSETS=$$(controllers/testdata/cert-manager/build) && export CERT_MANAGER_ASSETS &&

TEST_STAGES = test-fast test-failover test-simulations
# Stages that mostly wait come first, so that ci-caches is ahead of those that compile much.
MORE_STAGES = test-large test-s3 differential-short interop clients test-alerts test-demo test-e2e test-apiserver test-contracts test-disks-short test-upgrade-short test-compat
CI_STAGES = $(MORE_STAGES) build lint lint-release
# The simulations only compute, on clocks of their own, so they can live on what the other stages leave idle.
STAGES = go run ./hack/stages -meanwhile test-simulations

##@ Every day
.PHONY: help
help: ## Print this
	@awk -v only='Every day' -f hack/make/help.awk $(MAKEFILE_LIST)

.PHONY: help-all
help-all: ## Print all targets, grouped by what they need
	@awk -f hack/make/help.awk $(MAKEFILE_LIST)

# CLUSTER=embedded|local|current|kind chooses the Kubernetes.
.PHONY: demo
demo: ## Show a failover and resyncs on a throwaway Kubernetes
	@hack/demo up

.PHONY: demo-down
demo-down: ## Remove what `make demo` started
	@hack/demo down

.PHONY: test
test: ## Unit tests, a short simulation and a failover; needs no root
	@$(STAGES) $(TEST_STAGES)

.PHONY: test-all
test-all: ## Also real peers, clients and Kubernetes nodes; needs root
	@$(STAGES) packages peers $(TEST_STAGES) $(MORE_STAGES)

# What .ci/run does while it installs programs. The compiler is faster with fewer collections, but the tests must not inherit that.
.PHONY: ci-compile
ci-compile:
	GOGC=400 go list -pgo=off -test -deps -export -f '{{""}}' ./...

# What .ci/run does after `make test`.
.PHONY: ci-rest
ci-rest:
	@$(STAGES) -continue -no-skips $(CI_STAGES)

# What .ci/run does meanwhile: compile for later stages, in their order. With fewer collections the compiler is faster.
.PHONY: ci-caches
ci-caches: export GOGC := 400
ci-caches:
	hack/cluster/cluster build
	go build -o /dev/null ./cmd/lockstep-server
	go -C controllers/testdata/cert-manager build -o /dev/null .
	for program in $(notdir $(wildcard cmd/*)); do hack/released $(firstword $(RELEASED)) $$program; done
	GOGC=100 $(MAKE) lint lint-release

# On macOS and Windows, only the plugin and lockstep-copy.
.PHONY: build
build: ## Build the programs into bin/
	go build -ldflags '$(LDFLAGS)' -o bin/ $(if $(filter linux,$(shell go env GOOS)),./cmd/...,./cmd/kubectl-lockstep ./cmd/lockstep-copy)

.PHONY: image
image: ## Build the image without Docker into dist/lockstep.tar
	@mkdir -p dist
	hack/image/build dist/lockstep.tar $(IMAGE)

.PHONY: generate
generate: ## Regenerate deep copies, CRD and RBAC from the Go types
	hack/generate

##@ Generators and tools
.PHONY: packages
packages: ## Install the system packages that test-all needs, when missing
	@hack/install-packages

PEERS = redis70 valkey81 redis80 valkey91 redis86 redis88
# Not every machine can get these yet; their tests are skipped without them.
NEWEST_PEERS = redis810 redis812 valkey92

.PHONY: peers
peers: $(addprefix peer-,$(PEERS)) ## Get the versions of Redis and Valkey that tests compare with; needs no root

peer-%:
	@hack/get-peer $* >/dev/null

# The packages whose own logic upholds a guarantee. `make mutants` draws from these.
GUARANTEE_PACKAGES = ./api/instance/history $(addprefix ./controllers/,decide decide/failover decide/liveness decide/consistency) \
	$(addprefix ./internal/,copyrecord shardset slots lineage archive) \
	$(addprefix ./server/,replication client/admit disk/setaside shard/move) \
	$(addprefix ./server/replication/,link role commit contenthash replcheck)
# Other packages whose tests start no server and wait for nothing.
QUICK_PACKAGES = ./api/instance $(addprefix ./controllers/,backup sets growth/...) \
	$(addprefix ./controllers/decide/,lifecycle sizing stall) $(addprefix ./controllers/objects/,credentials inplace pods volumes) \
	$(addprefix ./internal/,timestamp tailname archive/archiver) \
	$(addprefix ./server/,net/proxy net/resp process/config process/plaintext report/telemetry shard/transfer) \
	$(addprefix ./server/client/,acl backpressure blocked observers pause pubsub tracking watch) \
	$(addprefix ./server/disk/,aof datadir/... diskhealth diskio durable persist) \
	$(addprefix ./server/replication/,commit/model compression log resync standby)
# The tests that the page names guard data. Of these further packages, `make check` runs only those tests.
DATA_GUARD_TESTS = $(shell grep -oE '\bTest[A-Z]\w+' docs/internals/dropping-data.md | sort -u | paste -sd '|')
DATA_GUARD_PACKAGES = ./cmd/kubectl-lockstep/internal/plugin ./controllers/objects/desired \
	$(addprefix ./internal/,keycopy archive/keyrestore archive/restore) \
	$(addprefix ./server/,disk/aof disk/seed disk/datadir/live data/eviction data/expiry) \
	$(addprefix ./test/,managed server/moves server/persistence server/replication)
# These replay an AOF in a real server.
REPLAY_TESTS = ComesBack|Loads|LoadingTheLog|TornEnd|Reload|StartsFromItsLog|StartsWithTheData|NotPublishedAgain
# These run real servers of a cluster: restarts from the AOF, fencing, the replies of quorum mode, and data that is set aside.
MANAGED_FILES = $(patsubst %,test/managed/%_test.go,durable_log last_run shortened_log fencing quorum_replies set_aside_guards)
MANAGED_TESTS = $(shell grep -ohE '^func Test\w+' $(MANAGED_FILES) | cut -c6- | paste -sd '|')|IsIntact|SaidOfALog|SharedMemoryIsGone
SHORT_SIMULATION = -test.skip Caught -leader-seeds 8 -seeds 8 -quorum-seeds 6 -auto-seeds 4 -outage-seeds 4 -disaster-seeds 12 -volume-seeds 8 \
	-shard-seeds 12 -turn-events 3 -recreation-seeds 4 -drain-seeds 6 -situations-every 97 -sequel-seeds 3

##@ Every day
.PHONY: check
check: ## The inner loop: quick tests of the guarantees
	go test -short -timeout 2m $(GUARANTEE_PACKAGES) $(QUICK_PACKAGES)
	go test -timeout 1m -run 'NoEntry|AnAdvance' ./server
	go test -short -timeout 2m -run '$(REPLAY_TESTS)' ./test/server/persistence
	@echo "go test of $(MANAGED_FILES)"
	@go test -short -timeout 2m -parallel 4 -run '$(MANAGED_TESTS)' ./test/managed
	@echo "go test of the guards in docs/internals/dropping-data.md"
	@go test -short -timeout 3m -run '^($(DATA_GUARD_TESTS))$$' $(DATA_GUARD_PACKAGES)
	go test -timeout 30s -run 'Contract|Lock|Lead|Grant|ALease|Renewal|FormerSelf|APass|AcceptedLoss' ./controllers
	@$(MAKE) simulate-short

.PHONY: simulate-short
simulate-short:
	go test -failfast ./test/sim -args $(SHORT_SIMULATION)

##@ Stages of CI, some of which need root
.PHONY: test-fast
test-fast: ## Tests that need neither Kubernetes nor the end-to-end cluster, without the simulations
	KUBEBUILDER_ASSETS= $(GO_TEST) -short $$(go list ./... | grep -v -e /test/interop -e /test/clients -e /test/e2e $(SIMULATIONS:%=-e '/%$$'))

SIMULATIONS = test/sim controllers/growth/sizingsim

.PHONY: test-simulations
test-simulations: ## The simulations of failover, shards and sizing, with few seeds
	KUBEBUILDER_ASSETS= $(GO_TEST) -short $(SIMULATIONS:%=./%)

.PHONY: test-failover
test-failover: ## The operator with a real kube-apiserver and real servers, through failovers and a resync
	$(WITH_APISERVER) $(GO_TEST) -run '^Test(KilledPrimary|FrozenPrimary|Switchover|AStoppedReplicaResyncsPartially)$$' ./test/control

.PHONY: test-demo
test-demo: ## The embedded demo, and in it the quick start and the samples; it is removed afterwards
	$(GO_TEST) -run '^TestInTheDemo$$' ./test/docs -args -demo

##@ Parts of long runs
.PHONY: test-stranger
test-stranger: ## make demo and make test as a new user of a minimal Debian 13; needs root
	test/stranger

##@ Stages of CI, some of which need root
.PHONY: test-large
test-large: ## The longest string and ten thousand connections; the server takes more than a gigabyte
	$(GO_TEST) -run 'LongestString|TenThousandConnections' ./test/server/connections

##@ Parts of long runs
.PHONY: crashes
crashes: ## Kill processes under load CRASHES times, and machines in a model as often
	go test -timeout 0 -v -run '^TestCrashesUnderLoad$$' ./test/managed -args -crashes $(CRASHES) -crash-seed $$RANDOM | grep -v '^=== '
	go test -timeout 0 -run '^TestNothingPromisedIsLostInCrashes$$' ./server/disk/aof -args -crashes $(CRASHES)
	go test -timeout 0 ./test/coincidence -args -rounds $$(($(CRASHES) / 3)) -seed $$RANDOM

# The tests of these packages compute much on one goroutine, where the race detector can find nothing. It still sees
# their code at work in the servers of other tests.
ONE_GOROUTINE = $(addprefix data/,command.* dataset store.* lua script expiry) $(addprefix replication/,log compression.* contenthash) \
	disk/rdb shard/export report/keystats
# Package controllers takes long, so it must not begin last.
RACE_PACKAGES = $$(go list ./controllers/... ./server/... ./test/server/... ./test/rig/... ./internal/... ./api/... | grep -v $(ONE_GOROUTINE:%=-e '/server/%$$'))
# The random histories of the sizing simulation, which test-simulations has played.
SKIP_HISTORIES = -skip '^TestHistories(OfASet)?$$'
RACE_TEST = KUBEBUILDER_ASSETS= CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 $(GO_TEST) -parallel 2 -short -race $(SKIP_HISTORIES)

##@ Long runs that need no root
.PHONY: test-race
test-race: ## The race detector over everything that has more than one goroutine
	$(RACE_TEST) $(RACE_PACKAGES)

##@ Stages of CI, some of which need root
# test/control takes as long as all others together, so it begins first. CI fails if a package that needs an API server
# is missing here, because its tests then run in no stage.
APISERVER_PACKAGES = ./test/control ./controllers ./controllers/objects/desired ./controllers/growth/sizingsim ./api/v1alpha1 ./charts ./test/docs

.PHONY: test-apiserver
test-apiserver: ## The operator against a real kube-apiserver and etcd
	$(WITH_CERT_MANAGER) $(GO_TEST) -parallel 2 $(SKIP_HISTORIES) $(APISERVER_PACKAGES)

.PHONY: test-contracts
test-contracts: ## The simulation's store of the status, and the statuses of its histories, against a real kube-apiserver
	$(WITH_APISERVER) $(GO_TEST) -run '^TestContractOfTheRealStatus$$' ./test/sim

##@ Parts of long runs
ROUNDS ?= 1
.PHONY: test-applications
test-applications: peer-valkey91 ## Job queues, a lock and a cache under each fault, ROUNDS times, beside Valkey with Sentinel
	go test -count=1 -timeout 0 -parallel 2 -v -run '^TestApplicationsOutliveFaults$$' ./test/clients -args -judge-rounds $(ROUNDS)

.PHONY: test-quorum
test-quorum: ## Whether acknowledged writes survive in quorum mode: many faults, also under the operator. Leaves dist/histories
	go test -count=1 -run '^Test(QuorumWritesSurvive|AsyncLosesWrites)' ./test/managed -args -fault-rounds 20 -histories $(CURDIR)/dist/histories
	$(WITH_APISERVER) go test -run '^TestQuorumWritesSurvive$$' ./test/control -args -faults 40 -fault-seed $$RANDOM

##@ Stages of CI, some of which need root
.PHONY: test-e2e
test-e2e: ## Faults on a real three-node Kubernetes, with a client that writes all the time
	@mkdir -p dist/stages
	hack/install-packages mkfs.ext4 mkfs.xfs
	$(call e2e-stage,$(SOME_EPISODES) RUNS=$(RUNS) hack/e2e -test.parallel 3)

# e2e-stage runs a command line of hack/e2e, with a record for the report of hack/stages.
e2e-stage = trap 'go tool test2json -p test/e2e <dist/$@.log >dist/stages/$@.json' EXIT; $(1) | tee dist/$@.log

##@ Stages of CI, some of which need root
.PHONY: interop
interop: peer-redis70 peer-valkey81 peer-redis88 ## Replication with the real redis-server and Valkey, in both directions
	$(GO_TEST) -parallel 2 -short ./test/interop/...

##@ Long runs that need no root
.PHONY: newest
newest: peers ## Replication and random commands with the newest Redis and Valkey; rewrites their table in docs/compatibility.md
	for peer in $(NEWEST_PEERS); do hack/get-peer $$peer >/dev/null || echo "$$peer cannot be had here, so it is not tried"; done
	go test -run '^TestBridge' ./test/interop -args -table $(CURDIR)/docs/compatibility.md
	go test -run 'Newest|OnRedis8|OnValkey' ./test/server/... ./server/data/command ./internal/keycopy

##@ Parts of long runs
.PHONY: agreement
agreement: peers ## Random commands at a primary whose replica is a real server, or the reverse, compared COMPARISONS times
	go test -timeout 0 -run '^TestReplicasAgreeAllTheTime$$' ./test/interop -args -comparisons $(COMPARISONS) -seed $$RANDOM

##@ Stages of CI, some of which need root
.PHONY: clients
clients: peer-redis70 peer-valkey91 ## What applications do with clients in Go, JavaScript, Python, Ruby and Rust, redis-cli and Sentinel
	$(GO_TEST) -short ./test/clients/...

##@ Parts of long runs
.PHONY: differential
differential: peer-redis70 ## Random commands of all groups, here and on redis-server, for SECONDS each way: new seeds every time
	$(call random-commands,$(SECONDS),,)

# The same seeds every time, so that a change is judged by what it changes.
.PHONY: differential-short
differential-short: peer-redis70
	$(call random-commands,45,1,30)

random-commands = LOCKSTEP_SECONDS=$(1) LOCKSTEP_FIRST_SEED=$(2) LOCKSTEP_LAST_SEED=$(3) \
	go test -timeout 0 -v -run '^TestRandomCommands(OnAServer)?BehaveAsOnRedis$$' ./server/data/command | grep -v '^=== \|^    --- PASS'

##@ Long runs that need no root
.PHONY: fuzz
fuzz: ## Run every fuzz target for FUZZTIME
	hack/fuzz $(FUZZTIME)

##@ Every day
.PHONY: lint
lint: ## gofmt, golangci-lint, shellcheck and lint-lines
	hack/lint

##@ Generators and tools
.PHONY: lint-lines
lint-lines: ## In a second: new Go lines that mix && and ||, hide a statement in an if, or exceed 140 columns
	@go run ./hack/plainlines

# For the benchmarks that print figures and write no page.
.PHONY: say-version
say-version:
	@echo "Measuring Lockstep $(VERSION)"

##@ Benchmarks, which need an idle machine
.PHONY: bench
bench: build ## Side by side with the fastest other servers: CPU per command, memory, latency, stalls (over an hour, on an idle machine)
	for peer in redis70 valkey91 redis86; do hack/get-peer $$peer; done
	mkdir -p dist/benchmarks
	page() { go run ./test/bench $(BENCH) -markdown "dist/benchmarks/$$1.md" -title "Benchmarks of $$2" "$$3" || missed=1; }; \
		page commands 'every command' -only=commands; \
		page server "one server's CPU" -only=cpu; \
		page memory "one server's memory" -only=peak,memory; \
		page default 'every command in the default cluster' -only=sweep,shard-sweep,shared-sweep; \
		page latency 'latency, eviction and recovery' -except=commands,cpu,peak,memory,sweep,shard-sweep,shared-sweep; \
		exit $${missed:-0}

##@ Generators and tools
.PHONY: profile
profile: ## Find out anew where the server spends its time; the compiler reads it, which makes its own code some 7 % faster
	go run ./test/bench -profile cmd/lockstep-server/default.pgo

##@ Every day
.PHONY: clean
clean: ## Remove bin/ and dist/; the build caches stay
	rm -rf bin dist

# Longer runs, a file for each subject.
include $(sort $(wildcard hack/make/*.mk))
