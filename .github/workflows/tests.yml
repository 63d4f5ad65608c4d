name: Tests

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    shell: bash

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs
          path: target/tests-run

  # .ci/run needs Linux. The other systems test the crates listed below, then install and try every release file.
  other-systems:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: >-
          cargo test --release --locked --no-fail-fast
          -p kvorum -p kvorum-base -p kvorum-storage -p kvorum-replication -p kvorum-node -p kvorum-services -p kvorum-sim -p kvorum-script
          -p kvorum-estimator -p kvorum-exercise-runner -p kvorum-interviewer
      - if: ${{ !cancelled() }}
        run: python tests/release
