# Source trees with several go.mod files, one for each supported version of client-go.
# versions.bats runs the fixtures with each of them.

setup() {
  load helpers
  load gate
}

@test "--modfile selects another go.mod" {
  small_tree
  mv "$work/tree/go.mod" "$work/tree/other.mod"
  echo 'this is no go.mod' >"$work/tree/go.mod"
  vmreplay run "${small_flags[@]}" --modfile other.mod "$work/scenarios" --verbose
  assert_exit 0
  assert_line --regexp '^source +all +pass +expected'
}

@test "each go.mod requires the client-go version in its file name" {
  local version
  for version in 0.35 0.36 0.37; do
    grep -q "k8s.io/client-go v$version\." "$checkout/fixtures/examples/tree/go-$version.mod" || fail "$version"
  done
  grep -q 'k8s.io/client-go v0.34\.' "$checkout/fixtures/examples/tree/go.mod"
}

# requirements FILE prints the modules that a go.mod requires, with their versions.
requirements() { sed -nE 's/^(require )?\s*([^ ]+) (v[0-9][^ ]*).*/\2 \3/p' "$1" | sort; }

@test "the real servers and the newest trees use vmreplay's module versions, so nothing is compiled twice" {
  local other
  for other in hack/envtest/go.mod fixtures/examples/tree/go-0.37.mod fixtures/examples/manager/go-0.37.mod; do
    run awk '{ n++ } $2 != $3; END { if (n < 20) print "only", n, "in common" }' <(join <(requirements "$checkout/go.mod") <(requirements "$checkout/$other"))
    assert_output ''
  done
}
