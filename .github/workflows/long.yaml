name: Long tests
on:
  schedule:
  - cron: "17 2 * * 6"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        target: # from hack/longruns/table.go, by `go test ./hack/longruns -update`
        - check
        - vulncheck
        - simulate
        - simulate-digest
        - simulate-shards
        - simulate-sizing
        - test-availability
        - test-guarantees
        - test-race
        - crashes
        - differential
        - newest
        - agreement
        - fuzz
        - test-quorum
        - test-loss
        - test-consistency-checks
        - test-compressed
        - test-big-move
        - test-stories
        - test-ageing
        - test-first-image
        - test-insight
        - test-stores
        - test-trial
        - test-helm
        - test-oldest-kubernetes
        - test-monitoring
        - test-site
        - test-arm64
        - demo
        - test-disks
        - compare-disks
        - test-buildah
        - test-split-brain
        - test-back-off
        - test-upgrade
        - test-e2e-backup
        - test-e2e-plugin
        - test-e2e-shards
        - test-e2e-leftovers
        - test-e2e-sizing
        - test-e2e-network-policies
        - test-e2e-ipv6
        - test-trial-store
        - test-argocd
        - test-prometheus-operator
        - test-release
        - test-serializability
        - soak
        - test-robustness
        - test-platforms
        - test-cgroup2
        - test-cgroup2-cluster
        - test-stranger
        - test-docker
        - test-kind
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
    - uses: actions/checkout@v5
      with:
        fetch-depth: 0 # earlier releases are built from the history
        persist-credentials: false
    - uses: actions/setup-go@v6
      with:
        go-version: "1.26"
        check-latest: true
        cache-dependency-path: "**/go.sum"
    - uses: mamba-org/setup-micromamba@v2 # linters and peers come built
      with:
        init-shell: none
    - if: matrix.target == 'test-kind' # the runner has Docker, kind and kubectl
      run: sudo sysctl fs.inotify.max_user_instances=512
    - run: sudo --preserve-env env "PATH=$PATH" make packages ${{ matrix.target }}
