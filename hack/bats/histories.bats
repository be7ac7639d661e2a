# try finds the mistakes of fixtures/webapp with generated histories. To save time, most searches here are
# small and end at their finding. night-histories.bats runs them in full.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/webapp"
}

webapp=(--kind WebApp --budget 1 --jobs 1)
noderule=(--kind NodeRule --budget 10 --histories 25 --jobs 1)

# try_until_found ARGUMENT... runs try, interrupts it after its first finding, and sets $status and $output.
try_until_found() {
  local log=$BATS_TEST_TMPDIR/try.log pid
  : >"$log"
  timeout --foreground 20m "$VMREPLAY" try "$@" >"$log" 2>&1 3>&- &
  pid=$!
  until grep -q '^   Replay' "$log" || ! kill -0 "$pid" 2>/dev/null; do sleep 1; done
  kill -INT "$pid" 2>/dev/null || true
  status=0 stderr=''
  wait "$pid" || status=$?
  output=$(<"$log")
}

# assert_one_finding TEXT... expects exactly one finding, and each text in the output.
assert_one_finding() {
  local text
  assert_exit 1
  [[ $(grep -c '^   Replay' <<<"$output") == 1 ]] || fail "expected one finding in: $output"
  for text in "$@"; do
    assert_output --partial "$text"
  done
}

@test "try finds nothing in the histories of the correct webapp" {
  vmreplay try "${webapp[@]}" --histories 24
  assert_exit 0
  assert_line --regexp '^histories +WebApp: [0-9]+ runs without faults'
  vmreplay try "${noderule[@]}"
  assert_exit 0
  assert_line --regexp '^searched +noderule-.*node'
}

@test "try finds children that are created again during a deletion in the foreground" {
  try_until_found "${webapp[@]}" --histories 6 -- --mistake=foreground
  assert_one_finding 'deletes the WebApp in the foreground' 'is created again while its owner is being deleted'
}

@test "try finds the child that a rename leaves behind" {
  try_until_found "${webapp[@]}" --histories 24 -- --mistake=renamed-child
  assert_one_finding 'spec.service' 'is left behind after WebApp shop changes'
}

@test "try finds the field that is never removed" {
  try_until_found "${webapp[@]}" --histories 24 -- --mistake=sticky-field
  assert_one_finding 'spec.podAnnotations' 'Deployment shop keeps an old value'
}

@test "try finds the field whose update is ignored" {
  try_until_found "${webapp[@]}" --histories 24 -- --mistake=ignored-update
  assert_one_finding 'spec.tolerations' 'Deployment shop is not updated after the WebApp changes'
}

@test "try finds the panic for an optional field" {
  try_until_found "${webapp[@]}" --histories 24 -- --mistake=nil-field
  assert_one_finding 'spec.tls' 'nil pointer dereference'
}

@test "try finds the verb that only the removal of a field needs" {
  try_until_found "${webapp[@]}" --histories 24 -- --mistake=missing-verb
  assert_one_finding 'spec.config' 'deletecollection configmaps'
}

@test "try finds the dropped error by searching the history of a node" {
  try_until_found "${noderule[@]}" -- --mistake=node-error-dropped
  assert_one_finding 'pool=gpu' 'patching Node node-new fails once'
}

@test "try finds the unwatched child once, and saves a regression test for it" {
  local keep=$BATS_TEST_TMPDIR/keep hash
  vmreplay try "${webapp[@]}" --histories 8 --keep "$keep" -- --mistake=unwatched-child
  assert_one_finding 'PodDisruptionBudget shop is not restored'

  vmreplay run "$keep"/found/*.yaml --trees "$keep/trees.yaml" --format json
  assert_exit 1
  hash=$(json 'd.results.map(r => r.hash)')
  assert_regex "$hash" '^[0-9a-f]{8,}$'
  vmreplay run "$keep"/found/*.yaml --trees "$keep/trees.yaml" --format json
  assert_exit 1
  assert_equal "$(json 'd.results.map(r => r.hash)')" "$hash"

  sed -i 's/--mistake=unwatched-child/--mistake=/' "$keep/trees.yaml"
  vmreplay run "$keep"/found/*.yaml --trees "$keep/trees.yaml"
  assert_exit 0
}

@test "an ignore entry in vmreplay.yaml silences a finding" {
  cp -r . "$BATS_TEST_TMPDIR/webapp"
  cd "$BATS_TEST_TMPDIR/webapp"
  cat >vmreplay.yaml <<'END'
apiVersion: vmreplay/v1alpha1
kind: Project
ignore:
  - {kind: PodDisruptionBudget, reason: administrators may remove it}
END
  vmreplay try "${webapp[@]}" --histories 8 -- --mistake=unwatched-child
  assert_exit 0
  assert_line --regexp '^histories +WebApp: [0-9]+ runs without faults'
}
