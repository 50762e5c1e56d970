# A GitHub Actions workflow that fuzzes each pull request. Copy it to .github/workflows/, and name your scenario file.
# If a seed fails, the run's artifact has the minimized repro and failure.html, which opens in any browser. A
# handler that never returns has only the repro. An undecided campaign fails the job too.
# The artifact `coverage` is an lcov file with the functions and branches that ran.
name: Fuzz

on: pull_request

permissions:
  contents: read

jobs:
  fuzz:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: npm ci
      - run: npx splitbrain fuzz scenario.yaml --time 5m --out failure --coverage
      - if: always() && hashFiles('failure/lcov.info') != ''
        uses: actions/upload-artifact@v4
        with:
          name: coverage
          path: failure/lcov.info
      - if: failure() && hashFiles('failure/*.json') != ''
        # The status is 1 because the failure happens again.
        run: npx splitbrain replay --html failure/failure.html || test $? = 1
      - if: failure() && hashFiles('failure/*.json') != ''
        uses: actions/upload-artifact@v4
        with:
          name: failure
          path: failure
