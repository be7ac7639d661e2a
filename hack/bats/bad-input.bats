# Bad input gives exit code 2, empty stdout, and one line on stderr. That line has the position and
# the problem, and suggests a correction for a misspelled word.
# sim/cmd/vmreplay/rejections_test.go has the tables of bad scenarios, fixtures and command lines.

setup() {
  load helpers
  file=$(new_scenario)
}

@test "the base scenario of these tests is valid" {
  vmreplay validate "$file"
  assert_exit 0
  assert_equal "$stderr" ""
  vmreplay run "$file"
  assert_exit 0
}

@test "a misspelled field is rejected, and nothing is written" {
  echo 'timelines: []' >>"$file"
  local command before
  before=$(find "$tree" | sort)
  for command in 'validate -q' run matrix; do
    # shellcheck disable=SC2086
    vmreplay $command "$file"
    assert_exit 2
    assert_equal "$output" ""
    assert_equal "$(wc -l <<<"$stderr")" 1
    [[ $stderr == "$file:13:1: "*'unknown field'*timelines*'"timeline"'* ]] || fail "$command: $stderr"
  done
  assert_equal "$(find "$tree" | sort)" "$before"
}

@test "every problem of a file is reported, in order" {
  printf 'timelines: []\nexpects: []\n' >>"$file"
  vmreplay validate "$file"
  assert_exit 2
  assert_equal "$output" ""
  assert_equal "$(grep -oE 'idle\.yaml:[0-9]+' <<<"$stderr")" "idle.yaml:13
idle.yaml:14"
}
