# A trial beside a running server.

# The URL may hold a password. So it goes through the environment, where neither make nor the shell expands or prints it.
unexport SOURCE

##@ Every day
# FOR=10m says how long, and TRIAL has more flags.
.PHONY: trial
trial: export LOCKSTEP_TRIAL_SOURCE := $(value SOURCE)
trial: ## Compare with your Redis or Valkey: SOURCE=redis://HOST:PORT
	@[[ $$LOCKSTEP_TRIAL_SOURCE ]] || { echo 'Name a server: make trial SOURCE=redis://HOST:PORT. The password may be in $$LOCKSTEP_SOURCE_PASSWORD.' >&2; exit 2; }
	@[[ $$(go env GOOS) == linux ]] || { echo 'The trial needs Linux. docs/moving-in.md shows how to run it from the image.' >&2; exit 2; }
	@echo 'Building the trial; the first time takes a minute or two.' >&2
	@go build -ldflags '$(LDFLAGS)' -o dist/trial ./hack/trial
	@exec dist/trial --source "$$LOCKSTEP_TRIAL_SOURCE" $(if $(FOR),--for '$(FOR)') $(TRIAL)

TRIALS ?= 5

##@ Parts of long runs
.PHONY: test-trial
test-trial: peers ## TRIALS trials of each peer under random commands, and the memory of a trial at 1 GiB
	go test -timeout 0 -v -run '^TestTrials' ./server/data/command -args -trials $(TRIALS) | grep -v '^=== '
	go test -timeout 0 -v -run '^TestPeakMemory' ./test/interop/trial -args -data-mib 1024 | grep -v '^=== '
