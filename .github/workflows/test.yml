# Runs the stages of CI as parallel jobs on Linux, and the quick tests on macOS and Windows.
# UNTRIED: actionlint accepts this file, but it has never run on GitHub, and the tests have only run on Linux.
# Until they have passed on macOS and Windows, a failure there is allowed.
name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  lint:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    outputs:
      stages: ${{ steps.list.outputs.stages }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: .ci/run lint
      - id: list
        name: List the other stages
        shell: bash
        run: |
          stages=$(.ci/run --list | jq --raw-input --null-input --compact-output '[inputs] - ["lint"]')
          echo "stages=$stages" >> "$GITHUB_OUTPUT"

  stage:
    name: ${{ matrix.stage }}
    needs: lint
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.lint.outputs.stages) }}
    runs-on: ubuntu-latest
    timeout-minutes: 35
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
      - run: .ci/run "$STAGE"
        env:
          STAGE: ${{ matrix.stage }}

  other-systems:
    needs: lint
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    continue-on-error: true
    timeout-minutes: 35
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/cache@v4
        with:
          path: outside-data
          key: outside-data-${{ hashFiles('scripts/outside-data/manifest.txt') }}
      - shell: bash
        run: npm ci && npm run data && npm run check && npm test
