# The parts of `make night` as parallel jobs. Findings and test results are uploaded.
name: night
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  night:
    name: ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        target: [night-race, night-bats, night-conformance, night-mutants, night-repeat, night-search]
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
            .cache/results/
            out/night/
