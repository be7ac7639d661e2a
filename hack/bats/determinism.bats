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

# all_hashes [FLAG...] prints the hashes of all patch scenarios with all variants.
all_hashes() {
  local files=() scenario
  for scenario in "${patch_scenarios[@]}"; do files+=("$(ovn_scenario "$scenario")"); done
  vmreplay run "${files[@]}" --variant all --format json "$@"
  assert_exit 0
  hashes
}

@test "target pod not created: 20 runs, one hash" { is_deterministic target-pod-not-created; }
@test "source node unknown: 20 runs, one hash" { is_deterministic source-node-unknown; }
@test "target node unknown: 20 runs, one hash" { is_deterministic target-node-unknown; }
@test "both nodes unknown: 20 runs, one hash" { is_deterministic both-nodes-unknown; }
@test "already scheduled: 20 runs, one hash" { is_deterministic already-scheduled; }
@test "same node: 20 runs, one hash" { is_deterministic same-node; }

@test "GOMAXPROCS does not change a hash" {
  local all one
  all=$(all_hashes)
  one=$(GOMAXPROCS=1 all_hashes)
  assert_equal "$one" "$all"
  assert_equal "$(wc -l <<<"$all")" 30
}

@test "the number of jobs does not change a hash" {
  local four one
  four=$(all_hashes --jobs 4)
  one=$(all_hashes --jobs 1)
  assert_equal "$four" "$one"
}

@test "a scenario has the same hash alone as among others" {
  local among
  among=$(all_hashes | grep '^same-node ')
  vmreplay run "$(ovn_scenario same-node)" --variant all --format json
  assert_exit 0
  assert_equal "$(hashes)" "$among"
}

@test "two invocations print identical JSON" {
  vmreplay run "$(ovn_scenario target-pod-not-created)" --variant all --format json
  assert_exit 0
  local first=$output
  vmreplay run "$(ovn_scenario target-pod-not-created)" --variant all --format json
  assert_equal "$output" "$first"
}

@test "the same seed gives the same hashes" {
  local first second
  first=$(all_hashes --seed 7)
  second=$(all_hashes --seed 7)
  assert_equal "$second" "$first"
}
