# A nightly search in a GitHub Actions matrix: each of four jobs runs a quarter of
# the schedules, and a fifth merges their reports. The workflow fails if there is a
# finding. The artifact "found" contains a scenario that reproduces each one.
name: search
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: the seed of the search
        default: "1"

env:
  SCENARIOS: scenarios/ovn/live-migration.yaml scenarios/ovn/two-migrations.yaml
  VARIANT: wake
  BUDGET: "40000"
  SEED: ${{ inputs.seed || github.run_number }}

jobs:
  shard:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: make build
      - name: search
        run: |
          status=0
          bin/vmreplay explore $SCENARIOS --variant "$VARIANT" --budget "$BUDGET" --seed "$SEED" \
            --shard "${{ matrix.shard }}/4" --out found --format json > "report-${{ matrix.shard }}.json" || status=$?
          test "$status" -le 1 # 1 means a finding, which the merge job reports
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: |
            report-${{ matrix.shard }}.json
            found/
          if-no-files-found: ignore

  merge:
    needs: shard
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: make build
      - uses: actions/download-artifact@v4
        with:
          pattern: shard-*
          path: shards
          merge-multiple: true
      - uses: actions/upload-artifact@v4
        with:
          name: found
          path: shards/found/
          if-no-files-found: ignore
      - run: bin/vmreplay merge shards/report-*.json
