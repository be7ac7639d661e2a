# The command line: what goes to stdout and stderr, and the exit codes. 0: as expected, 1: an
# unexpected verdict, 2: bad input, 3: a run was nondeterministic or hung.

setup() { load helpers; }

@test "version prints the versions of vmreplay and of the libraries that can change a verdict" {
  vmreplay version
  assert_exit 0
  assert_line --index 0 --regexp '^vmreplay .+'
  assert_line --regexp '^k8s.io/client-go v[0-9]+'
  assert_equal "$stderr" ""
  local command=$output
  vmreplay --version
  assert_exit 0
  assert_equal "$output" "$command"
}

@test "--help lists the commands" {
  vmreplay --help
  assert_exit 0
  local command
  for command in run list matrix show validate version; do
    assert_output --regexp "(^|
) +$command +"
  done
  assert_output --regexp $'Understand a failing run:\n +debug +[^\n]+\n +show +'
  assert_equal "$stderr" ""
}

@test "run --help lists its flags" {
  vmreplay run --help
  assert_exit 0
  local option
  for option in --controller --variant --seed --repeat --jobs --format; do
    assert_output --partial -- "$option"
  done
}

@test "an unknown command is rejected, with a suggestion" {
  vmreplay matix
  assert_exit 2
  assert_equal "$output" ""
  [[ $stderr == *matix* && $stderr == *matrix* ]] || fail "$stderr"
}

@test "an unknown flag is rejected" {
  vmreplay run --varant none
  assert_exit 2
  assert_equal "$output" ""
  [[ $stderr == *--varant* ]] || fail "$stderr"
}

@test "an unknown format is rejected, with the valid formats" {
  vmreplay run "$(ovn_scenario same-node)" --format yaml
  assert_exit 2
  assert_equal "$output" ""
  [[ $stderr == *yaml* && $stderr == *table* && $stderr == *json* && $stderr == *junit* ]] || fail "$stderr"
}

@test "invalid numbers are rejected" {
  local option
  for option in --repeat=0 --repeat=-1 --repeat=x --jobs=0 --seed=x; do
    vmreplay run "$(ovn_scenario same-node)" "$option"
    assert_exit 2
    assert_equal "$output" ""
    [[ -n $stderr ]] || fail "nothing on stderr for $option"
  done
}

@test "an expected failure exits with 0" {
  vmreplay run "$(ovn_scenario target-pod-not-created)" --variant none --format json
  assert_exit 0
  assert_equal "$(json 'd.results.map(r => [r.variant, r.verdict, r.expected].join(" "))')" "none fail fail"
  assert_equal "$(json d.ok)" true
}

@test "an expected pass exits with 0" {
  vmreplay run "$(ovn_scenario target-pod-not-created)" --variant both --format json
  assert_exit 0
  assert_equal "$(json 'd.results.map(r => [r.variant, r.verdict, r.expected].join(" "))')" "both pass pass"
  assert_equal "$(json 'd.results[0].checks.every(c => c.ok)')" true
}

@test "a result has the fields that scripts rely on" {
  vmreplay run "$(ovn_scenario target-pod-not-created)" --variant none --format json
  assert_exit 0
  assert_equal "$(json 'Object.keys(d)')" "ok
results"
  # The order of the fields is not part of the format.
  assert_equal "$(json '["scenario","controller","variant","verdict","expected","hash","virtualSeconds","steps","checks"].filter(name => name in d.results[0])')" "scenario
controller
variant
verdict
expected
hash
virtualSeconds
steps
checks"
  assert_equal "$(json '["name","ok","message","at"].filter(name => name in d.results[0].checks[0])')" "name
ok
message
at"
  assert_equal "$(json 'd.results[0].virtualSeconds > 0 && d.results[0].steps > 0')" true
}

@test "an unexpected verdict exits with 1" {
  local file
  file=$(new_scenario)
  impossible_check >>"$file"
  vmreplay run "$file" --variant none --format json
  assert_exit 1
  assert_equal "$(json d.ok)" false
  assert_equal "$(json 'd.results.map(r => [r.variant, r.verdict, r.expected].join(" "))')" "none fail pass"
}

