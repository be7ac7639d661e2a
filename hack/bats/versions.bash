# Checks that must pass with every supported version of client-go and controller-runtime.

manager=(--tree "$checkout/fixtures/manager" --package ./annotate)
binding=$checkout/fixtures/bindings/nodenote_test.go.txt
series="$checkout/fixtures/manager/patches/*.diff"
scenarios=$checkout/fixtures/manager/scenarios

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
