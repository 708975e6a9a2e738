# Sizing on the local Kubernetes.

##@ Long runs that need root
.PHONY: test-e2e-sizing
test-e2e-sizing: ## Clusters grow under load, on full nodes and for restores; Helm rolls sizes back (half an hour, 12 GiB of memory)
	hack/get-tool weed >/dev/null
	hack/get-peer redis70 >/dev/null
	mkdir -p dist/node-clients
	cp test/clients/node/package*.json test/clients/node/waiting.mjs dist/node-clients
	npm install --prefix dist/node-clients --ignore-scripts --no-audit --no-fund
	go build -o dist/plugin/ ./cmd/kubectl-lockstep
	LOCKSTEP_PLUGIN_DIR=$(CURDIR)/dist/plugin LOCKSTEP_E2E_SIZING=1 hack/e2e -test.run '^TestSizing'
	LOCKSTEP_PLUGIN_DIR=$(CURDIR)/dist/plugin LOCKSTEP_E2E_SIZING=1 UPGRADE_FROM=d3c02946 hack/e2e -test.run '^TestGrownClusterIsUpgraded$$'

##@ Long runs that need no root
.PHONY: simulate-sizing
simulate-sizing: ## 1,000 histories each of a cluster's and a set's size in a Kubernetes that refuses, and faults planted in the source
	go test -count=1 -timeout 1h ./controllers/growth/sizingsim -args -seeds 1000 -plant
