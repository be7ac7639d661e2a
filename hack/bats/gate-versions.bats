# The fixture tree on the oldest and the newest line of client-go from 0.34 to 0.37, without
# a change of the tree: each is a go.mod of its own. The last one is vmreplay's, too, and has
# been compiled with the Go as it is. night-versions.bats has those between.

setup() {
  load helpers
  load gate
  load versions
}

@test "client-go 0.34" { replays; }
@test "client-go 0.37" { replays --modfile go-0.37.mod --plain-go; }

# Each has its own module, its own client-go and its own process, and one clock.
@test "controllers on client-go 0.34 and 0.37 act in one cluster, the same 200 times" {
  cd "$checkout/sim/cmd/vmreplay/testdata/lines"
  vmreplay run moved-and-noted.yaml --repeat 200 --verbose
  assert_exit 0
  assert_line --regexp '^moved-and-noted +all +pass +expected'
  vmreplay matrix moved-and-noted.yaml
  assert_line --regexp '^moved-and-noted .*red'
}

@test "each go.mod has the version that it is called after" {
  local version
  for version in 0.35 0.36 0.37; do
    grep -q "k8s.io/client-go v$version\." "$checkout/fixtures/tree/go-$version.mod" || fail "$version"
  done
  grep -q 'k8s.io/client-go v0.34\.' "$checkout/fixtures/tree/go.mod"
}

# pins prints the modules of a go.mod with their versions.
pins() { sed -nE 's/^(require )?\s*([^ ]+) (v[0-9][^ ]*).*/\2 \3/p' "$1" | sort; }

@test "the real servers and the newest trees have the versions of vmreplay, so that nothing is compiled twice" {
  local other
  for other in hack/envtest/go.mod fixtures/tree/go-0.37.mod fixtures/manager/go-0.37.mod; do
    run awk '{ n++ } $2 != $3; END { if (n < 20) print "only", n, "in common" }' <(join <(pins "$checkout/go.mod") <(pins "$checkout/$other"))
    assert_output ''
  done
}
