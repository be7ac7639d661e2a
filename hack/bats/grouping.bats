# One mistake is one finding, with an ID that lasts. night-grouping.bats has all mistakes, seeds and budgets.

setup() {
  load helpers
  load gate
  load grouping
  copy_fixture operator
}

small=(--budget 5 --histories 0)

@test "two mistakes give two findings, and the one that is not fixed keeps its ID" {
  local both
  plant deaf
  findings "${small[@]}"
  assert_exit 1
  both=$found
  assert_equal "$(cut -d' ' -f2 <<<"$both" | sort)" $'(*operator).make\n(*operator).reconcile'

  move_lines cmd/widgets.go
  sed -i 's/name: example/name: renamed/' config/samples/widget.yaml
  findings "${small[@]}" --seed 2 -- -mistake=
  assert_equal "$found" "$(grep reconcile <<<"$both")"
}

@test "a baseline entry with a former ID accepts the finding, and an update replaces the ID" {
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses:\n  # ticket 7\n  - {id: d3e04b25, reason: known, owner: storage}\n' >known.yaml
  findings "${small[@]}" --baseline known.yaml --update-baseline
  assert_exit 0
  assert_equal "$(json 'd.flatMap(r => r.findings).map(f => f.known.id)')" d3e04b25
  assert_equal "$(sed '1,/^causes:/d' known.yaml)" $'  # ticket 7\n  - {id: "90ccaf8c", reason: known, owner: storage}'
}
