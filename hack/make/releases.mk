# Against releases.

# The last release, 0.8.0, is the only one that tests run. The others have left their data in test/compat/testdata.
RELEASED = 14732125

##@ Stages of CI, some of which need root
.PHONY: test-compat
test-compat: ## The stored data of every release opens whole, and what the last release offered is still there
	$(WITH_APISERVER) $(GO_TEST) ./test/compat -release

.PHONY: test-upgrade-short
test-upgrade-short: ## A cluster of the last release is upgraded and rolled back under writes, and admits nobody without a password
	@mkdir -p dist/stages
	$(call e2e-stage,ROUTING_DELAY=3s UPGRADE_FROM=$(RELEASED) hack/e2e -test.run '^TestUpgradeOfOneCluster$$')

##@ Long runs that need root
.PHONY: test-upgrade
test-upgrade: ## Clusters and a set of the last release get the present operator and image under writes
	UPGRADE_FROM=$(RELEASED) hack/e2e -test.run '^TestUpgrade$$'

##@ Generators and tools
.PHONY: stored-data
stored-data: ## The programs of the commit RELEASE write its data into test/compat/testdata, once
	$(if $(RELEASE),,$(error name the release, as in: make stored-data RELEASE=$(RELEASED)))
	$(WITH_APISERVER) go test -count=1 -pgo=off -run '^TestStored' ./test/compat -write $(RELEASE)

BASELINE ?= $(RELEASED)
# A profile fits the code that it was taken of. PGO=auto is fair after `make profile`.
PGO ?= off

##@ Benchmarks, which need an idle machine
.PHONY: bench-compare
bench-compare: say-version ## CPU for GET and SET against the commit BASELINE, in alternation FOR 3m, with the noise of the comparison
	old=$$(hack/released $(BASELINE)) && go -C "$$old" build -pgo=$(PGO) -buildvcs=false -o $(CURDIR)/dist/baseline ./cmd/lockstep-server
	go build -pgo=$(PGO) -buildvcs=false -o dist/candidate ./cmd/lockstep-server
	go run ./test/bench -baseline dist/baseline -server dist/candidate -for $(or $(FOR),3m)
