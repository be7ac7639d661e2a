# One mistake is one finding, with an ID that lasts. mistakes.bats has all mistakes.

setup() {
  load helpers
  load gate
  load grouping
  copy_fixture operator
}

@test "two mistakes give two findings, accepting one does not hide the other, and the one that is not fixed keeps its ID" {
  local both search=(--budget 3 --scenario 'widget-created,widget-created-first')
  remove_webhook .
  plant deaf
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses: [{id: "90ccaf8c", reason: known}]\n' >known.yaml
  findings "${search[@]}" --baseline known.yaml
  assert_exit 1
  assert_equal "$(json 'd.flatMap(r => r.findings).filter(f => f.known).map(f => f.marked.function)')" '(*operator).make'
  both=$found
  assert_equal "$(cut -d' ' -f2 <<<"$both" | sort)" $'(*operator).make\n(*operator).reconcile'

  move_lines cmd/widgets.go
  sed -i 's/name: example/name: renamed/' config/samples/widget.yaml
  findings "${search[@]}" --seed 2 -- -mistake=
  assert_equal "$found" "$(grep reconcile <<<"$both")"
}

@test "a baseline entry with a former ID accepts the finding, and an update replaces the ID" {
  shrink_operator .
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses:\n  # ticket 7\n  - {id: d3e04b25, reason: known, owner: storage}\n' >known.yaml
  findings --budget 3 --scenario widget-created --baseline known.yaml --update-baseline
  assert_exit 0
  assert_equal "$(json 'd.flatMap(r => r.findings).map(f => f.known.id)')" d3e04b25
  assert_equal "$(sed '1,/^causes:/d' known.yaml)" $'  # ticket 7\n  - {id: "90ccaf8c", reason: known, owner: storage}'
}

@test "an operator that waits for an event which overtook the response is found" {
  shrink_operator .
  vmreplay try --jobs 1 --budget 3 --scenario widget-deleted -- -mistake=stuck
  assert_exit 1
  assert_output --partial 'deleting ConfigMap example-0 succeeds, but the response is 5 ms late'
  assert_output --partial 'in (*operator).remove'
  assert_line --partial 'done       1 new finding, 0 known'
  vmreplay run --repeat 2 "$(sed -n 's/^   Replay   vmreplay run //p' <<<"$output")"
  assert_exit 1
}

@test "a deletion that waits for an absent sidecar is listed apart, leaves no verdict, and hides no mistake" {
  shrink_operator .
  mkdir sidecar
  printf 'package main\n\nimport "k8s.io/client-go/util/workqueue"\n\nfunc main() { workqueue.New().Add("operator.example/backup") }\n' >sidecar/main.go
  sed -i 's|Finalizers), finalizer)|Finalizers), finalizer, "operator.example/backup")|' cmd/widgets.go
  vmreplay try --jobs 1 --budget 1 --scenario widget-deleted -- -mistake=
  assert_exit 3
  assert_line --partial 'done       0 new findings, 0 known, 1 doubtful'
  read_details
  assert_output --regexp $'\ndoubtful   these may be due to what the simulation lacks[^\n]*\n  1\\. The deletion of Widget example never finishes [^\n]*\n     needs sidecar\n'

  cd "$BATS_TEST_TMPDIR"
  mkdir operator/.git
  vmreplay try operator --jobs 1 --budget 1 --scenario widget-created,widget-deleted --format sarif -- -mistake=hasty
  assert_exit 1
  assert_equal "$(json 'd.runs[0].results.map(r => r.level + " " + r.locations[0].physicalLocation.artifactLocation.uri).sort()')" \
    $'error cmd/widgets.go\nnote cmd/widgets.go'
}

@test "explore reports one mistake once, and accepts the IDs of its differing writes" {
  local search=(explore scenarios/conflict-returns-nil.yaml --trees test/trees.yaml --tree conflict-event-dropped --by-mistake --budget 16 --jobs 1 --format json)
  local known=$BATS_TEST_TMPDIR/known.yaml
  cd "$checkout/fixtures/examples/webapp"
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses:\n' >"$known"
  printf '  - {id: %s, scenario: conflict-returns-nil, reason: known}\n' 38f42bea 4ff17b36 >>"$known"
  vmreplay "${search[@]}" --baseline "$known" --update-baseline
  assert_exit 0
  assert_equal "$(json 'd[0].findings.map(f => [f.id, ...f.formerIDs, f.also.length, f.known.reason].join(" "))')" 'd1fbf17c 38f42bea 4ff17b36 1 known'
  assert_equal "$(sed '1,/^causes:/d' "$known")" '  - {id: "d1fbf17c", scenario: conflict-returns-nil, reason: known}'
}
