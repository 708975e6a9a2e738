##@ The manual

.PHONY: docs
docs: ## Regenerate docs/reference, after `make generate`, and check all links
	go test -count=1 -run '^TestTheReferenceIsCurrent$$' ./server/config ./test/docs -args -update
	go test ./test/docs

.PHONY: test-quickstart
test-quickstart: test-demo ## The commands of docs/quickstart.md; the same as test-demo

.PHONY: test-kind
test-kind: ## The quick start on kind, which is removed afterwards; needs Docker, kind and kubectl
	go test -count=1 -run '^TestTheQuickStartOnKind$$' ./test/docs -args -on-kind

.PHONY: test-manifests
test-manifests: ## Every manifest of the manual against a real kube-apiserver; a part of test-apiserver
	$(WITH_CERT_MANAGER) $(GO_TEST) -run Manifest ./test/docs
