# The checks of .ci/run as parallel jobs. Pass or fail, the jobs upload the test results, the
# browser's screenshots and timings, and the report of the built-in scenarios.
name: ci
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        target: [lint, test-go, test-race, test-bats, conformance]
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
        with:
          target: ${{ matrix.target }}
      - run: make ${{ matrix.target }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ matrix.target }}
          include-hidden-files: true
          if-no-files-found: ignore
          path: |
            .cache/screenshots/
            .cache/results/

  report:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
        with:
          target: build
      - run: make build
      - run: bin/vmreplay run --jobs 2 --quiet --report html=out/report.html,junit=out/junit.xml,markdown=out/summary.md,github
      - run: cat out/summary.md >> "$GITHUB_STEP_SUMMARY"
        if: always()
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: report
          path: out/

  # One status for branch protection. A skipped job would count as passed, so it always runs.
  gate:
    needs: [check, report]
    if: always()
    runs-on: ubuntu-24.04
    steps:
      - run: test "${{ needs.check.result }} ${{ needs.report.result }}" = "success success"
