# try reports each mistake of fixtures/fleet exactly once, under a title that names it, and nothing else.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/fleet"
}

search=(--kind Campaign --budget 30 --upgrade-from none)

# finds_once MISTAKE TEXT expects that the mistake fails its own scenario, and that a search has exactly one finding, with
# the text in the output.
finds_once() {
  vmreplay run "scenarios/$1.yaml" --trees test/trees.yaml --tree "$1"
  assert_exit 1
  vmreplay try "${search[@]}" -- "--mistake=$1"
  assert_exit 1
  assert_line --regexp '^done +1 new finding,'
  assert_output --partial "$2"
}

@test "a search finds nothing in the correct fleet" {
  vmreplay try "${search[@]}"
  assert_exit 0
}

@test "a search reports second-finalizer once" {
  finds_once second-finalizer 'is changed again after the operator has removed its finalizer'
}

@test "a search reports failed-restarts once" {
  finds_once failed-restarts 'runs again after its Task is deleted'
}

@test "a search reports node-gone once" {
  finds_once node-gone 'another client deletes the Node'
}

@test "a search reports lost-original once" {
  finds_once lost-original 'ends with the wrong spec.replicas'
}

@test "a search reports profile-dropped once" {
  finds_once profile-dropped 'does not reach DaemonSet main-collector'
}

@test "a search reports dependency-scaled-down once" {
  finds_once dependency-scaled-down 'another client sets spec.replicas to 0 in the Relay'
}

@test "a search reports degraded-sticks once" {
  finds_once degraded-sticks 'the server rejects the marked request to patch Campaign status'
}

@test "a search reports invalid-update once" {
  finds_once invalid-update 'update of Task main as invalid'
}

@test "a search reports digest-omits-field once" {
  finds_once digest-omits-field 'ConfigMap main-trust is not updated'
}

@test "a search reports labels-unwatched once" {
  finds_once labels-unwatched 'metadata.labels.tier'
}

@test "a search reports namespace-unwatched once" {
  finds_once namespace-unwatched 'in the Namespace default'
}

@test "a search reports conflict-final once" {
  finds_once conflict-final 'exists, under another owner'
}

@test "a search reports first-campaign once" {
  finds_once first-campaign 'the user creates a second Campaign'
}

@test "a search reports no-ports once" {
  finds_once no-ports 'sets spec.ports to [] in the Relay'
}

@test "a search reports token-unwatched once" {
  finds_once token-unwatched 'reports it as ready with results'
}
