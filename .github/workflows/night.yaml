# The parts of `make night` as parallel jobs. Findings and test results are uploaded.
name: night
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-24.04
    outputs:
      targets: ${{ steps.list.outputs.targets }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "targets=$(make --no-print-directory night-parts | jq --raw-input --null-input --compact-output '[inputs]')" >>"$GITHUB_OUTPUT"

  night:
    name: ${{ matrix.target }}
    needs: parts
    runs-on: ubuntu-24.04
    # With empty caches, night-builds compiles Kubernetes for six sets of module versions, two other platforms and a release.
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        target: ${{ fromJSON(needs.parts.outputs.targets) }}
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
