version: "2"

run:
  allow-serial-runners: true
  build-tags: [disks]

issues:
  # Only what was written since this release is judged, tests included.
  new-from-rev: fca52b6a
  max-issues-per-linter: 0
  max-same-issues: 0

linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable:
    - copyloopvar
    - durationcheck
    - errorlint
    - exhaustive
    - nolintlint
  settings:
    exhaustive:
      default-signifies-exhaustive: true
    nolintlint:
      require-explanation: true
      require-specific: true
    staticcheck:
      # What staticcheck checks when it runs alone.
      checks: [all, -QF*, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, -ST1023]
  exclusions:
    presets:
      - std-error-handling
