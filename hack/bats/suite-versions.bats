# envtest suites with the versions in fixtures/examples/suite/versions, and for other platforms. Each test compiles the standard
# library and client-go again, which takes minutes.

# bats file_tags=night,builds

setup() {
  load helpers
  load gate
  load latest
  cp -r "$checkout/fixtures/examples/suite" "$tree"
  cd "$tree"
  binary=$BATS_TEST_TMPDIR/controller.test
}

# use_versions NAME selects the modules and the Go release of versions/NAME.mod.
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

# check_goroutines finds a race that needs a stall, and a data race.
check_goroutines() {
  fully_patched_test 1 -C "$checkout/fixtures/examples/goroutines" -race --budget 12 ./testdata/tickets
  assert_output --partial 'stalls for'
  assert_output --partial 'has a data race'
}

# cross_compile OS ARCHITECTURE builds a suite. Even a stripped binary has the names of its functions, so they show that
# the runtime and each library are patched.
cross_compile() {
  GOOS=$1 GOARCH=$2 CGO_ENABLED=0 fully_patched_test 0 -vet=off -c -o "$binary" ./controller
  local name
  for name in 'runtime.chooseMode' 'vmreplay/guest.Main' '(*Environment).vmreplaySimulate' \
    '(*vmreplayReporter).DidRun' '(*AsyncAssertion).vmreplayLimits'; do
    assert grep -qF "$name" "$binary"
  done
}

# bytes_at OFFSET COUNT prints bytes of the binary in hexadecimal.
bytes_at() { od -An -tx1 -j "$1" -N "$2" "$binary" | tr -d ' '; }

@test "a suite and its search work with the oldest Go and libraries" {
  use_versions oldest
  check_suite
  check_search
  check_goroutines
}

@test "a suite and its search work with the newest Go and libraries" {
  use_versions newest
  check_suite
  check_search
  check_goroutines
}

# This test learns of a release before the users do, so it may fail without any change of vmreplay.
@test "a suite, its search and its replays work with the latest releases of the libraries" {
  use_versions newest
  pin_pprof
  go get github.com/onsi/{ginkgo/v2,gomega}@latest sigs.k8s.io/controller-runtime@latest \
    k8s.io/{api,apiextensions-apiserver,apimachinery,client-go}@latest
  go list -mod=mod -deps -test ./controller ./testdata/races >/dev/null # go mod tidy would also need the libraries' own tests
  go list -m github.com/onsi/{ginkgo/v2,gomega} sigs.k8s.io/controller-runtime k8s.io/client-go | sed 's/^/# /' >&3
  check_suite
  check_search
}

@test "a patched suite compiles for linux/arm64" {
  cross_compile linux arm64
  assert_equal "$(bytes_at 0 4)" 7f454c46 # ELF
  assert_equal "$(bytes_at 18 2)" b700    # EM_AARCH64
}

@test "a patched suite compiles for darwin/arm64" {
  cross_compile darwin arm64
  assert_equal "$(bytes_at 0 4)" cffaedfe # 64-bit Mach-O
  assert_equal "$(bytes_at 4 4)" 0c000001 # CPU_TYPE_ARM64
}
