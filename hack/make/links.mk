##@ Replication links

.PHONY: test-compressed
test-compressed: ## The tests of crashes, partial resyncs and quorum with all links compressed
	go test -short -parallel 4 ./test/managed -args -compression yes

.PHONY: bench-links
bench-links: ## Bytes and CPU of compression, and replication over a distance (three minutes, on an idle machine)
	go test -run '^$$' -bench 'Compression|Distance' -benchtime 1x ./test/managed
