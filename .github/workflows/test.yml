# Tests on Linux, macOS and Windows. UNTRIED: actionlint accepts this file, but it has never run on GitHub,
# and the tests have only run on Linux. Until they have passed on macOS and Windows, a failure there is allowed.
name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    continue-on-error: ${{ matrix.os != 'ubuntu-latest' }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          # The tests of rolling upgrades run earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/cache@v4
        with:
          path: outside-data
          key: outside-data-${{ hashFiles('scripts/outside-data/manifest.txt') }}
      - if: runner.os == 'Linux'
        run: .ci/run
      - if: runner.os != 'Linux'
        shell: bash
        run: npm ci && npm run data && npm run check && npm test
