# Real disks.

POWER_LOSSES ?= 30
FILE_SYSTEM ?= ext4

# The mounts of the tests go with their namespace, however the tests end.
ON_REAL_DISKS = hack/install-packages mkfs.ext4 mkfs.xfs && $(WITH_APISERVER)
DISK_TESTS = -tags disks -exec 'unshare --mount'
# These hold the models of disks to real file systems.
DISK_CONTRACTS = ./server/disk/aof ./server/disk/datadir/live

##@ Long runs that need root
.PHONY: test-disks
test-disks: ## Servers and clusters on ext4 and XFS whose devices hang, fail, crawl and lose power, and compare-disks
	$(ON_REAL_DISKS) go test $(DISK_TESTS) -v -count=1 -parallel 4 -timeout 30m -skip '^TestComparison' ./test/disks -args -power-losses $(POWER_LOSSES)
	$(ON_REAL_DISKS) go test $(DISK_TESTS) -v -count=1 -parallel 2 -timeout 30m -run '^TestDisk' ./test/control $(DISK_CONTRACTS)
	@$(MAKE) compare-disks

##@ Stages of CI, some of which need root
.PHONY: test-disks-short
test-disks-short: ## The part of test-disks that CI runs
	$(ON_REAL_DISKS) $(GO_TEST) $(DISK_TESTS) -short -skip '^TestDisk(sA|Shut|OfTheTarget)' \
		-run '^Test(Disk|ARewrite|ARestartDoesNot|AFileSystem|TheAdviceFor|Everysec|LossesOfPower)' ./test/disks ./test/control $(DISK_CONTRACTS)

##@ Parts of long runs
.PHONY: compare-disks
compare-disks: say-version ## How long writers wait on six kinds of disks, beside Valkey; RELEASE=COMMIT judges an earlier server; needs root (five minutes)
	hack/get-peer valkey91
	hack/install-packages mkfs.ext4 mkfs.xfs strace
	go test $(DISK_TESTS) -v -count=1 -parallel 18 -timeout 30m -run '^TestComparison' ./test/disks \
		-args -file-system $(FILE_SYSTEM) $(if $(RELEASE),-server $$(hack/released $(RELEASE))/bin/lockstep-server)

##@ Benchmarks, which need an idle machine
.PHONY: bench-disks
bench-disks: say-version ## The longest write during an AOF rewrite at 5 MB/s and at 60 IOPS, beside Valkey's; needs root
	hack/get-peer valkey91
	hack/install-packages mkfs.ext4 mkfs.xfs
	go test $(DISK_TESTS) -run '^$$' -bench . -benchtime 1x -timeout 30m ./test/disks
