name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-24.04
    container:
      image: swift:6.3-bookworm
      # Tests make network namespaces and mount small disks, and rely on process 1 to reap their orphans.
      options: --privileged --init --shm-size 2g
    # Only a run without the cache below needs most of this.
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory '*'
      - uses: actions/cache@v4
        with:
          path: .build/released
          key: released-${{ hashFiles('Tests/System/Upgrade/commits') }}
          restore-keys: released-
      - name: Build the packages of earlier releases that the cache lacks
        run: packaging/install-build-dependencies && make released-packages
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: .build/logs
          include-hidden-files: true
