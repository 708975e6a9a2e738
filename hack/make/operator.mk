# The operator on other platforms.

##@ Parts of long runs
.PHONY: test-oldest-kubernetes
test-oldest-kubernetes: ## The operator's API tests on Kubernetes 1.30, the oldest that the chart admits (needs micromamba)
	@command -v micromamba >/dev/null || { echo "micromamba installs this Kubernetes from conda-forge: put it on the PATH" >&2; exit 1; }
	dir=$${XDG_CACHE_HOME:-$$HOME/.cache}/lockstep/kubernetes-1.30 && \
		{ [[ -x $$dir/bin/kube-apiserver ]] || micromamba create -qy -p "$$dir" -c conda-forge kubernetes-server=1.30 kubernetes-client=1.30 etcd; } && \
		KUBEBUILDER_ASSETS="$$dir/bin" go test ./controllers/... ./api/v1alpha1/... ./charts/...

.PHONY: test-cgroup2
test-cgroup2: ## The operator's memory plan under cgroup v2, in a virtual machine (root, amd64; installs qemu and debootstrap)
	test/cgroup2/run memory

.PHONY: test-cgroup2-cluster
test-cgroup2-cluster: ## In that machine, check a node's cgroup controllers, and then start and remove the local Kubernetes
	test/cgroup2/run node
	test/cgroup2/run cluster

##@ Stages of CI, some of which need root
.PHONY: test-alerts
test-alerts: ## The chart's alerts on made-up series, with promtool
	hack/install-packages promtool
	promtool test rules charts/testdata/rules_test.yaml

##@ Parts of long runs
.PHONY: test-monitoring
test-monitoring: test-alerts ## A real Prometheus scrapes a cluster through faults: alerts fire and clear, and every panel has data
	hack/install-packages prometheus
	$(WITH_APISERVER) LOCKSTEP_TEST_PROMETHEUS=prometheus go test -exec 'unshare --map-root-user --mount' -v -run Prometheus ./test/control

.PHONY: test-helm
test-helm: ## An application's chart under Helm 3 and 4: install, scale, upgrade, rollback, rename and reinstall
	$(WITH_APISERVER) helm3=$$(hack/get-tool helm@3) && helm4=$$(hack/get-tool helm@4) && \
		go test -parallel 2 -run '^TestHelm' ./test/control -args -helm3 "$$helm3" -helm4 "$$helm4"
