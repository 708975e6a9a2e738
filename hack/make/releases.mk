# Against earlier releases.

# The newest first.
RELEASED = 20fbb563 ca67115f d3c02946 c41b6082 104309af 3b3996ba fca52b6a
# The releases that have lockstep-archiver.
ARCHIVING = $(filter-out fca52b6a,$(RELEASED))
# The releases that compress their links: one for each format of the frames.
COMPRESSING = c41b6082 104309af
# The last version whose servers refuse fields that they do not know, and the last without passwords.
OLD_VERSION = 7df572e
OPEN_VERSION = 4adef77

##@ Stages of CI, some of which need root
.PHONY: test-compat
test-compat: ## Whatever was released is still there, and its data directories and archives open whole
	$(GO_TEST) ./test/compat -releases

.PHONY: test-upgrade-short
test-upgrade-short: ## A cluster of the last release gets the present operator and image under writes
	@mkdir -p dist/stages
	$(call e2e-stage,ROUTING_DELAY=3s UPGRADE_FROM=$(firstword $(RELEASED)) hack/e2e -test.run '^TestUpgradeOfOneCluster$$')

##@ Long runs that need root
.PHONY: test-upgrade
test-upgrade: ## Clusters and a set of the last releases get the present operator and image under writes; requests to older servers
	old=$$(hack/released $(OLD_VERSION)) && LOCKSTEP_TEST_OLD_SERVER="$$old/bin/lockstep-server" go test -run OldServers ./test/managed
	$(WITH_APISERVER) old=$$(hack/released $(OPEN_VERSION)) && LOCKSTEP_TEST_OLD_SERVER="$$old/bin/lockstep-server" \
		go test -run Upgrade ./test/control
	$(WITH_APISERVER) for release in $(COMPRESSING); do old=$$(hack/released $$release); \
		LOCKSTEP_TEST_COMPRESSING_SERVER="$$old/bin/lockstep-server" go test -run OverCompressedLinks ./test/control; done
	for release in $(RELEASED); do UPGRADE_FROM=$$release hack/e2e -test.run '^TestUpgrade$$'; done

BASELINE ?= $(firstword $(RELEASED))
# A profile fits the code that it was taken of. PGO=auto is fair after `make profile`.
PGO ?= off

##@ Benchmarks, which need an idle machine
.PHONY: bench-compare
bench-compare: say-version ## CPU for GET and SET against the commit BASELINE, in alternation FOR 3m, with the noise of the comparison
	old=$$(hack/released $(BASELINE)) && go -C "$$old" build -pgo=$(PGO) -buildvcs=false -o $(CURDIR)/dist/baseline ./cmd/lockstep-server
	go build -pgo=$(PGO) -buildvcs=false -o dist/candidate ./cmd/lockstep-server
	go run ./test/bench -baseline dist/baseline -server dist/candidate -for $(or $(FOR),3m)
