HISTORIES ?= 10000

.PHONY: simulate
simulate: ## Simulate HISTORIES histories of operator, servers and disks (about ten minutes of CPU)
	go test -timeout 0 -v -run '^TestHistories$$' ./test/sim -args -histories $(HISTORIES)
