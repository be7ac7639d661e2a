# A scenario, variant and seed determine the run, whatever else the machine is doing. The hash
# covers the run's times, decision points and outcomes.

setup() { load helpers; }

# hashes prints the distinct "scenario variant hash" lines of the results, sorted.
hashes() { json 'd.results.map(r => [r.scenario, r.variant, r.hash].join(" "))' | sort -u; }

# all_hashes [FLAG...] prints the hashes of two scenarios with all variants.
all_hashes() {
  local files=() scenario
  for scenario in both-nodes-unknown same-node; do files+=("$(ovn_scenario "$scenario")"); done
  vmreplay run "${files[@]}" --variant all --format json "$@"
  assert_exit 0
  hashes
}

@test "20 runs of each variant have one hash" {
  vmreplay run "$(ovn_scenario target-pod-not-created)" --variant all --repeat 20 --format json
  assert_exit 0
  local all
  all=$(hashes)
  assert_equal "$(wc -l <<<"$all")" 5
  refute [ -n "$(grep -vE ' [0-9a-f]{16}$' <<<"$all")" ]
}

@test "neither GOMAXPROCS, the number of jobs nor the other scenarios change a hash" {
  local all
  all=$(all_hashes --jobs 4)
  assert_equal "$(wc -l <<<"$all")" 10
  assert_equal "$(GOMAXPROCS=1 all_hashes --jobs 4)" "$all"
  assert_equal "$(all_hashes --jobs 1)" "$all"
  vmreplay run "$(ovn_scenario same-node)" --variant all --format json
  assert_exit 0
  assert_equal "$(hashes)" "$(grep '^same-node ' <<<"$all")"
}

@test "two invocations with the same seed print identical JSON" {
  all_hashes --seed 7 >/dev/null
  local first=$output
  all_hashes --seed 7 >/dev/null
  assert_equal "$output" "$first"
}

# bats test_tags=night,repeat
@test "both built-in controllers make the same decisions twice with each of 100 seeds" {
  local seed pair
  for seed in {1..100}; do
    for pair in ovn/live-migration:both deckhouse/node-selector-edited-after:placement; do
      vmreplay run "$checkout/scenarios/${pair%:*}.yaml" --variant "${pair#*:}" --seed "$seed" --repeat 2 --quiet
      # The verdict may depend on the seed. Runs that differ give exit code 3.
      ((status <= 1)) || fail "$pair, seed $seed: exit code $status: $output $stderr"
    done
  done
}

# bats test_tags=night,repeat
@test "every finding of nine searches replays 30 times" {
  local pair file
  cd "$BATS_TEST_TMPDIR"
  for pair in ovn/live-migration:{none,scheduling-retry,both} ovn/{two-migrations,network-without-readiness-gate}:both \
    deckhouse/node-selector-edited-after:{placement,placement-ee,delete-kvvmi,restart-required}; do
    vmreplay explore "$checkout/scenarios/${pair%:*}.yaml" --variant "${pair#*:}" --budget 200 --out "found/${pair#*:}" --expect-red --quiet
    ((status <= 1)) || fail "$pair: exit code $status: $output $stderr"
  done
  # Without any finding, the pattern itself is run, and fails.
  for file in found/*/*.yaml; do
    vmreplay run "$file" --variant "$(basename "${file%/*}")" --repeat 30
    assert_exit 0
  done
}