@test "the table shows the position of an unexpected failure and the command that replays it" {
  local file
  file=$(new_scenario)
  impossible_check >>"$file"
  vmreplay run "$file" --variant none
  assert_exit 1
  assert_output --partial UNEXPECTED
  assert_output --partial "$file:14:"
  assert_output --regexp 'vmreplay (run|show) .*idle\.yaml --variant none'
}

@test "matrix exits with 1 on an unexpected verdict" {
  local file
  file=$(new_scenario)
  impossible_check >>"$file"
  vmreplay matrix "$file" --format json
  assert_exit 1
  assert_equal "$(json d.ok)" false
}

@test "without a path, run uses the built-in scenarios, from any folder" {
  cd "$BATS_TEST_TMPDIR"
  vmreplay run --controller kube-ovn --label tour --format json
  assert_exit 0
  assert_equal "$(json d.ok)" true
  local scenario
  for scenario in "${patch_scenarios[@]}"; do
    assert_equal "$(json "d.results.filter(r => r.scenario === '$scenario').length")" 5
  done
}

@test "run writes nothing into the current folder" {
  mkdir "$tree"
  cd "$tree"
  vmreplay run "$(ovn_scenario same-node)"
  assert_exit 0
  assert_equal "$(ls -A)" ""
}

@test "a folder selects all scenarios in it" {
  vmreplay run "$checkout/scenarios/ovn" --variant both --format json
  assert_exit 0
  local scenario
  for scenario in "${patch_scenarios[@]}"; do
    assert_equal "$(json "d.results.filter(r => r.scenario === '$scenario').length")" 1
  done
}

@test "the JUnit report has one case for each scenario and variant" {
  vmreplay run "$(ovn_scenario target-pod-not-created)" "$(ovn_scenario same-node)" --format junit
  assert_exit 0
  assert_line --index 0 '<?xml version="1.0" encoding="UTF-8"?>'
  assert_equal "$(grep -c '<testcase ' <<<"$output")" 10
  refute_output --partial '<failure'
}

@test "run prints the verdict of each variant, and explains an expected failure" {
  vmreplay run "$(ovn_scenario target-pod-not-created)" "$(ovn_scenario same-node)"
  assert_exit 0
  assert_line --regexp '^target-pod-not-created +red +red +green +green +green$'
  assert_line --regexp '^  none +Kube-OVN v1'
  assert_line 'target-pod-not-created, variant none: fail as expected'
  vmreplay run "$(ovn_scenario same-node)" --verbose
  assert_line --regexp '^same-node +none +pass +expected'
}

@test "list prints scenarios and variants, and --label filters them" {
  vmreplay list --label tour
  assert_exit 0
  assert_equal "$(sed '1d; s/ .*//' <<<"$output" | sort)" "$(printf '%s\n' "${patch_scenarios[@]}" | sort)"
  assert_line --regexp '^same-node +kube-ovn +tour,control +[A-Z]'
  vmreplay list --variants --controller kube-ovn
  assert_exit 0
  assert_equal "${#lines[@]}" 6
  assert_line --regexp '^kube-ovn +wake +[a-z]'
  vmreplay matrix --label tuor
  assert_exit 2
  [[ $stderr == *'--label: unknown label "tuor" (did you mean "tour"?)'* ]] || fail "$stderr"
}

@test "validate accepts the built-in scenarios" {
  vmreplay validate "$checkout/scenarios"
  assert_exit 0
  assert_equal "$stderr" ""
}

@test "show prints the run's steps in the order of virtual time" {
  vmreplay show "$(ovn_scenario target-pod-not-created)" --variant none
  assert_exit 0
  assert_output --partial kube-ovn-controller
  assert_output --partial VirtualMachineInstanceMigration
  local first=$output
  vmreplay show "$(ovn_scenario target-pod-not-created)" --variant none
  assert_equal "$output" "$first"
}

@test "redirected output has no colour codes" {
  vmreplay run "$(ovn_scenario same-node)"
  assert_exit 0
  refute_output --partial $'\e['
}
