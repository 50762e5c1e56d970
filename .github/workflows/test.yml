# Runs each subject of `.ci/run` as a job on Debian, and a short check on each operating system. Pushes and pull requests
# get the default tier. The nightly run, and a manual one before a release, get `.ci/run all`.
name: Test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  TIER: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'all' || '' }}

jobs:
  subject:
    strategy:
      fail-fast: false
      matrix:
        subject: [core, command, programs, visualizer, lint]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      # The tests compare with the versions of Redis and of the Go libraries that Debian 12 has.
      image: node:26-bookworm
      # Tests wait for killed processes to be reaped.
      options: --init --shm-size 2g
    steps:
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Give the checkout and the home folder to the container's user, as git and Firefox demand
        run: chown -R root "$GITHUB_WORKSPACE" "$HOME"
      - run: .ci/run $TIER ${{ matrix.subject }}
      - name: Keep the times and failures
        if: always()
        uses: actions/upload-artifact@v4
        with:
          name: run-${{ matrix.subject }}
          path: .ci/runs
          include-hidden-files: true
  platform:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: Replay the golden traces
        run: node .ci/replay-golden.js
      - name: Fuzz a scenario file
        run: node bin/splitbrain.js fuzz examples/cache-and-store.yaml --runs 20
      - name: Test the simulation and the file system of programs
        # The other tests need signals, symbolic links or a POSIX shell.
        if: runner.os == 'Windows'
        run: npm test -- tests/engine tests/protocols tests/checkers tests/programs/javascript/fs/shown-files.test.ts
      - run: npm test
        if: runner.os != 'Windows'
      - name: Test the code that depends on Node's internals
        if: runner.os != 'Windows'
        # Without the variable, a test is skipped if it needs a program that is not installed.
        run: env -u CI npm run test:full -- tests/programs/javascript tests/host/input
