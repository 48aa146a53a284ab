# `make lint` applies this to the files added after the baseline in .ci/lint-new-files.
version: "2"
linters:
  default: standard
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
run:
  build-tags: [cluster, system, long, timing, vm]
  allow-serial-runners: true
