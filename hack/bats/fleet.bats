# fixtures/fleet is an operator whose mistakes need something around the sample. It has the module versions of
# fixtures/webapp, so both share their compiled dependencies. night-fleet.bats has a whole search for each mistake.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/fleet"
}

@test "fleet has the module versions of the webapp fixture" {
  assert_equal "$(tail -n +2 go.mod)" "$(tail -n +2 ../webapp/go.mod)"
}

# In make test: the same test of webapp.bats.
# bats test_tags=night
@test "fleet passes all of its scenarios without a mistake" {
  vmreplay run scenarios --trees test/trees.yaml --tree correct
  assert_exit 0
}

# In make test: the search of a node in histories.bats varies inputs and lists them. The tests of worlds in
# sim/internal/loop/tasktest write the statuses that TestStatusesAreThoseThatTheCodeOrTheSchemaNames derives, and
# input_test.go in sim/internal/history has the wording.
# bats test_tags=night
@test "a search plays the controller of a foreign child, and says what it has varied" {
  vmreplay try --kind Campaign --budget 1 --histories 60 --upgrade-from none --verbose -- --mistake=failed-restarts
  assert_exit 1
  assert_line --regexp '^done +1 new finding,'
  assert_output --partial 'the controller of the Task default/main reports it as Failed'
  assert_output --partial 'Task default/main: deleted, status: Completed, status: Failed'
  assert_output --regexp 'Deployment default/selected-1: [a-z, ]*supplied'
}
