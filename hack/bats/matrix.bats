# The ownership matrix: which patch makes which scenario pass. Without a patch, only the scenarios
# that it owns fail. The two control scenarios always pass.

setup() { load helpers; }

# assert_row SCENARIO NONE SCHEDULING-RETRY TARGET-POD-RETRY BOTH WAKE checks the scenario's cell
# for each variant.
assert_row() {
  vmreplay matrix "$(ovn_scenario "$1")" --format json
  assert_exit 0
  assert_equal "$(json d.rows.length)" 1
  assert_equal "$(json 'd.rows[0].scenario')" "$1"
  assert_equal \
    "$(json '["none", "scheduling-retry", "target-pod-retry", "both", "wake"].map(v => v + " " + d.rows[0].cells[v])')" \
    "none $2
scheduling-retry $3
target-pod-retry $4
both $5
wake $6"
  assert_equal "$(json 'Object.keys(d.rows[0].cells).length')" 5
}

@test "target pod not created: owned by the target pod retry" {
  assert_row target-pod-not-created red red green green green
}

@test "source node unknown: owned by the scheduling retry" {
  assert_row source-node-unknown red green red green green
}

@test "target node unknown: owned by the scheduling retry" {
  assert_row target-node-unknown red green red green green
}

@test "both nodes unknown: owned by the scheduling retry" {
  assert_row both-nodes-unknown red green red green green
}

@test "already scheduled: green with any patches" {
  assert_row already-scheduled green green green green green
}

@test "same node: green with any patches" {
  assert_row same-node green green green green green
}

@test "the built-in scenarios give the same rows as their files" {
  local files=() scenario
  for scenario in "${patch_scenarios[@]}"; do files+=("$(ovn_scenario "$scenario")"); done
  vmreplay matrix "${files[@]}" --format json
  assert_exit 0
  local from_files
  from_files=$(json 'd.rows.map(r => JSON.stringify(r)).sort()')

  cd "$BATS_TEST_TMPDIR"
  vmreplay matrix --label tour --format json
  assert_exit 0
  local line
  while IFS= read -r line; do
    json 'd.rows.map(r => JSON.stringify(r))' | grep -qxF -- "$line" ||
      fail "the built-in scenarios lack the row $line"
  done <<<"$from_files"
}

@test "rows come in the order of the arguments" {
  vmreplay matrix "$(ovn_scenario same-node)" "$(ovn_scenario already-scheduled)" --format json
  assert_exit 0
  assert_equal "$(json 'd.rows.map(r => r.scenario)')" "same-node
already-scheduled"
}

@test "the table shows each variant as a column and each cell as a word" {
  vmreplay matrix "$(ovn_scenario target-pod-not-created)" "$(ovn_scenario same-node)" --format table
  assert_exit 0
  assert_output --regexp 'none +scheduling-retry +target-pod-retry +both +wake'
  assert_output --regexp 'target-pod-not-created +red +red +green +green +green'
  assert_output --regexp 'same-node +green +green +green +green +green'
}

@test "the table is the default format" {
  vmreplay matrix "$(ovn_scenario same-node)"
  assert_exit 0
  local default=$output
  vmreplay matrix "$(ovn_scenario same-node)" --format table
  assert_equal "$default" "$output"
}

# These ten cases were measured on Deckhouse's real controller, with the first and the later
# release of its patch, in the community and the enterprise edition. Green means that the KVVM is
# updated and the pod is recreated.
@test "the model gives the results measured on Deckhouse's controller" {
  vmreplay matrix --label measured --format json
  assert_exit 0
  assert_equal "$(json 'd.rows.map(r => r.scenario + " " + ["vm-placement", "placement", "placement-ee", "level", "level-ee"].map(v => r.cells[v]).join(" "))')" \
    "kubevirt-still-starting green green red green green
own-phase-still-starting red red red green green
pod-deletion-refused red red red green green
pod-not-listed-as-active red red red green green
wrong-affinity green green green green green
wrong-class-node-selector red green green green green
wrong-class-tolerations red green green green green
wrong-node-selector green green green green green
wrong-tolerations green green green green green
wrong-topology-spread red red red green green"
}

@test "a missing VirtualMachineClass is reported and causes no hot loop" {
  vmreplay run "$checkout/scenarios/deckhouse/class-does-not-exist.yaml"
  assert_exit 0
}
