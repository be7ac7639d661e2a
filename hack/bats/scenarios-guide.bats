# The commands in docs/guides/scenarios.md work. scenarios/reference_test.go loads its YAML examples,
# and docs.bats runs its last part.

setup() {
  load helpers
  cd "$BATS_TEST_TMPDIR"
}

@test "every command at the start of the scenario guide runs" {
  local command count=0
  while IFS= read -r command; do
    run --separate-stderr bash -c "'$VMREPLAY' ${command#vmreplay }"
    assert_exit 0
    count=$((count + 1))
  done < <(sed -n '/^## Running and viewing/q; /^```sh$/,/^```$/{/^```/!p}' "$checkout/docs/guides/scenarios.md")
  assert_equal "$count" 5
}

# example HEADING prints the first YAML block below a heading of the guide.
example() { sed -n "/^## $1\$/,/^\`\`\`\$/p" "$checkout/docs/guides/scenarios.md" | sed '1,/^```yaml$/d; $d'; }

@test "the guide's complete scenario has the verdicts that it states, also with the checks of back-off" {
  example 'A complete scenario' >target-pod-late.yaml
  vmreplay run target-pod-late.yaml
  assert_exit 0
  assert_line '5 runs: 5 as expected, 0 unexpected'

  sed -i '/^expect:/,$d' target-pod-late.yaml
  example Back-off >>target-pod-late.yaml
  vmreplay run target-pod-late.yaml
  assert_exit 0
  assert_line --regexp '^target-pod-late +red +green +red +green +green$'
}
