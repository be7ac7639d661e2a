# The command line: what goes to stdout and stderr, and the exit codes. 0: as expected, 1: an
# unexpected verdict, 2: bad input, 3: a run was nondeterministic or hung.
# sim/cmd/vmreplay/printed_test.go checks the wording of more commands.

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

@test "an expected failure and an expected pass exit with 0, and have the fields that scripts rely on" {
  vmreplay run "$(ovn_scenario target-pod-not-created)" --variant both --format json
  assert_exit 0
  assert_equal "$(json '[d.ok, ...d.results.map(r => [r.variant, r.verdict, r.expected, r.checks.every(c => c.ok)].join(" "))]')" $'true\nboth pass pass true'
  vmreplay run "$(ovn_scenario target-pod-not-created)" --variant none --format json
  assert_exit 0
  assert_equal "$(json '[d.ok, ...d.results.map(r => [r.variant, r.verdict, r.expected].join(" "))]')" $'true\nnone fail fail'
  assert_equal "$(json 'Object.keys(d)')" $'ok\nresults'
  # The order of the fields is not part of the format.
  assert_equal "$(json '["scenario","controller","variant","verdict","expected","hash","virtualSeconds","steps","checks"].filter(name => !(name in d.results[0]))')" ''
  assert_equal "$(json '["name","ok","message","at"].filter(name => !(name in d.results[0].checks[0]))')" ''
  assert_equal "$(json 'd.results[0].virtualSeconds > 0 && d.results[0].steps > 0')" true
  assert_equal "$(json 'd.results[0].replay')" "vmreplay show $(ovn_scenario target-pod-not-created) --variant none --seed 1"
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

@test "without a path, run uses the built-in scenarios, from any folder" {
  cd "$BATS_TEST_TMPDIR"
  vmreplay run --controller kube-ovn --label tour --format json
  assert_exit 0
  assert_equal "$(json d.ok)" true
  assert_equal "$(json 'd.results.map(r => r.scenario)' | sort)" "$(printf '%s\n' "${patch_scenarios[@]}"{,,,,} | sort)"
}

@test "run writes nothing into the current folder, and no colour codes into a pipe" {
  mkdir "$tree"
  cd "$tree"
  vmreplay run "$(ovn_scenario same-node)"
  assert_exit 0
  refute_output --partial $'\e['
  assert_equal "$(ls -A)" ""
}

@test "a folder selects all scenarios in it" {
  mkdir "$tree"
  local scenario
  for scenario in "${patch_scenarios[@]}"; do cp "$(ovn_scenario "$scenario")" "$tree"; done
  vmreplay run "$tree" --variant both --format json
  assert_exit 0
  assert_equal "$(json 'd.results.map(r => r.scenario)' | sort)" "$(printf '%s\n' "${patch_scenarios[@]}" | sort)"
}

@test "list prints scenarios, and --label filters them" {
  vmreplay list --label tour
  assert_exit 0
  assert_equal "$(sed '1d; s/ .*//' <<<"$output" | sort)" "$(printf '%s\n' "${patch_scenarios[@]}" | sort)"
  assert_line --regexp '^same-node +kube-ovn +tour,control +[A-Z]'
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
