##@ Sizing on the local Kubernetes

.PHONY: test-e2e-sizing
test-e2e-sizing: ## Clusters grow under load, on full nodes and for restores; Helm rolls sizes back (half an hour, 12 GiB of memory)
	hack/get-tool weed >/dev/null
	go build -o dist/plugin/ ./cmd/kubectl-lockstep
	LOCKSTEP_PLUGIN_DIR=$(CURDIR)/dist/plugin LOCKSTEP_E2E_SIZING=1 hack/e2e -test.run '^TestSizing'
