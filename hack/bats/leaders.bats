# controller-runtime's own leader election, with two replicas of fixtures/webapp.

setup() {
  load helpers
  load gate
  load leaders
  elected_webapp
}

@test "a manager that exits when it loses the Lease gives no finding" {
  vmreplay try --kind WebApp --histories 0 --budget 7 --keep kept
  assert_exit 0
  read_details
  assert_output --partial 'two replicas compete for the Lease webapp-system/webapp'
  assert_line --regexp '^searched +webapp-.*-replicated: 7 schedules, 0 failed'
  vmreplay run kept/scenarios/*-replicated.yaml --trees kept/trees.yaml --repeat 2
  assert_exit 0
}
