# Suites under the ginkgo command and gotestsum, with the versions in fixtures/examples/suite/versions, and on machines that are
# set up in other ways. Most of these suites import no Kubernetes, but each Go release compiles its standard library again.

# bats file_tags=night,builds

setup() {
  load helpers
  load gate
  load suite-checks
  mkdir -p "$tree"
  cd "$tree"
}

# use_ginkgo_of NAME creates a module with the Go release and the Ginkgo of versions/NAME.mod.
use_ginkgo_of() {
  local versions=$checkout/fixtures/examples/suite/versions/$1.mod
  GOTOOLCHAIN=$(sed -n 's/^toolchain //p' "$versions")
  export GOTOOLCHAIN
  use_ginkgo "$(awk '$1 == "github.com/onsi/ginkgo/v2" { print $2 }' "$versions")"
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
  use_ginkgo_of oldest
  check_ginkgo
  check_stock_verdicts
}

@test "the ginkgo command works with the newest Go and Ginkgo, which compares the specs of its processes" {
  use_ginkgo_of newest
  check_ginkgo
  check_stock_verdicts
  MISTAKE='random name' under_ginkgo 1 --procs=2
  assert grep -q 'built different spec trees' <<<"$output$stderr"
}

@test "gotestsum reruns a failed test after a slow build, with the oldest Go" {
  use_ginkgo_of oldest
  check_gotestsum
}

@test "gotestsum reruns a failed test after a slow build, with the newest Go" {
  use_ginkgo_of newest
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
    for method in $(sed -n 's/^func (e \*Env) \([A-Z][A-Za-z]*\)(.*/\1/p' "$checkout"/sim/internal/agent/*.go); do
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
