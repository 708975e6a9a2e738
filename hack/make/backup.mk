# Backups and the plugin on the local Kubernetes.

##@ Long runs that need root
.PHONY: test-e2e-backup
test-e2e-backup: ## Failovers, FLUSHALL, a deleted namespace, and the restore from a real S3 server
	hack/get-tool weed >/dev/null
	go build -o dist/plugin/ ./cmd/kubectl-lockstep
	LOCKSTEP_PLUGIN_DIR=$(CURDIR)/dist/plugin hack/e2e -test.run '^TestBackup'

.PHONY: test-e2e-plugin
test-e2e-plugin: ## Every verb of kubectl lockstep
	go build -o dist/plugin/ ./cmd/kubectl-lockstep
	LOCKSTEP_PLUGIN_DIR=$(CURDIR)/dist/plugin hack/e2e -test.run '^TestPlugin'
