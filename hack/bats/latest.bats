# The latest releases of Ginkgo, Gomega, controller-runtime and client-go. These tests learn of a release before the users do,
# so they may fail without any change of vmreplay. docs/contributing/patches.md explains the repair.

# bats file_tags=night,latest

setup() {
  load helpers
  load gate
  load suite-checks
}

@test "a suite, its search and its replays work with the latest releases of the libraries" {
  enter_example
  use_versions newest
  pin_pprof
  go get github.com/onsi/{ginkgo/v2,gomega}@latest sigs.k8s.io/controller-runtime@latest \
    k8s.io/{api,apiextensions-apiserver,apimachinery,client-go}@latest
  go list -mod=mod -deps -test ./controller ./testdata/races >/dev/null # go mod tidy would also need the libraries' own tests
  go list -m github.com/onsi/{ginkgo/v2,gomega} sigs.k8s.io/controller-runtime k8s.io/client-go | sed 's/^/# /' >&3
  check_suite
  check_search
}

@test "the latest ginkgo command works, with its batched builds, its plans and its failure for a data race" {
  use_ginkgo latest
  check_ginkgo
  check_stock_verdicts

  cp -r runner second
  cp -r runner third
  mkdir .ginkgo
  echo '{"plans": {"all": {"max-procs": 2, "run": [{"packages": ["./..."], "procs": 2}]}}}' >.ginkgo/plans.jsonc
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
