# With its default budget, try reports each mistake of fixtures/webapp exactly once, and nothing else.
# histories.bats has the short searches.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/webapp"
}

# finds_once MISTAKE TEXT expects exactly one finding, and the text in the output.
finds_once() {
  vmreplay try -- "--mistake=$1"
  assert_exit 1
  assert_line --regexp '^done +1 new finding,'
  assert_output --partial "$2"
}

@test "a full search finds nothing in the correct webapp" {
  vmreplay try
  assert_exit 0
}

@test "a full search finds nothing for conflict-returns-nil" {
  vmreplay try -- --mistake=conflict-returns-nil
  assert_exit 0
}

@test "a full search reports foreground once" {
  finds_once foreground 'is created again while its owner is being deleted'
}

@test "a full search reports unwatched-child once" {
  finds_once unwatched-child 'PodDisruptionBudget shop is not restored'
}

@test "a full search reports renamed-child once" {
  finds_once renamed-child 'is left behind after WebApp shop changes'
}

@test "a full search reports sticky-field once" {
  finds_once sticky-field 'Deployment shop keeps an old value'
}

@test "a full search reports ignored-update once" {
  finds_once ignored-update 'Deployment shop is not updated after the WebApp changes'
}

@test "a full search reports nil-field once" {
  finds_once nil-field 'nil pointer dereference'
}

@test "a full search reports missing-verb once" {
  finds_once missing-verb 'deletecollection configmaps'
}

@test "a full search reports node-error-dropped once" {
  finds_once node-error-dropped 'patching Node'
}

@test "the histories of a schema with 20,000 fields are bounded" {
  cd "$checkout"
  run go test ./sim/internal/workload/histories -run '^TestThousandsOfFields$' -v -fields 20000
  assert_success
  assert_line --regexp '^--- PASS: TestThousandsOfFields'
}
