# Runs the long tests once a week. UNTRIED: actionlint accepts this file, but it has never run on GitHub.
name: Long tests

on:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 180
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
      - run: .ci/run long
