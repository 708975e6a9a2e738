##@ Stages of CI, some of which need root
.PHONY: test-s3
test-s3: ## The archive against a real S3 server
	hack/get-tool weed >/dev/null
	$(GO_TEST) -run S3 ./test/archive

##@ Parts of long runs
.PHONY: test-stores
test-stores: ## The archive against the emulators of Azure and Google, and 30 random histories
	go test -run 'TestAzure|TestGoogle|TestRandomHistories' ./test/archive -args -emulators -histories 30

##@ Benchmarks, which need an idle machine
.PHONY: bench-archive
bench-archive: say-version ## The archiver's memory, pace and restore time at 300 MB and 3 GB, and with a month in a slow store
	go test -timeout 0 -run '^$$' -bench 'Archive|Month|Stream' -benchtime 1x ./test/archive
