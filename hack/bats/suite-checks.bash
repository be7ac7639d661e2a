# Checks of suites that the night repeats with several versions of Go and of the libraries.

# pin_pprof keeps the module in the current folder at the example's version of pprof. Ginkgo asks for a recent commit of
# pprof, which a mirror may not have yet.
pin_pprof() {
  local pprof=github.com/google/pprof
  go mod edit -replace "$pprof=$pprof@$(awk -v module=$pprof '$1 == module { print $2 }' "$checkout/fixtures/examples/suite/go.mod")"
}

# enter_example enters a copy of fixtures/examples/suite, and names the file for its test binary.
enter_example() {
  cp -r "$checkout/fixtures/examples/suite" "$tree"
  cd "$tree"
  binary=$BATS_TEST_TMPDIR/controller.test
}

# use_versions NAME gives that copy the modules and the Go release of versions/NAME.mod.
use_versions() {
  cp "versions/$1.mod" go.mod
  cp "versions/$1.sum" go.sum
  # vmreplay may prefer the installed Go to a toolchain line, but never to this variable.
  GOTOOLCHAIN=$(sed -n 's/^toolchain //p' go.mod)
  export GOTOOLCHAIN
  go mod download
}

# fully_patched_test CODE ARGUMENT... runs vmreplay test, and expects the exit code and no warning about the build.
fully_patched_test() {
  vmreplay test --date 2026-05-01 "${@:2}"
  assert_exit "$1"
  refute_stderr --partial 'left out'
  refute_stderr --partial 'has not been tested'
}

# check_suite runs a suite with CRDs and webhooks.
check_suite() {
  fully_patched_test 0 -o "$binary" ./controller
  assert_stderr --partial '5 passed, 0 failed, 0 skipped'
  assert_equal "$(go version "$binary")" "$binary: $GOTOOLCHAIN"
}

# planted NAME prints the file and the line of a planted race.
planted() { grep -n "// race: $1\$" testdata/races/*.go | cut -d: -f1,2; }

# check_search finds, saves and replays three races that need different patches. For example, a write can fail only if
# work queues are traced, and the line of a stale read is known only if the cache reports its reads.
check_search() {
  fully_patched_test 1 ./testdata/races -ginkgo.focus='pull secret' --budget 12 # as in the README
  assert_output --regexp 'bug of the controller +3156fee2'

  local specs=(./testdata/races '-ginkgo.focus=region|pull secret|may read pods')
  fully_patched_test 1 "${specs[@]}" --budget 16 --save --format json
  run -0 json 'd[0].findings.map(f => f.race.class + " " + f.code[0].at[0])'
  assert_line "controller $(planted error) Region.Reconcile"
  assert_line "controller $(planted watch) Registry.Reconcile"
  assert_line "test $(planted read) expectAccess"
  assert_equal "${#lines[@]}" 3

  fully_patched_test 1 "${specs[@]}"
  assert_stderr --partial '3 passed, 0 failed'
  assert_stderr --partial 'saved in testdata/races/testdata/vmreplay/'
  assert_stderr --partial '3 findings failed again'
  refute_stderr --partial 'similar' # the saved schedules themselves must fail

  FIXED=all fully_patched_test 0 "${specs[@]}" --strict
  assert_equal "$(grep -c 'no longer fails' <<<"$stderr")" 3
}

# use_ginkgo VERSION enters a new module with the ginkgo command and testdata/runner. go mod tidy would also need the modules of
# Ginkgo's own tests.
use_ginkgo() {
  mkdir -p "$tree"
  cd "$tree"
  go mod init example.com/tools
  pin_pprof
  go get -tool "github.com/onsi/ginkgo/v2/ginkgo@$1"
  cp -r "$checkout/fixtures/examples/suite/testdata/runner" .
  go list -mod=mod -deps -test ./runner >/dev/null # the library imports modules that the command does not
}

# under_ginkgo CODE FLAG... runs the ginkgo command, and expects the exit code and no warning about the build.
under_ginkgo() {
  vmreplay test --simulate --date 2026-05-01 -- go tool ginkgo --no-color --seed=1 "${@:2}" ./runner
  assert_exit "$1"
  refute_stderr --partial 'left out'
}

check_ginkgo() {
  under_ginkgo 0 -v --repeat=2
  assert_stderr --partial '12 passed, 0 failed'
  assert_equal "$(grep -o 'draws [0-9]*' <<<"$output" | sort -u | wc -l)" 3

  under_ginkgo 0 --procs=2 --junit-report=junit.xml
  assert_output --partial 'Ran 4 of 4 Specs'
  assert_output --partial 'through log'
  assert_stderr --partial '4 passed, 0 failed'
  assert grep -q 'through log' junit.xml
  assert grep -q 'through fmt' junit.xml
  assert grep -q 'last line' junit.xml
  local trace
  trace=$(grep -o 'trace [0-9a-f]*' <<<"$stderr")
  under_ginkgo 0 --procs=2 --junit-report=junit.xml
  assert_stderr --partial "$trace"

  MISTAKE=crash under_ginkgo 1 --procs=2
  assert grep -q 'panic: the goroutine crashes' <<<"$output$stderr"
}

# check_stock_verdicts expects the exit codes of the ginkgo command and of go test with stock Go, and the same from vmreplay.
check_stock_verdicts() {
  local mistake code command
  for mistake in '' crash 'data race'; do
    code=$((${#mistake} > 0))
    for command in 'go tool ginkgo --race --procs=2' 'go test -race -count=1'; do
      MISTAKE=$mistake run "-$code" $command ./runner
      MISTAKE=$mistake vmreplay test --simulate -- $command ./runner
      assert_exit "$code"
    done
  done
}
