# Runs .ci/run, which defines continuous integration; see docs/testing.md.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # The tests run against the corosync and Pacemaker of Debian 12.
      image: debian:12
      # They create namespaces, cgroups and mounts, use real-time scheduling, and leave orphans for process 1 to reap.
      options: --privileged --init --cgroupns=host --shm-size=2g
      # The writable layer of an overlay mount cannot be on the container's own overlay.
      volumes:
        - /tmp
        - /var/tmp
    steps:
      - name: Install what the checkout needs
        run: |
          apt-get -qq update
          apt-get -qq install -y --no-install-recommends ca-certificates git zstd
          git config --system --add safe.directory '*'
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          check-latest: true
      - run: .ci/run
