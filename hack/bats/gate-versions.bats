# Source trees with several go.mod files, one for each supported version of client-go.
# night-versions.bats runs the fixtures with each of them.

setup() {
  load helpers
  load gate
  load versions
}

@test "--modfile selects another go.mod" {
  small_tree
  mv "$work/tree/go.mod" "$work/tree/other.mod"
  echo 'this is no go.mod' >"$work/tree/go.mod"
  vmreplay run "${small_flags[@]}" --modfile other.mod "$work/scenarios" --verbose
  assert_exit 0
  assert_line --regexp '^source +all +pass +expected'
}

# Each controller has its own module, client-go version and process. They share one clock.
# The test compiles controller-runtime 0.25 with the patched runtime, which takes minutes.
# bats test_tags=night
@test "controllers on client-go 0.34 and 0.37 share one cluster, and 200 runs are identical" {
  cd "$checkout/sim/cmd/vmreplay/testdata/lines"
  vmreplay run moved-and-noted.yaml --repeat 200 --verbose
  assert_exit 0
  assert_line --regexp '^moved-and-noted +all +pass +expected'
  vmreplay matrix moved-and-noted.yaml
  assert_line --regexp '^moved-and-noted .*red'
}

@test "each go.mod requires the client-go version in its file name" {
  local version
  for version in 0.35 0.36 0.37; do
    grep -q "k8s.io/client-go v$version\." "$checkout/fixtures/tree/go-$version.mod" || fail "$version"
  done
  grep -q 'k8s.io/client-go v0.34\.' "$checkout/fixtures/tree/go.mod"
}

# requirements FILE prints the modules that a go.mod requires, with their versions.
requirements() { sed -nE 's/^(require )?\s*([^ ]+) (v[0-9][^ ]*).*/\2 \3/p' "$1" | sort; }

@test "the real servers and the newest trees use vmreplay's module versions, so nothing is compiled twice" {
  local other
  for other in hack/envtest/go.mod fixtures/tree/go-0.37.mod fixtures/manager/go-0.37.mod; do
    run awk '{ n++ } $2 != $3; END { if (n < 20) print "only", n, "in common" }' <(join <(requirements "$checkout/go.mod") <(requirements "$checkout/$other"))
    assert_output ''
  done
}
