# Baselines of vmreplay explore: --baseline accepts known findings, and --update-baseline maintains
# the file.

setup() {
  load helpers
  # Without a patch, this scenario fails without a fault, so one schedule gives one finding.
  scenario=$(ovn_scenario target-pod-not-created)
  budget=1
  cd "$BATS_TEST_TMPDIR"
}

# explore VARIANT [FLAG...] searches $scenario with a small budget.
explore() { vmreplay explore "$scenario" --variant "$1" --budget "$budget" --depth 1 --jobs 1 "${@:2}"; }

# baseline ENTRY... prints a baseline file.
baseline() {
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses:\n'
  printf '  - %s\n' "$@"
}

# ids FILE prints the IDs of the entries of a baseline.
ids() { sed -nE 's/^ *- \{?id: "?([0-9a-f]{8}).*/\1/p' "$1"; }

@test "a baseline accepts only its own findings, and the search says which entries it did not find" {
  local other=copy.yaml # its check has another name, so its finding has another ID
  sed 's/name: target-pod-not-created$/name: copy/; s/set-up/configured/g' "$scenario" >"$other"
  explore none "$other" --format json
  assert_exit 1
  local entries
  mapfile -t entries < <(json 'd.flatMap(r => r.findings.map(f => `{id: "${f.id}", scenario: ${r.scenario}, reason: known}`))')
  baseline "${entries[@]}" \
    '{id: 0badc0de, scenario: target-pod-not-created, budget: 1, depth: 1, reason: known, owner: storage}' \
    '{id: 0ddba115, scenario: target-pod-not-created, reason: rare, owner: storage}' >known.yaml
  explore none "$other" --baseline known.yaml
  assert_exit 0
  assert_line --partial "0 new findings, 2 known"
  assert_line --partial "gone: 0badc0de, known (storage): --update-baseline removes it"
  assert_line --partial "not found: 0ddba115, rare (storage): search with budget 2000 and depth 2"
  sed -i 4d known.yaml
  explore none "$other" --baseline known.yaml
  assert_exit 1
  assert_line --partial "1 new finding, 1 known"
}

@test "an entry without a scenario accepts its finding in every scenario" {
  sed 's/name: target-pod-not-created$/name: copy/' "$scenario" >copy.yaml
  explore none --format json
  assert_exit 1
  local entries
  mapfile -t entries < <(json 'd[0].findings.map(f => `{id: "${f.id}", reason: known}`)')
  baseline "${entries[@]}" >known.yaml
  explore none copy.yaml --baseline known.yaml
  assert_exit 0
  assert_line --partial "0 new findings, 1 known (2 scenarios"
  assert_equal "$(grep -cE '^1\. .*  known' <<<"$output")" 2

  sed -i 's/reason:/scenario: target-pod-not-created, &/' known.yaml
  scenario=copy.yaml
  explore none --baseline known.yaml
  assert_exit 1
  assert_line --partial "1 new finding, 0 known"
  assert_line --partial "only for the scenario target-pod-not-created"
}

@test "an entry without a scenario is kept, because a scenario that was not searched may need it" {
  baseline '{id: 0badc0de, reason: known, budget: 1, depth: 1}' | tee known.yaml >before.yaml
  explore wake --budget 5 --baseline known.yaml --update-baseline
  assert_exit 0
  refute_output --partial "gone:"
  cmp before.yaml known.yaml
}

@test "--update-baseline creates the file, keeps edits, and removes findings that are fixed" {
  explore none --baseline known.yaml --update-baseline --format json
  assert_exit 0
  [[ $stderr == *"updated known.yaml: 1 finding added, 0 removed"* ]] || fail "$stderr"
  assert_equal "$(ids known.yaml)" "$(json 'd[0].findings.map(f => f.id)')"
  explore none --baseline known.yaml
  assert_exit 0
  assert_line --partial "0 new findings, 1 known"

  # A search of another scenario says nothing about these entries.
  scenario=$(ovn_scenario same-node) explore wake --baseline known.yaml --update-baseline
  assert_exit 0
  [[ $stderr == *"updated known.yaml: 0 findings added, 0 removed"* ]] || fail "$stderr"

  # This entry needs the default budget, so a smaller search must keep it.
  printf '  # see the tracker\n  - {id: 0ddba115, scenario: target-pod-not-created, reason: rare, owner: storage}\n' >>known.yaml
  cp known.yaml old.yaml
  ln known.yaml link.yaml
  explore wake --baseline known.yaml --update-baseline
  assert_exit 0
  cmp old.yaml link.yaml # a write in place, which a kill could cut, would change the hard link
  [[ $stderr == *"updated known.yaml: 0 findings added, 1 removed"* ]] || fail "$stderr"
  assert_equal "$(sed '1,/^causes:/d' known.yaml)" $'  # see the tracker\n  - {id: 0ddba115, scenario: target-pod-not-created, reason: rare, owner: storage}'
}
