# The table of the long runs is hack/longruns/table.go.

##@ Every day
# The reason is free text, so it goes through the environment.
.PHONY: test-long
test-long: ## The runs that CI leaves out; SINCE=COMMIT, ONLY=A,B, LIST=1
	@go run ./hack/longruns -only '$(ONLY)' -since '$(SINCE)' -cannot-run "$${CANNOT_RUN:-}" $(if $(AGAIN),-again) $(if $(LIST),-list)

##@ Build, install and release
.PHONY: long-record
long-record: ## Print what test-long has recorded for this commit, and fail unless that is enough for a release
	@go run ./hack/longruns -check
