# A GitHub Actions workflow that grades each push to a student's repository. Copy it to .github/workflows/, and set
# ANSWER and EXERCISE. The repository needs splitbrain in its package.json; for a Go program, add actions/setup-go.
# The job fails unless every goal is reached. Its summary shows the feedback, and the artifact has the failing runs.
# Students can edit this file, so take the marks that count from your own run of `grade`.
name: Grade

on: push

permissions:
  contents: read

env:
  ANSWER: exactly-once.ts
  EXERCISE: exactly-once

jobs:
  grade:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: npm ci
      - run: npx splitbrain grade "$ANSWER" --exercise "$EXERCISE" --out feedback
      - if: always() && hashFiles('feedback/*/feedback.txt') != ''
        # Indented lines are a code block, so nothing in the feedback is read as Markdown.
        run: sed 's/^/    /' feedback/*/feedback.txt >> "$GITHUB_STEP_SUMMARY"
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: feedback
          path: feedback
