# fixtures/examples/pairs has pairs of mistakes with one symptom. Accepting one must not hide the other.

# bats file_tags=night,mistakes

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/examples/pairs"
  baseline=$BATS_TEST_TMPDIR/baseline.yaml
}

search=(--budget 1 --histories 20)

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

@test "an accepted mistake does not hide a new one beside it with the same symptom" {
  # The recorded runs of rootcause pin this ID for image-once.
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses: [{id: "5f44d7b6", reason: known}]\n' >"$baseline"
  vmreplay try "${search[@]}" --baseline "$baseline" -- --mistake=image-once,placement-once
  assert_exit 1
  assert_line --regexp '^done +1 new finding, 1 known'
  assert_output --partial 'setPlacement'
}

@test "with either mistake of a pair in the baseline, the other fails the gate" {
  local pair
  for pair in skips-unexposed:wants-label waits-for-ready:creates-only image-once:placement-once; do
    assert_apart "${pair%:*}" "${pair#*:}"
    assert_apart "${pair#*:}" "${pair%:*}"
  done
}

@test "each mistake gives one finding, which keeps its ID with another seed and a larger search" {
  local mistake first
  for mistake in skips-unexposed wants-label waits-for-ready creates-only image-once placement-once merges agent-once keeps-finalizer; do
    first=$(ids "${search[@]}" -- --mistake=$mistake)
    [[ $first =~ ^[0-9a-f]{8}$ ]] || fail "expected one finding for $mistake, found: $first"
    assert_equal "$mistake $(ids --budget 2 --histories 40 --seed 2 -- --mistake=$mistake)" "$mistake $first"
  done
}
