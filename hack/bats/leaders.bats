# controller-runtime's own leader election, with two replicas of fixtures/examples/webapp.

setup() {
  load helpers
  load gate
  load leaders
  elected_webapp
}

# assert_no_finding BUDGET [FLAG...] searches the replicas, and repeats a run of their scenario.
assert_no_finding() {
  vmreplay try --kind WebApp --histories 0 --budget "$1" --keep kept "${@:2}"
  assert_exit 0
  read_details
  assert_output --partial 'two replicas compete for the Lease webapp-system/webapp'
  assert_line --regexp "^searched +webapp-.*-replicated: $1 schedules?, 0 failed"
  vmreplay run kept/scenarios/*-replicated.yaml --trees kept/trees.yaml --repeat 2
  assert_exit 0
}

@test "a manager with leader election runs as two replicas, and gives no finding" {
  assert_no_finding 1 --scenario webapp-deleted --jobs 1
}

# bats test_tags=night,mistakes
@test "a manager that exits when it loses the Lease gives no finding" { assert_no_finding 7; }
