# The programs, their archives and the krew manifest. `build` beside this file runs it, and adds the rest.
version: 2
project_name: lockstep
dist: dist/goreleaser

snapshot:
  version_template: "{{ .Env.VERSION }}"

builds:
- &linux
  id: server
  main: ./cmd/lockstep-server
  binary: lockstep-server
  targets: [linux_amd64, linux_arm64]
  env: [CGO_ENABLED=0]
  flags: [-trimpath, -buildvcs=false]
  ldflags: ["-s -w -X github.com/lockstep-db/lockstep/api/instance.Version={{ .Version }}"]
  mod_timestamp: "{{ .CommitTimestamp }}"
- {<<: *linux, id: operator, main: ./cmd/lockstep-operator, binary: lockstep-operator}
- {<<: *linux, id: archiver, main: ./cmd/lockstep-archiver, binary: lockstep-archiver}
- &portable
  <<: *linux
  id: plugin
  main: ./cmd/kubectl-lockstep
  binary: kubectl-lockstep
  targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64, windows_amd64]
- {<<: *portable, id: copy, main: ./cmd/lockstep-copy, binary: lockstep-copy}

archives:
- &archive
  id: lockstep
  ids: [server, operator, archiver]
  files: [LICENSE]
  format_overrides: [{goos: windows, formats: [zip]}]
- {<<: *archive, id: plugin, ids: [plugin], name_template: "kubectl-lockstep_{{ .Version }}_{{ .Os }}_{{ .Arch }}"}
- {<<: *archive, id: copy, ids: [copy], name_template: "lockstep-copy_{{ .Version }}_{{ .Os }}_{{ .Arch }}"}

krews:
- name: lockstep
  ids: [plugin]
  url_template: "{{ .Env.DOWNLOAD_URL }}/{{ .ArtifactName }}"
  homepage: https://github.com/lockstep-db/lockstep
  short_description: Inspect and operate Lockstep clusters
  description: Shows the replication status of a LockstepCluster, and runs switchovers, backups and other routine tasks.
  repository: {owner: lockstep-db, name: krew-index}
  skip_upload: true

# Needed in a clone whose origin is not on GitHub.
release:
  github: {owner: lockstep-db, name: lockstep}

checksum:
  disable: true
