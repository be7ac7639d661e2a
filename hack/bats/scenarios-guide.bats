# The commands in docs/guides/scenarios.md work. scenarios/reference_test.go loads its YAML examples.

setup() {
  load helpers
  cd "$BATS_TEST_TMPDIR"
}

@test "every command in the scenario guide runs" {
  local command count=0
  while IFS= read -r command; do
    run --separate-stderr bash -c "'$VMREPLAY' ${command#vmreplay }"
    assert_exit 0
    count=$((count + 1))
  done < <(sed -n '/^```sh$/,/^```$/{/^```/!p}' "$checkout/docs/guides/scenarios.md")
  assert_equal "$count" 5
}
