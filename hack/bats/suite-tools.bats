# Suites under the ginkgo command and gotestsum, with the versions in fixtures/examples/suite/versions, and on machines that are
# set up in other ways. Most of these suites import no Kubernetes, but each Go release compiles its standard library again.

# bats file_tags=night,builds

setup() {
  load helpers
  load gate
  load latest
  mkdir -p "$tree"
  cd "$tree"
}

# use_versions NAME creates a module with the Go release and the Ginkgo of versions/NAME.mod.
use_versions() {
  local versions=$checkout/fixtures/examples/suite/versions/$1.mod
  GOTOOLCHAIN=$(sed -n 's/^toolchain //p' "$versions")
  export GOTOOLCHAIN
  go mod init example.com/tools
  go get -tool "github.com/onsi/ginkgo/v2/ginkgo@$(awk '$1 == "github.com/onsi/ginkgo/v2" { print $2 }' "$versions")"
  cp -r "$checkout/fixtures/examples/suite/testdata/runner" .
  go mod tidy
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

# check_gotestsum begins with an empty build cache, so that the build reports its progress.
check_gotestsum() {
  GOTOOLCHAIN=local go -C "$checkout/hack/tools/gotestsum" build -o "$BATS_TEST_TMPDIR/gotestsum" gotest.tools/gotestsum
  mkdir flaky
  cat >flaky/flaky_test.go <<'END'
package flaky

import (
	"os"
	"testing"
)

func TestPassesTheSecondTime(t *testing.T) {
	if os.Mkdir("tried", 0o700) == nil {
		t.Fatal("the first attempt fails")
	}
}
END
  GOCACHE=$BATS_TEST_TMPDIR/empty vmreplay test --simulate -- "$BATS_TEST_TMPDIR/gotestsum" --rerun-fails --junitfile junit.xml --packages ./flaky -- -vet=off
  assert_exit 0
  assert_stderr --partial '1 test passed only in a rerun'
  assert grep -q 'errors="0"' junit.xml
}

@test "the ginkgo command works with the oldest Go and Ginkgo" {
  use_versions oldest
  check_ginkgo
}

@test "the ginkgo command works with the newest Go and Ginkgo, which compares the specs of its processes" {
  use_versions newest
  check_ginkgo
  MISTAKE='random name' under_ginkgo 1 --procs=2
  assert grep -q 'built different spec trees' <<<"$output$stderr"
}

@test "the latest ginkgo command works, with its batched builds, its plans and its failure for a data race" {
  go mod init example.com/tools
  pin_pprof
  go get -tool github.com/onsi/ginkgo/v2/ginkgo@latest
  cp -r "$checkout/fixtures/examples/suite/testdata/runner" .
  check_ginkgo

  cp -r runner second
  cp -r runner third
  mkdir .ginkgo
  echo '{"plans": {"all": {"run": [{"packages": ["./..."], "procs": 2}]}}}' >.ginkgo/plans.jsonc
  local flag
  for flag in -r -plan=all; do
    vmreplay test --simulate -- go tool ginkgo "$flag"
    assert_exit 0
    assert_stderr --regexp '3 suites .* 12 passed, 0 failed'
    vmreplay test --simulate --budget 1 -- go tool ginkgo "$flag"
    assert_stderr --partial 'searching 3 suites'
  done

  MISTAKE='data race' under_ginkgo 1 --race
  assert_stderr --partial '3 passed, 1 failed'
  MISTAKE='data race' vmreplay test --simulate -race --budget 2 ./runner
  assert_exit 1
  assert_output --partial 'has a data race'
  refute_output --partial 'without a failed assertion'
}

@test "gotestsum reruns a failed test after a slow build, with the oldest Go" {
  use_versions oldest
  check_gotestsum
}

@test "gotestsum reruns a failed test after a slow build, with the newest Go" {
  use_versions newest
  check_gotestsum
}

@test "a downloaded toolchain works after its module cache has moved" {
  local toolchain cache
  toolchain=golang.org/toolchain@v0.0.1-$(go env GOVERSION).$(go env GOOS)-$(go env GOARCH)
  mkdir -p "../modules/$toolchain"
  cp -rL "$(go env GOROOT)"/{bin,pkg,src,lib,VERSION,go.env} "../modules/$toolchain"
  chmod -R u+w ../modules
  go mod init example.com/tools
  printf 'package tools\n\nimport "testing"\n\nfunc TestNothing(*testing.T) {}\n' >tools_test.go
  for cache in "$BATS_TEST_TMPDIR"/{first,second}; do
    mv ../modules "$cache"
    PATH=$cache/$toolchain/bin:$PATH GOMODCACHE=$cache vmreplay test --simulate -vet=off .
    assert_exit 0
    mv "$cache" ../modules
  done
}

@test "a test that uses replaytest compiles for Windows, with every method of Env" {
  local method
  printf 'module example.com/tools\n\ngo 1.25\n' >go.mod
  mkdir replaytest
  cp "$checkout"/sim/lockstep/replaytest/*.go replaytest
  {
    echo 'package tools; import "example.com/tools/replaytest"'
    echo 'var _, _, _ = replaytest.Run, replaytest.Spec, replaytest.Handle[int, int]'
    for method in $(sed -n 's/^func (e \*Env) \([A-Z][A-Za-z]*\)(.*/\1/p' "$checkout"/sim/lockstep/*.go); do
      echo "var _ = (*replaytest.Env).$method"
    done
  } >tools.go
  assert grep -q Transport tools.go
  GOOS=windows go build .
  GOOS=windows run -1 go -C "$checkout" build ./sim/lockstep
  assert_output --partial 'does_not_support_Windows'
}

# On macOS, TMPDIR is below /var, which is a link to /private/var. The caches keep their paths, or Kubernetes would be compiled again.
# LINKED_TESTS selects some of the tests.
@test "the tests of suites pass with TMPDIR, the home and the checkout behind symbolic links" {
  mkdir -p private/var/{tmp,home}
  ln -s private/var var
  ln -s "$(realpath "$checkout")" private/var/checkout
  GOMODCACHE=$(go env GOMODCACHE)
  GOENV=$(go env GOENV)
  VMREPLAY_UNDER_TEST=$(realpath "$VMREPLAY")
  export GOMODCACHE GOENV VMREPLAY_UNDER_TEST XDG_CACHE_HOME=${SHARED_BUILDS%/vmreplay-tests/builds}
  cd var/checkout
  TMPDIR=$tree/var/tmp HOME=$tree/var/home run go test -vet=off -count=1 -timeout 1h -run "${LINKED_TESTS:-.}" ./sim/cmd/vmreplay/internal/suitetest
  assert_success
  refute_output --partial 'no tests to run'
}
