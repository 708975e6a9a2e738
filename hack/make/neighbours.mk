# Other projects' programs, and other ways to build.

# conda-forge's package has no CRDs, so they come from the Go module of the same version.
ARGO_CD_MODULE = github.com/argoproj/argo-cd/v3@v$(shell sed -n 's/.*argocd-cli=\([^ ]*\).*/\1/p' hack/tools/programs)
PROMETHEUS_OPERATOR = github.com/prometheus-operator/prometheus-operator
# $(call module-directory,DIRECTORY,MODULE) downloads a module from within a directory, and prints where its files are.
module-directory = go -C $(1) mod download -json $(2) | awk -F '"' '$$2 == "Dir" { print $$4 } $$2 == "Error" { print $$4 >"/dev/stderr" }'

##@ Parts of long runs
.PHONY: test-argocd
test-argocd: ## Argo CD syncs, upgrades and deletes both charts on the local Kubernetes, without drift; needs root and micromamba
	argocd=$$(hack/get-tool argocd); helm=$$(hack/get-tool helm@3); source=$$($(call module-directory,/,$(ARGO_CD_MODULE))); \
		LOCKSTEP_ARGOCD=$$argocd LOCKSTEP_ARGOCD_HELM=$$helm LOCKSTEP_ARGOCD_CRDS=$$source/manifests/crds \
		WITHOUT_OPERATOR=1 hack/e2e -test.run '^TestArgoCD'

# Debian's Prometheus will not do: it is built without Kubernetes' service discovery.
.PHONY: test-prometheus-operator
test-prometheus-operator: ## The Prometheus Operator scrapes and alerts by the chart's monitors and rules; needs root and micromamba
	hack/get-tool prometheus >/dev/null
	go -C hack/tools/prometheus-operator build -o $(CURDIR)/dist/prometheus-operator/ tool
	source=$$($(call module-directory,hack/tools/prometheus-operator,$(PROMETHEUS_OPERATOR))); \
		LOCKSTEP_PROMETHEUS_OPERATOR=$(CURDIR)/dist/prometheus-operator LOCKSTEP_PROMETHEUS_CRDS=$$source/example/prometheus-operator-crd \
		LOCKSTEP_PROMETHEUS=$$(hack/get-tool prometheus) hack/e2e -test.run '^TestPrometheusOperator'

.PHONY: test-trial-store
test-trial-store: ## The quick start's trial store with the real rclone: back up, FLUSHALL, restore; needs root
	go build -o dist/plugin/ ./cmd/kubectl-lockstep
	rclone=$$(hack/get-tool rclone); \
		LOCKSTEP_RCLONE=$$rclone LOCKSTEP_PLUGIN_DIR=$(CURDIR)/dist/plugin hack/e2e -test.run '^TestTheTrialStore'

##@ Long runs that need root
.PHONY: test-buildah
test-buildah: ## buildah builds the Dockerfile without a registry, and the image's programs run; needs root
	hack/install-packages buildah busybox redis-cli
	hack/image/try-dockerfile

##@ Parts of long runs
.PHONY: test-arm64
test-arm64: ## The arm64 server, under emulation, replicates with this machine's, and each opens the other's files
	hack/install-packages qemu-aarch64-static
	GOARCH=arm64 go build -pgo=off -o dist/arm64/ ./cmd/lockstep-server
	go test -count=1 -v -run '^TestArm64' ./test/interop -args -arm64 $(CURDIR)/dist/arm64/lockstep-server
