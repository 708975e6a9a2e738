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
        - vulncheck
        - simulate
        - test-guarantees
        - test-race
        - fuzz
        - test-processes
        - test-disks
        - test-upgrade
        - test-nodes
        - test-networks
        - test-robustness
        - test-platforms
        - test-release
        - newest
        - test-tools
        - test-neighbours
        - test-buildah
        - test-machines
        - test-on-docker
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
    - uses: actions/checkout@v5
      with:
        fetch-depth: 0 # the last release is built from the history
        persist-credentials: false
    - uses: actions/setup-go@v6
      with:
        go-version: "1.26"
        check-latest: true
        cache-dependency-path: "**/go.sum"
    - uses: mamba-org/setup-micromamba@v3 # linters and peers come built
      with:
        init-shell: none
    - if: matrix.target == 'test-on-docker' # the runner has Docker, kind and kubectl
      run: sudo sysctl fs.inotify.max_user_instances=512
    - run: sudo --preserve-env env "PATH=$PATH" make packages ${{ matrix.target }}
