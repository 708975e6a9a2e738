# The manual.

##@ Every day
.PHONY: docs
docs: ## Regenerate docs/reference, and check all links
	go test -count=1 -run '^TestTheReferenceIsCurrent$$' ./server/process/config ./test/docs -args -update
	go test ./test/docs

##@ Stages of CI, some of which need root
.PHONY: test-quickstart
test-quickstart: test-demo ## The commands of docs/quickstart.md; the same as test-demo

##@ Parts of long runs
.PHONY: test-kind
test-kind: ## The quick start on kind, which is removed afterwards; needs Docker, kind and kubectl
	go test -count=1 -run '^TestTheQuickStartOnKind$$' ./test/docs -args -on-kind

##@ Stages of CI, some of which need root
.PHONY: test-manifests
test-manifests: ## Every manifest of the manual against a real kube-apiserver; a part of test-apiserver
	$(WITH_CERT_MANAGER) $(GO_TEST) -run Manifest ./test/docs

##@ Build, install and release
.PHONY: site
site: ## Build the manual as a site with search, in dist/site/book; needs mdbook or micromamba
	rm -rf dist/site
	go run ./hack/site dist/site/src
	cp hack/site/book.toml hack/site/site.css dist/site
	mdbook=$$(command -v mdbook || hack/get-tool mdbook) && "$$mdbook" build dist/site

##@ Parts of long runs
.PHONY: test-site
test-site: site ## The site has no dead link and loads nothing from another host, and its search works in Chromium
	hack/install-packages chromium
	go test -count=1 -run '^TestTheSite' ./test/docs -args -site
