# try finds the mistakes of fixtures/examples/webapp with generated histories. Each search is just large enough
# for its mistake, and runs to its end. mistakes.bats has the other mistakes.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/examples/webapp"
}

webapp=(--kind WebApp --budget 1 --jobs 1)
noderule=(--kind NodeRule --budget 10 --histories 25 --jobs 1)

# assert_one_finding TEXT... expects a complete search with exactly one finding, and each text in the output.
assert_one_finding() {
  local text
  assert_exit 1
  [[ $(grep -c '^   Replay' <<<"$output") == 1 ]] || fail "expected one finding in: $output"
  assert_line --regexp '^done +1 new finding,'
  for text in "$@"; do
    assert_output --partial "$text"
  done
}

# assert_exports CLAIM PAGE expects that export and the page give the steps of the finding in $output, and what they show.
assert_exports() {
  local id script=$BATS_TEST_TMPDIR/repro.sh
  id=$(sed -n 's/^   Replay .* \([0-9a-f]\{8\}\)$/\1/p' <<<"$output")
  vmreplay export "$id" --out "$script"
  assert_exit 0
  bash -n "$script"
  grep -qF "$(grep "^# Expected: $1" "$script" || echo 'no claim')" "$2"
  grep -qF '**Steps with kubectl:**' "$2"
  vmreplay export "$id" --format ginkgo --out -
  assert_exit 0
  assert_line --regexp "^var _ = It\(\"$1\""
  vmreplay export "$id" --out "$script"
  assert_exit 2
  vmreplay export "$id" --out "$BATS_TEST_TMPDIR/repro_test.go"
  assert_exit 2
  assert_stderr --partial 'add --format ginkgo'
}

# bats test_tags=night,commands
@test "try finds the child that a rename leaves behind, and export and the page give its steps" {
  local page=$BATS_TEST_TMPDIR/page.html
  vmreplay try "${webapp[@]}" --histories 18 --verbose --report "html=$page" -- --mistake=renamed-child
  assert_one_finding 'spec.service' 'is left behind after the WebApp changes' ' minor   '
  assert_exports 'Service .* is deleted' "$page"
}

@test "try finds the dropped error by searching the history of a node, and says what it has varied" {
  vmreplay try "${noderule[@]}" --budget 5 --scenario noderule-created --jobs 2 --verbose -- --mistake=node-error-dropped
  assert_one_finding 'pool=gpu' 'patching Node node-new fails once' 'Node selected-1: absent, deleted, late'
}

# assert_kept KEEP MISTAKE expects that the finding in a folder of --keep gives the same run twice, and passes without the mistake.
assert_kept() {
  local keep=$1 hash
  vmreplay run "$keep"/found/*.yaml --trees "$keep/trees.yaml" --format json
  assert_exit 1
  hash=$(json 'd.results.map(r => r.hash)')
  assert_regex "$hash" '^[0-9a-f]{8,}$'
  vmreplay run "$keep"/found/*.yaml --trees "$keep/trees.yaml" --format json
  assert_exit 1
  assert_equal "$(json 'd.results.map(r => r.hash)')" "$hash"

  sed -i "s/-mistake=$2/-mistake=/" "$keep/trees.yaml"
  vmreplay run "$keep"/found/*.yaml --trees "$keep/trees.yaml"
  assert_exit 0
}

# try_order FLAG... searches a copy of fixtures/examples/operator that does not restore a deleted ConfigMap.
try_order() { vmreplay try --budget 1 --scenario widget-created --histories 6 --jobs 1 "$@" -- -mistake=order; }

# enter_operator enters a small copy of fixtures/examples/operator.
enter_operator() {
  cp -r "$checkout/fixtures/examples/operator" "$BATS_TEST_TMPDIR/operator"
  cd "$BATS_TEST_TMPDIR/operator"
  shrink_operator .
}

@test "try finds a child that is not restored once, export gives its steps, and --keep saves a regression test" {
  local keep=$BATS_TEST_TMPDIR/keep page=$BATS_TEST_TMPDIR/page.html
  enter_operator
  try_order --verbose --keep "$keep" --report "html=$page"
  assert_one_finding 'ConfigMap example-0 is not restored'
  assert_exports 'ConfigMap example-0 .*' "$page"
  assert_kept "$keep" order
}

@test "an ignore entry in vmreplay.yaml silences a finding" {
  enter_operator
  cat >vmreplay.yaml <<'END'
apiVersion: vmreplay/v1alpha1
kind: Project
ignore:
  - {kind: ConfigMap, reason: administrators may remove it}
END
  try_order
  assert_exit 0
  read_details
  assert_line --regexp '^histories +Widget: [0-9]+ runs without faults'
}
