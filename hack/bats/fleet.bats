# fixtures/examples/fleet is an operator whose mistakes need something around the sample. It has the module versions of
# fixtures/examples/webapp, so both share their compiled dependencies. try reports each mistake exactly once, under a title that
# names it, and nothing else.

# bats file_tags=night,mistakes-fleet

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/examples/fleet"
}

@test "fleet passes all of its scenarios without a mistake" {
  vmreplay run scenarios --trees test/trees.yaml --tree correct
  assert_exit 0
}

# The correct fleet, the mistakes that need a fault, and node-gone from the fixture's README get the whole search. Only those tests
# show that faults do not split a mistake into two findings. The others have only histories, and 150 if theirs comes late.
whole=(--budget 30 --histories 150)
histories=(--budget 1 --histories 60)

# finds_once MISTAKE TEXT [FLAG...] expects that the mistake fails its own scenario, and that a search has exactly one finding,
# with the text in the output. The text may span a wrapped line. The flags enlarge the search.
finds_once() {
  vmreplay run "scenarios/$1.yaml" --trees test/trees.yaml --tree "$1"
  assert_exit 1
  vmreplay try --kind Campaign --upgrade-from none "${histories[@]}" "${@:3}" -- "--mistake=$1"
  assert_exit 1
  assert_line --regexp '^done +1 new finding,'
  output=$(tr -s ' \n' ' ' <<<"$output")
  assert_output --partial "$2"
}

@test "a search finds nothing in the correct fleet" {
  vmreplay try --kind Campaign --upgrade-from none "${whole[@]}"
  assert_exit 0
}

@test "fleet: failed-restarts, for which a search plays the controller of a foreign child and says what it has varied" {
  finds_once failed-restarts 'runs again after its Task is deleted' --verbose
  assert_output --partial 'the controller of the Task default/main reports it as Failed'
  assert_output --partial 'Task default/main: deleted, status: Completed, status: Failed'
  assert_output --regexp 'Deployment default/selected-1: [a-z, ]*supplied'
}

@test "fleet: second-finalizer" { finds_once second-finalizer 'is changed again after the operator has removed its finalizer'; }
@test "fleet: node-gone" { finds_once node-gone 'another client deletes the Node' "${whole[@]}"; }
@test "fleet: lost-original" { finds_once lost-original 'ends with the wrong spec.replicas' "${whole[@]}"; }
@test "fleet: profile-dropped" { finds_once profile-dropped 'does not reach DaemonSet main-collector'; }
@test "fleet: dependency-scaled-down" { finds_once dependency-scaled-down 'another client sets spec.replicas to 0 in the Relay'; }
@test "fleet: degraded-sticks" { finds_once degraded-sticks 'the server rejects the marked request to patch Campaign status' "${whole[@]}"; }
@test "fleet: invalid-update" { finds_once invalid-update 'update of Task main as invalid'; }
@test "fleet: digest-omits-field" { finds_once digest-omits-field 'ConfigMap main-trust is not updated'; }
@test "fleet: labels-unwatched" { finds_once labels-unwatched 'metadata.labels.tier' --histories 150; }
@test "fleet: namespace-unwatched" { finds_once namespace-unwatched 'in the Namespace default' --histories 150; }
@test "fleet: conflict-final" { finds_once conflict-final 'exists, under another owner' --histories 150; }
@test "fleet: first-campaign" { finds_once first-campaign 'the user creates a second Campaign' --histories 150; }
@test "fleet: no-ports" { finds_once no-ports 'sets spec.ports to [] in the Relay' --histories 150; }
@test "fleet: token-unwatched" { finds_once token-unwatched 'reports it as ready with results' --histories 150; }
