# Other networks on the local Kubernetes.

##@ Long runs that need root
.PHONY: test-e2e-network-policies
test-e2e-network-policies: ## With the production checklist's policies enforced, failover, backup and metrics work, and a stranger reaches nothing
	hack/get-tool weed >/dev/null
	go build -o dist/plugin/ ./cmd/kubectl-lockstep
	CLUSTER_NETWORK_POLICIES=enforced LOCKSTEP_PLUGIN_DIR=$(CURDIR)/dist/plugin hack/e2e -test.run '^TestNetworkPolicies'

.PHONY: test-e2e-ipv6
test-e2e-ipv6: ## With IPv6 only, a cluster fails over and is backed up and restored, and a shard set is scaled
	hack/get-tool weed >/dev/null
	go build -o dist/plugin/ ./cmd/kubectl-lockstep
	CLUSTER_IP_FAMILY=IPv6 LOCKSTEP_PLUGIN_DIR=$(CURDIR)/dist/plugin hack/e2e -test.run '^TestIPv6'
