# The table of the long runs is hack/longruns/table.go.

LONG_RUNS = go run ./hack/longruns -released $(firstword $(RELEASED))

##@ Every day
# CANNOT_RUN and MENDED are free text, so they go through the environment.
.PHONY: test-long
test-long: ## The long runs that a release still needs; ONLY=A,B, LIST=1
	@$(LONG_RUNS) -only '$(ONLY)' -cannot-run "$${CANNOT_RUN:-}" -mended "$${MENDED:-}" $(if $(AGAIN),-again) $(if $(LIST),-list)

##@ Build, install and release
.PHONY: long-record
long-record: ## Print what test-long has recorded since the last release, and fail unless that is enough for the next
	@$(LONG_RUNS) -check

##@ Long runs that need no root
.PHONY: test-processes
test-processes: ## The tests of real servers and the real operator, with larger numbers than in CI
	@$(MAKE) --keep-going crashes test-quorum test-applications test-loss test-consistency-checks test-compressed test-big-move \
		differential agreement test-trial test-stories test-ageing test-insight

.PHONY: test-tools
test-tools: ## With Helm, Kubernetes 1.30, Prometheus, the emulators of Azure and Google, mdBook and QEMU
	@$(MAKE) --keep-going test-helm test-oldest-kubernetes test-monitoring test-stores test-site test-arm64

##@ Long runs that need root
.PHONY: test-neighbours
test-neighbours: ## With Argo CD, the Prometheus Operator and rclone, on the local Kubernetes
	@$(MAKE) --keep-going test-argocd test-prometheus-operator test-trial-store

.PHONY: test-machines
test-machines: ## On a virtual machine with cgroup v2, and as a new user of a minimal Debian
	@$(MAKE) --keep-going test-cgroup2 test-cgroup2-cluster test-stranger

##@ Long runs that need a Docker engine
.PHONY: test-on-docker
test-on-docker: ## The Dockerfile, and the quick start on kind
	@$(MAKE) --keep-going test-docker test-kind
