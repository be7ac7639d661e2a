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

@test "every problem of a file is reported, in order" {
  printf 'timelines: []\nexpects: []\n' >>"$file"
  vmreplay validate "$file"
  assert_exit 2
  assert_equal "$output" ""
  assert_equal "$(grep -oE 'idle\.yaml:[0-9]+' <<<"$stderr")" "idle.yaml:13
idle.yaml:14"
}
