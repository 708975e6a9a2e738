# The scripted tests on the local Kubernetes that CI leaves out.

FAULTS_FOR ?= 10m
SOAK ?= 10m
# How the names of the tests begin.
NODE_TESTS = Backup|Leftovers|Plugin|Serializability|Shards|Sizing|Standby|NothingMovesOnABusyMachine
WITH_PLUGIN_AND_STORE = hack/get-tool weed >/dev/null && go build -o dist/plugin/ ./cmd/kubectl-lockstep && LOCKSTEP_PLUGIN_DIR=$(CURDIR)/dist/plugin

##@ Long runs that need root
.PHONY: test-nodes
test-nodes: peer-redis70 ## Backups, leftovers, the plugin, serializability, shards, sizing (12 GiB of memory), a standby and a soak, on one Kubernetes. ONLY=Backup chooses tests by the start of their names
	mkdir -p dist/node-clients
	cp test/clients/node/package*.json test/clients/node/waiting.mjs dist/node-clients
	npm install --prefix dist/node-clients --ignore-scripts --no-audit --no-fund
	$(WITH_PLUGIN_AND_STORE) LOCKSTEP_E2E_SHARDS=1 LOCKSTEP_E2E_SIZING=1 FAULTS_FOR=$(FAULTS_FOR) FAULT_SEED=$(FAULT_SEED) SOAK=$(SOAK) \
		E2E_TIMEOUT=0 hack/e2e -test.run '^Test($(or $(ONLY:Test%=%),$(NODE_TESTS)))'
	$(if $(ONLY),,@$(MAKE) test-grown-upgrade)

.PHONY: test-networks
test-networks: ## Failover, backup and shards on a Kubernetes that enforces the production checklist's policies, and on one with IPv6 only
	$(WITH_PLUGIN_AND_STORE) CLUSTER_NETWORK_POLICIES=enforced hack/e2e -test.run '^TestNetworkPolicies'
	$(WITH_PLUGIN_AND_STORE) CLUSTER_IP_FAMILY=IPv6 hack/e2e -test.run '^TestIPv6'

##@ Parts of long runs
.PHONY: test-e2e-sizing
test-e2e-sizing: ## Clusters grow under load, on full nodes and for restores; Helm rolls sizes back (half an hour, 12 GiB of memory)
	@$(MAKE) test-nodes ONLY=Sizing

.PHONY: test-grown-upgrade
test-grown-upgrade: ## A cluster that has grown under the last release is upgraded, and keeps its size and claims
	$(WITH_PLUGIN_AND_STORE) LOCKSTEP_E2E_SIZING=1 UPGRADE_FROM=$(firstword $(RELEASED)) hack/e2e -test.run '^TestGrownClusterIsUpgraded$$'

.PHONY: test-serializability
test-serializability: ## Appends to lists under faults on the local Kubernetes, for FAULTS_FOR. Leaves dist/histories
	@$(MAKE) test-nodes ONLY=Serializability

.PHONY: soak
soak: ## SOAK beside 20 processes that never rest: no primary may be replaced, and no instance restarted
	@$(MAKE) test-nodes ONLY=NothingMovesOnABusyMachine
