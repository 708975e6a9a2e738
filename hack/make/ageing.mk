# What months of uptime do to the programs.

WEEKS ?= 54

##@ Parts of long runs
.PHONY: test-ageing
test-ageing: ## WEEKS of reconnects, resyncs, switchovers, backups and renewals in the same processes; nothing may keep growing (ten minutes)
	$(WITH_APISERVER) go test -timeout 0 -count=1 -v -run '^TestNothingGrowsWithAge$$' ./test/control -args -weeks $(WEEKS)
