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

.PHONY: test-manifests
test-manifests: ## Every manifest of the manual against a real kube-apiserver; a part of test-apiserver
	$(WITH_CERT_MANAGER) $(GO_TEST) -run Manifest ./test/docs
