# Install and release.

##@ Build, install and release
.PHONY: install
install: ## Push the image to REGISTRY and install the chart with it, in kubectl's current context (HELM_FLAGS)
	@hack/release/deploy install $(HELM_FLAGS)

.PHONY: push
push: ## Only build the image for ARCHITECTURES (amd64 arm64) and push it to REGISTRY
	@hack/release/deploy push

.PHONY: release
release: ## Programs, image, chart, install.yaml, krew manifest, OLM bundle, SBOM and checksums in dist/release
	@hack/release/build

.PHONY: publish
publish: ## Push the image of dist/release, and draft a GitHub release of its files
	@hack/release/publish

##@ Long runs that need root
.PHONY: test-release
test-release: release lint-release ## Install on the local Kubernetes from the release's files, and from a fresh clone
	go -C hack/release test -count=1 -v ./...

##@ Parts of long runs
.PHONY: test-docker
test-docker: ## The Dockerfile gives the same files and owners as `make image`; needs Docker
	hack/image/compare

##@ Long runs that need no root
.PHONY: vulncheck
vulncheck: ## Known vulnerabilities that the programs can reach; OFFLINE=1 takes the advisories from the Go module proxy
	hack/vulncheck

##@ Stages of CI, some of which need root
.PHONY: lint-release
lint-release: ## The workflows, and the release's own Go module
	"$$(hack/get-tool actionlint)"
	linter=$$(hack/get-tool golangci-lint) && cd hack/release && "$$linter" run
