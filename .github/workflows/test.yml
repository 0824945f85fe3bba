# Runs the stages of CI as parallel jobs on Linux. On macOS and Windows, it runs the quick tests, and the README's uses
# from the packed package.
# UNTRIED: actionlint accepts this file, but we have never seen it run on GitHub, and its steps have only run on Linux.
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
      trace-hash: ${{ steps.trace.outputs.hash }}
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
      - id: trace
        name: Simulate a run that the other systems must reproduce
        shell: bash
        run: |
          hash=$(npx quorate run raft --chaos --seed 7 --for 3s --json | jq --raw-output .traceHash)
          echo "hash=$hash" >> "$GITHUB_OUTPUT"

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
    defaults:
      run:
        shell: bash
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
      - run: npm ci && npm start
      - run: npm run data && npm run check && npm test
      - id: install
        name: Pack, and install the package in a new project
        if: ${{ !cancelled() }}
        run: |
          mkdir "$RUNNER_TEMP/project"
          npm pack --pack-destination "$RUNNER_TEMP/project"
          cp scripts/testing/use-on-any-system.mjs "$RUNNER_TEMP/project"
          cd "$RUNNER_TEMP/project"
          npm init --yes
          npm install ./quorate-*.tgz
          npx quorate --version
      - name: Try the README's uses
        if: ${{ !cancelled() && steps.install.outcome == 'success' }}
        working-directory: ${{ runner.temp }}/project
        env:
          TRACE_HASH: ${{ needs.lint.outputs.trace-hash }}
        run: |
          trap 'cat results.txt' EXIT
          node use-on-any-system.mjs "$TRACE_HASH" run raft --chaos --seed 7 --for 3s --json
