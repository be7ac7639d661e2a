# A nightly search of an operator in a GitHub Actions matrix. One job builds a bundle, four jobs without Go or
# a checkout each run a shard of it, and the last merges them. The workflow fails if there is a new finding.
# The artifact "found" has a regression test for each.
#
# A shard whose process dies is continued at once. After a timeout, "Re-run failed jobs" continues it.
# See README.md.
#
# Each job lifts Ubuntu's restriction of user namespaces, which isolate the programs that the operator starts. On
# self-hosted runners that is left to their owner. See docs/reference/limits.md#isolation.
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
  VMREPLAY_PACKAGE: github.com/vmreplay/vmreplay/sim/cmd/vmreplay@latest # pin a version: the cache keeps the first build
  GO: "1.27.3" # the bundle and the merge need the same one
  BUDGET: "2000"
  SEED: ${{ inputs.seed || github.run_number }}
  CGO_ENABLED: "0" # the merge then reuses the packages that were compiled for the bundle

jobs:
  bundle:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0} # upgrade scenarios need the tags
      - uses: actions/setup-go@v7
        with: {go-version: "${{ env.GO }}", cache: false}
      - uses: actions/cache@v6
        id: program
        with:
          path: ${{ runner.temp }}/search/vmreplay
          key: search-${{ runner.arch }}-${{ env.VMREPLAY_PACKAGE }}
      - if: steps.program.outputs.cache-hit != 'true'
        run: GOBIN="$RUNNER_TEMP/search" GOCACHE="$RUNNER_TEMP/build" GOMODCACHE="$RUNNER_TEMP/modules" go install -modcacherw "$VMREPLAY_PACKAGE"
      - uses: actions/cache@v6
        id: builds
        with:
          path: |
            ~/.cache/go-build
            ~/go/pkg/mod
          key: search-go-${{ runner.arch }}-${{ env.GO }}-${{ env.VMREPLAY_PACKAGE }}-${{ hashFiles('**/go.mod') }}
      - if: steps.builds.outputs.cache-hit == 'true' # or Go deletes the restored entries when they are five days old
        run: date +%s > ~/.cache/go-build/trim.txt
      - if: runner.environment == 'github-hosted'
        run: sudo -n sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 || echo "::notice::Programs that the operator starts may not be isolated."
      - name: bundle
        run: |
          "$RUNNER_TEMP/search/vmreplay" bundle --out "$RUNNER_TEMP/search/operator.bundle"
      - uses: actions/upload-artifact@v7
        with: {name: search, path: "${{ runner.temp }}/search"}

  shard:
    needs: bundle
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    env:
      SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
    steps:
      - uses: actions/download-artifact@v8
        with: {name: search}
      - uses: actions/cache/restore@v6
        with:
          path: shards
          key: shard-${{ github.run_id }}-${{ matrix.shard }}-${{ github.run_attempt }}
          restore-keys: shard-${{ github.run_id }}-${{ matrix.shard }}-
      - if: runner.environment == 'github-hosted'
        run: sudo -n sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 || echo "::notice::Programs that the operator starts may not be isolated."
      - name: shard
        timeout-minutes: 340 # less than the job's limit, so that the journal is saved
        run: |
          chmod +x vmreplay
          search() { ./vmreplay try operator.bundle --shard "$SHARD" --out shards --budget "$BUDGET" --seed "$SEED"; }
          search || search || search
      - uses: actions/cache/save@v6
        if: failure() || cancelled()
        with:
          path: shards
          key: shard-${{ github.run_id }}-${{ matrix.shard }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        with: {name: "shard-${{ matrix.shard }}", path: shards, overwrite: true}

  merge:
    needs: shard
    runs-on: ubuntu-24.04
    steps:
      # In a checkout, findings name the repository's own files.
      - uses: actions/checkout@v7
        with: {fetch-depth: 0}
      - uses: actions/setup-go@v7
        with: {go-version: "${{ env.GO }}", cache: false}
      - uses: actions/cache/restore@v6
        id: builds
        with:
          path: |
            ~/.cache/go-build
            ~/go/pkg/mod
          key: search-go-${{ runner.arch }}-${{ env.GO }}-${{ env.VMREPLAY_PACKAGE }}-${{ hashFiles('**/go.mod') }}
      - if: steps.builds.outputs.cache-hit == 'true' # or Go deletes the restored entries when they are five days old
        run: date +%s > ~/.cache/go-build/trim.txt
      - uses: actions/download-artifact@v8
        with: {path: "${{ runner.temp }}/artifacts"}
      - if: runner.environment == 'github-hosted'
        run: sudo -n sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 || echo "::notice::Programs that the operator starts may not be isolated."
      - name: merge
        run: |
          chmod +x "$RUNNER_TEMP/artifacts/search/vmreplay"
          "$RUNNER_TEMP/artifacts/search/vmreplay" merge "$RUNNER_TEMP"/artifacts/shard-* --out found --report github --format summary >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: found, path: found, if-no-files-found: ignore, overwrite: true}
