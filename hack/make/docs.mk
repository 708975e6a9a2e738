##@ The manual

.PHONY: docs
docs: ## Regenerate docs/reference, after `make generate`, and check all links
	go test -count=1 -run '^TestTheReferenceIsCurrent$$' ./server/config ./test/docs -args -update
	go test ./test/docs

.PHONY: test-quickstart
test-quickstart: quickstart-plugin ## The commands of docs/quickstart.md on the local Kubernetes; a part of test-e2e
	hack/e2e -test.run '^TestQuickStart$$'

test-e2e: quickstart-plugin

.PHONY: quickstart-plugin
quickstart-plugin:
	go build -o dist/plugin/ ./cmd/kubectl-lockstep

test-apiserver: test-manifests

.PHONY: test-manifests
test-manifests: ## Every manifest of the manual against a real kube-apiserver; a part of test-apiserver
	KUBEBUILDER_ASSETS="$$(hack/cluster/cluster envtest-assets)" KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=120s \
		CERT_MANAGER_ASSETS="$$(controllers/testdata/cert-manager/build)" go test -run Manifest ./test/docs
