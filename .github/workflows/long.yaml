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
        target: [
          check, simulate, crashes, differential, newest, agreement, fuzz, soak, demo, vulncheck,
          test-robustness, test-split-brain, test-back-off, test-availability, test-site, test-quorum, test-loss, test-disks, compare-disks, simulate-digest, simulate-sizing, test-serializability, test-consistency-checks, test-guarantees, simulate-shards, test-stories, test-big-move, test-compressed, test-upgrade, test-first-image, test-oldest-kubernetes, test-stores, test-trial, test-monitoring, test-insight,
          test-argocd, test-prometheus-operator, test-trial-store, test-buildah, test-arm64, test-e2e-network-policies, test-e2e-ipv6,
          test-helm, test-docker, test-kind, test-e2e-backup, test-e2e-plugin, test-e2e-shards, test-e2e-leftovers, test-e2e-sizing, test-release, test-cgroup2, test-cgroup2-cluster, test-stranger]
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
