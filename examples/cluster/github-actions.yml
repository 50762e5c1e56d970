# A nightly campaign in four shards. Copy this file to .github/workflows/fuzz.yml, and set SCENARIO and RUNS.
name: Fuzz

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  SCENARIO: raft/stormy
  # The number of seeds in each shard.
  RUNS: 10000

jobs:
  fuzz:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: Run one shard
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
          # Each night gets new seeds: run7-1, run7-2, …
          SEED: run${{ github.run_number }}
        # Status 1 (a violation) and status 3 (undecided) are results, which the merge step reports.
        run: |
          status=0
          node_modules/.bin/splitbrain fuzz "$SCENARIO" --runs "$RUNS" --seed "$SEED" --shard "$SHARD" \
            --keep-going --no-shrink --out shards || status=$?
          case $status in 1 | 3) ;; *) exit $status ;; esac
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: shard-${{ matrix.shard }}
          path: shards/*.campaign
          overwrite: true

  merge:
    needs: fuzz
    # If a shard is missing, merge says so and fails.
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - uses: actions/download-artifact@v4
        with:
          pattern: shard-*
          path: shards
          merge-multiple: true
      - name: Merge the shards
        run: node_modules/.bin/splitbrain merge shards/*.campaign --out repros
      - uses: actions/upload-artifact@v4
        if: ${{ failure() }}
        with:
          name: repros
          path: repros
          overwrite: true
