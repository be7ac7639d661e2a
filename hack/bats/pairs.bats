# fixtures/pairs has pairs of mistakes with one symptom. Accepting one must not hide the other.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/pairs"
  baseline=$BATS_TEST_TMPDIR/baseline.yaml
}

search=(--budget 1 --histories 20 --jobs 1)

# assert_apart ACCEPTED OTHER expects that a baseline with the first mistakes passes them, and fails the second ones.
assert_apart() {
  rm -f "$baseline"
  vmreplay try "${search[@]}" --baseline "$baseline" --update-baseline -- --mistake="$1"
  assert_equal "$(grep -c ' id: ' "$baseline")" 1
  vmreplay try "${search[@]}" --baseline "$baseline" -- --mistake="$2"
  assert_exit 1
  assert_line --regexp '^done +1 new finding,'
}

# ids prints the IDs of the findings of a search.
ids() {
  "$VMREPLAY" try --format json "$@" 2>/dev/null | node -e '
    const found = JSON.parse(require("fs").readFileSync(0));
    console.log((found.reports ?? found).flatMap(r => r.findings.map(f => f.id)).sort().join(" "))'
}

@test "pairs has the module versions of the webapp fixture" {
  assert_equal "$(tail -n +2 go.mod)" "$(tail -n +2 ../webapp/go.mod)"
}

# In make test: "two mistakes give two findings..." in grouping.bats accepts one of them. TestRecordedMistakes pins the
# IDs of this pair, and TestAcceptedFindingHidesNoOtherMistake has one message for two mistakes.
# bats test_tags=night
@test "an accepted mistake does not hide a new one beside it with the same symptom" {
  # The recorded runs of rootcause pin this ID for image-once.
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses: [{id: "5f44d7b6", reason: known}]\n' >"$baseline"
  vmreplay try "${search[@]}" --baseline "$baseline" -- --mistake=image-once,placement-once
  assert_exit 1
  assert_line --regexp '^done +1 new finding, 1 known'
  assert_output --partial 'setPlacement'
}

# bats test_tags=night
@test "with either mistake of a pair in the baseline, the other fails the gate" {
  local pair
  for pair in skips-unexposed:wants-label waits-for-ready:creates-only image-once:placement-once; do
    assert_apart "${pair%:*}" "${pair#*:}"
    assert_apart "${pair#*:}" "${pair%:*}"
  done
}

# bats test_tags=night
@test "each mistake keeps its ID over three seeds and two budgets" {
  local mistake seed histories first
  for mistake in skips-unexposed wants-label waits-for-ready creates-only image-once placement-once merges agent-once keeps-finalizer; do
    first=$(ids "${search[@]}" -- --mistake=$mistake)
    [[ $first =~ ^[0-9a-f]{8}$ ]] || fail "expected one finding for $mistake, found: $first"
    for seed in 1 2 3; do
      for histories in 20 40; do
        assert_equal "$mistake $(ids --budget $((histories / 20)) --histories $histories --seed $seed -- --mistake=$mistake)" "$mistake $first"
      done
    done
  done
}
