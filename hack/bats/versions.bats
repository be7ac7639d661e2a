# The supported versions of client-go and controller-runtime. Each set of module versions takes minutes to compile.
# suite-versions.bats does the same for envtest suites. The other files use client-go 0.34.
#
# client-go 0.37 runs with --plain-go because vmreplay uses that version, so it is already compiled for the unpatched runtime.

# bats file_tags=night,builds

setup() {
  load helpers
  load gate
  load manager
}

# check_manager FLAG... runs the controller-runtime fixture. A scenario fails without the patch
# that owns it, all scenarios pass with all patches, and repeated runs are identical.
check_manager() {
  vmreplay run "${manager[@]}" --binding "$binding" --patches "$series" "$@" \
    --variant without-retry-unknown-node --repeat 3 --verbose "$scenarios/node-unknown.yaml"
  assert_exit 0
  assert_line --regexp '^node-unknown +without-retry-unknown-node +fail +expected'
  vmreplay run "${manager[@]}" --binding "$binding" --patches "$series" "$@" --repeat 3 --verbose "$scenarios"
  assert_exit 0
  assert_line --regexp '^bound-later +all +pass +expected'
  assert_line --regexp '^node-unknown +all +pass +expected'
  assert_line --regexp '^note-removed +all +pass +expected'
}

# check_portmover FLAG... runs the client-go fixture. A scenario fails without the patch that owns
# it, and passes with all patches.
check_portmover() {
  local scenario=$portmover_scenarios/target-pod-not-created.yaml
  vmreplay run "${portmover[@]}" "$@" --variant without-retry-missing-pod "$scenario" --verbose
  assert_exit 0
  assert_line --regexp '^target-pod-not-created +without-retry-missing-pod +fail +expected'
  vmreplay run "${portmover[@]}" "$@" "$scenario" --verbose
  assert_exit 0
  assert_line --regexp '^target-pod-not-created +all +pass +expected'
}

@test "controller-runtime 0.22" { check_manager; }
@test "controller-runtime 0.23" { check_manager --modfile go-0.35.mod; }
@test "controller-runtime 0.24" { check_manager --modfile go-0.36.mod; }
@test "controller-runtime 0.25" { check_manager --modfile go-0.37.mod --plain-go; }
@test "client-go 0.35" { check_portmover --modfile go-0.35.mod; }
@test "client-go 0.36" { check_portmover --modfile go-0.36.mod; }
@test "client-go 0.37" { check_portmover --modfile go-0.37.mod --plain-go; }

# Each controller has its own module, client-go version and process. They share one clock.
@test "controllers on client-go 0.34 and 0.37 share one cluster, and 200 runs are identical" {
  cd "$checkout/sim/cmd/vmreplay/testdata/lines"
  vmreplay run moved-and-noted.yaml --repeat 200 --verbose
  assert_exit 0
  assert_line --regexp '^moved-and-noted +all +pass +expected'
  vmreplay matrix moved-and-noted.yaml
  assert_line --regexp '^moved-and-noted .*red'
}

# Streamed lists need client-go 0.35 or later with the patched runtime.
@test "generated scenarios stream their lists, and scenarios without the setting do not" {
  load leaders
  elected_webapp
  sed 's|^module .*|module example.com/webapp|' "$checkout/fixtures/examples/manager/go-0.37.mod" >go.mod
  cp "$checkout/fixtures/examples/manager/go-0.37.sum" go.sum
  vmreplay try --kind WebApp --histories 0 --budget 7 --keep kept
  assert_exit 0
  local scenario=kept/scenarios/webapp-restarted.yaml
  vmreplay show "$scenario" --trees kept/trees.yaml --points
  assert_output --regexp 'operator: deliver WebApp .*BOOKMARK #2'
  refute_output --partial 'operator: list WebApp'
  vmreplay run "$scenario" --trees kept/trees.yaml --repeat 3
  assert_exit 0

  sed -i '/client-go.streamedLists/d' "$scenario"
  vmreplay show "$scenario" --trees kept/trees.yaml --points
  assert_output --partial 'operator: list WebApp #2'
}
