##@ Shards on the local Kubernetes

.PHONY: test-e2e-shards
test-e2e-shards: peer-redis70 ## 2, 4 and 3 shards under load, also with source, target and operator killed in each phase of a move
	LOCKSTEP_E2E_SHARDS=1 hack/e2e -test.run '^TestShards'
