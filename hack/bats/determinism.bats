# A scenario, variant and seed determine the run, whatever else the machine is doing. The hash
# covers the run's times, decision points and outcomes.

setup() { load helpers; }

# hashes prints the distinct "scenario variant hash" lines of the results, sorted.
hashes() { json 'd.results.map(r => [r.scenario, r.variant, r.hash].join(" "))' | sort -u; }

# is_deterministic SCENARIO expects 20 runs of each variant to have the same hash.
is_deterministic() {
  vmreplay run "$(ovn_scenario "$1")" --variant all --repeat 20 --format json
  assert_exit 0
  local all
  all=$(hashes)
  assert_equal "$(wc -l <<<"$all")" 5
  refute [ -n "$(grep -vE ' [0-9a-f]{16}$' <<<"$all")" ]
}

# all_hashes [FLAG...] prints the hashes of two scenarios with all variants.
all_hashes() {
  local files=() scenario
  for scenario in both-nodes-unknown same-node; do files+=("$(ovn_scenario "$scenario")"); done
  vmreplay run "${files[@]}" --variant all --format json "$@"
  assert_exit 0
  hashes
}

@test "target pod not created: 20 runs, one hash" { is_deterministic target-pod-not-created; }

# In make test: "target pod not created: 20 runs, one hash".
# bats test_tags=night
@test "source node unknown: 20 runs, one hash" { is_deterministic source-node-unknown; }

# In make test: "target pod not created: 20 runs, one hash".
# bats test_tags=night
@test "target node unknown: 20 runs, one hash" { is_deterministic target-node-unknown; }

# In make test: "target pod not created: 20 runs, one hash".
# bats test_tags=night
@test "both nodes unknown: 20 runs, one hash" { is_deterministic both-nodes-unknown; }

# In make test: "target pod not created: 20 runs, one hash".
# bats test_tags=night
@test "already scheduled: 20 runs, one hash" { is_deterministic already-scheduled; }

# In make test: "target pod not created: 20 runs, one hash".
# bats test_tags=night
@test "same node: 20 runs, one hash" { is_deterministic same-node; }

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
