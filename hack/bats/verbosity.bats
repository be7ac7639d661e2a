# --quiet and --verbose.

setup() {
  load helpers
  file=$(new_scenario)
}

# make_it_fail makes the scenario fail for every variant, although its verdicts expect a pass.
make_it_fail() { impossible_check >>"$file"; }

@test "the commands that run or check scenarios share --quiet and --verbose" {
  local command
  for command in run matrix show explore gate validate; do
    vmreplay "$command" --help
    assert_output --regexp '-q, --quiet +[a-z]'
  done
  for command in run matrix explore gate validate; do
    vmreplay "$command" --help
    assert_output --regexp '-v, --verbose +[a-z]'
  done
}

@test "validate --quiet prints only errors, and --verbose lists the files" {
  vmreplay validate "$file" --quiet
  assert_exit 0
  assert_equal "$output$stderr" ""
  vmreplay validate "$file" --verbose
  assert_exit 0
  assert_line "$file: valid, for 5 variants of kube-ovn"
  echo 'unknown: 1' >>"$file"
  vmreplay validate "$file" -q
  assert_exit 2
  [[ $stderr == *"unknown field"* ]] || fail "$stderr"
}

@test "matrix --quiet prints only the rows with unexpected verdicts" {
  cp "$(ovn_scenario same-node)" "${file%/*}/"
  cp "$checkout"/fixtures/ovn/*.yaml "$tree/fixtures/ovn/"
  vmreplay matrix "${file%/*}" --quiet
  assert_exit 0
  assert_equal "$output" "10 runs: 10 as expected, 0 unexpected"
  make_it_fail
  vmreplay matrix "${file%/*}" -q
  assert_exit 1
  assert_output --partial 'red!'
  refute_output --partial same-node
}

@test "matrix ends an unexpected verdict with the command that replays it" {
  make_it_fail
  vmreplay matrix "$file"
  assert_exit 1
  assert_equal "${lines[-1]}" "  vmreplay show $file --variant wake --seed 1"
  assert_output --partial 'UNEXPECTED idle, variant none: fail, expected pass'
}

@test "matrix --verbose explains expected failures" {
  vmreplay matrix "$(ovn_scenario target-pod-not-created)"
  assert_exit 0
  refute_output --partial 'was dropped'
  vmreplay matrix "$(ovn_scenario target-pod-not-created)" --verbose
  assert_exit 0
  assert_output --partial 'target-pod-not-created, variant none: fail as expected'
  assert_output --partial 'default/migration was dropped'
}

@test "show --quiet prints only the timeline" {
  vmreplay show "$(ovn_scenario target-pod-not-created)" --variant none --quiet
  assert_exit 0
  assert_line --index 0 --regexp '^TIME +ACTOR'
  assert_equal "${lines[-1]}" "$(grep '^the run ended at' <<<"$output")"
}

@test "explore --quiet prints no progress" {
  vmreplay explore "$file" --variant wake --budget 3 --jobs 1 --quiet
  assert_exit 0
  assert_equal "$stderr" ""
  assert_output --partial 'nothing was found'
}
