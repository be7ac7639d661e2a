# envtest suites with the versions in fixtures/examples/suite/versions, and for other platforms. Each test compiles the standard
# library and client-go again, which takes minutes.

# bats file_tags=night,builds

setup() {
  load helpers
  load gate
  load suite-checks
  enter_example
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
  for name in 'runtime.chooseMode' 'vmreplay/testbinary.Main' '(*Environment).vmreplaySimulate' \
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
