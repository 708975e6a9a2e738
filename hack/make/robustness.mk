# Every event in every condition.

SEED ?= 1
# Records are kept by commit, so that a run which was stopped goes on where it was.
RESULTS ?= dist/robustness/$(or $(RELEASE),$(shell git describe --always --dirty))
SIDE_BY_SIDE ?= 4
# With this, the end-to-end tests play three episodes. The commit's code chooses them, so a change of the manual keeps them.
# The local kube-proxy is quick, so CI does not wait 15 s for late clients at each deletion of a pod.
SOME_EPISODES = ROUTING_DELAY=3s ROBUSTNESS_RESULTS=dist/robustness/sample ROBUSTNESS_AGAIN=1 \
	ROBUSTNESS_SAMPLE='$(shell git rev-parse HEAD:controllers HEAD:internal HEAD:server 2>/dev/null || echo "no commit")'

##@ Long runs that need root
.PHONY: test-robustness
test-robustness: ## Every event in every condition on the local Kubernetes, a split brain and back-offs. ONLY=drain,slow-links+kill chooses episodes, RELEASE=COMMIT runs an earlier commit, AGAIN=1 repeats
	@$(MAKE) --keep-going test-episodes $(if $(ONLY),,test-split-brain test-back-off)

.PHONY: test-episodes
test-episodes:
	hack/install-packages mkfs.ext4 mkfs.xfs
	ROBUSTNESS_RESULTS='$(RESULTS)' ROBUSTNESS_ONLY='$(ONLY)' ROBUSTNESS_SEED=$(SEED) ROBUSTNESS_AGAIN=$(AGAIN) \
		ROBUSTNESS_SIDE_BY_SIDE=$(SIDE_BY_SIDE) UPGRADE_FROM=$(RELEASE) E2E_TIMEOUT=0 hack/e2e -test.run '^TestRobustness$$'

# With CLUSTER_TIMERS=real, these are played instead.
WITH_REAL_TIMERS = none,kill-thrice,slow-attach+power-loss,slow-attach+drain

.PHONY: test-platforms
test-platforms: ## The clouds' upgrades, spot notices and slow Services, and then Kubernetes' default timers; needs root. ONLY= as above
	$(MAKE) test-episodes ONLY='$(or $(ONLY),clouds)'
	$(if $(ONLY),,CLUSTER_TIMERS=real $(MAKE) test-episodes ONLY=$(WITH_REAL_TIMERS) RESULTS='$(RESULTS)-real-timers')

##@ Generators and tools
.PHONY: robustness-page
robustness-page: ## Write test/results/robustness.md from the records in RESULTS
	go run ./test/internal/robustness/report -page test/results/robustness.md '$(RESULTS)'

.PHONY: platforms-page
platforms-page: ## Write test/results/cloud-episodes.md from the records of test-platforms
	go run ./test/internal/robustness/report -cloud-page test/results/cloud-episodes.md '$(RESULTS)' '$(RESULTS)-real-timers'

##@ Parts of long runs
.PHONY: test-split-brain
test-split-brain: ## Cut off the node of the leading operator and three primaries, at ten moments of a second; needs root
	LOCKSTEP_E2E_SPLIT_BRAIN=1 UPGRADE_FROM=$(RELEASE) hack/e2e -test.run '^TestOnePrimaryWhenTheLeadersNodeIsCutOff$$'

.PHONY: test-back-off
test-back-off: ## Servers that are killed again and again, under the kubelet's default back-off; needs root (five minutes)
	CLUSTER_TIMERS=real hack/e2e -test.run '^TestBackOff'
